"""Merge comments, by YAML node and by line."""
