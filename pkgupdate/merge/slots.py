"""Slots: the position of a value in one version's syntax tree, and comparisons between slots."""

from collections.abc import Callable, Hashable
from typing import TYPE_CHECKING, NamedTuple, TypeGuard

from pkgupdate.document.nodes import (
    Alias,
    Collection,
    Mapping,
    Node,
    Scalar,
    Sequence,
    key_data,
    map_data,
    tagged_value,
)
from pkgupdate.document.values import MISSING, NULL, MaybeValue, Missing, Typed, Value
from pkgupdate.document.write.anchors import have_same_path
from pkgupdate.document.write.edits import (
    Content,
    DeleteEntry,
    Edit,
    FromData,
    FromEntry,
    FromRoot,
    InsertEntry,
    SetRoot,
    SetValue,
)
from pkgupdate.document.write.texts import Written
from pkgupdate.merge.sides import Sides

if TYPE_CHECKING:
    from pkgupdate.document.document import Document


class Slot(NamedTuple):
    """Entry `position` of `collection`, or the root of the document (`collection` is None)."""

    document: Document
    collection: Collection | None
    position: int
    node: Node

    def as_edit_content(self) -> FromEntry | FromRoot:
        """Return the value as content for an edit of another document."""
        if self.collection is None:
            return FromRoot(self.document)
        return FromEntry(self.document, self.collection, self.position)


class InsertionPoint(NamedTuple):
    """The position for a new entry in the local tree (see `InsertEntry`)."""

    collection: Collection
    after: int
    key: Value | None

    def insert_edit(self, content: Content) -> InsertEntry:
        """Return the edit that inserts the content."""
        return InsertEntry(*self, content)


SlotSides = Sides[Slot | Missing]


def root_slot(document: Document | None) -> Slot | Missing:
    """Return the root of a document, if it has one."""
    if document is None or document.root is None:
        return MISSING
    return Slot(document, None, 0, document.root)


def slot_collection(slot: Slot) -> Collection:
    """Return the map or list in the slot."""
    assert isinstance(slot.node, Mapping | Sequence)
    return slot.node


def child_slot(slot: Slot, index: int) -> Slot:
    """Return entry `index` of the collection in the slot."""
    collection = slot_collection(slot)
    return Slot(slot.document, collection, index, collection.entries[index].value)


def slot_at_keys(document: Document, *keys: str) -> Slot | Missing:
    """Return the value in a document's nested maps, if it has one."""
    slot = root_slot(document)
    for key in keys:
        if isinstance(slot, Missing) or not isinstance(slot.node, Mapping):
            return MISSING
        index = slot.node.index(key)
        slot = child_slot(slot, index) if index >= 0 else MISSING
    return slot


def slot_value(slot: Slot | Missing) -> MaybeValue:
    """Return the canonical value, or `MISSING`."""
    return MISSING if isinstance(slot, Missing) else slot.node.data


def edits_to_set_value(
    content: Content | None, local: Slot | Missing, insertion_point: InsertionPoint | None
) -> tuple[Edit, ...]:
    """Return the edits that set the local value to `content`; None deletes it."""
    if isinstance(local, Missing):
        if content is None:
            return ()
        return (
            insertion_point.insert_edit(content)
            if insertion_point is not None
            else SetRoot(content),
        )
    if local.collection is None:
        return (SetRoot(FromData(NULL) if content is None else content),)
    if content is None:
        return (DeleteEntry(local.collection, local.position),)
    return (SetValue(local.collection, local.position, content),)


def is_map(slot: Slot | Missing) -> TypeGuard[Slot]:
    """Return whether the slot holds a map that is neither an alias nor custom-tagged."""
    if isinstance(slot, Missing):
        return False
    return isinstance(slot.node, Mapping) and isinstance(slot.node.data, dict)


def is_list(slot: Slot | Missing) -> TypeGuard[Slot]:
    """Return whether the slot holds a list that is neither an alias nor custom-tagged."""
    if isinstance(slot, Missing):
        return False
    return isinstance(slot.node, Sequence) and isinstance(slot.node.data, list)


def is_alias(slot: Slot | Missing) -> TypeGuard[Slot]:
    """Return whether the slot holds an alias."""
    return isinstance(slot, Slot) and isinstance(slot.node, Alias)


def value_with_aliases(slot: Slot | Missing) -> MaybeValue:
    """Return the value with aliases that display as `*name`."""
    if isinstance(slot, Missing) or not slot.document.tree.aliases:
        return slot_value(slot)
    return replace_aliases(slot.node, lambda alias: Typed("alias", alias.data, f"*{alias.name}"))


