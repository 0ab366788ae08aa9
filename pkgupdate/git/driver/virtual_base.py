"""Criss-cross merges. Git first merges the merge bases, and keeps their conflicts as markers."""

from typing import Final

from pkgupdate.git.repository.markers import has_conflict_markers, resolve_conflicts_with_side
from pkgupdate.git.repository.process import Git

_DEFAULT_MARKER_SIZE: Final = 7
_EXTRA_MARKER_SIZE: Final = 2
"""What Git adds for each level of merged bases. Colliding renames add only 1."""
_MAX_NESTING: Final = 2
"""Enough for three merge bases. Deeper markers are invalid YAML, which is merged by lines."""


def possible_bases(base: str) -> list[str]:
    """Return each version that a base with conflict markers stands for; else only the base.

    A merge that has the same result with all of them does not depend on their conflicts.
    """
    versions = [base]
    for _ in range(_MAX_NESTING):
        resolved = []
        for version in versions:
            if has_conflict_markers(version):
                resolved.append(resolve_conflicts_with_side(version, "ours"))
                resolved.append(resolve_conflicts_with_side(version, "theirs"))
            else:
                resolved.append(version)
        versions = resolved
    return versions


def is_merge_of_bases(git: Git, path: str, marker_size: int) -> bool:
    """Return whether Git called the driver for a virtual base. Only the marker size shows it."""
    configured = git.run("check-attr", "conflict-marker-size", "--", path).text.rpartition(" ")[2]
    usual_size = int(configured) if configured.isdecimal() else _DEFAULT_MARKER_SIZE
    return marker_size >= usual_size + _EXTRA_MARKER_SIZE
