"""Items that a document still names, although the merge took them away or renamed them.

Where one side gives a job, task or service another name, and the other one has a job of its own
that needs it, both changes are right by themselves, and together they make an invalid file.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Final, NamedTuple, TypeAlias

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Decision, Place, Rule
from pkgupdate.merge.judge import Case, remark
from pkgupdate.merge.match.item_references import FIELDS, Reference, items_in, references_in
from pkgupdate.package.load.file_types import MERE_DATA, Route, route_of
from pkgupdate.package.load.identity import identity_of_part
from pkgupdate.package.load.sources import Sources
from pkgupdate.package.tree import FileState
from pkgupdate.regex import regex

_VOLUME: Final = "volume"
"""These collide in the merge itself (see `merge/in_use`)."""
_IS_CONCERNED: Final = regex(
    r"\b(?:{0})[\"']?:(?! *\n *\w+:)|\b(?:{0}|{1})(?:\.|\[['\"])\w".format(
        *(
            "|".join(name for kind, row in FIELDS.items() if kind != _VOLUME for name in row[pick])
            for pick in (1, 0)
        )
    )
)
"""Does a text name any item? A template of pods, say, is a map."""


_Place: TypeAlias = tuple[str, str]
"""A document: its file, and the resource that it is, if any."""


class _Named(NamedTuple):
    """What a document names, and the items that it has."""

    references: list[Reference]
    items: set[tuple[str, str]]

    def has(self, reference: Reference) -> bool | None:
        """Is there what something here names like that? None: nothing does."""
        is_named = any(own[1:] == reference[1:] for own in self.references)
        return reference[1:] in self.items if is_named else None


def lost_items(results: Mapping[str, FileState | None], sources: Sources) -> Iterator[Decision]:
    """Say where a document names an item that is gone, though each side that names it had it.

    results: what the files that the merge touched end as (None: they go).
    """
    _, upstream, local = sources
    after = _read({path: decode(state.content) or "" for path, state in results.items() if state})
    lost = [
        (place, reference)
        for place, named in after.items()
        for reference in named.references
        if reference.kind != _VOLUME and reference[1:] not in named.items
    ]
    stay = {path for path in local.paths | results.keys() if results.get(path, path) is not None}

    def on(side: dict[_Place, _Named], place: _Place, reference: Reference) -> set[bool | None]:
        path, resource = place
        return {
            named.has(reference)
            for (other, owner), named in side.items()
            if owner == resource and (resource or other == path or other not in stay)
        }

    here = _read({path: local.text(path) or "" for path in results}) if lost else {}
    lost = [found for found in lost if False not in on(here, *found)]
    there = _read({path: upstream.text(path) or "" for path in upstream.paths}) if lost else {}
    for place, reference in lost:
        if (on(here, place, reference) | on(there, place, reference)) - {None} == {True}:
            note = f"there is no {reference.kind} {reference.name} any more"
            yield remark(Case(Place(*place), reference.path), Rule.DELETE_EDIT, note)


def _read(texts: Mapping[str, str]) -> dict[_Place, _Named]:
    """What is named in each document, by its file and resource."""
    found: dict[_Place, _Named] = {}
    for path, text in texts.items():
        for part in Stream(text, name=path).parts if route_of(path) is Route.RESOURCES else ():
            identity = identity_of_part(part)
            if (identity and identity.kind in MERE_DATA) or not _IS_CONCERNED.search(part.text):
                continue
            with suppress(DocumentError):
                data = part.document.data
                references, items = found.setdefault((path, str(identity or "")), _Named([], set()))
                references += references_in(data)
                items |= {*items_in(data)}
    return found
