"""Translate the paths in upstream's kustomizations to the paths that files have after the merge.

Otherwise upstream's entry for a locally renamed file would dangle, or duplicate the local entry. A
file that upstream deleted and the merge keeps counts as local, and so does its entry. An entry that
local removed stays removed if upstream renames its file.
"""

import posixpath
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from typing import NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import DeleteEntry, Edit, FromData, SetValue
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Path
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.load.stage import Loaded
from pkgupdate.package.match.directories import PathPairing
from pkgupdate.package.match.resources import Unit
from pkgupdate.package.match.stage import Matched
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.sources import PackageVersion, new_path, old_path
from pkgupdate.references.files import NamedFile, find_file_references, relative_path

type _Entry = tuple[Path, str]
"""A field and the path that it references."""
type RenamedEntries = dict[tuple[str, Path, str], str]
"""New texts of entries that only upstream changed, by kustomization, field and text."""


class _FinalPaths(NamedTuple):
    """The final paths of one version's files.

    folders: locally renamed directories.
    files: renamed files, after applying `folders`; None for one that became local.
    in_local: locates the files that upstream did not change.
    """

    folders: Mapping[str, str]
    files: Mapping[str, str | None]
    in_local: PathPairing

    def final_path(self, path: str) -> str | None:
        """Return the final path of a file or directory."""
        path = new_path(path, self.folders)
        return self.files[path] if path in self.files else self.in_local.current_path(path)


def rewrite_kustomization_paths(
    loaded: Loaded,
    matched: Matched,
    place: Callable[[Unit], str | None],
    kept: Iterable[str],
    renamed: RenamedEntries,
) -> list[Unit]:
    """Return the units with the original and upstream kustomizations translated.

    If both sides edited a kustomization, a rename must not count as an edit of its list. Entries
    that local left alone therefore keep their text, and `renamed` records the final one.

    place: returns the final path of a unit's resource; None if it is deleted.
    kept: files that upstream deleted and the merge keeps.
    """
    folders = loaded.options.folders  # locally renamed, and already applied to the units
    files = [_FilePaths(*paths, end) for paths, end, _ in matched.moves]
    files += (_FilePaths(path, None, path, path) for path in kept)
    before: dict[str, set[str | None]] = defaultdict(set)
    later: dict[str, set[str | None]] = defaultdict(set)
    for unit in matched.units:
        original, upstream, local = unit
        if original and local:
            path = upstream.path if upstream else None
            files.append(_FilePaths(original.path, path, local.path, place(unit)))
        elif upstream:  # it may end in a file with a different name
            later[upstream.path].add(place(unit))
    for file in files:
        if file.upstream:
            later[file.upstream].add(file.end)
    for file in files:
        is_apart = file.upstream is None or len(later[file.upstream]) > 1
        is_own = is_apart and file.end == file.local and file.local != file.upstream
        before[file.original].add(None if is_own else file.local)
    names = [_FinalPaths(folders, _final_paths(side), matched.in_local) for side in (before, later)]
    upstream_paths = _UpstreamPaths(loaded, matched)
    return [
        _rewrite_kustomization(unit, names, place, upstream_paths, renamed)
        for unit in matched.units
    ]


class _UpstreamPaths:
    """Finds the entries of the original in upstream's kustomizations."""

    def __init__(self, loaded: Loaded, matched: Matched) -> None:
        self._loaded = loaded
        self._units = matched.units
        self._successors = matched.in_upstream

    def rename(
        self, kept: Mapping[_Entry, str], removed: Mapping[_Entry, str]
    ) -> dict[_Entry, str]:
        """Key the entries that local kept and removed by the path that upstream has for them."""
        entries = {}
        for (field, path), text in removed.items():
            new = self._successors.current_path(path)
            if new != path and self._stays_unlisted(path, new):
                entries[field, new] = text
        for (field, path), text in kept.items():
            entries[field, self._successors.current_path(path)] = text
        return entries

    def _stays_unlisted(self, old: str, new: str) -> bool:
        """Return whether the local removal of an entry also holds for its renamed file."""
        original, upstream, local = self._loaded.sources
        if old not in original.paths or self._loaded.is_plain_file(old):
            return True
        if old not in local.paths:
            # The file stays deleted, unless it also has documents that the old one lacked.
            origins = {u.original and u.original.path for u in self._units if _is_in(u, new)}
            return origins <= {old}
        # A file with further resources has to be listed; `deleted-returns` reports the old ones.
        return _count_resources(upstream, new) <= _count_resources(original, old)


def _is_in(unit: Unit, upstream_path: str) -> bool:
    return unit.upstream is not None and unit.upstream.path == upstream_path


def _count_resources(version: PackageVersion, path: str) -> int:
    return sum(resource.is_named for resource in file_documents(version, path))


class _FilePaths(NamedTuple):
    """The paths of a file or resource. `end` is the final one; None if it is deleted."""

    original: str
    upstream: str | None
    local: str
    end: str | None


def _final_paths(places: Mapping[str, Set[str | None]]) -> Mapping[str, str | None]:
    """Map each file to its single destination. A split file has none: its parts are listed."""
    final: dict[str, str | None] = {}
    for old, destinations in places.items():
        if len(destinations) == 1:
            final[old] = next(iter(destinations))
        else:
            final[old] = old if old in destinations else None
    return final


