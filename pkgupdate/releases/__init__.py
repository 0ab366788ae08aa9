"""Find, read and rank upstream's release notes."""
