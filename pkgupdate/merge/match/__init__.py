"""Decide which list items and map keys correspond across versions."""
