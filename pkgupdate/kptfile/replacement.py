"""Replace a local function list by upstream's, with a collision for every lost local change."""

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
from pkgupdate.merge.match.rows import Items, ListMatching, list_items, row_order_by_side
from pkgupdate.merge.record import Record
from pkgupdate.merge.rules.values import winning_content
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import SlotSides, edits_to_set_value, slot_value, to_hashable
from pkgupdate.merge.three_way import decide_three_way

_REMEDY: Final = "`pipelineFallback: align` (--pipeline-fallback align) merges the lists instead"
_LOST: Final = f"this local function is lost; {_REMEDY}"
_RESTORED: Final = f"upstream's list restores this locally deleted function; {_REMEDY}"
_REORDERED: Final = f"the local order is lost; {_REMEDY}"


def replace_function_list(
    record: Record, sides: SlotSides, path: Path, matching: ListMatching, kept: list[Value]
) -> None:
    """Replace the local list by the `kept` local functions, followed by upstream's list."""
    values, items = sides.map(slot_value), sides.map(list_items)
    outcome = decide_three_way(*values)
    assert outcome is not None
    outcome = outcome._replace(rule=Rule.PIPELINE_REPLACED, winner="upstream")
    restriction = record.restriction_at(path, is_leaf=True)
    verdict = record.pick_winner(outcome, record.make_case(path, values), restriction)
    if verdict.rule is not Rule.PIPELINE_REPLACED or verdict.winner == "local":
        content = winning_content(verdict, sides.upstream)
        is_changed = verdict.result != values.local
        record.add_verdict(
            verdict, edits_to_set_value(content, sides.local, None) if is_changed else ()
        )
        return
    disputed = {**_restored_functions(items, matching), **_lost_functions(items, matching, kept)}
    verdicts = {
        segment: record.pick_winner(
            outcome, record.make_case((*path, segment), functions), restriction
        )
        for segment, functions in disputed.items()
    }
    results = {segment: one.result for segment, one in verdicts.items()}
    result = kept + _apply_choices(items, matching, results)
    content = (
        winning_content(verdict, sides.upstream) if result == items.upstream else FromData(result)
    )
    edits = edits_to_set_value(content, sides.local, None)
    if record.policy.refinements.orders_items and _loses_local_order(matching):
        record.add_verdict(verdict, edits, result=result, note=_REORDERED)
    else:
        record.add_verdict(verdict._replace(kind=Kind.APPLIED), edits, result=result)
    for segment, one in verdicts.items():
        record.decisions.append(_function_decision(one, segment, disputed[segment]))


def _function_decision(verdict: Verdict, segment: Segment, versions: Sides[MaybeValue]) -> Decision:
    """Return the decision about one lost or restored function, with its name."""
    note = _LOST if isinstance(segment, int) else _RESTORED
    decision = verdict.decision(note=note if verdict.rule is Rule.PIPELINE_REPLACED else "")
    function = next(f for f in reversed(versions) if not isinstance(f, Missing))
    return decision._replace(function=function_short_name(function))


def _apply_choices(
    items: Items, matching: ListMatching, results: Mapping[Segment, MaybeValue]
) -> list[Value]:
    """Return upstream's functions with the result of each collision applied.

    A local function takes the place of upstream's version, or else follows its local predecessor.
    """
    functions = [results.get(Foreign("+", j), f) for j, f in enumerate(items.upstream)]
    counterparts = _upstream_positions(matching)
    inserted: dict[int, list[MaybeValue]] = defaultdict(list)
    predecessor = -1
    for k in range(len(items.local)):
        predecessor = counterparts.get(k, predecessor)
        if k in results and k in counterparts:
            functions[counterparts[k]] = results[k]
        elif k in results:
            inserted[predecessor].append(results[k])
    merged = inserted[-1]
    for j, function in enumerate(functions):
        merged += [function, *inserted[j]]
    return [function for function in merged if not isinstance(function, Missing)]


def _upstream_positions(matching: ListMatching) -> dict[int, int]:
    """Map the position of each local function that upstream has too to its position there."""
    return {k: j for _, j, k in matching.rows if j is not None and k is not None}


def _lost_functions(
    items: Items, matching: ListMatching, kept: list[Value]
) -> Mapping[Segment, Sides[MaybeValue]]:
    """Return the functions that local added or edited, and that upstream's list lacks."""
    original, upstream = (Counter(map(to_hashable, side)) for side in items[:2])
    known = (original | upstream) + Counter(map(to_hashable, kept))
    rows = {row.local: row for row in matching.rows if row.local is not None}
    lost: dict[int, Sides[MaybeValue]] = {}
    # Of two equal functions, the one that upstream lacks is the lost one.
    for k in sorted(rows, key=lambda k: (rows[k].upstream is None, k)):
        function, (i, j, _) = items.local[k], rows[k]
        known[to_hashable(function)] -= 1
        if known[to_hashable(function)] >= 0:
            continue
        if j is None:
            lost[k] = Sides(MISSING, MISSING, function)
        else:
            lost[k] = Sides(
                MISSING if i is None else items.original[i], items.upstream[j], function
            )
    return {k: lost[k] for k in sorted(lost)}


def _restored_functions(
    items: Items, matching: ListMatching
) -> Mapping[Segment, Sides[MaybeValue]]:
    """Return the functions that local deleted, rather than moved, and that upstream still has."""
    deleted = Counter(map(unversioned_function_key, items.original)) - Counter(
        map(unversioned_function_key, items.local)
    )
    return {
        Foreign("+", j): Sides(items.original[i], items.upstream[j], MISSING)
        for i, j, k in matching.rows
        if i is not None and j is not None and k is None
        if unversioned_function_key(items.original[i]) in deleted
    }


def _loses_local_order(matching: ListMatching) -> bool:
    """Return whether local reordered the shared functions, and upstream's order differs."""
    original, upstream, local = common_orders(row_order_by_side(matching.rows)).common
    return local not in (original, upstream)
