"""Lossless YAML: parse text into node trees with exact spans and comments; `write` edits it."""
