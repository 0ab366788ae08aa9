"""Where a value sits on one side of a merge, and how two such values compare."""

from __future__ import annotations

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
    tagged,
)
from pkgupdate.document.values import MISSING, NULL, MaybeValue, Missing, Typed, Value
from pkgupdate.document.write.anchors import is_same_place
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

    def content(self) -> FromEntry | FromRoot:
        """The value as new content for another document."""
        if self.collection is None:
            return FromRoot(self.document)
        return FromEntry(self.document, self.collection, self.position)


class InsertionPoint(NamedTuple):
    """Where in the local tree an entry belongs that is not there yet (see `InsertEntry`)."""

    collection: Collection
    after: int
    key: Value | None

    def insert(self, content: Content) -> InsertEntry:
        """The edit that puts an entry there."""
        return InsertEntry(*self, content)


SlotSides = Sides[Slot | Missing]


def root_slot(document: Document | None) -> Slot | Missing:
    """The root of a document, if there is one."""
    if document is None or document.root is None:
        return MISSING
    return Slot(document, None, 0, document.root)


def collection_in(slot: Slot) -> Collection:
    """The collection that sits in the slot."""
    assert isinstance(slot.node, Mapping | Sequence)
    return slot.node


def child(slot: Slot, index: int) -> Slot:
    """Entry `index` of the collection in the slot."""
    collection = collection_in(slot)
    return Slot(slot.document, collection, index, collection.entries[index].value)


def data_of(slot: Slot | Missing) -> MaybeValue:
    """The canonical value, `MISSING` where nothing is."""
    return MISSING if isinstance(slot, Missing) else slot.node.data


def edits_for(
    content: Content | None, local: Slot | Missing, insertion_point: InsertionPoint | None
) -> tuple[Edit, ...]:
    """The edit that puts the content (None: nothing) where local's value is or belongs."""
    if isinstance(local, Missing):
        if content is None:
            return ()
        return (
            insertion_point.insert(content) if insertion_point is not None else SetRoot(content),
        )
    if local.collection is None:
        return (SetRoot(FromData(NULL) if content is None else content),)
    if content is None:
        return (DeleteEntry(local.collection, local.position),)
    return (SetValue(local.collection, local.position, content),)


def is_map(slot: Slot | Missing) -> TypeGuard[Slot]:
    """Is there a map of its own (no alias) that can be merged by its fields?"""
    if isinstance(slot, Missing):
        return False
    return isinstance(slot.node, Mapping) and isinstance(slot.node.data, dict)


def is_list(slot: Slot | Missing) -> TypeGuard[Slot]:
    """Is there a list of its own (no alias) that can be merged by its items?"""
    if isinstance(slot, Missing):
        return False
    return isinstance(slot.node, Sequence) and isinstance(slot.node.data, list)


def is_alias(slot: Slot | Missing) -> TypeGuard[Slot]:
    """Return whether the slot holds an alias."""
    return isinstance(slot, Slot) and isinstance(slot.node, Alias)


def as_spelled(slot: Slot | Missing) -> MaybeValue:
    """The value with the names of its aliases, which are what is written."""
    if isinstance(slot, Missing) or not slot.document.tree.aliases:
        return data_of(slot)
    return spelled(slot.node, lambda alias: Typed("alias", alias.data, f"*{alias.name}"))


def with_names(node: Node) -> Value:
    """The value with each alias by its name alone, whatever it stands for."""
    return spelled(node, lambda alias: Typed("alias", f"*{alias.name}"))


def spelled(node: Node, of_alias: Callable[[Alias], Value]) -> Value:
    """The value with something else for its aliases than what they stand for."""
    if isinstance(node, Alias):
        return of_alias(node)
    if isinstance(node, Mapping):
        pairs = [(key_data(entry), spelled(entry.value, of_alias)) for entry in node.entries]
        return tagged(node.tag, map_data(pairs))
    if isinstance(node, Sequence):
        return tagged(node.tag, [spelled(entry.value, of_alias) for entry in node.entries])
    return node.data


def same_value(a: Slot, b: Slot) -> bool:
    """Do two slots hold the same?

    Two aliases do if their anchors are in one place: a change of what they stand for is merged
    there. An alias and a value written out differ, since the first one follows its anchor. So maps
    and lists may hold the same although their data, in which aliases are resolved, differ.
    """
    if not isinstance(a.node, Alias) and not isinstance(b.node, Alias):
        return a.node.data == b.node.data or (
            bool(a.document.tree.aliases and b.document.tree.aliases) and _same_entries(a, b)
        )
    if not isinstance(a.node, Alias) or not isinstance(b.node, Alias):
        return False
    return (a.node.name == b.node.name and a.node.data == b.node.data) or is_same_place(
        a.document, a.node.target, b.document, b.node.target
    )


def _same_entries(a: Slot, b: Slot) -> bool:
    """Do two collections hold the same, entry by entry?"""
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
            place >= 0 and same_value(child(a, index), child(b, place))
            for index, place in enumerate(places)
        )
    )


def as_spelled_here(content: Content | None, sides: SlotSides) -> Content | None:
    """Upstream's content for the local value; a text in the way in which local has respelled it.

    It has if it uses other quotes, say, or another indent than the original.
    """
    if not isinstance(content, FromEntry) or data_of(sides.original) != data_of(sides.local):
        return content
    before, new, now = map(written, sides)
    if not (before and new and now) or now.is_like(before) or new.style != before.style:
        return content
    is_folded = now.style != "|" and len(now.lines) > 1 and "\n" not in now.text
    value = content.collection.entries[content.index].value
    return content if is_folded else FromData(value.data, content)


def written(slot: Slot | Missing) -> Written | None:
    """How a string is written, perhaps one with a tag; None for anything else."""
    if isinstance(slot, Missing) or slot.collection is None or not isinstance(slot.node, Scalar):
        return None
    is_text = isinstance(slot.node.data, str) or slot.node.tag.startswith("!")
    return Written.at(slot.document, slot.collection, slot.position) if is_text else None


def freeze(value: Value) -> Hashable:
    """A hashable stand-in: two values are equal exactly if their stand-ins are."""
    if isinstance(value, dict):
        return frozenset((key, freeze(item)) for key, item in value.items())
    if isinstance(value, list):
        return ("[]", *map(freeze, value))
    if isinstance(value, Typed) and isinstance(value.value, dict | list):
        return (value.tag, freeze(value.value))
    return value


def is_untouched_flow(sides: SlotSides) -> bool:
    """Is it a ``[…]`` or ``{…}`` with the original text here, in JSON on all sides or none?"""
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
