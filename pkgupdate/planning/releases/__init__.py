"""Look up the releases of an update, and attach their notes to its record."""
