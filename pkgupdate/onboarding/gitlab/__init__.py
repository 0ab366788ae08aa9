"""Read a GitLab pipeline, and find a harmless place for our jobs in it."""
