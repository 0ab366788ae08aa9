"""Update a resource that one branch edited, and that the other deleted after an update.

    base 1.0 ─┬─▶ 1.0, and `web` is edited
              └─▶ 1.2, and `web` is deleted       the answer that keeps `web`: 1.2's, with the edit

Otherwise `web` would stay at 1.0, and what 1.2 changed in it would count as local edits for ever.
That includes a `web` that the user has kept by hand, unless they edited it further.
If it cannot be updated, or is a file without resources, the user gets a warning instead.
"""

from collections import defaultdict
from collections.abc import Iterable, Set
from pathlib import Path
from typing import NamedTuple

from pkgupdate.git.driver.line_merge import has_same_documents
from pkgupdate.git.driver.locked_versions import (
    branches_behind_and_updated,
    changes_between_versions,
    locked_upstream_trees,
)
from pkgupdate.git.resolve.repairs import Copy, copies_by_resource, replace_documents
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import FileState, Tree
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.trees import changed_paths, changed_tree


class KeptUpdate(NamedTuple):
    """files: those that change. obstacles: why a resource or file stays at the earlier version."""

    files: dict[str, FileState | None]
    obstacles: dict[str, str]


def update_kept_resources(
    root: Path, reading: Tree, other_reading: Tree, packages: Sides[Tree], policy: Policy
) -> KeptUpdate:
    """Update one reading. This may fetch.

    other_reading: the same as `reading` if no conflict is open.
    packages: at the merge base and on the two branches.
    """
    if not (by_lock := branches_behind_and_updated(packages, reading)):
        return KeptUpdate({}, {})
    behind, updated = by_lock
    branches = Sides(packages.original, behind, updated)
    kept = _kept_resources(reading, other_reading, branches)
    kept_files = _kept_files_without_resources(reading, branches)
    if not (kept or kept_files):
        return KeptUpdate({}, {})

    locked = Sides(behind, behind, updated)  # the merge base's version is not needed
    if not (versions := locked_upstream_trees(locked, [reading, *packages], offline=False)):
        return KeptUpdate({}, dict.fromkeys([*kept, *kept_files], "a version is unavailable"))
    package = LocalPackage(root).with_files(reading)
    changes = changes_between_versions(package, *versions[1:], OnConflict.LOCAL, policy)
    changed = [change.path for change in changes]
    # Only the kept resources are taken, since the others are at the locked version already.
    merged = _single_copies(changed_tree(reading, changes), changed)
    obstacles = {name: "it is not a resource" for name in kept_files if name in changed}
    with_unknown_secret = _with_unknown_secret(kept.keys() - merged.keys(), *versions[1:])
    replacements: dict[str, dict[int, str | None]] = defaultdict(dict)
    for resource, copy in kept.items():
        if resource in merged:
            replacements[copy.file][copy.number] = merged[resource].text
        elif copy.file in changed:
            obstacles[resource] = "upstream renamed or removed it"
        elif resource in with_unknown_secret:
            obstacles[resource] = "its new secret is unknown"
    return KeptUpdate(replace_documents(reading, replacements), obstacles)


def _kept_files_without_resources(reading: Tree, branches: Sides[Tree]) -> list[str]:
    base, behind, updated = branches
    deleted = base.entries.keys() - updated.entries.keys()
    names = (deleted & reading.entries.keys()).difference(changed_paths(reading, behind))
    return [name for name in sorted(names) if not copies_by_resource(reading, [name])]


def _kept_resources(reading: Tree, other_reading: Tree, branches: Sides[Tree]) -> dict[str, Copy]:
    """Return the resources that the updated branch deleted, and that are still to be updated."""
    base, behind, updated = branches
    names = changed_paths(reading, updated)
    copies = _single_copies(reading, names)
    deleted = copies.keys() - copies_by_resource(updated, names).keys()
    if deleted:  # the rest is parsed only now, since most merges have none
        deleted &= copies_by_resource(base, changed_paths(base, updated)).keys()
    if deleted:
        deleted -= copies_by_resource(updated, updated.entries).keys()
    if not deleted:
        return {}

    in_other_reading = copies_by_resource(other_reading, names)
    on_branch = copies_by_resource(behind, changed_paths(behind, updated))

    def is_pending(resource: str) -> bool:
        is_open_question = not in_other_reading[resource]
        text = copies[resource].text
        return is_open_question or any(
            has_same_documents(text, c.text) for c in on_branch[resource]
        )

    return {resource: copies[resource] for resource in filter(is_pending, deleted)}


def _with_unknown_secret(resources: Set[str], old: Tree, new: Tree) -> set[str]:
    """A stored base masks secrets, so a value that the update brought was deleted with it."""
    from pkgupdate.sources.masking import PLACEHOLDER

    def placeholders(copies: Iterable[Copy]) -> set[str]:
        return {placeholder for copy in copies for placeholder in PLACEHOLDER.findall(copy.text)}

    if not resources:
        return set()
    before, after = (copies_by_resource(version, version.entries) for version in (old, new))
    return {name for name in resources if placeholders(after[name]) - placeholders(before[name])}


def _single_copies(files: Tree, names: Iterable[str]) -> dict[str, Copy]:
    copies = copies_by_resource(files, names)
    return {resource: found[0] for resource, found in copies.items() if len(found) == 1}
