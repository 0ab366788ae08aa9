"""Rules for a map or list that one side deleted or emptied.

For open maps (user-defined keys, such as labels) and keyed lists, absent means empty, so each entry
is decided separately. There are two exceptions. A Helm chart no longer reads a key removed from its
values. An empty selector or allow list matches everything.
"""

import re
from collections.abc import Iterator
from functools import cache

from pkgupdate import profiles
from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Collection
from pkgupdate.document.values import MISSING, NULL, MaybeValue, Missing, Value, key_text
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import Content, DeleteEntry, Edit, FromData, FromEntry, SetValue
from pkgupdate.field_paths import Path, Segment
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.match.maps import Fields, map_fields
from pkgupdate.merge.match.rows import ListMatching, row_order_by_side, row_slots
from pkgupdate.merge.record import Record
from pkgupdate.merge.rules.context import Node
from pkgupdate.merge.rules.setters import revert_upstream_setters
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import (
    Slot,
    SlotSides,
    edits_to_set_value,
    is_list,
    is_map,
    root_slot,
    same_value,
    slot_collection,
    slot_value,
)
from pkgupdate.merge.three_way import decide_three_way
from pkgupdate.schema import Schema


@cache
def fields_merged_last(type_name: str) -> tuple[str, ...]:
    """Return the fields of a type whose merge depends on the decisions about its other fields."""
    rows = profiles.rows("merge_rules", "merged_last")
    return tuple(name for row in rows if type_name in row["types"] for name in row["names"])


def has_user_defined_keys(path: Path, schema: Schema) -> bool:
    """Return whether the path leads to an open map, such as `labels`."""
    names = profiles.names("merge_rules", "open_map")
    return bool(path) and path[-1] in names and schema.shape != "struct"


def is_deleted_and_gained_entries(node: Node) -> bool:
    """Return whether one side deleted an open map or keyed list that the other side added to."""
    original, upstream, local = node.sides
    deleted, grown = (
        (local, upstream) if slot_value(local) in (MISSING, NULL) else (upstream, local)
    )
    was_empty = slot_value(original) == NULL
    if slot_value(deleted) not in (MISSING, NULL) or slot_value(deleted) == slot_value(original):
        return False
    if (is_list(original) or was_empty) and is_list(grown) and node.schema.list_rule:
        found = node.match_items()
        return bool(found and found.has_keys and any(row.original is None for row in found.rows))
    is_open = has_user_defined_keys(node.path, node.schema)
    if not (is_open and (is_map(original) or was_empty) and is_map(grown)):
        return False
    if map_fields(grown) and deleted is MISSING and is_helm_value(grown, node.path):
        return False
    return _is_flat_and_edited(map_fields(original), map_fields(grown))


def _is_flat_and_edited(before: dict[Value, Value], after: dict[Value, Value]) -> bool:
    """Return whether a map of scalars gained a key, changed a value or became empty."""
    if any(isinstance(v, dict | list) for v in (*before.values(), *after.values())):
        return False
    return any(before.get(k, MISSING) != v for k, v in after.items()) if after else bool(before)


def is_helm_value(slot: Slot, path: Path) -> bool:
    """Return whether the path is in non-KRM YAML or in inline Helm values."""
    data = slot.document.data
    is_resource = isinstance(data, dict) and "apiVersion" in data and "kind" in data
    return not is_resource or any(
        key in path for key in profiles.names("merge_rules", "helm_values")
    )


def is_deleted_and_lost_entries(node: Node) -> bool:
    """Return whether one side deleted an open map or keyed list, and the other only entries."""
    original, *changed = node.values
    if changed.count(MISSING) != 1:
        return False
    (rest,) = (value for value in changed if value is not MISSING)
    if isinstance(original, dict) and isinstance(rest, dict):
        return (
            has_user_defined_keys(node.path, node.schema)
            and len(rest) < len(original)
            and rest.items() <= original.items()
        )
    if isinstance(original, list) and isinstance(rest, list):
        is_shorter = bool(node.schema.list_rule) and len(rest) < len(original)
        return is_shorter and rest == [item for item in original if item in rest]
    return False


def is_deleted_and_edited(sides: SlotSides) -> bool:
    """Return whether upstream deleted or nulled a collection that local changed."""
    original, upstream, local = sides
    outcome = decide_three_way(*sides, same=same_value)
    return (
        outcome is not None
        and outcome.kind is Kind.COLLISION
        and slot_value(upstream) in (MISSING, NULL)
        and any(
            is_type(local) and (is_type(original) or slot_value(original) == NULL)
            for is_type in (is_map, is_list)
        )
    )


def is_deleted_and_extended(sides: SlotSides) -> bool:
    """Return whether upstream deleted a map to which local added a key at any depth."""
    original, upstream, local = sides
    is_deleted = isinstance(upstream, Missing) and is_map(local)
    return is_deleted and _has_local_additions(slot_value(original), slot_value(local))


def _has_local_additions(original: MaybeValue, local: MaybeValue) -> bool:
    if not isinstance(original, dict) or not isinstance(local, dict):
        return False
    return any(
        key not in original or _has_local_additions(original[key], local[key]) for key in local
    )


