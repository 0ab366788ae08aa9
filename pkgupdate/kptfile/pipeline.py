"""Merge one function list of a Kptfile's pipeline. docs/pipeline.md has an example per strategy.

`choose_strategy` picks the first `PipelineStrategy` that applies, and `merge_functions` runs it.
Here two unnamed steps have one image, so there is no merge key, and upstream edits the second:

    >>> def labels(**config):
    ...     return {"image": "set-labels:v1", "configMap": config}
    >>> original = [labels(team="a"), labels(tier="1")]
    >>> upstream = [labels(team="a"), labels(tier="2")]
    >>> def strategy(local):
    ...     lists = Sides(original, upstream, local)
    ...     return choose_strategy(None, lists, Policy(), must_align=False)
    >>> strategy(local=[labels(team="b"), labels(tier="1")]).value
    'position'
    >>> strategy(local=[labels(tier="1"), labels(team="a")]).value  # only moved
    'align'
    >>> strategy(local=[*original, labels(zone="x")]).value
    'replace'

The functions that Porch prepends for a PackageVariant affect no choice, and always stay.
"""

from collections import Counter
from collections.abc import Callable, Hashable, Iterator
from enum import StrEnum
from itertools import permutations
from typing import Final

from pkgupdate.document.document import Document
from pkgupdate.document.values import Value
from pkgupdate.field_paths import Path
from pkgupdate.kptfile.additions import (
    join_same_additions,
    report_functions_added_twice,
    separate_unrelated_additions,
)
from pkgupdate.kptfile.alignment import (
    align_functions,
    ambiguous_programs,
    programs_identified_by_config,
)
from pkgupdate.kptfile.function_identity import (
    choose_function_merge_key,
    differs_only_in_version,
    function_short_name,
    function_similarity,
    key_by_image,
    key_by_name_or_image,
    may_be_replacement,
    program_name,
    unversioned_function_key,
)
from pkgupdate.kptfile.functions import (
    CONFIG_REFERENCES,
    STEP_FIELDS,
    is_package_variant_function,
)
from pkgupdate.kptfile.replacement import replace_function_list
from pkgupdate.matching.engine import Evidence, Pass
from pkgupdate.merge.decisions import Decision, Rule
from pkgupdate.merge.judge import Allowed, Restriction
from pkgupdate.merge.match.item_names import KeyOf, key_by_name
from pkgupdate.merge.match.lists import (
    RowPass,
    join_matching_rows,
    join_renamed_items,
    match_by_key,
)
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM, Items, ListMatching, Row, list_items
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.rules.unions import FUNCTION
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import SlotSides, slot_at_keys
from pkgupdate.merge.walk import DocumentMerge
from pkgupdate.schema import ListRule, Schema
from pkgupdate.schema.schema import Children

_LIST_FIELDS: Final = [name for name, f in STEP_FIELDS.items() if isinstance(f.shape, list)]
_ONE_VALUE: Final = Schema(shape="list", list_rule=ListRule("atomic"))
_CONFIG_REF: Final = Schema(shape="struct", type_name="KptConfigRef", is_known=False)
_FUNCTION: Final = Schema(
    lambda: Children(
        dict.fromkeys(_LIST_FIELDS, _ONE_VALUE) | dict.fromkeys(CONFIG_REFERENCES, _CONFIG_REF)
    ),
    shape="struct",
    type_name=FUNCTION,
    is_known=False,
)
FUNCTIONS: Final = Schema(lambda: Children(item=_FUNCTION), shape="list", type_name=FUNCTION)
IMAGE_PASSES: Final[tuple[RowPass, ...]] = (
    Pass(
        "function-registry",
        "heuristic",
        lambda m: m.match_by_item_key(_key_if_has_image(unversioned_function_key)),
    ),
    Pass(
        "function-image-name",
        "heuristic",
        lambda m: m.match_by_item_key(_key_if_has_image(function_short_name)),
    ),
)
"""Follow a function that is keyed by image to a different registry."""


class PipelineStrategy(StrEnum):
    """How the functions of three lists correspond, in order of preference."""

    BY_NAME = "name"
    BY_IMAGE = "image"
    BY_POSITION = "position"
    ALIGN = "align"
    REPLACE = "replace"


def merge_function_list(
    key_of: KeyOf | None, merge: DocumentMerge, sides: SlotSides, path: Path
) -> None:
    """Merge the mutators or the validators. See `choose_function_merge_key` for `key_of`."""
    restriction = merge.record.restriction_at(path, is_leaf=False)
    is_protected = restriction == Restriction(Allowed.PART, Rule.PROTECTED)
    items, policy = sides.map(list_items), merge.policy
    strategy = choose_strategy(key_of, items, policy, must_align=is_protected)
    matching = match_functions(strategy, sides, policy)
    decisions = merge.record.decisions
    first = len(decisions)
    merge_functions(strategy, matching, merge, sides, path)
    decisions[first:] = (d._replace(pipeline_strategy=strategy.value) for d in decisions[first:])


