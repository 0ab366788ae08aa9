"""Stage 3: merge each matched triple."""
