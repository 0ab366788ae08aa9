"""Atomic, reversible changes to the files of a package."""
