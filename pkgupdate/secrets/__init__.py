"""Find secrets and credentials, and keep them out of all output."""
