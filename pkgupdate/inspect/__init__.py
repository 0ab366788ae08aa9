"""Inspect packages: diff, status, log, blame and tree. Also creates new packages."""
