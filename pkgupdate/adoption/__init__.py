"""Find the upstream version, and the local files, of a copy that has no lock."""
