"""Marks: a tree that gives each value of a document an index into `Trace.origins`.

A single index covers a value and all of its descendants. Otherwise marks mirror the value: a map
has one mark per field, and a list has one per item, followed by a map of deleted items. A deletion
is stored as `~index`, and an item whose merge key changed as `{new key: ~index}`.
"""

from collections.abc import Callable, Iterator
from typing import Final, NamedTuple

from pkgupdate.document.nodes import key_data
from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value, key_text
from pkgupdate.field_paths import Keyed, Path, format_path, parse_pattern
from pkgupdate.kptfile.functions import FUNCTION_LISTS
from pkgupdate.merge.match.item_names import KeyOf, item_path_segments, keys_of_all_items
from pkgupdate.merge.match.lists import match_list_items
from pkgupdate.merge.policy import Refinements
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, child_slot, is_list, is_map, slot_collection, slot_value
from pkgupdate.package.load.locate import selected_item_index
from pkgupdate.schema import Schema

type Marks = int | dict[str, Marks] | list[Marks]

_REFINEMENTS: Final = Refinements()


class ValueVersions(NamedTuple):
    """A value before and after a commit, and its upstream versions if the commit is an update."""

    before: Slot | Missing
    after: Slot | Missing
    old_upstream: Slot | Missing = MISSING
    new_upstream: Slot | Missing = MISSING


type OriginOf = Callable[[ValueVersions], int]
"""Returns the origin index of a value that a commit set or deleted."""


def updated_origins(
    versions: ValueVersions, marks: Marks, schema: Schema, origin: OriginOf, *, has_one_origin: bool
) -> Marks:
    """Update a value's marks for a commit. has_one_origin: all of its changes share an origin."""
    before, after = versions[:2]
    assert isinstance(after, Slot)
    if slot_value(before) == slot_value(after):
        return marks
    has_parts = not has_one_origin and slot_value(after) not in ({}, [])
    if is_map(after) and (is_map(before) or has_parts):
        return _update_field_origins(versions, marks, schema, origin, has_one_origin=has_one_origin)
    if is_list(after) and (is_list(before) or has_parts):
        matches = [_match_items(slot, after, schema) for slot in versions]
        if any(found is not None for found in (matches[0], *matches[2:])):
            return _update_item_origins(
                versions, marks, schema, origin, matches, has_one_origin=has_one_origin
            )
    return origin(versions)


def _update_field_origins(
    versions: ValueVersions, marks: Marks, schema: Schema, origin: OriginOf, *, has_one_origin: bool
) -> Marks:
    sides = [_fields_by_name(slot) for slot in versions]
    before, after = sides[:2]
    known = marks if isinstance(marks, dict) else {}
    found = {name: mark for name, mark in known.items() if name not in before}
    for name in {**before, **after}:
        parts = ValueVersions(*(side.get(name, MISSING) for side in sides))
        if name in after:
            mark = child_origins(marks, name) if name in before else 0
            found[name] = updated_origins(
                parts, mark, schema.field(name), origin, has_one_origin=has_one_origin
            )
        else:
            found[name] = ~origin(parts)
    return found


def _update_item_origins(
    versions: ValueVersions,
    marks: Marks,
    schema: Schema,
    origin: OriginOf,
    matches: list[dict[int, int] | None],
    *,
    has_one_origin: bool,
) -> Marks:
    found: list[Marks] = []
    for index in range(len(slot_collection(_require_slot(versions.after)).entries)):
        indexes = [(pairs or {}).get(index) for pairs in matches]
        parts = ValueVersions(
            *(
                MISSING if at is None else child_slot(_require_slot(slot), at)
                for slot, at in zip(versions, indexes, strict=True)
            )
        )
        mark = 0 if indexes[0] is None else child_origins(marks, indexes[0])
        found.append(
            updated_origins(parts, mark, schema.items(), origin, has_one_origin=has_one_origin)
        )
    deleted = dict(marks[-1]) if isinstance(marks, list) and isinstance(marks[-1], dict) else {}
    sides = [_items_by_key(slot, schema) for slot in versions]
    now = {before: after for after, before in (matches[0] or {}).items()}
    names = {slot.position: name for name, slot in sides[1].items()}
    for name in sides[0].keys() - sides[1].keys():
        deletion = ~origin(ValueVersions(*(side.get(name, MISSING) for side in sides)))
        new_name = names.get(now.get(sides[0][name].position, -1))
        deleted[name] = {new_name: deletion} if new_name else deletion
    found.append({name: mark for name, mark in deleted.items() if name not in sides[1]})
    return found


