"""The merge driver, which merges one file of two branches. It starts in `run.py`."""