def _original_entries(
    unit: Unit, names: _FinalPaths
) -> tuple[Mapping[_Entry, str], Mapping[_Entry, str]]:
    """Return the entries that local kept and removed, if both sides edited the kustomization."""
    original, upstream, local = unit
    if not original or not upstream or not local:
        return {}, {}
    if original.bare_text in (upstream.bare_text, local.bare_text):
        return {}, {}
    path = old_path(original.path, names.folders)
    if local.path != path:  # the same text would reference a different file
        return {}, {}
    local_entries = [*find_file_references(local.part.document.root)]
    local_texts = {(entry.path_without_indexes, entry.text) for entry in local_entries}
    local_targets = {entry.package_relative_path(path) for entry in local_entries}
    kept, removed = {}, {}
    for entry in find_file_references(original.part.document.root):
        field, target = entry.path_without_indexes, entry.package_relative_path(path)
        final = names.final_path(target)
        if final is not None and (field, entry.text) in local_texts:
            kept[field, new_path(target, names.folders)] = entry.text
        elif final == target and target not in local_targets:
            removed[field, target] = entry.text
    return kept, removed


def _locally_added_entries(original: Resource | None, local: Resource) -> Mapping[_Entry, str]:
    """Return the entries that local added; upstream may write the same path differently."""
    old, new = (
        {
            (e.path_without_indexes, e.package_relative_path(r.path)): e.text
            for e in find_file_references(r.part.document.root)
        }
        if r
        else {}
        for r in (original, local)
    )
    return {place: text for place, text in new.items() if place not in old}


def _shared_notations(original: Resource | None, local: Resource) -> Mapping[_Entry, str]:
    """Return how all versions must write the paths whose entries local added, edited or deleted.

    Otherwise `./a.yaml` and `a.yaml` would merge as two items.
    """

    def notations(resource: Resource) -> dict[_Entry, str]:
        entries = find_file_references(resource.part.document.root)
        return {(e.path_without_indexes, e.normalized_text): e.text for e in entries}

    old = notations(original) if original else {}
    new = notations(local)
    return {path: text for path, text in (old | new).items() if old.get(path) != new.get(path)}


def _with_notations(resource: Resource, notations: Mapping[_Entry, str]) -> Resource:
    edits: list[Edit] = []
    for entry in find_file_references(resource.part.document.root):
        text = notations.get((entry.path_without_indexes, entry.normalized_text), entry.text)
        if text != entry.text:
            edits.append(SetValue(entry.collection, entry.position, FromData(text)))
    return _edited(resource, edits)


def _rewrite_kustomization(
    unit: Unit,
    names: Sequence[_FinalPaths],
    place: Callable[[Unit], str | None],
    upstream_paths: _UpstreamPaths,
    renamed: RenamedEntries,
) -> Unit:
    original, upstream, local = unit
    if not upstream or not local or not is_kustomization(local.path):
        return unit
    try:
        root = local.part.document.root
        known = {str(node.data) for node in nodes.walk_nodes(root)} if root else set()
        kept, removed = _original_entries(unit, names[0])
        end = place(unit) or local.path
        if original:
            original = _rewrite_entry_paths(original, names[0], known, local.path, kept, {})
        untouched = upstream_paths.rename(kept, removed)
        added = _locally_added_entries(original, local)
        upstream = _rewrite_entry_paths(
            upstream, names[1], known, end, {**untouched, **added}, renamed
        )
        for (home, _), text in added.items():  # local's text is already correct
            renamed.pop((end, home, text), None)
        notations = _shared_notations(original, local)
        original = original and _with_notations(original, notations)
        upstream = _with_notations(upstream, notations)
    except DocumentError:
        return unit
    return Sides(original, upstream, local)


def _rewrite_entry_paths(
    resource: Resource,
    names: _FinalPaths,
    known: Set[str],
    end: str,
    untouched: Mapping[_Entry, str],
    renamed: RenamedEntries,
) -> Resource:
    """Rewrite a kustomization's entries relative to its final path `end`, except `untouched`."""
    folder = posixpath.dirname(end)
    document = resource.part.document
    path = old_path(resource.path, names.folders)
    edits: list[Edit] = []
    listed = set()
    for entry in find_file_references(document.root):
        target = entry.package_relative_path(path)
        now = names.final_path(target)
        new = None if now is None else relative_path(now, folder)
        if target.startswith("..") or new == relative_path(target, posixpath.dirname(path)):
            new = entry.name
        text = None if new is None else entry.with_new_path(new, keeps_key=new not in known)
        fetched = untouched.get((entry.path_without_indexes, new_path(target, names.folders)), text)
        if text and fetched and fetched != text:
            renamed[end, entry.path_without_indexes, fetched] = text
            text = fetched
        place = id(entry.collection), text and entry._replace(text=text).normalized_text
        if text is None or (place in listed and isinstance(entry.collection, nodes.Sequence)):
            edits.append(delete_entry(entry, document))
        elif text != entry.text:
            edits.append(SetValue(entry.collection, entry.position, FromData(text)))
        listed.add(place)
    return _edited(resource, edits)


def delete_entry(entry: NamedFile, document: Document) -> DeleteEntry:
    """Delete an entry. Nothing remains of a list item without its `path`, not even a `target`."""
    if entry.field == "path" and id(entry.collection) in document.collection_parents:
        parent, position = document.collection_parents[id(entry.collection)]
        if isinstance(parent, nodes.Sequence):
            return DeleteEntry(parent, position)
    return DeleteEntry(entry.collection, entry.position)


def _edited(resource: Resource, edits: Sequence[Edit]) -> Resource:
    return resource.with_text(apply_edits(resource.part.document, edits)) if edits else resource