def leaf_origins(
    value: Value,
    marks: Marks,
    schema: Schema,
    path: Path = (),
    *,
    function_key: KeyOf | None = None,
) -> Iterator[tuple[Path, Value, int]]:
    """Yield the path, value and origin index of each scalar and empty collection.

    function_key: the merge key of pipeline functions, in a Kptfile.
    """
    if isinstance(value, dict) and value:
        for key, item in value.items():
            name = key_text(key)
            inner = child_origins(marks, name), schema.field(name), (*path, name)
            yield from leaf_origins(item, *inner, function_key=function_key)
    elif isinstance(value, list) and value:
        functions = (
            keys_of_all_items(value, function_key)
            if function_key and path in FUNCTION_LISTS
            else None
        )
        for index, segment in enumerate(functions or item_path_segments(value, schema)):
            mark = child_origins(marks, index)
            yield from leaf_origins(value[index], mark, schema.items(), (*path, segment))
    else:
        yield path, value, newest_origin(marks)


def origins_at_path(value: MaybeValue, marks: Marks, path: Path) -> tuple[Marks, MaybeValue] | None:
    """Return the marks and value at a path, including deleted ones; None if it never existed."""
    for segment in path:
        if isinstance(value, list):
            index = selected_item_index(value, segment)
            while index is None:
                deleted = marks[-1] if isinstance(marks, list) else {}
                mark = deleted.get(format_path((segment,))) if isinstance(deleted, dict) else None
                if not isinstance(mark, dict):
                    return None if mark is None else (mark, MISSING)
                (new_key,) = parse_pattern(next(iter(mark)))
                assert isinstance(new_key, Keyed)
                segment, index = new_key, selected_item_index(value, new_key)
            marks, value = child_origins(marks, index), value[index]
            continue
        fields = value.items() if isinstance(value, dict) else ()
        found = next((item for key, item in fields if key_text(key) == segment), MISSING)
        if isinstance(found, Missing):
            deletion = marks.get(str(segment)) if isinstance(marks, dict) else None
            return None if deletion is None else (deletion, MISSING)
        marks, value = child_origins(marks, str(segment)), found
    return marks, value


def newest_origin(marks: Marks) -> int:
    """Return the latest origin index within the marks, including deletions."""
    if isinstance(marks, int):
        return marks if marks >= 0 else ~marks
    return max(map(newest_origin, marks.values() if isinstance(marks, dict) else marks), default=0)


def child_origins(marks: Marks, part: str | int) -> Marks:
    """Return the marks of an existing field or item."""
    if isinstance(marks, dict) and isinstance(part, str):
        return marks[part]
    return (
        marks[part] if isinstance(marks, list) and isinstance(part, int) else newest_origin(marks)
    )


def _match_items(slot: Slot | Missing, after: Slot, schema: Schema) -> dict[int, int] | None:
    """Map each index of the list `after` to the matching index in another version."""
    if not is_list(slot):
        return None
    found = match_list_items(Sides(slot, after, slot), schema, _REFINEMENTS)
    if found is None or found.is_replaced:
        return None
    return {
        row.upstream: row.original
        for row in found.rows
        if row.upstream is not None and row.original is not None
    }


def _fields_by_name(slot: Slot | Missing) -> dict[str, Slot]:
    """Return a map's fields; empty for any other value."""
    if not is_map(slot):
        return {}
    entries = slot_collection(slot).entries
    return {key_text(key_data(entry)): child_slot(slot, i) for i, entry in enumerate(entries)}


def _items_by_key(slot: Slot | Missing, schema: Schema) -> dict[str, Slot]:
    """Index a list's items by merge key; empty if it has none."""
    if not is_list(slot) or not isinstance(slot.node.data, list):
        return {}
    segments = item_path_segments(slot.node.data, schema)
    return {
        format_path((segment,)): child_slot(slot, index)
        for index, segment in enumerate(segments)
        if isinstance(segment, Keyed)
    }


def _require_slot(slot: Slot | Missing) -> Slot:
    assert isinstance(slot, Slot)
    return slot
