"""Choose the version to update to."""
