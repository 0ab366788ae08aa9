"""Settings: their definitions, their sources and their precedence."""
