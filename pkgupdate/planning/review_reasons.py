"""Collect what the verdict needs beyond collisions and warnings, and apply the policy's waivers."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import cache
from typing import TYPE_CHECKING

from pkgupdate import profiles
from pkgupdate.document.encoding import decode
from pkgupdate.merge.warnings import (
    NEW_PRIVILEGES,
    REVIEW_REASONS,
    MergeWarning,
    is_waived,
)

if TYPE_CHECKING:
    from pkgupdate.merge.policy import Policy
    from pkgupdate.package.changes import FileChange
    from pkgupdate.package.tree import FileState, Tree
    from pkgupdate.references.index import Manifest


def without_waived(reasons: Iterable[MergeWarning], policy: Policy) -> list[MergeWarning]:
    """Drop the reasons that the policy waives for their resource or file."""
    return [r for r in reasons if not is_waived(r.check, policy, r.resource, r.file)]


def waived_everywhere(policy: Policy) -> tuple[str, ...]:
    """Return the names that are waived for what only the report shows: versions and builds."""
    # Privileges always have a resource or file, for which an earlier rule may make an exception.
    names = (name for name in REVIEW_REASONS if name != NEW_PRIVILEGES)
    return tuple(name for name in names if is_waived(name, policy))


def privileges_of_changes(
    changes: Sequence[FileChange], result: Callable[[], Tree]
) -> list[MergeWarning]:
    """Return the privileges that file changes add, whichever strategy or function made them."""
    relevant = [c for c in changes if _may_grant(c.before) or _may_grant(c.after)]
    if not relevant:
        return []
    from pkgupdate.package.checks.privileges import new_privileges

    @cache
    def all_roles() -> Sequence[Manifest]:
        tree = result()
        return _read_manifests(tree.entries, tree.read, containing=b"Role")

    before = {change.path: change.before.content for change in relevant if change.before}
    after = {change.path: change.after.content for change in relevant if change.after}
    old = _read_manifests(before, before.__getitem__)
    new = _read_manifests(after, after.__getitem__)
    return list(new_privileges(old, new, all_roles))


def _may_grant(state: FileState | None) -> bool:
    words = profiles.names("privileges", "hint")
    return state is not None and any(word.encode() in state.content for word in words)


def _read_manifests(
    paths: Iterable[str], read: Callable[[str], bytes], containing: bytes = b""
) -> Sequence[Manifest]:
    from pkgupdate.package.model.excerpts import abridge_manifest
    from pkgupdate.package.model.manifests import split_manifests
    from pkgupdate.references.index import ReferenceIndex

    def read_text(path: str) -> str:
        content = read(path)
        return abridge_manifest(decode(content) or "") if containing in content else ""

    return ReferenceIndex(set(paths), cache(read_text), split_manifests).manifests