def choose_strategy(
    key_of: KeyOf | None, items: Items, policy: Policy, *, must_align: bool
) -> PipelineStrategy:
    """Return the first strategy that applies to three function lists.

    must_align: the list must not be replaced, for example because it has a protected function.
    """
    if key_of is not None:
        return PipelineStrategy.BY_NAME if key_of is key_by_name else PipelineStrategy.BY_IMAGE
    if policy.pipeline_fallback == "align":
        return PipelineStrategy.ALIGN
    if policy.refinements.pairs_items:
        shared = _without_local_variant_functions(items)
        if _keeps_function_order(shared):
            return PipelineStrategy.BY_POSITION
        if must_align or not _alignment_may_misplace_an_edit(shared):
            return PipelineStrategy.ALIGN
    original, upstream, local = items
    both_changed = upstream != local and original not in (upstream, local)
    return PipelineStrategy.REPLACE if both_changed else PipelineStrategy.ALIGN


def _alignment_may_misplace_an_edit(items: Items) -> bool:
    """A new position, registry or version suits any step, so a wrong match loses nothing there."""
    return bool(ambiguous_programs(items)) and not local_only_moved_or_changed_images(items)


def merge_functions(
    strategy: PipelineStrategy,
    matching: ListMatching,
    merge: DocumentMerge,
    sides: SlotSides,
    path: Path,
) -> None:
    """Merge one function list with a strategy, and record the decisions."""
    items, record = sides.map(list_items), merge.record
    is_refined = merge.policy.refinements.pairs_items
    if strategy is PipelineStrategy.REPLACE:
        kept = _local_package_variant_functions(items) if is_refined else []
        replace_function_list(merge, sides, path, _FUNCTION, matching, kept)
        return
    first = len(record.decisions)
    if is_refined:
        by_image = strategy is PipelineStrategy.BY_IMAGE
        matching = join_same_additions(matching, items, by_image=by_image)
        matching = separate_unrelated_additions(merge, matching, items, path)
        matching = _mark_replacements_as_guesses(merge, matching, items, path)
        report_functions_added_twice(record, matching, items, path)
        _discount_new_images_of_deleted_functions(merge, matching, items, path)
    merge.merge_items(sides, path, FUNCTIONS, matching, key_by_name_or_image, is_sequence=True)
    record.decisions[first:] = _with_function_names(record.decisions[first:], matching, items, path)


def _with_function_names(
    decisions: list[Decision], matching: ListMatching, items: Items, path: Path
) -> Iterator[Decision]:
    """A path may have only a function's position, so reports also need its name."""
    rows = matching.rows_by_segment()
    for decision in decisions:
        is_about_one_function = len(decision.path) > len(path)
        if is_about_one_function and (row := rows.get(decision.path[len(path)])):
            yield decision._replace(function=_function_name(row, items))
        else:
            yield decision


def _local_package_variant_functions(items: Items) -> list[Value]:
    """Return the PackageVariant functions that only local has."""
    shared = {key_by_name(function) for function in (*items.original, *items.upstream)}
    return [
        f for f in items.local if is_package_variant_function(f) and key_by_name(f) not in shared
    ]


def _without_local_variant_functions(items: Items) -> Items:
    variants = _local_package_variant_functions(items)
    return items._replace(local=[f for f in items.local if f not in variants])


def _keeps_function_order(items: Items) -> bool:
    """Return whether all lists run the same programs in order, and no side reordered functions."""
    programs = items.map(lambda side: [*map(program_name, side)])
    return (
        programs.original == programs.upstream == programs.local
        and not _may_be_reordered(items.original, items.upstream)
        and not _may_be_reordered(items.original, items.local)
    )


def _may_be_reordered(before: list[Value], after: list[Value]) -> bool:
    """Return whether a changed function could equally well come from another changed position.

    Swapping two `search-replace` steps looks like two edits, so the images alone cannot show it.
    """
    changed = [
        (old, new)
        for old, new in zip(before, after, strict=True)
        if unversioned_function_key(old) != unversioned_function_key(new)
    ]
    return any(
        program_name(other) == program_name(new)
        and function_similarity(other, new) >= function_similarity(old, new)
        for (old, new), (other, _) in permutations(changed, 2)
    )


