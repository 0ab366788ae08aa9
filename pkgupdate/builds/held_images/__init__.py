"""Does the version that upstream raised arrive? `check.py` answers that for every route."""
