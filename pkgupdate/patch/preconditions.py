"""Preconditions that keep a patch from changing immutable fields."""

from collections.abc import Callable, Iterable

from pkgupdate.errors import PatchError
from pkgupdate.patch.json_values import Map

type Precondition = Callable[[Map], bool]
"""Returns False to reject a patch."""


def require_key_unchanged(key: str) -> Precondition:
    """Reject patches that change a top-level field."""
    return lambda patch: key not in patch


def require_metadata_key_unchanged(key: str) -> Precondition:
    """Reject patches that change a field of `metadata`."""

    def is_unchanged(patch: Map) -> bool:
        metadata = patch.get("metadata")
        return not isinstance(metadata, dict) or key not in metadata

    return is_unchanged


def check_preconditions(patch: Map, preconditions: Iterable[Precondition]) -> None:
    """Raise PatchError `patch-precondition` unless all preconditions hold."""
    if not all(condition(patch) for condition in preconditions):
        raise PatchError(
            "patch-precondition",
            "the patch violates a precondition",
            why="it changes " + ", ".join(sorted(patch)),
        )
