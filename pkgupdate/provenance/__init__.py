"""Determine the origin of each value from a package's Git history."""
