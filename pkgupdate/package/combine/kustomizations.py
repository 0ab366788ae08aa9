"""Files that a kustomization names, and that have another name here.

Upstream's entry for such a file would name nothing here, or come beside the one that the team has
for it. So both of upstream's versions are merged as if they named files as the merge leaves them.
What upstream deleted and the merge keeps is the team's own, and so is its entry.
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
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.file_types import is_kustomization
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.sources import new_path, old_path
from pkgupdate.package.match.files import Successors
from pkgupdate.package.match.resources import Unit
from pkgupdate.paths import Path
from pkgupdate.references.files import entries_in, relative

_Entry: TypeAlias = tuple[Path, str]
"""The field that names a file, and the path of that."""
RenamedEntries: TypeAlias = dict[tuple[str, Path, str], str]
"""New texts of entries that only upstream changed, by kustomization, field and text."""


class _Names(NamedTuple):
    """Where the files of one version are after the merge.

    folders: the new names of folders that were renamed here.
    files: those of single files, by the path that they have with these folders; None for one that
        is not upstream's any more.
    here: where those are that upstream left as they were.
    """

    folders: Mapping[str, str]
    files: Mapping[str, str | None]
    here: Successors

    def now(self, path: str) -> str | None:
        """The new name of a file or folder."""
        path = new_path(path, self.folders)
        return self.files[path] if path in self.files else self.here.now(path)


def with_names_here(
    units: Sequence[Unit],
    place: Callable[[Unit], str | None],
    moves: Iterable[tuple[Sides[str], str]],
    kept: Iterable[str],
    folders: Mapping[str, str],
    there: Successors,
    here: Successors,
    renamed: RenamedEntries,
) -> list[Unit]:
    """The same, but that upstream's kustomizations name files as the merge leaves them.

    Where both sides edited one, an entry that is here as it was fetched stays so for now: it is no
    change of a list that what is in it has another name. `renamed` gets what it has to be.

    place: where the local resource of a unit ends; None if it goes.
    moves: files without resources that moved, and their names afterwards.
    kept: those that upstream deleted, and that stay.
    folders: the new names of folders that were renamed here; the units have them already.
    there, here: where the files of the original are upstream, and here.
    """
    files = [_File(*paths, end) for paths, end in moves]
    files += (_File(path, None, path, path) for path in kept)
    before: dict[str, set[str | None]] = defaultdict(set)
    later: dict[str, set[str | None]] = defaultdict(set)
    for unit in units:
        original, upstream, local = unit
        if original and local:
            path = upstream.path if upstream else None
            files.append(_File(original.path, path, local.path, place(unit)))
        elif upstream:
            later[upstream.path].add(upstream.path)
    for file in files:
        if file.upstream:
            later[file.upstream].add(file.end)
    for file in files:
        is_apart = file.upstream is None or len(later[file.upstream]) > 1
        is_own = is_apart and file.end == file.local != file.upstream
        before[file.original].add(None if is_own else file.local)
    names = [_Names(folders, _now(side), here) for side in (before, later)]
    return [_named_here(unit, names, place, there, renamed) for unit in units]


class _File(NamedTuple):
    """The places of a file, or of a resource in one. end: after the merge; None: it goes."""

    original: str
    upstream: str | None
    local: str
    end: str | None


def _now(places: Mapping[str, Set[str | None]]) -> Mapping[str, str | None]:
    """What files are called after the merge, by where their contents went.

    One whose contents went to several others is none of them: these have entries of their own.
    """
    return {
        old: next(iter(new)) if len(new) == 1 else old if old in new else None
        for old, new in places.items()
    }


def _untouched(unit: Unit, names: _Names) -> Mapping[_Entry, str]:
    """The entries of a kustomization that are here as they were fetched, if others are not.

    Their texts, by what they name in the original.
    """
    original, upstream, local = unit
    if not original or not upstream or not local or original.core in (upstream.core, local.core):
        return {}
    path = old_path(original.path, names.folders)
    if local.path != path:  # where the same text names something else
        return {}
    here = {(e.home, e.text) for e in entries_in(local.part.document.root)}
    return {
        (entry.home, new_path(entry.target(path), names.folders)): entry.text
        for entry in entries_in(original.part.document.root)
        if (entry.home, entry.text) in here and names.now(entry.target(path)) is not None
    }


def _added(original: Resource | None, local: Resource) -> Mapping[_Entry, str]:
    """The entries that are new here: upstream's for the same file may be spelled in another way."""
    old, new = (
        {(e.home, e.target(r.path)): e.text for e in entries_in(r.part.document.root)} if r else {}
        for r in (original, local)
    )
    return {place: text for place, text in new.items() if place not in old}


def _named_here(
    unit: Unit,
    names: Sequence[_Names],
    place: Callable[[Unit], str | None],
    there: Successors,
    renamed: RenamedEntries,
) -> Unit:
    original, upstream, local = unit
    if not upstream or not local or not is_kustomization(local.path):
        return unit
    try:
        root = local.part.document.root
        known = {str(node.data) for node in nodes.walk(root)} if root else set()
        untouched = _untouched(unit, names[0])
        here, end = local.path, place(unit) or local.path
        if original:
            original = _translated(original, names[0], known, here, untouched, {})
        untouched = {(home, there.now(path)): text for (home, path), text in untouched.items()}
        added = _added(original, local)
        upstream = _translated(upstream, names[1], known, end, {**untouched, **added}, renamed)
        for (home, _), text in added.items():  # whose names are right
            renamed.pop((end, home, text), None)
    except DocumentError:
        return unit
    return Sides(original, upstream, local)


def _translated(
    resource: Resource,
    names: _Names,
    known: Set[str],
    end: str,
    untouched: Mapping[_Entry, str],
    renamed: RenamedEntries,
) -> Resource:
    """A kustomization of upstream's with the names that files have here. Raises DocumentError.

    end: its path, for which these names are.
    untouched: entries that stay as they are for now.
    """
    folder = posixpath.dirname(end)
    document = resource.part.document
    path = old_path(resource.path, names.folders)
    edits: list[Edit] = []
    listed = set()
    for entry in entries_in(document.root):
        target = entry.target(path)
        now = names.now(target)
        new = None if now is None else relative(now, folder)
        if target.startswith("..") or new == relative(target, posixpath.dirname(path)):
            new = entry.name
        text = None if new is None else entry.renamed(new, keeps_key=new not in known)
        fetched = untouched.get((entry.home, new_path(target, names.folders)), text)
        if text and fetched and fetched != text:
            renamed[end, entry.home, fetched] = text
            text = fetched
        place = id(entry.collection), text
        if text is None or (place in listed and isinstance(entry.collection, nodes.Sequence)):
            edits.append(DeleteEntry(entry.collection, entry.position))
        elif text != entry.text:
            edits.append(SetValue(entry.collection, entry.position, FromData(text)))
        listed.add(place)
    if not edits:
        return resource
    part = Part(apply_edits(document, edits), resource.part.name, resource.part.first_line)
    return Resource(resource.path, resource.index, part)
