"""Compare a Kptfile's inline configs, labels and annotations by their text, as kpt reads them.

kpt quotes them whenever it writes a Kptfile, which is no edit:

    >>> def kptfile(value):
    ...     return Document(f"pipeline: {{mutators: [{{configMap: {{size: {value}}}}}]}}")
    >>> with_config_as_text(kptfile("1.10")) == with_config_as_text(kptfile('"1.10"'))
    True
    >>> with_config_as_text(kptfile("1.10")) == with_config_as_text(kptfile('"1.1"'))
    False
"""

from collections.abc import Iterator, Mapping
from itertools import product
from typing import NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.values import NULL, Value
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile.functions import (
    SECTIONS,
    SELECTOR_LISTS,
)
from pkgupdate.merge.sides import Sides
from pkgupdate.profiles.kpt_writes import QUOTED_MAPS

type _Setting = tuple[str, Value, str]
"""A map's name, a key of it, and its value as kpt reads it."""


class _Entry(NamedTuple):
    config: nodes.Mapping
    position: int
    setting: _Setting
    value: Value


def _entries(document: Document | None) -> Iterator[_Entry]:
    owners = _owners(document.root) if document else ()
    for owner, row in product(owners, QUOTED_MAPS):
        if isinstance(mapping := _field(owner, row.text), nodes.Mapping):
            yield from _scalar_entries(row.text, mapping)


def _owners(root: nodes.Node | None) -> Iterator[nodes.Node | None]:
    """Yield the nodes that can have a map of strings."""
    yield _field(root, "metadata")
    for section in SECTIONS:
        for step in _items(_field(root, "pipeline"), section):
            yield step
            for field in SELECTOR_LISTS:
                yield from _items(step, field)


def _scalar_entries(field: str, config: nodes.Mapping) -> Iterator[_Entry]:
    for position, entry in enumerate(config.entries):
        if isinstance(entry.value, nodes.Scalar):
            text = "" if entry.value.data == NULL else entry.value.text
            yield _Entry(config, position, (field, nodes.key_data(entry), text), entry.value.data)


def _items(parent: nodes.Node | None, key: str) -> list[nodes.Node]:
    items = _field(parent, key)
    return [entry.value for entry in items.entries] if isinstance(items, nodes.Sequence) else []


def _field(parent: nodes.Node | None, key: str) -> nodes.Node | None:
    return parent.get(key) if isinstance(parent, nodes.Mapping) else None


def _values(document: Document | None) -> dict[_Setting, Value]:
    return {entry.setting: entry.value for entry in _entries(document)}


def _with_values(document: Document, values: Mapping[_Setting, Value]) -> Document:
    """Write these settings as the given values; return the same document if they are already."""
    differing = [e for e in _entries(document) if values.get(e.setting, e.value) != e.value]
    if not differing:
        return document
    from pkgupdate.document.write.apply import apply_edits
    from pkgupdate.document.write.edits import FromData, SetValue

    edits = [SetValue(e.config, e.position, FromData(values[e.setting])) for e in differing]
    try:
        return Document(apply_edits(document, edits), name=document.name)
    except DocumentError:  # the quotes then count as an edit, which loses nothing
        return document


def with_config_as_text(document: Document) -> Value:
    """Return a Kptfile's data as kpt reads it."""
    return _with_values(document, {setting: setting[-1] for setting in _values(document)}).data


def with_quotes_of(model: Document, document: Document) -> Document:
    """Quote each setting that both Kptfiles have as the model does."""
    return _with_values(document, _values(model))


def without_requoting(sides: Sides[Document | None]) -> Sides[Document | None]:
    """Give the original, and upstream, the quotes that one side only added or dropped.

    The merge then sees no edit there. Upstream's new quotes still reach a value that is unchanged.
    """
    original, upstream, local = sides.map(_values)

    def requoted(side: Mapping[_Setting, Value]) -> dict[_Setting, Value]:
        return {s: value for s, value in side.items() if original.get(s, value) != value}

    by_local = requoted(local)
    by_upstream = {s: value for s, value in requoted(upstream).items() if s not in local}
    return Sides(
        sides.original and _with_values(sides.original, by_upstream | by_local),
        sides.upstream and _with_values(sides.upstream, by_local),
        sides.local,
    )
