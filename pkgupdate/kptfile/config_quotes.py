"""Compare the values of a step's `configMap` by their text, since kpt reads each as a string.

kpt quotes them whenever it writes a Kptfile, which is no edit:

    >>> def kptfile(value):
    ...     return Document(f"pipeline: {{mutators: [{{configMap: {{size: {value}}}}}]}}")
    >>> with_config_as_text(kptfile("1.10")) == with_config_as_text(kptfile('"1.10"'))
    True
    >>> with_config_as_text(kptfile("1.10")) == with_config_as_text(kptfile('"1.1"'))
    False
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import NamedTuple, TypeAlias

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.values import NULL, Value
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile.functions import SECTIONS
from pkgupdate.merge.sides import Sides
from pkgupdate.profiles.kpt_writes import QUOTED_CONFIG

_Setting: TypeAlias = "tuple[Value, str]"
"""A key of a `configMap`, and its value as kpt reads it."""


class _Entry(NamedTuple):
    config: nodes.Mapping
    position: int
    setting: _Setting
    value: Value


def _entries(document: Document | None) -> Iterator[_Entry]:
    if document is None or QUOTED_CONFIG.text not in document.text:
        return
    for section in SECTIONS:
        steps = _field(_field(document.root, "pipeline"), section)
        if not isinstance(steps, nodes.Sequence):
            continue
        for step in steps.entries:
            config = _field(step.value, QUOTED_CONFIG.text)
            if isinstance(config, nodes.Mapping):
                yield from _scalar_entries(config)


def _scalar_entries(config: nodes.Mapping) -> Iterator[_Entry]:
    for position, entry in enumerate(config.entries):
        if isinstance(entry.value, nodes.Scalar):
            text = "" if entry.value.data == NULL else entry.value.text
            yield _Entry(config, position, (nodes.key_data(entry), text), entry.value.data)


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
    return _with_values(document, {setting: setting[1] for setting in _values(document)}).data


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
