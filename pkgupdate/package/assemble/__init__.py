"""Stage 4: put the merged resources back into files."""
