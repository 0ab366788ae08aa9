"""Follow a decision's field path, to an entry of a document or to a value.

A path selects a list item by position or by merge key. The item may omit a key that has a default:

    >>> ports = [{"port": "53"}, {"port": "53", "protocol": "UDP"}]
    >>> selected_item_index(ports, Keyed((("port", "53"), ("protocol", "TCP"))))
    0
    >>> selected_item_index(ports, Keyed((("port", "53"), ("protocol", "UDP"))))
    1
"""

from pkgupdate import profiles
from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Entry, Mapping, Node, Sequence, key_data
from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value, key_text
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


def value_at(value: MaybeValue, path: Path, *, in_scalar: MaybeValue = MISSING) -> MaybeValue:
    """Return the value at a path, or `MISSING`.

    in_scalar: the result if the path continues inside a scalar, as it does for embedded data.
    """
    for segment in path:
        if isinstance(value, Missing):
            return MISSING
        if isinstance(value, dict):
            fields = (field for key, field in value.items() if key_text(key) == segment)
            value = next(fields, MISSING)
        elif isinstance(value, list):
            index = selected_item_index(value, segment)
            value = MISSING if index is None else value[index]
        else:
            return in_scalar
    return value


def selected_item_index(items: list[Value], segment: Segment) -> int | None:
    """Return the index of the list item that a path segment selects."""
    if isinstance(segment, int):
        return segment if segment < len(items) else None
    if not isinstance(segment, Keyed):
        return None
    return next((index for index, item in enumerate(items) if _has_key(item, segment)), None)


def _has_key(item: Value, key: Keyed) -> bool:
    identity = key_by_identity(item)
    if key in (identity, key_by_value(item), key_by_image(item)):
        return True
    if identity or not isinstance(item, dict):  # resources match by identity only
        return False
    fields = {key_text(name): value for name, value in item.items()}
    if not any(name in fields for name, _ in key.pairs):
        return False
    return all(
        key_text(fields[name]) == wanted if name in fields else _may_be_default(name, wanted)
        for name, wanted in key.pairs
    )


def _may_be_default(field: str, text: str) -> bool:
    """Only a CRD's schema knows the defaults of its keys, so any value may be one of those."""
    rows = profiles.rows("matching", "key_default")
    return all(row["value"] == text for row in rows if row["field"] == field)
