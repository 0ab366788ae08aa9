"""Prove that a change is routine. `profiles/routine.toml` is the table of all that is."""
