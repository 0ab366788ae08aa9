"""Stage 2: match subpackages, directories, files and resources across versions."""
