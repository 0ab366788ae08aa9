"""Install the hooks, and run their checks, which `check` shares. A hook starts in `run.py`."""
