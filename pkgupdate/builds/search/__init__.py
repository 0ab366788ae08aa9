"""Find the local files that reference a path of a package."""
