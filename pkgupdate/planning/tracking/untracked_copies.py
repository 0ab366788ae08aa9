"""Find the files beside a tracked one that are copies of the same upstream folder too.

A team tracks Rook's `operator.yaml`, but not `common.yaml`. The new operator then lacks its RBAC.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from posixpath import dirname, join
from typing import TYPE_CHECKING, Final

from pkgupdate import profiles
from pkgupdate.adoption.features import is_manifest, resource_keys
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import UpstreamError
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.shared_folders import files_of_neighbours
from pkgupdate.package.tree import Tree
from pkgupdate.planning.tracking.selected_files import SelectedFile, selected_tree
from pkgupdate.planning.tracking.split_files import MAX_SIBLINGS, distinct_lines
from pkgupdate.secrets.printable import printable
from pkgupdate.util.lines import plain_lines, without_comment_lines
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
        yield from notes_on_changed_files(folder, before, after, changed)


def notes_on_changed_files(
    folder: Tree, before: Tree, after: Tree, changed: Sequence[str]
) -> Iterator[NamedNote]:
    """Name the copies that stay behind. Those with CRDs, RBAC or accounts ask for a review."""
    # A name such as `namespace.yaml` is common, so a copy must share a resource with upstream.
    copies = [n for n in changed if resource_keys(folder, [n]) & resource_keys(before, [n])]
    needed = [name for name in copies if _lacks_prerequisites(folder, before, after, name)]
    others = [n for n in copies if n not in needed and _lacks_changes(folder, before, after, n)]
    for note, names, what in (
        (Note.UNTRACKED_PREREQUISITE_STAYS_BEHIND, needed, "CRDs, RBAC or accounts in "),
        (Note.UNTRACKED_COPY_STAYS_BEHIND, others, ""),
    ):
        if names:
            text = (
                f"upstream also changes {what}{abbreviate_names(names, most=_MAX_NAMED)}, which you"
                " copied but do not track; update each by hand, or add it with `pkgupdate adopt`"
            )
            yield NamedNote(note, printable(text))


def _sibling(file: SelectedFile, name: str) -> SelectedFile:
    return SelectedFile(name, join(dirname(file.path), name), file.commit)


def _is_changed(upstream: Upstream, old: SelectedFile, new: SelectedFile, name: str) -> bool:
    versions = [_sibling(file, name) for file in (old, new)]
    if not all(upstream.is_file(file.commit, file.path) for file in versions):
        return False
    return len({upstream.content_id(file.commit, file.path) for file in versions}) > 1


def _lacks_changes(folder: Tree, before: Tree, after: Tree, name: str) -> bool:
    added = distinct_lines(after, [name]) - distinct_lines(before, [name])
    return any(not line.startswith(b"#") for line in added - distinct_lines(folder, [name]))


def _lacks_prerequisites(folder: Tree, before: Tree, after: Tree, name: str) -> bool:
    local, old, new = (_prerequisite_lines(tree, name) for tree in (folder, before, after))
    return any(local[line] < new[line] for line in new - old)


def _prerequisite_lines(tree: Tree, name: str) -> Counter[tuple[str, str, str]]:
    """Count lines by resource: a new `- list` in one Role is already there in many others."""
    kinds = profiles.names("verdict", "prerequisite")
    return Counter(
        (manifest.kind, manifest.name, content)
        for manifest in split_manifests(name, decode_lenient(tree.read(name)))
        if manifest.kind in kinds
        for line in plain_lines(without_comment_lines(manifest.text))
        if (content := line.strip(" \t\r-"))
    )
