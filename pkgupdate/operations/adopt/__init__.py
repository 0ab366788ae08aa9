"""Turn a copy into a package that tracks its upstream."""
