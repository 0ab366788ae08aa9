"""Find and resolve references by name, label selector and file path."""
