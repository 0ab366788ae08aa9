"""Line up the fields of the three versions of a map."""

from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property, partial
from typing import TYPE_CHECKING

from pkgupdate.document.nodes import Alias, key_data, walk_nodes
from pkgupdate.document.values import MISSING, MaybeValue, Missing, Typed, Value, key_text
from pkgupdate.errors import DocumentError, Location
from pkgupdate.field_paths import Path, format_path
from pkgupdate.merge.decisions import Place
from pkgupdate.merge.match.order import insertion_points
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import (
    InsertionPoint,
    Slot,
    SlotSides,
    child_slot,
    is_map,
    slot_collection,
)

if TYPE_CHECKING:
    from pkgupdate.document.document import Document


class Fields:
    """The fields of each version by key. A version that is not a map has none.

    appends: insert new fields at the end of the map instead of beside their neighbours.
    renamed: the three keys of each renamed field. The field is listed under the local key.
    """

    def __init__(
        self, sides: SlotSides, *, appends: bool = False, renamed: Iterable[Sides[Value]] = ()
    ) -> None:
        self.sides = sides
        data = _unify_alias_keys(sides, sides.map(map_fields))
        for keys in renamed:
            named = zip(data, keys, strict=True)
            data = Sides(*(_rename_keys({own: keys.local}, fields) for fields, own in named))
        new = _requoted_keys(data)
        self.data: Sides[dict[Value, Value]] = data.map(partial(_rename_keys, new)) if new else data
        self.requoted = [key for key in new.values() if key in data.original]
        """Keys whose quoting upstream changed. They keep their local form."""
        self._positions = self.data.map(lambda data: {key: i for i, key in enumerate(data)})
        self._appends = appends

    @cached_property
    def keys(self) -> list[Value]:
        """All keys: the local ones in order, then upstream additions, then removed keys."""
        original, upstream, local = self.data
        keys = [*local, *(key for key in upstream if key not in local)]
        return keys + [key for key in original if key not in local and key not in upstream]

    def values_by_side(self, key: Value) -> Sides[MaybeValue]:
        """Return the three values of a key."""
        return self.data.map(lambda data: data.get(key, MISSING))

    def slots_by_side(self, key: Value) -> SlotSides:
        """Return the three slots of a key."""
        return Sides(
            *(
                child_slot(slot, positions[key])
                if key in positions and isinstance(slot, Slot)
                else MISSING
                for slot, positions in zip(self.sides, self._positions, strict=True)
            )
        )

    def insertion_point(self, key: Value) -> InsertionPoint | None:
        """Return where an upstream-only key belongs in the local map."""
        if key in self.data.local or isinstance(self.sides.local, Missing):
            return None
        positions = self._positions.local
        after = (
            next(reversed(positions), None) if self._appends else self._new_key_predecessors[key]
        )
        position = -1 if after is None else positions[after]
        for other in self._anchor_dependencies(key):
            if positions.get(other, -1) > position:
                after, position = other, positions[other]
        return InsertionPoint(slot_collection(self.sides.local), position, key)

    def _anchor_dependencies(self, key: Value) -> Iterator[Value]:
        """Yield the upstream keys that define anchors for this entry, and so must precede it."""
        upstream = self.sides.upstream
        assert isinstance(upstream, Slot)  # it has the key
        if not upstream.document.tree.aliases:
            return
        entries, positions = slot_collection(upstream).entries, self._positions.upstream
        value = entries[positions[key]].value
        anchored = [node.target.start for node in walk_nodes(value) if isinstance(node, Alias)]
        if not anchored:
            return
        for other, position in positions.items():
            around = entries[position].value
            if any(around.start <= at < around.end for at in anchored):
                yield other

    @cached_property
    def _new_key_predecessors(self) -> dict[Value, Value | None]:
        """The predecessor of each new key. Key order has no meaning, so the local order stays."""
        keys: Sides[list[Value]] = self.data.map(lambda data: list(data))
        return insertion_points(keys, keys.local)


def map_fields(slot: Slot | Missing) -> dict[Value, Value]:
    """Return the fields of a map, or none if the slot holds something else."""
    if is_map(slot):
        assert isinstance(slot.node.data, dict)
        return slot.node.data
    return {}


def _unify_alias_keys(
    sides: SlotSides, data: Sides[dict[Value, Value]]
) -> Sides[dict[Value, Value]]:
    """Give a key that is an alias the same value in all versions, preferring the local one."""
    names = sides.map(_alias_keys)
    common = {**names.original, **names.upstream, **names.local}

    def unify_key_names(fields: dict[Value, Value], own: dict[str, Value]) -> dict[Value, Value]:
        return (
            _rename_keys({key: common[name] for name, key in own.items()}, fields)
            if own
            else fields
        )

    return Sides(*map(unify_key_names, data, names, strict=True))


def _rename_keys(new: dict[Value, Value], fields: dict[Value, Value]) -> dict[Value, Value]:
    """Rename keys, unless that would merge two of them."""
    shared = {new.get(key, key): value for key, value in fields.items()}
    return shared if len(shared) == len(fields) else fields


def _requoted_keys(data: Sides[dict[Value, Value]]) -> dict[Value, Value]:
    """Unify keys that one side quoted or unquoted while the other changed or deleted the value.

    YAML treats `on` and `"on"` as different keys. The local form is preferred.
    """
    original, upstream, local = data
    found: dict[Value, Value] = {}
    if original.keys() == upstream.keys() == local.keys():
        return found
    for side, other in ((upstream, local), (local, upstream)):
        new = [key for key in side if key not in original and key not in other]
        if not new:
            continue
        for key in original:
            if key in side or other.get(key, MISSING) == original[key]:
                continue
            for twin in new:
                if key_text(twin) == key_text(key):
                    found |= {twin: key} if key in local else {key: twin}
    return found


def _alias_keys(slot: Slot | Missing) -> dict[str, Value]:
    if not is_map(slot) or not slot.document.tree.aliases:
        return {}
    entries = slot_collection(slot).entries
    return {entry.key.name: key_data(entry) for entry in entries if isinstance(entry.key, Alias)}


def has_duplicate_key(slot: Slot) -> bool:
    """Return whether a map has a duplicate key."""
    return any(isinstance(key, Typed) and key.tag == "dup" for key in map_fields(slot))


def repeated_key_error(documents: Sequence[Document], place: Place, path: Path) -> DocumentError:
    """Build the error for a map with a duplicate key that both sides changed."""
    repeats = [(d, d.duplicate_keys[0]) for d in documents if d.duplicate_keys]
    document, (key, line) = repeats[-1]
    return DocumentError(
        "duplicate-key",
        f"the key {key!r} appears twice in a map that both sides changed",
        where=Location(place.file or document.name, line, place.resource, format_path(path)),
        hint="remove one of the two entries",
    )
