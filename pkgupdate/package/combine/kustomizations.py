"""Translate the paths in upstream's kustomizations to the paths that files have after the merge.

Otherwise upstream's entry for a locally renamed file would dangle, or duplicate the local entry. A
file that upstream deleted and the merge keeps counts as local, and so does its entry.
"""

from __future__ import annotations

import posixpath
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from typing import NamedTuple, TypeAlias

from pkgupdate.document import nodes
from pkgupdate.document.stream import Part
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import DeleteEntry, Edit, FromData, SetValue
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Path
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.match.directories import Successors
from pkgupdate.package.match.resources import Unit
from pkgupdate.package.match.stage import Matched
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.sources import new_path, old_path
from pkgupdate.references.files import find_file_references, relative_path

_Entry: TypeAlias = tuple[Path, str]
"""A field and the path that it references."""
RenamedEntries: TypeAlias = dict[tuple[str, Path, str], str]
"""New texts of entries that only upstream changed, by kustomization, field and text."""


class _FinalPaths(NamedTuple):
    """The final paths of one version's files.

    folders: locally renamed directories.
    files: renamed files, after applying `folders`; None for one that became local.
    in_local: locates the files that upstream did not change.
    """

    folders: Mapping[str, str]
    files: Mapping[str, str | None]
    in_local: Successors

    def final_path(self, path: str) -> str | None:
        """Return the final path of a file or directory."""
        path = new_path(path, self.folders)
        return self.files[path] if path in self.files else self.in_local.current_path(path)


def rewrite_kustomization_paths(
    matched: Matched,
    place: Callable[[Unit], str | None],
    kept: Iterable[str],
    folders: Mapping[str, str],
    renamed: RenamedEntries,
) -> list[Unit]:
    """Return the units with the original and upstream kustomizations translated.

    If both sides edited a kustomization, a rename must not count as an edit of its list. Entries
    that local left alone therefore keep their text, and `renamed` records the final one.

    place: returns the final path of a unit's resource; None if it is deleted.
    kept: files that upstream deleted and the merge keeps.
    folders: locally renamed directories, already applied to the units.
    """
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
    return [
        _rewrite_kustomization(unit, names, place, matched.in_upstream, renamed)
        for unit in matched.units
    ]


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


def _unchanged_entries(unit: Unit, names: _FinalPaths) -> Mapping[_Entry, str]:
    """Return the locally unchanged entries of a kustomization that both sides edited."""
    original, upstream, local = unit
    if (
        not original
        or not upstream
        or not local
        or original.bare_text in (upstream.bare_text, local.bare_text)
    ):
        return {}
    path = old_path(original.path, names.folders)
    if local.path != path:  # the same text would reference a different file
        return {}
    in_local = {
        (e.path_without_indexes, e.text) for e in find_file_references(local.part.document.root)
    }
    return {
        (
            entry.path_without_indexes,
            new_path(entry.package_relative_path(path), names.folders),
        ): entry.text
        for entry in find_file_references(original.part.document.root)
        if (entry.path_without_indexes, entry.text) in in_local
        and names.final_path(entry.package_relative_path(path)) is not None
    }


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
    in_upstream: Successors,
    renamed: RenamedEntries,
) -> Unit:
    original, upstream, local = unit
    if not upstream or not local or not is_kustomization(local.path):
        return unit
    try:
        root = local.part.document.root
        known = {str(node.data) for node in nodes.walk_nodes(root)} if root else set()
        untouched = _unchanged_entries(unit, names[0])
        end = place(unit) or local.path
        if original:
            original = _rewrite_entry_paths(original, names[0], known, local.path, untouched, {})
        untouched = {
            (home, in_upstream.current_path(path)): text for (home, path), text in untouched.items()
        }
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
            edits.append(DeleteEntry(entry.collection, entry.position))
        elif text != entry.text:
            edits.append(SetValue(entry.collection, entry.position, FromData(text)))
        listed.add(place)
    return _edited(resource, edits)


def _edited(resource: Resource, edits: Sequence[Edit]) -> Resource:
    if not edits:
        return resource
    text = apply_edits(resource.part.document, edits)
    part = Part(text, resource.part.name, resource.part.first_line)
    return Resource(resource.path, resource.index, part)
