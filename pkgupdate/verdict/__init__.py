"""Decide whether an update is clean, from the facts that the other folders collect."""
