"""Decide which upstream files and resources a package tracks."""
