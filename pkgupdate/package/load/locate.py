"""Resolve a decision's field path to an entry of a document."""

from __future__ import annotations

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Entry, Mapping, Node, Sequence, key_data
from pkgupdate.document.values import Value, key_text
from pkgupdate.field_paths import Keyed, Path, Segment
from pkgupdate.kptfile.function_identity import key_by_image
from pkgupdate.merge.match.item_names import key_by_identity, key_by_value
from pkgupdate.merge.slots import Slot


def slot_at_path(document: Document, path: Path) -> Slot | None:
    """Return the slot at a path, or None if it is absent."""
    entry, around = entry_at_path(document.root, path), entry_at_path(document.root, path[:-1])
    collection = around.value if around else document.root
    if entry is None or not isinstance(collection, Mapping | Sequence):
        return None
    places = (i for i, each in enumerate(collection.entries) if each is entry)
    return next((Slot(document, collection, i, entry.value) for i in places), None)


def entry_at_path(node: Node | None, path: Path) -> Entry | None:
    """Return the entry at a path; for a path into embedded data, the enclosing string."""
    found = None
    for segment in path:
        if isinstance(node, Mapping):
            entries = ((key_text(key_data(e)), e) for e in node.entries)
            entry = next((e for name, e in entries if name == segment), None)
        elif isinstance(node, Sequence) and isinstance(node.data, list):
            place = selected_item_index(node.data, segment)
            entry = None if place is None else node.entries[place]
        else:  # the path continues inside a string
            return found
        if entry is None:
            return None
        found, node = entry, entry.value
    return found


def selected_item_index(items: list[Value], segment: Segment) -> int | None:
    """Return the index of the list item that a path segment selects."""
    if isinstance(segment, int):
        return segment if segment < len(items) else None
    if not isinstance(segment, Keyed):
        return None
    for place, item in enumerate(items):
        identity = key_by_identity(item)
        if segment in (identity, key_by_value(item), key_by_image(item)):
            return place
        if identity:  # resources match by identity only
            continue
        fields = (
            {key_text(key): part for key, part in item.items()} if isinstance(item, dict) else {}
        )
        # A key that the item leaves out has its default.
        if any(key in fields for key, _ in segment.pairs) and all(
            key not in fields or key_text(fields[key]) == text for key, text in segment.pairs
        ):
            return place
    return None
