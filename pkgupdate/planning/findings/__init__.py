"""Collect the facts about a planned update that its verdict needs."""
