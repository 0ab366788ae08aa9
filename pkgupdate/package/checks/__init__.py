"""Stage 5: inspect the result without modifying it."""
