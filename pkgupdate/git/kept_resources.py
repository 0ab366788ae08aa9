"""Update a resource that one branch edited, and that the other deleted after an update.

    base 1.0 ─┬─▶ 1.0, and `web` is edited
              └─▶ 1.2, and `web` is deleted       the answer that keeps `web`: 1.2's, with the edit

Otherwise `web` would stay at 1.0, and what 1.2 changed in it would count as local edits for ever.
That includes a `web` that the user has kept by hand, unless they edited it further.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Set
from pathlib import Path

from pkgupdate.git.leftovers import changes_between_versions
from pkgupdate.git.line_merge import has_same_documents
from pkgupdate.git.locked_versions import locked_commit, locked_upstream_trees
from pkgupdate.git.merge_search import UncheckedMerge
from pkgupdate.git.repairs import Copy, copies_by_resource, replace_documents
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import FileState, Tree
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.trees import changed_paths, changed_tree


def update_kept_resources(
    root: Path, reading: Tree, other_reading: Tree, packages: Sides[Tree], policy: Policy
) -> dict[str, FileState | None]:
    """Return the changed files of one reading. This may fetch, and raises UncheckedMerge.

    other_reading: the same as `reading` if no conflict is open.
    packages: at the merge base and on the two branches.
    """
    base, theirs, ours = packages
    lock = locked_commit(find_kptfile(reading))
    has_lock = [locked_commit(find_kptfile(branch)) == lock for branch in (theirs, ours)]
    if lock is None or has_lock.count(True) != 1:
        return {}
    behind, updated = (ours, theirs) if has_lock[0] else (theirs, ours)
    if not (kept := _kept_resources(reading, other_reading, Sides(base, behind, updated))):
        return {}

    branches = Sides(behind, behind, updated)  # the merge base's version is not needed
    if not (versions := locked_upstream_trees(branches, [reading, *packages], offline=False)):
        raise UncheckedMerge("a branch deleted an edited resource, and a version is unavailable")
    package = LocalPackage(root).with_files(reading)
    changes = changes_between_versions(package, *versions[1:], OnConflict.LOCAL, policy)
    # Only these resources are taken, since the others are at the locked version already.
    merged = _single_copies(changed_tree(reading, changes), [change.path for change in changes])
    if _has_unknown_secret(kept.keys() - merged.keys(), *versions[1:]):
        raise UncheckedMerge("a branch deleted an edited resource, and its new secret is unknown")
    replacements: dict[str, dict[int, str | None]] = defaultdict(dict)
    for resource in kept.keys() & merged.keys():
        replacements[kept[resource].file][kept[resource].number] = merged[resource].text
    return replace_documents(reading, replacements)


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


def _has_unknown_secret(resources: Set[str], old: Tree, new: Tree) -> bool:
    """A stored base masks secrets, so a value that the update brought was deleted with it."""
    from pkgupdate.sources.masking import PLACEHOLDER

    def placeholders(version: Tree) -> set[str]:
        copies = copies_by_resource(version, version.entries)
        texts = (copy.text for resource in resources for copy in copies[resource])
        return {placeholder for text in texts for placeholder in PLACEHOLDER.findall(text)}

    return bool(resources and placeholders(new) - placeholders(old))


def _single_copies(files: Tree, names: Iterable[str]) -> dict[str, Copy]:
    copies = copies_by_resource(files, names)
    return {resource: found[0] for resource, found in copies.items() if len(found) == 1}
