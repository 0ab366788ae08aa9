"""Split an added, deleted or replaced value when the policy withholds only part of it."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple, TypeAlias

from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value, key_text
from pkgupdate.document.write.edits import FromData
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.judge import ASKED, Allowed, Restriction, winner_of
from pkgupdate.merge.match.item_names import policy_names_of, segments_of
from pkgupdate.merge.record import Record
from pkgupdate.merge.rules.context import Node
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import edits_for, is_map
from pkgupdate.merge.three_way import Outcome, decide
from pkgupdate.paths import Path
from pkgupdate.schema import Schema


class Withheld(NamedTuple):
    """A part that upstream may not change, and the reason."""

    path: Path
    value: Value
    restriction: Restriction


PartOf: TypeAlias = Callable[[Value], Sides[MaybeValue]]
"""Builds the three versions of a part, on which policy rules are evaluated."""


def addition_sides(part: Value) -> Sides[MaybeValue]:
    """Return the versions of a part that upstream adds."""
    return Sides(MISSING, part, MISSING)


def deletion_sides(part: Value) -> Sides[MaybeValue]:
    """Return the versions of a part that upstream deletes."""
    return Sides(part, MISSING, part)


def allowed_part(
    record: Record, value: MaybeValue, path: Path, schema: Schema, part_of: PartOf
) -> tuple[MaybeValue, list[Withheld]]:
    """Split a value into what upstream may change (or MISSING) and the withheld parts."""
    if isinstance(value, Missing):
        return MISSING, []
    is_leaf = not (isinstance(value, dict | list) and value)
    restriction = record.restriction_at(path, is_leaf=is_leaf, values=part_of(value))
    if restriction.allowed is Allowed.ALL or record.choice(path) == "upstream":
        return value, []
    if restriction.allowed is Allowed.NOTHING or is_leaf:
        return MISSING, [Withheld(path, value, restriction)]
    withheld: list[Withheld] = []
    if isinstance(value, dict):
        kept_fields: dict[Value, Value] = {}
        for key, item in value.items():
            name = key_text(key)
            part, below = allowed_part(record, item, (*path, name), schema.field(name), part_of)
            withheld += below
            if not isinstance(part, Missing):
                kept_fields[key] = part
        return kept_fields or MISSING, withheld
    assert isinstance(value, list)
    kept_items: list[Value] = []
    segments = segments_of(value, schema)
    policy = record.policy
    rows = [Sides(i, None, None) for i in range(len(value))]
    record.name_items(path, rows, segments, Sides(policy_names_of(value, schema), (), ()))
    for segment, item in zip(segments, value, strict=True):
        part, below = allowed_part(record, item, (*path, segment), schema.items(), part_of)
        withheld += below
        if not isinstance(part, Missing):
            kept_items.append(part)
    record.policy = policy  # item positions differ between versions
    return kept_items or MISSING, withheld


def takes_upstream(node: Node, outcome: Outcome) -> bool:
    """Return whether upstream's value would win, without the user having chosen it."""
    record = node.record
    return (
        outcome.kind in (Kind.APPLIED, Kind.COLLISION)
        and record.choice(node.path) is None
        and winner_of(outcome, record.policy, record.case(node.path, node.values)) == "upstream"
    )


def deletes_withheld_field(node: Node, outcome: Outcome) -> bool:
    """Return whether upstream deleted a map containing a field that it may not change."""
    if node.values.upstream is not MISSING or not is_map(node.sides.local):
        return False
    part_of = deletion_sides if outcome.kind is Kind.APPLIED else lambda _: node.values
    return bool(allowed_part(node.record, node.values.local, node.path, node.schema, part_of)[1])


def take_allowed_part(node: Node, outcome: Outcome) -> bool:
    """Apply the allowed part of upstream's value. Return False, undecided, if all is allowed."""
    (record, *_), sides, values, path, schema, insertion_point = node
    case = record.case(path, values)
    collides = outcome.kind is Kind.COLLISION
    old, new = (
        (lambda _: values, lambda _: values) if collides else (deletion_sides, addition_sides)
    )
    _, withheld_local = allowed_part(record, values.local, path, schema, old)
    part, withheld = allowed_part(record, values.upstream, path, schema, new)
    if not withheld and not withheld_local:
        return False
    if withheld_local or part is MISSING:
        record.add(record.judge(outcome, case, (withheld_local or withheld)[0].restriction))
        return True
    assert not isinstance(part, Missing)
    record.add(
        record.judge(outcome, case, ASKED),
        edits_for(FromData(part), sides.local, insertion_point),
        result=part,
        note="without the parts that were withheld",
    )
    for piece in withheld:
        addition = record.case(piece.path, Sides(MISSING, piece.value, MISSING))
        is_added = decide(*addition.values)
        assert is_added is not None
        record.add(record.judge(is_added, addition, piece.restriction))
    return True
