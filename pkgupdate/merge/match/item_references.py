"""Where a document names the items of its own lists and maps: a job that another one needs, say.

An item that one side renamed is still the same one, unless the other side added such a place: that
would name nothing any more.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from functools import lru_cache
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.document.nodes import Mapping, key_data
from pkgupdate.document.values import NULL, Missing, Value, key_text
from pkgupdate.merge.slots import Slot
from pkgupdate.paths import Keyed, Path, Segment
from pkgupdate.regex import regex

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

FIELDS: Final = {
    "container": (
        ("containers", "initContainers", "ephemeralContainers"),
        (
            "container",
            "containerName",
            "targetContainer",
            "targetContainerName",
            "kubectl.kubernetes.io/default-container",
            "advancedMounts",
        ),
    ),
    "volume": (("volumes", "volumeClaimTemplates"), ("volumeMounts", "volumeDevices")),
    "job": (("jobs",), ("needs", "dependsOn", "requires", "extends", "dependencies", "jobs")),
    "task": (
        ("tasks", "finally"),
        ("runAfter", "from", "dependencies", "depends", "deps", "task", "target"),
    ),
    "stage": (("stages",), ("stage", "dependsOn")),
    "step": (("steps",), ()),
    "template": (("templates",), ("template", "entrypoint", "onExit")),
    "service": (("services",), ("depends_on", "links", "extends", "network_mode")),
}
"""Kinds of items: the fields that hold them, and those that name one.

From the references of Kubernetes, GitHub Actions, GitLab CI, Azure Pipelines, Tekton, Argo
Workflows, Task and Compose.
"""
_KIND_OF: Final = {home: kind for kind, (homes, _) in FIELDS.items() for home in homes}
_NAMED_IN: Final = {
    field: [kind for kind, (_, fields) in FIELDS.items() if field in fields]
    for _, fields in FIELDS.values()
    for field in fields
}
_HOST: Final = "service"
"""The kind that others reach by its name, which any value may hold then."""
_NAMING: Final = ("name", "id", "job", "stage")
"""What the items of a list are called by."""
_WORD: Final = regex(r"[\w-]+")
_EXPRESSION: Final = regex(r"(?<![\w.-])(\w+)(?:\.|\[['\"])([\w-]+)")
"""`needs.build.result`, in whatever signs: `${{ … }}`, `$(…)`, `{{…}}`."""


class Reference(NamedTuple):
    """A place that names an item of some kind."""

    path: Path
    kind: str
    name: str


def references_in(value: Value, path: Path = ()) -> Iterator[Reference]:
    """All places in a value that name an item."""
    if isinstance(value, dict):
        for key, item in value.items():
            field = key_text(key)
            if kinds := _NAMED_IN.get(field):
                entries = item if isinstance(item, list) else [item]
                names = [name for entry in entries for name in {*_names_in(entry)}]
                yield from (Reference((*path, field), k, name) for k in kinds for name in names)
            yield from references_in(item, (*path, field))
    elif isinstance(value, list):
        for i, item in enumerate(value):
            name = next(_names_of(item), None)
            segment: Segment = i if name is None else Keyed((name,))
            yield from references_in(item, (*path, segment))
    elif isinstance(value, str):
        for field, name in {*_EXPRESSION.findall(value)}:
            kinds = [_KIND_OF[field]] if field in _KIND_OF else _NAMED_IN.get(field, [])
            yield from (Reference(path, kind, name) for kind in kinds)


def items_in(document: Value) -> Iterator[tuple[str, str]]:
    """The kind and name of all items in a document."""
    for key in document if isinstance(document, dict) else ():
        yield "job", key_text(key)  # in GitLab CI
    yield from _items_below(document)


def _items_below(value: Value) -> Iterator[tuple[str, str]]:
    if isinstance(value, dict):
        for key, item in value.items():
            if kind := _KIND_OF.get(key_text(key)):
                yield from ((kind, name) for name in _called(item))
                if kind == "stage" and isinstance(item, list):
                    yield from ((kind, key_text(name)) for name in item if isinstance(name, str))
            yield from _items_below(item)
    elif isinstance(value, list):
        for item in value:
            yield from _items_below(item)


def is_named_anew(name: str, slot: Slot | Missing, original: Slot | Missing) -> bool:
    """Does a side name an item of the list or map in a slot at more places than the original does?

    In the whole document. Where the kind of the items is unknown, or others reach them as hosts,
    such a place is each key and value that is the name, alone or as a host, and each expression
    with it.
    """
    if isinstance(slot, Missing) or isinstance(original, Missing):
        return False
    kind = _KIND_OF.get(_field_of(slot))
    if kind and kind != _HOST:
        came, gone = _changed_references(slot.document, original.document)
        return came[kind, name] > gone[kind, name]
    word = re.escape(name)
    place = (
        rf"^{word}(?=:|$)|(?://|@){word}(?=[:/]|$)|\${word}(?![\w-])"
        rf"|(?:\{{\{{|\$[({{])[^)}}]*(?<![\w-]){word}(?![\w-])"
    )
    more, fewer = (
        sum(times for text, times in texts.items() if name in text and re.search(place, text))
        for texts in _changed_texts(slot.document, original.document)
    )
    return more > fewer


@lru_cache(maxsize=4)  # asked for each item that has another name
def _changed_references(
    document: Document, original: Document
) -> tuple[Counter[tuple[str, str]], Counter[tuple[str, str]]]:
    """How many more places name an item here, and how many more did in the original."""
    now, before = (
        Counter((place.kind, place.name) for place in references_in(side.data))
        for side in (document, original)
    )
    return now - before, before - now


@lru_cache(maxsize=4)
def _changed_texts(document: Document, original: Document) -> tuple[Counter[str], Counter[str]]:
    """The keys and scalars that came, and those that went."""
    now, before = (Counter(_texts_in(side.data)) for side in (document, original))
    return now - before, before - now


def _field_of(slot: Slot) -> str:
    """The key that a value is under."""
    around = slot.collection
    return key_text(key_data(around.entries[slot.position])) if isinstance(around, Mapping) else ""


def _names_in(value: Value) -> Iterator[str]:
    """What a field that names items may call them: `db`, `db:alias`, `{db: …}`, `[{name: db}]`."""
    if isinstance(value, dict):
        for key, item in value.items():
            yield key_text(key)
            if isinstance(item, dict) or key in _NAMING:
                yield from _names_in(item)
    elif isinstance(value, list):
        for item in value:
            yield from _names_in(item)
    else:
        text = key_text(value)
        yield text
        yield from _WORD.findall(text)


def _called(items: Value) -> Iterator[str]:
    """What the items of a map or list are called."""
    if isinstance(items, dict):
        yield from map(key_text, items)
    for item in items if isinstance(items, list) else ():
        if isinstance(item, list):  # steps that run side by side
            yield from _called(item)
        yield from (name for _, name in _names_of(item))


def _names_of(item: Value) -> Iterator[tuple[str, str]]:
    """The fields that an item of a list may be called by."""
    if isinstance(item, dict):
        found = ((key, item.get(key, NULL)) for key in _NAMING)
        yield from (
            (k, key_text(v)) for k, v in found if v != NULL and not isinstance(v, dict | list)
        )


def _texts_in(value: Value) -> Iterator[str]:
    """All keys and scalars."""
    if isinstance(value, dict):
        for key, item in value.items():
            yield key_text(key)
            yield from _texts_in(item)
    elif isinstance(value, list):
        for item in value:
            yield from _texts_in(item)
    else:
        yield key_text(value)
