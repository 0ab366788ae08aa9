"""Detect new references to an item, which would dangle if the other side's rename were followed."""

from collections import Counter
from collections.abc import Iterator
from functools import lru_cache
from typing import TYPE_CHECKING

from pkgupdate.document.nodes import Mapping, key_data
from pkgupdate.document.values import Missing, Value, key_text
from pkgupdate.merge.slots import Slot
from pkgupdate.references.items import ReferencedItem, item_references, item_types_for_field
from pkgupdate.references.mentions import uses_name

if TYPE_CHECKING:
    from pkgupdate.document.document import Document


def has_new_reference(name: str, slot: Slot | Missing, original: Slot | Missing) -> bool:
    """Return whether a side added references to the item `name` of the collection in `slot`.

    Textual mentions count for unknown kinds of items, and for items whose names are host names.
    """
    if isinstance(slot, Missing) or isinstance(original, Missing):
        return False
    for row in item_types_for_field("defined_in", _field_name(slot)):
        if not row.get("host"):
            return (
                _reference_changes(slot.document, original.document)[
                    ReferencedItem(row["kind"], name)
                ]
                > 0
            )
    changes = _scalar_changes(slot.document, original.document)
    return sum(count for text, count in changes.items() if uses_name(text, name)) > 0


@lru_cache(maxsize=4)  # called once per renamed item
def _reference_changes(document: Document, original: Document) -> Counter[ReferencedItem]:
    counts = Counter(item for _, item in item_references(document.data))
    counts.subtract(item for _, item in item_references(original.data))
    return counts


@lru_cache(maxsize=4)
def _scalar_changes(document: Document, original: Document) -> dict[str, int]:
    counts = Counter(_keys_and_scalars(document.data))
    counts.subtract(_keys_and_scalars(original.data))
    return {text: count for text, count in counts.items() if count}


def _field_name(slot: Slot) -> str:
    """Return the map key of a slot; empty in a list."""
    parent = slot.collection
    return key_text(key_data(parent.entries[slot.position])) if isinstance(parent, Mapping) else ""


def _keys_and_scalars(value: Value) -> Iterator[str]:
    """Yield all keys and scalar values."""
    if isinstance(value, dict):
        for key, item in value.items():
            yield key_text(key)
            yield from _keys_and_scalars(item)
    elif isinstance(value, list):
        for item in value:
            yield from _keys_and_scalars(item)
    else:
        yield key_text(value)
