"""Find the files beside a tracked one that are copies of the same upstream folder too.

A team tracks Rook's `operator.yaml`, but not `common.yaml`. The new operator then lacks its RBAC.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from posixpath import dirname, join
from typing import TYPE_CHECKING, Final

from pkgupdate.adoption.features import is_manifest, resource_keys
from pkgupdate.errors import UpstreamError
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.shared_folders import files_of_neighbours
from pkgupdate.package.tree import Tree
from pkgupdate.planning.tracking.selected_files import SelectedFile, selected_tree
from pkgupdate.planning.tracking.split_files import MAX_SIBLINGS, distinct_lines
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.upstream.repository import Upstream

_MAX_NAMED: Final = 6


def untracked_copy_notes(
    upstream: Upstream, old: SelectedFile, new: SelectedFile, folder: Tree, tracked: Tree
) -> Iterator[NamedNote]:
    """Name the files of the local folder that no package tracks, and that the release changes."""
    beside = (name for name in folder.entries if "/" not in name and name not in tracked.entries)
    manifests = {name for name in beside if is_manifest(name) and not is_kustomization(name)}
    untracked = sorted(manifests.difference(files_of_neighbours(folder)))[:MAX_SIBLINGS]
    with suppress(UpstreamError):  # such as offline: the update does not need these files
        changed = [name for name in untracked if _is_changed(upstream, old, new, name)]
        if not changed:
            return
        before, after = (
            selected_tree(upstream, [_sibling(file, name) for name in changed])
            for file in (old, new)
        )
        if behind := [name for name in changed if _lacks_changes(folder, before, after, name)]:
            names = abbreviate_names(behind, most=_MAX_NAMED)
            text = (
                f"upstream also changes {names}, which you copied but do not track;"
                " update each by hand, or add it with `pkgupdate adopt`"
            )
            yield NamedNote(Note.UNTRACKED_COPY_STAYS_BEHIND, printable(text))


def _sibling(file: SelectedFile, name: str) -> SelectedFile:
    return SelectedFile(name, join(dirname(file.path), name), file.commit)


def _is_changed(upstream: Upstream, old: SelectedFile, new: SelectedFile, name: str) -> bool:
    versions = [_sibling(file, name) for file in (old, new)]
    if not all(upstream.is_file(file.commit, file.path) for file in versions):
        return False
    return len({upstream.content_id(file.commit, file.path) for file in versions}) > 1


def _lacks_changes(folder: Tree, before: Tree, after: Tree, name: str) -> bool:
    """A name such as `namespace.yaml` is common, so a copy must share a resource with upstream."""
    if resource_keys(folder, [name]).isdisjoint(resource_keys(before, [name])):
        return False
    added = distinct_lines(after, [name]) - distinct_lines(before, [name])
    return any(not line.startswith(b"#") for line in added - distinct_lines(folder, [name]))