def is_unsafe_selector_merge(sides: SlotSides, path: Path) -> bool:
    """Return whether combining both sides would select everything or almost nothing."""
    return _is_emptied_selector(sides, path) or _empties_allow_list(sides, path)


def _is_emptied_selector(sides: SlotSides, path: Path) -> bool:
    """Return whether one side emptied a selector that the other side changed."""
    name = path[-1] if path else None
    is_selector = isinstance(name, str) and name.lower().endswith("selector")
    if not is_selector or name in profiles.names("merge_rules", "open_map"):
        return False
    original, *changed = (slot_value(side) for side in sides)
    return (
        original not in changed
        and changed[0] != changed[1]
        and any(
            isinstance(side, dict) and all(part in ({}, [], NULL) for part in side.values())
            for side in changed
        )
    )


def _empties_allow_list(sides: SlotSides, path: Path) -> bool:
    """Return whether the two sides' deletions together would empty an allow list."""
    name = path[-1] if path else None
    if not isinstance(name, str) or not _allow_list_pattern().fullmatch(name):
        return False
    original, upstream, local = (_collection_entries(slot_value(side)) for side in sides)
    return (
        bool(upstream and local)
        and all(item in original for item in (*upstream, *local))
        and not any(item in local for item in upstream)
    )


@cache
def _allow_list_pattern() -> re.Pattern[str]:
    return re.compile("|".join(profiles.names("merge_rules", "allow_list")))


def _collection_entries(value: MaybeValue) -> list[Value]:
    if isinstance(value, dict):
        return [[key, value] for key, value in value.items()]
    return value if isinstance(value, list) else []


def relabel_map_key_deletions(record: Record, first: int) -> None:
    """Relabel upstream's deletions, from decision `first` on, with the rule `free-keys`."""
    for i, decision in enumerate(record.decisions[first:], first):
        if decision.rule is Rule.UPSTREAM_ONLY:
            record.decisions[i] = decision._replace(rule=Rule.FREE_KEYS)


def recreate_deleted_collection(node: Node, matching: ListMatching | None) -> None:
    """Recreate a locally deleted map or list from the entries that upstream added."""
    (record, _, substitution, *_), sides, _, path, _, insertion_point = node
    _, upstream, local = sides
    assert isinstance(upstream, Slot)
    verdicts = []
    for key, old, slot in _upstream_entries(sides, matching):
        value = revert_upstream_setters(old, slot, node.setters)
        if value != slot_value(old):
            value = substitution.substituted_upstream_value(slot).node.data
        values = Sides[MaybeValue](slot_value(old), value, MISSING)
        outcome = decide_three_way(*values)
        assert outcome is not None
        if outcome.kind is Kind.APPLIED:
            outcome = outcome._replace(rule=Rule.FREE_KEYS)
        verdicts.append(record.pick_winner(outcome, record.make_case((*path, key), values)))
    results = [verdict.result for verdict in verdicts]
    edits: tuple[Edit, ...] = ()
    if any(not isinstance(result, Missing) for result in results):
        part = _copy_with_merged_values(substitution.substituted_upstream_value(upstream), results)
        edits = edits_to_set_value(part, local, insertion_point)
    for verdict in verdicts:
        is_applied = not isinstance(verdict.result, Missing)
        record.add_verdict(verdict, edits if is_applied else ())
        edits = () if is_applied else edits


def _upstream_entries(
    sides: SlotSides, matching: ListMatching | None
) -> Iterator[tuple[Segment, Slot | Missing, Slot]]:
    """Yield the path segment, original slot and upstream slot of each upstream entry."""
    found: list[tuple[Segment, SlotSides]]
    if matching is None:
        fields = Fields(sides)
        found = [(key_text(key), fields.slots_by_side(key)) for key in fields.data.upstream]
    else:
        found = [
            (matching.segments[number], row_slots(sides, matching.rows[number]))
            for number in row_order_by_side(matching.rows).upstream
        ]
    for name, (old, new, _) in found:
        assert isinstance(new, Slot)
        yield name, old, new


def _copy_with_merged_values(upstream: Slot, results: list[MaybeValue]) -> FromEntry:
    """Copy upstream's collection, with its comments, replacing its values by `results`."""
    alone = _copy_to_new_document(upstream.as_edit_content())
    entries = slot_collection(alone)
    edits: list[Edit] = []
    for i, (entry, result) in enumerate(zip(entries.entries, results, strict=True)):
        if isinstance(result, Missing):
            edits.append(DeleteEntry(entries, i))
        elif result != entry.value.data:
            edits.append(SetValue(entries, i, FromData(result)))
    document = Document(apply_edits(alone.document, edits))
    return FromEntry(document, _root_collection(document), 0)


def _copy_to_new_document(content: Content) -> Slot:
    """Copy the content into a new document."""
    empty = Document("map:\n")
    document = Document(apply_edits(empty, [SetValue(_root_collection(empty), 0, content)]))
    return Slot(
        document, _root_collection(document), 0, _root_collection(document).entries[0].value
    )


def _root_collection(document: Document) -> Collection:
    root = root_slot(document)
    assert isinstance(root, Slot)
    return slot_collection(root)
