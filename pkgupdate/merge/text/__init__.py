"""Diff and three-way merge of lines."""
