"""Replace a local function list by upstream's, with a collision for every lost local change.

This is the last resort, if the steps cannot be matched without a guess. With the original `a b`,
and upstream's `a B`, in which `b` is edited:

    local    result    collisions                      choosing `local` for each gives
    a b c    a B       c is lost                       a B c
    A b c    a B       c and the edit of a are lost    A B c
    b        a B       a is restored                   B
    b a c    a B       the order and c are lost        B a c

The list is edited step by step, so a step that stays keeps its comments.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Final

from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value
from pkgupdate.document.write.edits import Reorder
from pkgupdate.field_paths import Foreign, Path, Segment
from pkgupdate.kptfile.function_identity import function_short_name, unversioned_function_key
from pkgupdate.merge.decisions import Kind, Rule, Subject
from pkgupdate.merge.judge import Verdict
from pkgupdate.merge.match.order import common_orders
from pkgupdate.merge.match.rows import (
    Items,
    ListMatching,
    Row,
    list_items,
    row_order_by_side,
    row_slots,
)
from pkgupdate.merge.record import Record
from pkgupdate.merge.rules.values import winning_content
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import (
    InsertionPoint,
    Slot,
    SlotSides,
    edits_to_set_value,
    slot_collection,
    slot_value,
    to_hashable,
)
from pkgupdate.merge.three_way import forced_collision
from pkgupdate.merge.walk import DocumentMerge
from pkgupdate.schema import Schema

_REMEDY: Final = "`pipelineFallback: align` (--pipeline-fallback align) merges the lists instead"
_LOST: Final = f"this local function is lost; {_REMEDY}"
_RESTORED: Final = f"upstream's list restores this locally deleted function; {_REMEDY}"
_REORDERED: Final = f"the local order is lost; {_REMEDY}"
_START: Final = -1
"""The position before the first function."""
_REPLACED: Final = forced_collision(Rule.PIPELINE_REPLACED, "upstream")


def replace_function_list(
    merge: DocumentMerge,
    sides: SlotSides,
    path: Path,
    step_schema: Schema,
    matching: ListMatching,
    kept: list[Value],
) -> None:
    """Replace the local list by the `kept` local functions, followed by upstream's list."""
    record, items = merge.record, sides.map(list_items)
    restriction = record.restriction_at(path, is_leaf=True)

    def judge(at: Path, versions: Sides[MaybeValue]) -> Verdict:
        return record.pick_winner(_REPLACED, record.make_case(at, versions), restriction)

    list_verdict = judge(path, sides.map(slot_value))
    if list_verdict.rule is not Rule.PIPELINE_REPLACED:  # the policy decides the entire list
        _write_entire_list(record, sides, list_verdict)
        return

    assert isinstance(sides.local, Slot)
    local_list = slot_collection(sides.local)
    disputed = {**_restored_functions(items, matching), **_lost_functions(items, matching, kept)}
    rows, order_verdict = _decide_order(record, path, items, matching, kept)
    survivors: list[int] = []
    first_of_list = len(record.decisions)
    for row in rows:
        segment = _segment(row)
        slots, first = row_slots(sides, row), len(record.decisions)
        after = survivors[-1] if survivors else _START
        insertion_point = InsertionPoint(local_list, after, None)
        if segment in disputed:
            verdict = judge((*path, segment), disputed[segment])
            survives = _write_disputed_step(record, verdict, slots, insertion_point)
        elif slot_value(slots.local) in kept:
            survives = True
        else:
            unedited = _as_unedited(slots)
            survives = merge.merge_value(unedited, (*path, segment), step_schema, insertion_point)
        if survives and row.local is not None:
            survivors.append(row.local)
        name = _step_name(items, row)
        record.decisions[first:] = (d._replace(function=name) for d in record.decisions[first:])
    if order_verdict:
        edits = () if survivors == sorted(survivors) else (Reorder(local_list, tuple(survivors)),)
        is_lost = order_verdict.rule is Rule.PIPELINE_REPLACED and order_verdict.winner != "local"
        decision = order_verdict.decision(edits=edits, note=_REORDERED if is_lost else "")
        record.decisions.insert(first_of_list, decision)


def _write_entire_list(record: Record, sides: SlotSides, verdict: Verdict) -> None:
    if verdict.result == slot_value(sides.local):
        record.add_verdict(verdict)
    else:
        content = winning_content(verdict, sides.upstream)
        record.add_verdict(verdict, edits_to_set_value(content, sides.local, None))