def local_only_moved_or_changed_images(items: Items) -> bool:
    """Return whether local has exactly the original functions, whatever their order and version."""
    original, _, local = items.map(lambda side: Counter(map(unversioned_function_key, side)))
    return local == original


def match_functions(strategy: PipelineStrategy, sides: SlotSides, policy: Policy) -> ListMatching:
    """Return the functions that correspond. A replacement needs them for its report."""
    items, refinements = sides.map(list_items), policy.refinements
    if strategy is PipelineStrategy.BY_NAME and (named := match_by_key(items, key_by_name)):
        if refinements.follows_contents:
            return join_renamed_items(named, items, sides, ["name"])
        return named
    if strategy is PipelineStrategy.BY_IMAGE and (by_image := match_by_key(items, key_by_image)):
        # The second pass also matches edited steps, whose image must then be merged by its parts.
        passes = IMAGE_PASSES if refinements.splits_images else IMAGE_PASSES[:1]
        return join_matching_rows(by_image, items, passes)
    if strategy is PipelineStrategy.BY_POSITION:
        return _match_by_position(items)
    shared = _without_local_variant_functions(items)
    return align_functions(items, programs_identified_by_config(shared))


def match_mutators(before: Document, after: Document) -> dict[int, int]:
    """Return the new position of each mutator that a later version of a Kptfile still has."""
    kptfiles, policy = Sides(before, after, before), Policy()
    sides = kptfiles.map(lambda kptfile: slot_at_keys(kptfile, "pipeline", "mutators"))
    key_of = choose_function_merge_key(kptfiles.map(lambda kptfile: kptfile.data))
    strategy = choose_strategy(key_of, sides.map(list_items), policy, must_align=True)
    rows = match_functions(strategy, sides, policy).rows
    return {old: new for old, new, _ in rows if old is not None and new is not None}


def _match_by_position(items: Items) -> ListMatching:
    variants = _local_package_variant_functions(items)
    shared = [index for index, function in enumerate(items.local) if function not in variants]
    only_local = [index for index in range(len(items.local)) if index not in shared]
    rows: list[Row] = [Sides(position, position, index) for position, index in enumerate(shared)]
    rows += (Sides(None, None, index) for index in only_local)
    return ListMatching(rows, []).addressed_by_position()


def _mark_replacements_as_guesses(
    merge: DocumentMerge, matching: ListMatching, items: Items, path: Path
) -> ListMatching:
    """Mark a match as a guess if it may carry one side's edit into the other side's new step."""
    evidence = dict(matching.evidence)
    for segment, row in matching.rows_by_segment().items():
        versions = _versions(row, items)
        for side, other_side in permutations((UPSTREAM, LOCAL)):
            old, new = versions.original, versions[side]
            if old is None or new is None or not may_be_replacement(old, new, items.original):
                continue
            if _has_no_edit_to_carry(versions[other_side], old, new):
                continue
            # Without guesses, the two would become separate steps, which cannot share a name.
            if key_by_name(old) and not merge.policy.guesses:
                merge.treat_as_atomic((*path, segment))
            else:
                evidence[side, row[side]] = Evidence("function-replaced", "heuristic")
    return matching._replace(evidence=evidence)


def _has_no_edit_to_carry(function: Value | None, old: Value, new: Value) -> bool:
    """A new registry or version suits any step of that program, so it does not count as an edit."""
    if function is None:  # the deletion of the old step would delete the new one
        return False
    return unversioned_function_key(function) in map(unversioned_function_key, (old, new))


def _discount_new_images_of_deleted_functions(
    merge: DocumentMerge, matching: ListMatching, items: Items, path: Path
) -> None:
    """Let a local deletion stand if upstream changed only the function's registry or version."""
    for segment, row in matching.rows_by_segment().items():
        original, upstream, local = _versions(row, items)
        if original is None or upstream is None or local is not None:
            continue  # not a deletion by local alone
        if differs_only_in_version(original, upstream):
            merge.discount_upstream_edit((*path, segment))


def _function_name(row: Row, items: Items) -> str:
    """Return the short name of a row's function, preferring the local one."""
    present = [function for function in _versions(row, items) if function is not None]
    return function_short_name(present[-1])


def _versions(row: Row, items: Items) -> Sides[Value | None]:
    """Return the function of each side; None where a side lacks it."""
    pairs = zip(items, row, strict=True)
    return Sides(*(None if index is None else side[index] for side, index in pairs))


def _key_if_has_image(key: Callable[[Value], Hashable]) -> Callable[[Value], Hashable | None]:
    """Restrict a key to functions with an image: a command has no registry that could change."""

    def key_of_image(function: Value) -> Hashable | None:
        has_image = isinstance(function, dict) and "image" in function
        return (key(function) or None) if has_image else None

    return key_of_image
