"""Render a forked chart with the values of each release that uses it."""
