"""Git integration: the merge driver, hooks, and their setup (docs/git.md)."""
