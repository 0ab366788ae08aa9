"""Merge one function list of a Kptfile's pipeline. docs/pipeline.md has an example per strategy.

`choose_strategy` picks the first `PipelineStrategy` that applies, and `merge_functions` runs it.
The functions that Porch prepends for a PackageVariant affect no choice, and always stay.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable
from enum import StrEnum
from itertools import permutations, product
from typing import Final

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
    differs_only_in_version,
    function_short_name,
    function_similarity,
    key_by_image,
    key_by_name_or_image,
    may_be_replacement,
    program_name,
    unversioned_function_key,
)
from pkgupdate.kptfile.functions import STEP_FIELDS, is_package_variant_function
from pkgupdate.kptfile.replacement import replace_function_list
from pkgupdate.matching.engine import Evidence, Pass
from pkgupdate.merge.decisions import Rule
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
from pkgupdate.merge.slots import SlotSides
from pkgupdate.merge.walk import DocumentMerge
from pkgupdate.schema import ListRule, Schema
from pkgupdate.schema.schema import Children

_LIST_FIELDS: Final = [name for name, f in STEP_FIELDS.items() if isinstance(f.shape, list)]
_ONE_VALUE: Final = Schema(shape="list", list_rule=ListRule("atomic"))
_CONFIG_REF: Final = Schema(shape="struct", type_name="KptConfigRef", is_known=False)
_FUNCTION: Final = Schema(
    lambda: Children(dict.fromkeys(_LIST_FIELDS, _ONE_VALUE) | {"configRef": _CONFIG_REF}),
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
    strategy = choose_strategy(key_of, items, policy, can_align=is_protected)
    matching = match_functions(strategy, sides, policy)
    decisions = merge.record.decisions
    first = len(decisions)
    merge_functions(strategy, matching, merge, sides, path)
    decisions[first:] = (d._replace(pipeline_strategy=strategy.value) for d in decisions[first:])


def choose_strategy(
    key_of: KeyOf | None, items: Items, policy: Policy, *, can_align: bool
) -> PipelineStrategy:
    """Return the first strategy that applies to three function lists."""
    if key_of is not None:
        return PipelineStrategy.BY_NAME if key_of is key_by_name else PipelineStrategy.BY_IMAGE
    if policy.pipeline_fallback == "align":
        return PipelineStrategy.ALIGN
    if policy.refinements.pairs_items:
        shared = _without_local_variant_functions(items)
        if _keeps_function_order(shared):
            return PipelineStrategy.BY_POSITION
        if (
            can_align
            or not ambiguous_programs(shared)
            or local_only_moved_or_changed_images(shared)
        ):
            return PipelineStrategy.ALIGN
    original, upstream, local = items
    both_changed = upstream != local and original not in (upstream, local)
    return PipelineStrategy.REPLACE if both_changed else PipelineStrategy.ALIGN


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
        replace_function_list(
            record,
            sides,
            path,
            matching,
            _local_package_variant_functions(items) if is_refined else [],
        )
        return
    first = len(record.decisions)
    if is_refined:
        matching = join_same_additions(
            matching, items, by_image=strategy is PipelineStrategy.BY_IMAGE
        )
        matching = separate_unrelated_additions(merge, matching, items, path)
        matching = _mark_replacements_as_guesses(merge, matching, items, path)
        report_functions_added_twice(record, matching, items, path)
        _discount_new_images_of_deleted_functions(merge, matching, items, path)
    merge.merge_items(sides, path, FUNCTIONS, matching, key_by_name_or_image, is_sequence=True)
    names = dict(
        zip(matching.segments, (_function_name(row, items) for row in matching.rows), strict=True)
    )
    for i, decision in enumerate(record.decisions[first:], first):
        if len(decision.path) > len(path):
            record.decisions[i] = decision._replace(
                function=names.get(decision.path[len(path)], "")
            )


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
    return Counter(map(unversioned_function_key, items.local)) == Counter(
        map(unversioned_function_key, items.original)
    )


def match_functions(strategy: PipelineStrategy, sides: SlotSides, policy: Policy) -> ListMatching:
    """Return the functions that correspond. A replacement needs them for its report."""
    items, refinements = sides.map(list_items), policy.refinements
    if strategy is PipelineStrategy.BY_NAME and (named := match_by_key(items, key_by_name)):
        return (
            join_renamed_items(named, items, sides, ["name"])
            if refinements.follows_contents
            else named
        )
    if strategy is PipelineStrategy.BY_IMAGE and (found := match_by_key(items, key_by_image)):
        return join_matching_rows(
            found, items, IMAGE_PASSES[: 2 if refinements.splits_images else 1]
        )
    if strategy is PipelineStrategy.BY_POSITION:
        return _match_by_position(items)
    by_config = refinements.pairs_items and policy.pipeline_fallback != "align"
    shared = _without_local_variant_functions(items)
    return align_functions(items, programs_identified_by_config(shared) if by_config else set())


def _match_by_position(items: Items) -> ListMatching:
    variants = _local_package_variant_functions(items)
    shared = [k for k, function in enumerate(items.local) if function not in variants]
    rows: list[Row] = [Sides(i, i, k) for i, k in enumerate(shared)]
    rows += (Sides(None, None, k) for k in range(len(items.local)) if k not in shared)
    return ListMatching(rows, []).addressed_by_position()


def _mark_replacements_as_guesses(
    merge: DocumentMerge, matching: ListMatching, items: Items, path: Path
) -> ListMatching:
    """Mark a match as a guess if it may carry one side's edit into the other side's new step.

    A new registry or version suits any step of that program, so it does not count as an edit.
    """
    evidence, key = dict(matching.evidence), unversioned_function_key
    rows = zip(matching.segments, matching.rows, strict=True)
    for (segment, row), (side, other) in product(rows, permutations((UPSTREAM, LOCAL))):
        functions = [None if i is None else s[i] for s, i in zip(items, row, strict=True)]
        old, new, edited = functions[0], functions[side], functions[other]
        if old is None or new is None or not may_be_replacement(old, new, items.original):
            continue
        if edited is not None and key(edited) in (key(old), key(new)):
            continue
        if key_by_name(old) and not merge.policy.guesses:  # two steps cannot share a name
            merge.treat_as_atomic((*path, segment))
        else:
            evidence[side, row[side]] = Evidence("function-replaced", "heuristic")
    return matching._replace(evidence=evidence)


def _discount_new_images_of_deleted_functions(
    merge: DocumentMerge, matching: ListMatching, items: Items, path: Path
) -> None:
    """Let a local deletion stand if upstream changed only the function's registry or version."""
    for segment, (i, j, k) in zip(matching.segments, matching.rows, strict=True):
        if i is None or j is None or k is not None:
            continue
        if differs_only_in_version(items.original[i], items.upstream[j]):
            merge.discount_upstream_edit((*path, segment))


def _function_name(row: Row, items: Items) -> str:
    """Return the short name of a row's function, preferring the local one."""
    return function_short_name(
        [side[i] for side, i in zip(items, row, strict=True) if i is not None][-1]
    )


def _key_if_has_image(key: Callable[[Value], Hashable]) -> Callable[[Value], Hashable | None]:
    return lambda f: key(f) or None if isinstance(f, dict) and "image" in f else None
