"""Recognise the files that steer Git, a host, CI or a deployer. See `profiles/verdict.toml`."""

from __future__ import annotations

from fnmatch import fnmatchcase
from typing import Final

from pkgupdate import profiles

CI: Final = "CI"
"""What a workflow or a pipeline steers."""


def steered_by(path: str) -> str:
    """Return what a file steers, given its path in the repository; empty for any other file."""
    name = path.rpartition("/")[2]
    for row in profiles.rows("verdict", "tool_file"):
        if name in row.get("anywhere", ()):
            return str(row["steers"])
        if any(fnmatchcase(path, pattern) for pattern in row.get("from_top", ())):
            return str(row["steers"])
    return ""
