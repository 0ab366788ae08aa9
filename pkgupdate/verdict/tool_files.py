"""Recognise the files that steer Git, a host, CI or a deployer. See `profiles/verdict.toml`."""

import re
from fnmatch import fnmatchcase
from functools import cache
from typing import Final

from pkgupdate import profiles

CI: Final = "CI"
"""What a workflow or a pipeline steers."""


@cache
def steered_by(path: str) -> str:
    """Return what a file steers, given its path in the repository; empty for any other file."""
    name = path.rpartition("/")[2]
    for row in profiles.rows("verdict", "tool_file"):
        if name in row.get("anywhere", ()):
            return str(row["steers"])
        if any(_matches(path, pattern) for pattern in row.get("from_top", ())):
            return str(row["steers"])
    return ""


def _matches(path: str, pattern: str) -> bool:
    """Compiling all patterns would take longer than the rest of a verdict."""
    return path.startswith(_fixed_start(pattern)) and fnmatchcase(path, pattern)


@cache
def _fixed_start(pattern: str) -> str:
    return re.split(r"[*?\[]", pattern)[0]
