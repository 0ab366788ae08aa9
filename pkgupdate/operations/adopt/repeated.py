"""Determine which files of a folder an adoption keeps up to date, and which only repeat those."""

import posixpath
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from pkgupdate.adoption.features import Key, resource_keys_in_text
from pkgupdate.adoption.repeats import is_repeat, separate_copies
from pkgupdate.errors import PackageError
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.operations.adopt.copy import Adoption, LocalCopy
from pkgupdate.operations.adopt.known import manifest_texts
from pkgupdate.secrets.printable import printable


def note_repeats(copy: LocalCopy, adoption: Adoption) -> None:
    """Set `followed` and `copies`, and name the further copies."""
    texts = manifest_texts(copy)
    places = (d.place for d in adoption.local_changes if d.change_type == "added")
    added = Counter(place.file for place in places if place.is_whole)
    # A package that has the whole folder also owns the files that no update will reach.
    local_only = {n for n in added if added[n] >= len(resource_keys_in_text(texts.get(n, "")))}
    names = adoption.files or texts.keys() - local_only
    adoption.followed = followed = {name: texts[name] for name in names if name in texts}
    others = sorted(texts.keys() - followed.keys())
    repeats = [n for n in others if any(is_repeat([texts[n]], [t]) for t in followed.values())]
    if repeats:
        text = f"the same resources are in {', '.join(repeats)}; adopt each copy to track it"
        adoption.notes.append(printable(text))
    copies = separate_copies({*followed, *repeats}, texts.__getitem__) if repeats else []
    folders = {posixpath.commonpath(list(map(posixpath.dirname, files))) for files in copies}
    if len(folders - {""}) == len(copies) > 1 and not copy.kptfile.upstream:
        adoption.copies = [copy.path / folder for folder in sorted(folders)]


def plan_each_copy(path: Path, plan: Callable[[Path], Adoption]) -> list[Adoption]:
    """Plan one package, or one for each subfolder if they all hold the same copy."""
    adoption = plan(path)
    with suppress(PackageError):  # one of them only resembles the copy; the note names them all
        return list(map(plan, adoption.copies)) or [adoption]
    return [adoption]


def base_resources(adoption: Adoption) -> set[Key]:
    """Return the resources of a copy and of its base. Any application may have its Namespace."""
    keys = {key for text in adoption.followed.values() for key in resource_keys_in_text(text)}
    places = (d.place for d in adoption.local_changes if d.change_type == "deleted")
    resources = [parse_resource_id(place.resource) for place in places if place.resource]
    keys |= {(resource.kind, resource.name) for resource in resources}
    return {(kind, name) for kind, name in keys if kind != "Namespace"}
