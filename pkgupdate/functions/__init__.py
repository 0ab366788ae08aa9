"""Render a package: run its pipeline with built-in functions, or through kpt."""
