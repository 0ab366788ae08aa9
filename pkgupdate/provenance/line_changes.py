"""Commits that changed single values: found by lines alone, and told from the last version.

Most commits put new scalars in the place of old ones. Two versions of a file that differ in nothing
else have the same structure. So such commits are only noted, with their lines, and the last version
alone is parsed to find out which values stand on these lines.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.merge_comment import without_mark
from pkgupdate.document.values import key_text, resolve_plain
from pkgupdate.merge.match.item_names import segments_of
from pkgupdate.paths import Keyed
from pkgupdate.provenance.marks import Marks, part_of
from pkgupdate.regex import regex
from pkgupdate.schema import Schema

_VALUE: Final = regex(
    r"(?P<before>[ \t]*(?:-[ ]+)*(?P<key>[\w./-]+):[ ]+)"
    r"(?P<value>[\w./+-][\w./:@+-]*(?<!:))(?P<after>(?:[ ]+#.*)?\r?)"
)
"""A line with one plain scalar."""
_NAMES: Final = ("name", "namespace", "kind", "apiVersion")
"""By these fields resources and items of lists are known."""


class LineChange(NamedTuple):
    """A commit that changed nothing but values, each on a line of its own.

    before: the blob that it changed. lines: by their numbers, from 1. origin: the number of it.
    """

    before: str
    lines: list[int]
    origin: int


class NotTold(Exception):
    """The lines do not tell which values changed."""


def changed_values(before: Sequence[str], after: Sequence[str]) -> dict[int, str] | None:
    """The lines of `after` that have another value, by their numbers from 1.

    None: the versions differ in something else as well, merge comments apart.
    """
    if len(before) != len(after):
        return None
    found = {}
    for place, (old, new) in enumerate(zip(before, after, strict=True)):
        if old == new or without_mark(old) == without_mark(new):
            continue
        one, other = _VALUE.fullmatch(old), _VALUE.fullmatch(new)
        if one is None or other is None or one["key"] in _NAMES:
            return None
        if (one["before"], one["after"]) != (other["before"], other["after"]):
            return None
        if resolve_plain(one["value"]) == resolve_plain(other["value"]):
            return None
        found[place + 1] = new
    return found


def with_changes(
    document: Document, marks: Marks, schema: Schema, origins: Mapping[int, int]
) -> Marks:
    """The marks of a document after changes of lines: the last origin of each line, by its number.

    Raises NotTold where a change of one value could be one of another, too, or where items of lists
    could have changed places.
    """
    if document.tree.aliases:
        raise NotTold
    return (
        marks
        if document.root is None
        else _Lines(document, origins).carried(document.root, marks, schema)
    )


class _Lines:
    def __init__(self, document: Document, origins: Mapping[int, int]) -> None:
        self._document = document
        self._origins = origins

    def carried(self, node: nodes.Node, marks: Marks, schema: Schema) -> Marks:
        """The marks of a value."""
        changed = list(self._changed_in(node))
        if not changed:
            return marks
        if isinstance(node, nodes.Mapping) and isinstance(node.data, dict):
            return self._fields(node, marks, schema)
        if isinstance(node, nodes.Sequence) and isinstance(node.data, list):
            return self._items(node, marks, schema, changed)
        if isinstance(node, nodes.Scalar):
            return max(self._origins[line] for line in changed)
        raise NotTold

    def _fields(self, node: nodes.Mapping, marks: Marks, schema: Schema) -> Marks:
        found = dict(marks) if isinstance(marks, dict) else {}
        for entry in node.entries:
            name = key_text(nodes.key_data(entry))
            found[name] = self.carried(entry.value, part_of(marks, name), schema.field(name))
        return found

    def _items(
        self, node: nodes.Sequence, marks: Marks, schema: Schema, changed: Collection[int]
    ) -> Marks:
        assert isinstance(node.data, list)
        segments = segments_of(node.data, schema)
        keys = {key for s in segments if isinstance(s, Keyed) for key, _ in s.pairs}
        if not keys or self._has_new_keys(node, keys, changed):
            raise NotTold
        found: list[Marks] = [
            self.carried(entry.value, part_of(marks, place), schema.items())
            for place, entry in enumerate(node.entries)
        ]
        gone = marks[-1] if isinstance(marks, list) and isinstance(marks[-1], dict) else {}
        return [*found, gone]

    def _has_new_keys(
        self, node: nodes.Sequence, keys: Collection[str], changed: Collection[int]
    ) -> bool:
        """Did an item get another value in a field by which it is known?"""
        return any(
            self._document.line_of(field.value.start) in changed
            for entry in node.entries
            if isinstance(entry.value, nodes.Mapping)
            for field in entry.value.entries
            if key_text(nodes.key_data(field)) in keys
        )

    def _changed_in(self, node: nodes.Node) -> Iterator[int]:
        first, last = (self._document.line_of(at) for at in (node.start, node.end - 1))
        return (line for line in self._origins if first <= line <= last)
