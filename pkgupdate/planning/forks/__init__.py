"""What an update does for a forked Helm chart beyond merging its files."""
