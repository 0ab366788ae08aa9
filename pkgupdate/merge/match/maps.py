"""The fields of a map on all three sides."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property, partial
from typing import TYPE_CHECKING

from pkgupdate.document.nodes import Alias, key_data, walk
from pkgupdate.document.values import MISSING, MaybeValue, Missing, Typed, Value, key_text
from pkgupdate.errors import DocumentError, Location
from pkgupdate.merge.decisions import Place
from pkgupdate.merge.match.order import insertion_points
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import InsertionPoint, Slot, SlotSides, child, collection_in, is_map
from pkgupdate.paths import Path, format_path

if TYPE_CHECKING:
    from pkgupdate.document.document import Document


class Fields:
    """The fields by key; a side that is no map has none.

    appends: new fields go to the end of the map, not beside their neighbours.
    renamed: keys of one field on each side; it is known by the local one.
    """

    def __init__(
        self, sides: SlotSides, *, appends: bool = False, renamed: Iterable[Sides[Value]] = ()
    ) -> None:
        self.sides = sides
        data = _with_common_keys(sides, sides.map(fields_of))
        for keys in renamed:
            named = zip(data, keys, strict=True)
            data = Sides(*(_renamed({own: keys.local}, fields) for fields, own in named))
        new = _respelled(data)
        self.data: Sides[dict[Value, Value]] = data.map(partial(_renamed, new)) if new else data
        self.requoted = [key for key in new.values() if key in data.original]
        """The keys that upstream gave other quotes, or none any more, and that stay as they are."""
        self._positions = self.data.map(lambda data: {key: i for i, key in enumerate(data)})
        self._appends = appends

    @cached_property
    def keys(self) -> list[Value]:
        """All keys: local's in their order, then upstream's new ones, then those that are gone."""
        original, upstream, local = self.data
        keys = [*local, *(key for key in upstream if key not in local)]
        return keys + [key for key in original if key not in local and key not in upstream]

    def values(self, key: Value) -> Sides[MaybeValue]:
        """The values of a key."""
        return self.data.map(lambda data: data.get(key, MISSING))

    def slots(self, key: Value) -> SlotSides:
        """Where the values of a key are."""
        return Sides(
            *(
                child(slot, positions[key])
                if key in positions and isinstance(slot, Slot)
                else MISSING
                for slot, positions in zip(self.sides, self._positions, strict=True)
            )
        )

    def insertion_point(self, key: Value) -> InsertionPoint | None:
        """Where in the local map a key belongs that only upstream has."""
        if key in self.data.local or isinstance(self.sides.local, Missing):
            return None
        positions = self._positions.local
        after = next(reversed(positions), None) if self._appends else self._neighbours[key]
        position = -1 if after is None else positions[after]
        for other in self._needed_by(key):
            if positions.get(other, -1) > position:
                after, position = other, positions[other]
        return InsertionPoint(collection_in(self.sides.local), position, key)

    def _needed_by(self, key: Value) -> Iterator[Value]:
        """The keys of upstream's map below which an entry has to stand, for its aliases."""
        upstream = self.sides.upstream
        if not isinstance(upstream, Slot) or not upstream.document.tree.aliases:
            return
        entries, positions = collection_in(upstream).entries, self._positions.upstream
        value = entries[positions[key]].value
        anchored = [node.target.start for node in walk(value) if isinstance(node, Alias)]
        for other, position in positions.items() if anchored else ():
            around = entries[position].value
            if around is not value and any(around.start <= at < around.end for at in anchored):
                yield other

    @cached_property
    def _neighbours(self) -> dict[Value, Value | None]:
        """What new keys follow. The local order stays: that of keys means nothing to any reader."""
        keys: Sides[list[Value]] = self.data.map(lambda data: list(data))
        return insertion_points(keys, keys.local)


def fields_of(slot: Slot | Missing) -> dict[Value, Value]:
    """The canonical value of a map, else no fields."""
    if is_map(slot):
        assert isinstance(slot.node.data, dict)
        return slot.node.data
    return {}


def _with_common_keys(
    sides: SlotSides, data: Sides[dict[Value, Value]]
) -> Sides[dict[Value, Value]]:
    """An alias as a key is known by its name: one key for it on all sides, local's if it has it."""
    names = sides.map(_alias_keys)
    common = {**names.original, **names.upstream, **names.local}

    def renamed(fields: dict[Value, Value], own: dict[str, Value]) -> dict[Value, Value]:
        return _renamed({key: common[name] for name, key in own.items()}, fields) if own else fields

    return Sides(*map(renamed, data, names))


def _renamed(new: dict[Value, Value], fields: dict[Value, Value]) -> dict[Value, Value]:
    """The fields with other keys; as they are if one of these stands there by itself, too."""
    shared = {new.get(key, key): value for key, value in fields.items()}
    return shared if len(shared) == len(fields) else fields


def _respelled(data: Sides[dict[Value, Value]]) -> dict[Value, Value]:
    """Keys that one side quotes, or does no more, where the other one changed or deleted the value.

    Each with the local one, if there is one. To YAML, `on` and `"on"` are two keys.
    """
    original, upstream, local = data
    found: dict[Value, Value] = {}
    if original.keys() == upstream.keys() == local.keys():
        return found
    for side, other in ((upstream, local), (local, upstream)):
        new = [key for key in side if key not in original and key not in other]
        for key in original if new else ():
            if key in side or other.get(key, MISSING) == original[key]:
                continue
            for twin in new:
                if key_text(twin) == key_text(key):
                    found |= {twin: key} if side is upstream and key in local else {key: twin}
    return found


def _alias_keys(slot: Slot | Missing) -> dict[str, Value]:
    """The keys that are aliases, by their names."""
    if not is_map(slot) or not slot.document.tree.aliases:
        return {}
    entries = collection_in(slot).entries
    return {entry.key.name: key_data(entry) for entry in entries if isinstance(entry.key, Alias)}


def repeats_key(slot: Slot) -> bool:
    """Does the map have a key twice?"""
    return any(isinstance(key, Typed) and key.tag == "dup" for key in fields_of(slot))


def repeated_key_error(documents: Sequence[Document], place: Place, path: Path) -> DocumentError:
    """What stops the merge where both sides changed a map that repeats a key.

    documents: those that are merged; the last one that repeats a key is named.
    """
    repeats = [(d, d.duplicate_keys[0]) for d in documents if d.duplicate_keys]
    document, (key, line) = repeats[-1]
    return DocumentError(
        "duplicate-key",
        f"the key {key!r} stands twice in one map, which both sides changed",
        where=Location(place.file or document.name, line, place.resource, format_path(path)),
        hint="remove one of the two entries",
    )
