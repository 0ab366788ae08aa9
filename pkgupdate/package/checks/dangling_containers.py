"""Containers that other documents still name, although the merge renamed them or took them away.

A patch finds a container by its name, and so does an autoscaler that looks at one alone. Where
upstream gives it another name, a patch of the team's adds half a container instead.
"""

from __future__ import annotations

import posixpath
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping, Set
from contextlib import suppress
from itertools import chain
from typing import Any, Final, NamedTuple, TypeAlias, TypeVar

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import Value, to_plain
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Decision, Place, Rule
from pkgupdate.merge.judge import Case, remark
from pkgupdate.merge.match.item_references import items_in, references_in
from pkgupdate.package.load.file_types import MERE_DATA, Route, is_kustomization, route_of
from pkgupdate.package.load.identity import identity_of_part
from pkgupdate.package.load.sources import Sources
from pkgupdate.package.tree import FileState
from pkgupdate.paths import Path
from pkgupdate.regex import regex

_CONTAINER: Final = "container"
_IS_CONCERNED: Final = "ontainer"
_NAME: Final = regex(r"name[\"']?: *[\"']?([\w.-]+)")

_PATCHES: Final = ("patches", "patchesStrategicMerge")
"""Where a kustomization has patches that know containers by their names."""

T = TypeVar("T")
_Owner: TypeAlias = tuple[str, str]
"""The kind and name of a resource."""


class _Use(NamedTuple):
    """A place that names a container of some resource."""

    place: Place
    path: Path
    owner: _Owner
    container: str


def lost_containers(
    results: Mapping[str, FileState | None], sources: Sources
) -> Iterator[Decision]:
    """Say where a document names a container that another one had until now.

    What upstream has so itself is no matter of the merge.

    results: what the files that the merge touched end as (None: they go).
    """
    _, upstream, local = sources
    touched = {path: (decode(s.content) if s else "") or "" for path, s in results.items()}
    had = {path: local.text(path) or "" for path in touched}
    if all(_names_in(text) <= _names_in(touched[path]) for path, text in had.items()):
        return
    before, after = _containers(had), _containers(touched)
    lost = {(o, name) for o in before.keys() & after.keys() for name in before[o] - after[o]}
    if not lost:
        return
    here = {path: touched.get(path, local.text(path) or "") for path in local.paths}
    there = {*_uses({path: upstream.text(path) or "" for path in upstream.paths})}
    for use in dict.fromkeys(_uses(here)):
        if (use.owner, use.container) in lost and use not in there:
            note = f"{' '.join(use.owner)} has no container {use.container} any more"
            yield remark(Case(use.place, use.path), Rule.DELETE_EDIT, note)


def _names_in(text: str) -> Counter[str]:
    """How often there is each name that may be that of a container."""
    return Counter(_NAME.findall(text) if _IS_CONCERNED in text else ())


def _documents(files: Mapping[str, str]) -> Iterator[tuple[Place, _Owner, Value]]:
    """The documents that may name containers."""
    for path, text in files.items():
        if is_kustomization(path) or (_IS_CONCERNED in text and route_of(path) is Route.RESOURCES):
            for part in Stream(text, name=path).parts:
                known = identity_of_part(part)
                is_data = known is not None and known.kind in MERE_DATA
                if not is_data and (is_kustomization(path) or _IS_CONCERNED in part.text):
                    with suppress(DocumentError):
                        owner = (known.kind, known.name) if known else ("", "")
                        yield Place(path, str(known or "")), owner, part.document.data


def _containers(files: Mapping[str, str]) -> Mapping[_Owner, Set[str]]:
    """What the containers of each resource are called."""
    found: dict[_Owner, set[str]] = defaultdict(set)
    for _, owner, data in _documents(files):
        found[owner].update(name for kind, name in items_in(data) if kind == _CONTAINER)
    return found


def _uses(files: Mapping[str, str]) -> Iterator[_Use]:
    """What names a container of another resource: patches, and what names that resource, too."""
    for place, _, data in _documents(files):
        if is_kustomization(place.file):
            yield from _uses_in_patches(place.file, to_plain(data), files)
        named = [reference for reference in references_in(data) if reference.kind == _CONTAINER]
        for owner in _named_resources(to_plain(data)) if named else ():
            yield from (_Use(place, path, owner, name) for path, _, name in named)


def _uses_in_patches(path: str, kustomization: Any, files: Mapping[str, str]) -> Iterator[_Use]:
    """The containers that the patches of a kustomization are about, in files or in itself."""
    for patch in chain(*(_at(kustomization, key, list[Any]) for key in _PATCHES)):
        fields = patch if isinstance(patch, dict) else {"path": patch}
        file, text = (_at(fields, key, str) for key in ("path", "patch"))
        if "\n" in file:
            file, text = "", file
        place = path if text else posixpath.normpath(posixpath.join(posixpath.dirname(path), file))
        target = _at(fields, "target", dict[str, Any])
        for (kind, name), containers in _containers({place: text or files.get(place, "")}).items():
            owner = str(target.get("kind", kind)), str(target.get("name", name))
            yield from (_Use(Place(place), (), owner, container) for container in containers)


def _at(data: Any, key: str, kind: Callable[[], T]) -> T:
    """A field of a map; an empty value if it is not there, or of another type."""
    empty = kind()
    found = data.get(key) if isinstance(data, dict) else None
    return found if isinstance(found, type(empty)) else empty


def _named_resources(data: Any) -> Iterator[_Owner]:
    """The resources that a document names by kind and name."""
    if isinstance(data, dict):
        if isinstance(data.get("kind"), str) and isinstance(data.get("name"), str):
            yield data["kind"], data["name"]
        data = [*data.values()]
    for item in data if isinstance(data, list) else ():
        yield from _named_resources(item)
