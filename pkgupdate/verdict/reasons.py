"""The names of the reasons for a review. docs/verdict.md describes each, and `explain` reads it."""

from __future__ import annotations

from collections.abc import Mapping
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
    NOT_ROUTINE = "not-routine"
    RELEASE_NOTES = "release-notes"
    DOWNGRADE = "downgrade"
    HAND_UPGRADE = "hand-upgrade"
    MOVED_TAG = "moved-tag"
    GUESSED = "guessed"
    NOT_APPLIED = "not-applied"
    UNDEPLOYED = "undeployed"
    HELD_IMAGE = "held-image"
    TOOL_FILE = "tool-file"
    UPSTREAM_POLICY = "upstream-policy"
    REVERTED = "reverted"
    OTHER_COMMITS = "other-commits"


NOT_WAIVABLE: Final[Mapping[str, str]] = {
    ReasonName.COLLISION: (
        "decide it in advance with a `protect` entry, a `rules` entry or a `customize` rule"
    ),
    ReasonName.WARNING: "give the name that the report shows for it, as in `check: removed-api`",
    ReasonName.ERROR: "fix its cause; `pkgupdate explain CODE` describes each error",
    # No package's policy can vouch for them.
    ReasonName.OTHER_COMMITS: "run the bot on a commit that the base branch has",
}
"""The reasons that a policy cannot waive, and what to do instead."""
WAIVABLE: Final = tuple(name.value for name in ReasonName if name not in NOT_WAIVABLE)
"""The names that a policy's `warnings` list can waive."""


def review_finding(
    name: ReasonName, message: str, file: str = "", resource: str = "", path: Path = ()
) -> MergeWarning:
    """Return a reason for a review that is neither a warning nor a note."""
    return MergeWarning(name.value, file, resource, path, message)


def not_checked(message: str) -> MergeWarning:
    """Return the reason that some part of an update could not be checked."""
    return review_finding(ReasonName.NOT_CHECKED, message)
