"""Marks: for each value of a document, the number of the origin that it has.

A mark is one number for a value with all that is in it, or has the form of the value: for a map the
marks of its fields; for a list those of its items, and behind them a map for items that are gone.
What is gone is remembered by whoever took it away, as a number below zero (`~origin`); of an item
that has another key now, this key is remembered, too, as the only field of a map.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Final, NamedTuple, TypeAlias

from pkgupdate.document.nodes import key_data
from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value, key_text
from pkgupdate.kptfile.pipeline import FUNCTION_LISTS
from pkgupdate.merge.match.item_names import KeyOf, keys_of, segments_of
from pkgupdate.merge.match.lists import match
from pkgupdate.merge.policy import Refinements
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, child, collection_in, data_of, is_list, is_map
from pkgupdate.package.load.locate import place_of
from pkgupdate.paths import Keyed, Path, format_path, parse_pattern
from pkgupdate.schema import Schema

Marks: TypeAlias = "int | dict[str, Marks] | list[Marks]"

_REFINEMENTS: Final = Refinements()


class Versions(NamedTuple):
    """One value before and after a commit, and what upstream had, if the commit is an update."""

    before: Slot | Missing
    after: Slot | Missing
    old_upstream: Slot | Missing = MISSING
    new_upstream: Slot | Missing = MISSING


OriginOf: TypeAlias = Callable[[Versions], int]
"""The origin of one value that a commit set or, if `after` is missing, took away."""


def carried(
    versions: Versions, marks: Marks, schema: Schema, origin: OriginOf, *, is_plain: bool
) -> Marks:
    """The marks of a value after a commit, given those before it.

    is_plain: all that the commit changed has the same origin.
    """
    before, after = versions[:2]
    assert isinstance(after, Slot)
    if data_of(before) == data_of(after):
        return marks
    has_parts = not is_plain and data_of(after) not in ({}, [])
    if is_map(after) and (is_map(before) or has_parts):
        return _fields(versions, marks, schema, origin, is_plain=is_plain)
    if is_list(after) and (is_list(before) or has_parts):
        partners = [_partners(slot, after, schema) for slot in versions]
        if any(found is not None for found in (partners[0], *partners[2:])):
            return _items(versions, marks, schema, origin, partners, is_plain=is_plain)
    return origin(versions)


def _fields(
    versions: Versions, marks: Marks, schema: Schema, origin: OriginOf, *, is_plain: bool
) -> Marks:
    sides = [_by_name(slot) for slot in versions]
    before, after = sides[:2]
    known = marks if isinstance(marks, dict) else {}
    found = {name: mark for name, mark in known.items() if name not in before}
    for name in {**before, **after}:
        parts = Versions(*(side.get(name, MISSING) for side in sides))
        if name in after:
            mark = part_of(marks, name) if name in before else 0
            found[name] = carried(parts, mark, schema.field(name), origin, is_plain=is_plain)
        else:
            found[name] = ~origin(parts)
    return found


def _items(
    versions: Versions,
    marks: Marks,
    schema: Schema,
    origin: OriginOf,
    partners: list[dict[int, int] | None],
    *,
    is_plain: bool,
) -> Marks:
    found: list[Marks] = []
    for place in range(len(collection_in(_slot(versions.after)).entries)):
        places = [(pairs or {}).get(place) for pairs in partners]
        parts = Versions(
            *(
                MISSING if at is None else child(_slot(slot), at)
                for slot, at in zip(versions, places, strict=True)
            )
        )
        mark = 0 if places[0] is None else part_of(marks, places[0])
        found.append(carried(parts, mark, schema.items(), origin, is_plain=is_plain))
    gone = dict(marks[-1]) if isinstance(marks, list) and isinstance(marks[-1], dict) else {}
    sides = [_by_key(slot, schema) for slot in versions]
    now = {before: after for after, before in (partners[0] or {}).items()}
    names = {slot.position: name for name, slot in sides[1].items()}
    for name in sides[0].keys() - sides[1].keys():
        taken = ~origin(Versions(*(side.get(name, MISSING) for side in sides)))
        new_name = names.get(now.get(sides[0][name].position, -1))
        gone[name] = {new_name: taken} if new_name else taken
    found.append({name: mark for name, mark in gone.items() if name not in sides[1]})
    return found


def leaves(
    value: Value,
    marks: Marks,
    schema: Schema,
    path: Path = (),
    *,
    function_key: KeyOf | None = None,
) -> Iterator[tuple[Path, Value, int]]:
    """Every scalar and every empty collection in a value: its path, itself and its origin.

    function_key: in a Kptfile, what tells the functions apart.
    """
    if isinstance(value, dict) and value:
        for key, item in value.items():
            name = key_text(key)
            inner = part_of(marks, name), schema.field(name), (*path, name)
            yield from leaves(item, *inner, function_key=function_key)
    elif isinstance(value, list) and value:
        functions = (
            keys_of(value, function_key) if function_key and path in FUNCTION_LISTS else None
        )
        for place, segment in enumerate(functions or segments_of(value, schema)):
            mark = part_of(marks, place)
            yield from leaves(value[place], mark, schema.items(), (*path, segment))
    else:
        yield path, value, newest(marks)


def mark_at(value: MaybeValue, marks: Marks, path: Path) -> tuple[Marks, MaybeValue] | None:
    """The marks of what is at a path, and itself; of what is gone, who took it away.

    None: it never was there.
    """
    for segment in path:
        if isinstance(value, list):
            place = place_of(value, segment)
            while place is None:
                gone = marks[-1] if isinstance(marks, list) else {}
                mark = gone.get(format_path((segment,))) if isinstance(gone, dict) else None
                if not isinstance(mark, dict):
                    return None if mark is None else (mark, MISSING)
                (new_key,) = parse_pattern(next(iter(mark)))
                assert isinstance(new_key, Keyed)
                segment, place = new_key, place_of(value, new_key)
            marks, value = part_of(marks, place), value[place]
            continue
        fields = value.items() if isinstance(value, dict) else ()
        found = next((item for key, item in fields if key_text(key) == segment), MISSING)
        if isinstance(found, Missing):
            taken = marks.get(str(segment)) if isinstance(marks, dict) else None
            return None if taken is None else (taken, MISSING)
        marks, value = part_of(marks, str(segment)), found
    return marks, value


def newest(marks: Marks) -> int:
    """The latest origin of a value with all that is in it, and of what is gone from it."""
    if isinstance(marks, int):
        return marks if marks >= 0 else ~marks
    return max(map(newest, marks.values() if isinstance(marks, dict) else marks), default=0)


def part_of(marks: Marks, part: str | int) -> Marks:
    """The marks of a field or of an item that is there."""
    if isinstance(marks, dict) and isinstance(part, str):
        return marks[part]
    return marks[part] if isinstance(marks, list) and isinstance(part, int) else newest(marks)


def _partners(slot: Slot | Missing, after: Slot, schema: Schema) -> dict[int, int] | None:
    """Which item each one of the list `after` was in another version of it."""
    if not is_list(slot):
        return None
    found = match(Sides(slot, after, slot), schema, _REFINEMENTS)
    if found is None or found.is_replaced:
        return None
    return {
        row.upstream: row.original
        for row in found.rows
        if row.upstream is not None and row.original is not None
    }


def _by_name(slot: Slot | Missing) -> dict[str, Slot]:
    """The fields of a map, else none."""
    if not is_map(slot):
        return {}
    entries = collection_in(slot).entries
    return {key_text(key_data(entry)): child(slot, i) for i, entry in enumerate(entries)}


def _by_key(slot: Slot | Missing, schema: Schema) -> dict[str, Slot]:
    """The items of a list by their merge keys, none if it has no such keys."""
    if not is_list(slot) or not isinstance(slot.node.data, list):
        return {}
    segments = segments_of(slot.node.data, schema)
    return {
        format_path((segment,)): child(slot, place)
        for place, segment in enumerate(segments)
        if isinstance(segment, Keyed)
    }


def _slot(slot: Slot | Missing) -> Slot:
    assert isinstance(slot, Slot)
    return slot
