"""Write new data into an existing document, editing only the values that differ."""

from __future__ import annotations

import json
from collections.abc import Iterator
from difflib import SequenceMatcher

from pkgupdate.document.document import Document
from pkgupdate.document.kubernetes_values import (
    MERGE_KEY,
    inherited_data,
    kubernetes_data,
    plain_key,
)
from pkgupdate.document.nodes import Mapping, Node, Sequence, key_data
from pkgupdate.document.values import from_plain
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import (
    DeleteEntry,
    Edit,
    FromData,
    InsertEntry,
    Reorder,
    SetRoot,
    SetValue,
)
from pkgupdate.errors import DocumentError, Location
from pkgupdate.patch.json_values import Data, Map, json_equal, key_string
from pkgupdate.schema import Schema


def update_document_text(document: Document, data: Map, schema: Schema) -> str:
    """Return the document's text with `data` as its value, keeping comments and layout.

    `schema` provides the merge keys of lists. Raises DocumentError `edit-failed`.
    """
    written = apply_edits(document, list(edits_for_data(document, data, schema)))
    if not json_equal(kubernetes_data(Document(written).data), data):
        raise DocumentError(
            "edit-failed",
            "the new values cannot be written into this document",
            where=Location(document.name, document.first_line),
            why="a value that would have to change comes from a merge key (<<) or an alias",
            hint="expand the alias or merge key first",
        )
    return written


def edits_for_data(document: Document, data: Map, schema: Schema) -> Iterator[Edit]:
    """Yield the edits that give the document this plain data."""
    root = document.root
    if isinstance(root, Mapping):
        yield from _map_edits(root, data, schema)
    elif root is None or not json_equal(kubernetes_data(root.data), data):
        yield SetRoot(FromData(from_plain(data)))


def _map_edits(node: Mapping, data: Map, schema: Schema) -> Iterator[Edit]:
    indexes: dict[str, int] = {}
    inherited = inherited_data(node.data) if isinstance(node.data, dict) else {}
    for i, entry in enumerate(node.entries):
        if key_data(entry) == MERGE_KEY:
            continue
        key = plain_key(key_data(entry))
        indexes[key] = i
        if key not in data:
            yield DeleteEntry(node, i)
        else:
            yield from _value_edits(node, i, entry.value, data[key], schema.field(key))
    after = len(node.entries) - 1
    for key, value in data.items():
        if key not in indexes and not (key in inherited and json_equal(inherited[key], value)):
            yield InsertEntry(node, after, from_plain(key), FromData(from_plain(value)))


def _value_edits(
    parent: Mapping | Sequence, index: int, node: Node, data: Data, schema: Schema
) -> Iterator[Edit]:
    if json_equal(kubernetes_data(node.data), data, as_written=True):
        return
    if isinstance(node, Mapping) and isinstance(data, dict) and data:
        yield from _map_edits(node, data, schema)
    elif isinstance(node, Sequence) and isinstance(data, list) and data:
        yield from _list_edits(node, data, schema)
    else:
        yield SetValue(parent, index, FromData(from_plain(data)))


def _list_edits(node: Sequence, data: list[Data], schema: Schema) -> Iterator[Edit]:
    old = [kubernetes_data(entry.value.data) for entry in node.entries]
    pairs = _match_items(old, data, schema)
    survivors = set(pairs.values())
    for i in range(len(old)):
        if i not in survivors:
            yield DeleteEntry(node, i)
    after = -1
    for index, item in enumerate(data):
        if index in pairs:
            after = pairs[index]
            yield from _value_edits(node, after, node.entries[after].value, item, schema.items())
        else:
            yield InsertEntry(node, after, None, FromData(from_plain(item)))
    order = tuple(pairs[index] for index in sorted(pairs))
    if list(order) != sorted(order):
        yield Reorder(node, order)


def _match_items(old: list[Data], new: list[Data], schema: Schema) -> dict[int, int]:
    """Map the index of each new item to the index of the matching old item."""
    old_keys, new_keys = _item_merge_keys(old, schema), _item_merge_keys(new, schema)
    if old_keys is not None and new_keys is not None:
        indexes = {key: i for i, key in enumerate(old_keys)}
        return {i: indexes[key] for i, key in enumerate(new_keys) if key in indexes}
    pairs: dict[int, int] = {}
    matcher = SequenceMatcher(None, _serialize_items(old), _serialize_items(new), autojunk=False)
    for tag, old_start, old_end, new_start, new_end in matcher.get_opcodes():
        if tag in ("equal", "replace"):
            count = min(old_end - old_start, new_end - new_start)
            pairs |= {new_start + i: old_start + i for i in range(count)}
    return pairs


def _item_merge_keys(items: list[Data], schema: Schema) -> list[tuple[str, ...]] | None:
    """Return each item's merge key; None if keys are missing or repeated."""
    rule = schema.list_rule
    if rule is None or rule.kind != "map" or not all(isinstance(item, dict) for item in items):
        return None
    keys = [
        tuple(key_string(item.get(key, rule.defaults.get(key))) for key in rule.keys)
        for item in items
    ]
    return keys if len(set(keys)) == len(keys) else None


def _serialize_items(items: list[Data]) -> list[str]:
    return [json.dumps(item, sort_keys=True) for item in items]
