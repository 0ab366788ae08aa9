"""Check what gets deployed: build a package's kustomizations before and after an update."""