def value_with_alias_names(node: Node) -> Value:
    """Return the value with aliases that compare by name only."""
    return replace_aliases(node, lambda alias: Typed("alias", f"*{alias.name}"))


def replace_aliases(node: Node, of_alias: Callable[[Alias], Value]) -> Value:
    """Return the value with each alias replaced by `of_alias(alias)`."""
    if isinstance(node, Alias):
        return of_alias(node)
    if isinstance(node, Mapping):
        pairs = [
            (key_data(entry), replace_aliases(entry.value, of_alias)) for entry in node.entries
        ]
        return tagged_value(node.tag, map_data(pairs))
    if isinstance(node, Sequence):
        return tagged_value(
            node.tag, [replace_aliases(entry.value, of_alias) for entry in node.entries]
        )
    return node.data


def same_value(a: Slot, b: Slot) -> bool:
    """Return whether two slots are equal for the purpose of merging.

    Two aliases are equal if their anchors are at the same path, because a change of the value is
    merged there. An alias differs from its expansion, which no longer follows the anchor.
    """
    if not isinstance(a.node, Alias) and not isinstance(b.node, Alias):
        return a.node.data == b.node.data or (
            bool(a.document.tree.aliases and b.document.tree.aliases) and _same_entries(a, b)
        )
    if not isinstance(a.node, Alias) or not isinstance(b.node, Alias):
        return False
    return (a.node.name == b.node.name and a.node.data == b.node.data) or have_same_path(
        a.document, a.node.target, b.document, b.node.target
    )


def _same_entries(a: Slot, b: Slot) -> bool:
    """Compare two collections entry by entry."""
    one, other = a.node, b.node
    if isinstance(one, Mapping) and isinstance(other, Mapping):
        places = [other.index(key_data(entry)) for entry in one.entries]
    elif isinstance(one, Sequence) and isinstance(other, Sequence):
        places = list(range(len(other.entries)))
    else:
        return False
    return (
        one.tag == other.tag
        and len(one.entries) == len(other.entries)
        and all(
            place >= 0 and same_value(child_slot(a, index), child_slot(b, place))
            for index, place in enumerate(places)
        )
    )


def apply_local_string_style(content: Content | None, sides: SlotSides) -> Content | None:
    """Restyle upstream's string if local changed only its quoting or indentation."""
    if not isinstance(content, FromEntry) or slot_value(sides.original) != slot_value(sides.local):
        return content
    if sides.original == sides.local:  # an unedited document is parsed only once
        return content
    before, new, now = map(string_formatting, sides)
    if (
        not (before and new and now)
        or now.has_same_source_text(before)
        or new.style != before.style
    ):
        return content
    is_folded = now.style != "|" and len(now.lines) > 1 and "\n" not in now.text
    value = content.collection.entries[content.index].value
    return content if is_folded else FromData(value.data, content)


def string_formatting(slot: Slot | Missing) -> Written | None:
    """Return the formatting of a string scalar; None for other values."""
    if isinstance(slot, Missing) or slot.collection is None or not isinstance(slot.node, Scalar):
        return None
    is_text = isinstance(slot.node.data, str) or slot.node.tag.startswith("!")
    return Written.from_entry(slot.document, slot.collection, slot.position) if is_text else None


def to_hashable(value: Value) -> Hashable:
    """Return a hashable equivalent that preserves equality."""
    if isinstance(value, dict):
        return frozenset((key, to_hashable(item)) for key, item in value.items())
    if isinstance(value, list):
        return ("[]", *map(to_hashable, value))
    if isinstance(value, Typed) and isinstance(value.value, dict | list):
        return (value.tag, to_hashable(value.value))
    return value


def is_unedited_flow_collection(sides: SlotSides) -> bool:
    """Return whether it is a flow collection with unchanged local text and same-style parents."""
    if not all(
        isinstance(slot, Slot)
        and isinstance(slot.node, Collection)
        and slot.node.flow
        and slot.collection is not None
        and not slot.document.tree.anchored
        for slot in sides
    ):
        return False
    if len({isinstance(s, Slot) and s.collection and s.collection.flow for s in sides}) > 1:
        return False
    original, _, local = (
        slot.document.text[slot.node.start : slot.node.end]
        for slot in sides
        if isinstance(slot, Slot)
    )
    return original == local
