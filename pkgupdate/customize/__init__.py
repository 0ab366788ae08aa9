"""Apply the rules by which a copy differs from upstream, and infer them from a copy."""
