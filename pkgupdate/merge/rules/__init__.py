"""Merge rules for values that need more than the basic three-way decision."""
