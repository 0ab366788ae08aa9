"""A fast path for commits that only replace scalars.

Such commits leave a file's structure unchanged, so only their line numbers are recorded. The final
version is parsed once to map those lines to fields.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.merge_comment import strip_merge_comment
from pkgupdate.document.values import key_text, parse_plain_scalar
from pkgupdate.field_paths import Keyed
from pkgupdate.merge.match.item_names import item_path_segments
from pkgupdate.provenance.marks import Marks, child_origins
from pkgupdate.schema import Schema
from pkgupdate.util.regex import regex

_VALUE: Final = regex(
    r"(?P<before>[ \t]*(?:-[ ]+)*(?P<key>[\w./-]+):[ ]+)"
    r"(?P<value>[\w./+-][\w./:@+-]*(?<!:))(?P<after>(?:[ ]+#.*)?\r?)"
)
"""A line with one plain scalar."""
_IDENTIFYING_FIELDS: Final = ("name", "namespace", "kind", "apiVersion")
"""Fields that identify resources and list items."""


class LineChange(NamedTuple):
    """A commit that only replaced scalars, each on its own line.

    before: the previous blob. lines: 1-based line numbers. origin: an index into `Trace.origins`.
    """

    before: str
    lines: list[int]
    origin: int


class AmbiguousLines(Exception):
    """The changed fields cannot be determined from line numbers."""


def changed_values(before: Sequence[str], after: Sequence[str]) -> dict[int, str] | None:
    """Return the lines with a new scalar, by 1-based number.

    Returns None if anything else changed, apart from merge comments.
    """
    if len(before) != len(after):
        return None
    found = {}
    for index, (old, new) in enumerate(zip(before, after, strict=True)):
        if old == new or strip_merge_comment(old) == strip_merge_comment(new):
            continue
        one, other = _VALUE.fullmatch(old), _VALUE.fullmatch(new)
        if one is None or other is None or one["key"] in _IDENTIFYING_FIELDS:
            return None
        if (one["before"], one["after"]) != (other["before"], other["after"]):
            return None
        if parse_plain_scalar(one["value"]) == parse_plain_scalar(other["value"]):
            return None
        found[index + 1] = new
    return found


def apply_line_changes(
    document: Document, marks: Marks, schema: Schema, origins: Mapping[int, int]
) -> Marks:
    """Update a document's marks, given the latest origin of each changed line.

    Raises AmbiguousLines if the document has aliases, or if list items may have been reordered.
    """
    if document.tree.aliases:
        raise AmbiguousLines
    return (
        marks
        if document.root is None
        else _ChangedLines(document, origins).updated_origins(document.root, marks, schema)
    )


class _ChangedLines:
    def __init__(self, document: Document, origins: Mapping[int, int]) -> None:
        self._document = document
        self._origins = origins

    def updated_origins(self, node: nodes.Node, marks: Marks, schema: Schema) -> Marks:
        """Return the updated marks of a value."""
        changed = list(self._changed_lines_in(node))
        if not changed:
            return marks
        if isinstance(node, nodes.Mapping) and isinstance(node.data, dict):
            return self._updated_field_origins(node, marks, schema)
        if isinstance(node, nodes.Sequence) and isinstance(node.data, list):
            return self._update_item_origins(node, marks, schema, changed)
        if isinstance(node, nodes.Scalar):
            return max(self._origins[line] for line in changed)
        raise AmbiguousLines

    def _updated_field_origins(self, node: nodes.Mapping, marks: Marks, schema: Schema) -> Marks:
        found = dict(marks) if isinstance(marks, dict) else {}
        for entry in node.entries:
            name = key_text(nodes.key_data(entry))
            found[name] = self.updated_origins(
                entry.value, child_origins(marks, name), schema.field(name)
            )
        return found

    def _update_item_origins(
        self, node: nodes.Sequence, marks: Marks, schema: Schema, changed: Collection[int]
    ) -> Marks:
        assert isinstance(node.data, list)
        segments = item_path_segments(node.data, schema)
        keys = {key for s in segments if isinstance(s, Keyed) for key, _ in s.pairs}
        if not keys or self._has_new_keys(node, keys, changed):
            raise AmbiguousLines
        found: list[Marks] = [
            self.updated_origins(entry.value, child_origins(marks, index), schema.items())
            for index, entry in enumerate(node.entries)
        ]
        deleted = marks[-1] if isinstance(marks, list) and isinstance(marks[-1], dict) else {}
        return [*found, deleted]

    def _has_new_keys(
        self, node: nodes.Sequence, keys: Collection[str], changed: Collection[int]
    ) -> bool:
        """Return whether the merge key of any item changed."""
        return any(
            self._document.line_number(field.value.start) in changed
            for entry in node.entries
            if isinstance(entry.value, nodes.Mapping)
            for field in entry.value.entries
            if key_text(nodes.key_data(field)) in keys
        )

    def _changed_lines_in(self, node: nodes.Node) -> Iterator[int]:
        first, last = (self._document.line_number(at) for at in (node.start, node.end - 1))
        return (line for line in self._origins if first <= line <= last)
