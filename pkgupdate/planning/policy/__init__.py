"""Find a package's policy, and guard it against upstream's changes."""
