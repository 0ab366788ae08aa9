"""Replace a local function list by upstream's, with a collision for every lost local change.

This is the last resort, if the steps cannot be matched without a guess. With the original `a b`,
and upstream's `a B`, in which `b` is edited:

    local    result    collisions                      choosing `local` for each gives
    a b c    a B       c is lost                       a B c
    A b c    a B       c and the edit of a are lost    A B c
    b        a B       a is restored                   B
    b a c    a B       the order and c are lost        b a c
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping
from typing import Final

from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value
from pkgupdate.document.write.edits import FromData
from pkgupdate.field_paths import Foreign, Path, Segment
from pkgupdate.kptfile.function_identity import function_short_name, unversioned_function_key
from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.merge.judge import Verdict
from pkgupdate.merge.match.order import common_orders
from pkgupdate.merge.match.rows import Items, ListMatching, Row, list_items, row_order_by_side
from pkgupdate.merge.record import Record
from pkgupdate.merge.rules.values import winning_content
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import SlotSides, edits_to_set_value, slot_value, to_hashable
from pkgupdate.merge.three_way import decide_three_way

_REMEDY: Final = "`pipelineFallback: align` (--pipeline-fallback align) merges the lists instead"
_LOST: Final = f"this local function is lost; {_REMEDY}"
_RESTORED: Final = f"upstream's list restores this locally deleted function; {_REMEDY}"
_REORDERED: Final = f"the local order is lost; {_REMEDY}"
_START: Final = -1
"""The position before the first function."""


def replace_function_list(
    record: Record, sides: SlotSides, path: Path, matching: ListMatching, kept: list[Value]
) -> None:
    """Replace the local list by the `kept` local functions, followed by upstream's list."""
    values = sides.map(slot_value)
    outcome = decide_three_way(*values)
    assert outcome is not None  # both sides changed the list
    outcome = outcome._replace(rule=Rule.PIPELINE_REPLACED, winner="upstream")
    restriction = record.restriction_at(path, is_leaf=True)

    def judge(at: Path, versions: Sides[MaybeValue]) -> Verdict:
        return record.pick_winner(outcome, record.make_case(at, versions), restriction)

    list_verdict = judge(path, values)
    is_decided_by_policy = list_verdict.rule is not Rule.PIPELINE_REPLACED
    if is_decided_by_policy or list_verdict.winner == "local":
        _write_entire_list(record, sides, list_verdict)
        return

    items = sides.map(list_items)
    disputed = {**_restored_functions(items, matching), **_lost_functions(items, matching, kept)}
    verdicts = {segment: judge((*path, segment), disputed[segment]) for segment in disputed}
    choices = {segment: verdict.result for segment, verdict in verdicts.items()}
    result = kept + _apply_choices(items, matching, choices)

    content = winning_content(list_verdict, sides.upstream)  # with upstream's comments
    if result != items.upstream:
        content = FromData(result)
    edits = edits_to_set_value(content, sides.local, None)
    if record.policy.refinements.orders_items and _loses_local_order(matching):
        record.add_verdict(list_verdict, edits, result=result, note=_REORDERED)
    else:  # each loss has its own collision, so the list needs none
        record.add_verdict(list_verdict._replace(kind=Kind.APPLIED), edits, result=result)
    for segment, verdict in verdicts.items():
        record.decisions.append(_function_decision(verdict, segment, disputed[segment]))


def _write_entire_list(record: Record, sides: SlotSides, verdict: Verdict) -> None:
    if verdict.result == slot_value(sides.local):
        record.add_verdict(verdict)
    else:
        content = winning_content(verdict, sides.upstream)
        record.add_verdict(verdict, edits_to_set_value(content, sides.local, None))


def _function_decision(verdict: Verdict, segment: Segment, versions: Sides[MaybeValue]) -> Decision:
    """Return the decision about one lost or restored function, with its name."""
    is_in_local = isinstance(segment, int)
    note = _LOST if is_in_local else _RESTORED
    decision = verdict.decision(note=note if verdict.rule is Rule.PIPELINE_REPLACED else "")
    function = next(f for f in reversed(versions) if not isinstance(f, Missing))
    return decision._replace(function=function_short_name(function))


def _apply_choices(
    items: Items, matching: ListMatching, results: Mapping[Segment, MaybeValue]
) -> list[Value]:
    """Return upstream's functions with the result of each collision applied.

    A local function takes the place of upstream's version, or else follows its local predecessor.
    """
    in_upstream_order = [
        results.get(Foreign("+", position), function)
        for position, function in enumerate(items.upstream)
    ]
    upstream_position = _upstream_positions(matching)
    inserted_after: dict[int, list[MaybeValue]] = defaultdict(list)
    predecessor = _START
    for position in range(len(items.local)):
        predecessor = upstream_position.get(position, predecessor)
        if position not in results:
            continue
        if position in upstream_position:
            in_upstream_order[upstream_position[position]] = results[position]
        else:
            inserted_after[predecessor].append(results[position])
    merged = inserted_after[_START]
    for position, function in enumerate(in_upstream_order):
        merged += [function, *inserted_after[position]]
    return [function for function in merged if not isinstance(function, Missing)]


def _upstream_positions(matching: ListMatching) -> dict[int, int]:
    """Map the position of each local function that upstream has too to its position there."""
    return {
        row.local: row.upstream
        for row in matching.rows
        if row.upstream is not None and row.local is not None
    }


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
