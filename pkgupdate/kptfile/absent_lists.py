"""Merge a function list that local removed along with its last function.

An absent list is an empty one: each function that it had was deleted, and is decided on its own.
Local removed `mutators: [a]`:

    upstream                 result
    adds b                   `mutators: [b]`
    upgrades a's image       still no list
    changes a's config       a collision between the edit and the deletion

The walk cannot descend into a list that has no text, so the list is written again if it is needed.
"""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.document.values import MISSING, NULL, MaybeValue, Missing, Value
from pkgupdate.document.write.edits import Edit, FromData
from pkgupdate.field_paths import Path, Segment
from pkgupdate.kptfile.function_identity import (
    differs_only_in_version,
    function_short_name,
    key_by_name_or_image,
)
from pkgupdate.kptfile.functions import SECTIONS
from pkgupdate.kptfile.pipeline import choose_strategy, match_functions
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.match.item_names import KeyOf, keys_of_all_items
from pkgupdate.merge.match.maps import Fields, map_fields
from pkgupdate.merge.match.rows import list_items, row_order_by_side
from pkgupdate.merge.record import Record
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import (
    InsertionPoint,
    Slot,
    SlotSides,
    edits_to_set_value,
    is_list,
    is_map,
    root_slot,
    slot_value,
)
from pkgupdate.merge.three_way import decide_three_way

if TYPE_CHECKING:
    from pkgupdate.document.document import Document


class Gap(NamedTuple):
    """The `pipeline`, or one of its lists, where local lacks it."""

    path: Path
    sides: SlotSides
    insertion_point: InsertionPoint | None

    @property
    def is_entire_pipeline(self) -> bool:
        """Whether local has no `pipeline` at all."""
        return self.path == ("pipeline",)

    def function_lists(self) -> dict[str, SlotSides]:
        """Return the lists that local lacks, by their key."""
        if self.is_entire_pipeline:
            fields = Fields(self.sides)
            return {section: fields.slots_by_side(section) for section in SECTIONS}
        return {str(self.path[-1]): self.sides}


def absent_local_lists(documents: Sides[Document | None]) -> list[Gap]:
    """Return the pipeline, or else its lists, if local removed them and upstream changed them."""
    roots = documents.map(root_slot)
    # The walk may expand aliases, and edits to the unexpanded text would then be misplaced.
    if not is_map(roots.local) or any(d and d.tree.aliases for d in documents):
        return []
    kptfile = Fields(roots)
    pipeline = kptfile.slots_by_side("pipeline")
    if is_map(pipeline.local):
        lists = Fields(pipeline)
        gaps = []
        for section in SECTIONS:
            sides = lists.slots_by_side(section)
            if _is_removed_and_changed(sides) and is_list(sides.upstream):
                gaps.append(Gap(("pipeline", section), sides, lists.insertion_point(section)))
        return gaps
    # With an unknown field in upstream's pipeline, the whole is decided as any other value.
    if _is_removed_and_changed(pipeline) and _holds_only_function_lists(pipeline.upstream):
        return [Gap(("pipeline",), pipeline, kptfile.insertion_point("pipeline"))]
    return []


def _is_removed_and_changed(sides: SlotSides) -> bool:
    original, upstream, local = sides.map(slot_value)
    is_removed_locally = local in (MISSING, NULL) and original not in (MISSING, NULL)
    return is_removed_locally and upstream != original


def _holds_only_function_lists(pipeline: Slot | Missing) -> bool:
    return is_map(pipeline) and all(key in SECTIONS for key in map_fields(pipeline))


def merge_absent_lists(record: Record, gap: Gap, key_of: KeyOf | None) -> None:
    """Record a decision for each of upstream's functions, and write those that the result has."""
    decisions: list[Decision] = []
    merged: dict[Value, Value] = {}
    for section, sides in gap.function_lists().items():
        decided = [*_decide_functions(record, sides, ("pipeline", section), key_of)]
        decisions += decided
        functions: list[Value] = [d.result for d in decided if not isinstance(d.result, Missing)]
        if functions:
            merged[section] = functions
    if merged:
        value = merged if gap.is_entire_pipeline else merged[str(gap.path[-1])]
        # One edit writes them all, so the first function that is written carries it.
        first = next(i for i, decision in enumerate(decisions) if decision.result is not MISSING)
        decisions[first] = decisions[first]._replace(edits=_edits_to_fill(gap, value))
    record.decisions += decisions


def _edits_to_fill(gap: Gap, value: Value) -> tuple[Edit, ...]:
    assert isinstance(gap.sides.upstream, Slot)
    upstream = gap.sides.upstream.as_edit_content()
    is_as_upstream = value == slot_value(gap.sides.upstream)
    content = upstream if is_as_upstream else FromData(value, upstream)
    return edits_to_set_value(content, gap.sides.local, gap.insertion_point)


def _decide_functions(
    record: Record, sides: SlotSides, path: Path, key_of: KeyOf | None
) -> Iterator[Decision]:
    """Decide upstream's functions, in its order, against an empty local list."""
    items = sides.map(list_items)
    strategy = choose_strategy(key_of, items, record.policy, must_align=True)
    matching = match_functions(strategy, sides, record.policy)
    record.lists[path] = items
    if record.is_restricted:  # a policy may select a function by its name or image
        names: Sides[Sequence[Segment]] = items.map(
            lambda side: keys_of_all_items(side, key_by_name_or_image) or [*range(len(side))]
        )
        record.register_item_names(path, matching.rows, matching.segments, names)
    for number in row_order_by_side(matching.rows).upstream:
        row, place = matching.rows[number], (*path, matching.segments[number])
        assert row.upstream is not None
        upstream = items.upstream[row.upstream]
        original: MaybeValue = MISSING
        if row.original is not None:
            original = items.original[row.original]
            if differs_only_in_version(original, upstream):
                original = upstream  # an upgrade is no reason to restore a deleted function
        values = Sides[MaybeValue](original, upstream, MISSING)
        outcome = decide_three_way(*values)
        assert outcome is not None
        verdict = record.pick_winner(outcome, record.make_case(place, values))
        name = function_short_name(upstream)
        yield verdict.decision()._replace(function=name, pipeline_strategy=strategy.value)