def _write_disputed_step(
    record: Record, verdict: Verdict, slots: SlotSides, insertion_point: InsertionPoint
) -> bool:
    """Return whether the local entry stays."""
    if verdict.result == slot_value(slots.local):
        record.add_verdict(verdict)
        return True
    # The match is a guess, so the local step's comments must not end up on the winner.
    removal = edits_to_set_value(None, slots.local, None)
    content = winning_content(verdict, slots.upstream)
    insertion = edits_to_set_value(content, MISSING, insertion_point)
    note = _RESTORED if isinstance(slots.local, Missing) else _LOST
    is_explained = verdict.rule is not Rule.PIPELINE_REPLACED
    record.add_verdict(verdict, (*removal, *insertion), note="" if is_explained else note)
    return False


def _as_unedited(slots: SlotSides) -> SlotSides:
    """A step without a collision becomes upstream's, even if it was matched to a different one."""
    original, upstream, local = slots.map(slot_value)
    return slots if local in (original, upstream) else slots._replace(original=slots.local)


def _segment(row: Row) -> Segment:
    if row.local is not None:
        return row.local
    assert row.upstream is not None
    return Foreign("+", row.upstream)


def _step_name(items: Items, row: Row) -> str:
    """Return the short name of a row's function, preferring the local one."""
    steps = [side[index] for side, index in zip(items, row, strict=True) if index is not None]
    return function_short_name(steps[-1])


def _decide_order(
    record: Record, path: Path, items: Items, matching: ListMatching, kept: list[Value]
) -> tuple[list[Row], Verdict | None]:
    """Return the rows that either side has in their final order, and a verdict if any moves."""
    orders = row_order_by_side(matching.rows).map(lambda order: [matching.rows[n] for n in order])
    in_front = [row for row in orders.local if items.local[row.local or 0] in kept]
    others = [row for row in orders.local if row not in in_front]
    as_upstream = in_front + _interleave(orders.upstream, others)
    if [row for row in as_upstream if row.local is not None] == orders.local:
        return as_upstream, None

    names: Sides[MaybeValue] = orders.map(lambda rows: [_step_name(items, row) for row in rows])
    case = record.make_case(path, names, Subject.ORDER)
    verdict = record.pick_winner(_REPLACED, case)
    is_reported = record.policy.refinements.orders_items or verdict.winner == "local"
    if not (_loses_local_order(matching) and is_reported):
        verdict = record.pick_winner(_REPLACED._replace(kind=Kind.APPLIED, rule=Rule.ORDER), case)
    if verdict.winner == "upstream":
        return as_upstream, verdict
    return _interleave(orders.local, orders.upstream), verdict


def _interleave(leading: Sequence[Row], following: Sequence[Row]) -> list[Row]:
    """Return the leading rows in their order. Each of the others follows its own predecessor."""
    merged, position = list(leading), _START
    for row in following:
        if row in leading:
            position = merged.index(row)
        else:
            position += 1
            merged.insert(position, row)
    return merged


def _lost_functions(
    items: Items, matching: ListMatching, kept: list[Value]
) -> Mapping[Segment, Sides[MaybeValue]]:
    """Return the functions that local added or edited, and that upstream's list lacks."""
    original, upstream, _ = items.map(lambda side: Counter(map(to_hashable, side)))
    # Counted, because a second copy of an unchanged function is a local addition too.
    harmless = (original | upstream) + Counter(map(to_hashable, kept))
    rows = {row.local: row for row in matching.rows if row.local is not None}
    # Of two equal functions, the one that upstream lacks is the lost one.
    matched_first = sorted(rows, key=lambda position: (rows[position].upstream is None, position))
    lost: dict[int, Sides[MaybeValue]] = {}
    for position in matched_first:
        content = to_hashable(items.local[position])
        if harmless[content] > 0:
            harmless[content] -= 1
        else:
            lost[position] = _versions_of_lost_function(items, rows[position], position)
    return {position: lost[position] for position in sorted(lost)}


def _versions_of_lost_function(items: Items, row: Row, position: int) -> Sides[MaybeValue]:
    function = items.local[position]
    if row.upstream is None:
        return Sides(MISSING, MISSING, function)
    original = MISSING if row.original is None else items.original[row.original]
    return Sides(original, items.upstream[row.upstream], function)


def _restored_functions(
    items: Items, matching: ListMatching
) -> Mapping[Segment, Sides[MaybeValue]]:
    """Return the functions that local deleted, rather than moved, and that upstream still has."""
    before, _, local = items.map(lambda side: Counter(map(unversioned_function_key, side)))
    deleted = before - local
    restored: dict[Segment, Sides[MaybeValue]] = {}
    for row in matching.rows:
        if row.original is None or row.upstream is None or row.local is not None:
            continue
        original, upstream = items.original[row.original], items.upstream[row.upstream]
        if unversioned_function_key(original) in deleted:
            restored[Foreign("+", row.upstream)] = Sides(original, upstream, MISSING)
    return restored


def _loses_local_order(matching: ListMatching) -> bool:
    """Return whether local reordered the shared functions, and upstream's order differs."""
    original, upstream, local = common_orders(row_order_by_side(matching.rows)).common
    return local not in (original, upstream)
