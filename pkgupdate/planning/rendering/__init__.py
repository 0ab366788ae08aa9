"""Merge a package whose files are the output of its pipeline."""
