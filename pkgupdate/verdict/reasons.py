"""The names of the reasons for a review. docs/verdict.md describes each, and `explain` reads it."""

from __future__ import annotations

from enum import StrEnum
from typing import Final

from pkgupdate.field_paths import Path
from pkgupdate.merge.warnings import MergeWarning


class ReasonName(StrEnum):
    """Why an update needs a review. The values appear in JSON and in policies."""

    COLLISION = "collision"
    WARNING = "warning"
    ERROR = "error"
    NOT_CHECKED = "not-checked"
    NEW_PRIVILEGES = "new-privileges"
    MAJOR_VERSION = "major-version"
    MINOR_VERSION = "minor-version"
    STRUCTURAL_CHANGE = "structural-change"
    DOWNGRADE = "downgrade"
    MOVED_TAG = "moved-tag"
    GUESSED = "guessed"
    NOT_APPLIED = "not-applied"
    UNDEPLOYED = "undeployed"
    HELD_IMAGE = "held-image"
    TOOL_FILE = "tool-file"
    UPSTREAM_POLICY = "upstream-policy"
    REVERTED = "reverted"
    OTHER_COMMITS = "other-commits"


_NOT_WAIVABLE: Final = (
    ReasonName.COLLISION,  # a protection or a policy rule decides it instead
    ReasonName.WARNING,  # ignored by the name of its check
    ReasonName.ERROR,
    ReasonName.OTHER_COMMITS,  # no package's policy can vouch for them
)
WAIVABLE: Final = tuple(name.value for name in ReasonName if name not in _NOT_WAIVABLE)
"""The names that a policy's `warnings` list can waive."""


def review_finding(
    name: ReasonName, message: str, file: str = "", resource: str = "", path: Path = ()
) -> MergeWarning:
    """Return a reason for a review that is neither a warning nor a note."""
    return MergeWarning(name.value, file, resource, path, message)


def not_checked(message: str) -> MergeWarning:
    """Return the reason that some part of an update could not be checked."""
    return review_finding(ReasonName.NOT_CHECKED, message)
