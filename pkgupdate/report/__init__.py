"""Reports as text, JSON, Markdown or a unified diff (docs/decision-format.md)."""
