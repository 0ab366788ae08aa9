"""Stage 1: read files and split them into resources."""
