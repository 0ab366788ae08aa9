"""Merge a Kptfile and its function pipeline.

One merge key is chosen for all mutators and validators of all three versions:

1. `name`, if every function has one;
2. the image without its version, or `exec`, if no function has a name and no image repeats;
3. otherwise none: if both sides changed a list, upstream's replaces it, and each lost or restored
   function collides. Functions are aligned by similarity instead if the fallback is `align`, a
   function is protected, local changed only images, or upstream only added or moved functions or
   changed their images.

The functions that Porch prepends for a PackageVariant do not affect that choice. They are matched
by name, and survive the replacement of a list.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Mapping
from functools import partial
from itertools import chain
from typing import TYPE_CHECKING, Final

from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value, key_text
from pkgupdate.document.write.edits import FromData
from pkgupdate.kptfile.functions import CONFIG_FIELDS, is_variant
from pkgupdate.kptfile.kptfile import FOLLOWED, OWN_FIELDS, STATUS, git_fields
from pkgupdate.matching.engine import Pass
from pkgupdate.matching.thresholds import SIMILAR_ITEM
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule
from pkgupdate.merge.judge import Allowed, Case, Restriction, Verdict, judge
from pkgupdate.merge.match.item_names import KeyOf, by_name, keys_of
from pkgupdate.merge.match.lists import RowPass, join_renamed, join_rows, match_by_key
from pkgupdate.merge.match.rows import ListMatching, items_of
from pkgupdate.merge.match.similarity import similarity
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.record import Record
from pkgupdate.merge.rules.unions import FUNCTION
from pkgupdate.merge.rules.values import content_of
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import SlotSides, data_of, edits_for, freeze
from pkgupdate.merge.three_way import decide
from pkgupdate.merge.walk import DocumentMerge
from pkgupdate.paths import Foreign, Keyed, Path, Segment
from pkgupdate.references.image_ref import image_name
from pkgupdate.schema import ListRule, Schema
from pkgupdate.schema.schema import Children

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

FUNCTION_LISTS: Final[tuple[Path, ...]] = (("pipeline", "mutators"), ("pipeline", "validators"))
_EMPTIED: Final = frozenset({("pipeline",), *FUNCTION_LISTS})
_ONE_VALUE: Final = Schema(shape="list", list_rule=ListRule("atomic"))
_CONFIG_REF: Final = Schema(shape="struct", type_name="KptConfigRef", is_known=False)
_FUNCTION: Final = Schema(
    lambda: Children({"selectors": _ONE_VALUE, "exclude": _ONE_VALUE, "configRef": _CONFIG_REF}),
    shape="struct",
    type_name=FUNCTION,
    is_known=False,
)
_FUNCTIONS: Final = Schema(lambda: Children(item=_FUNCTION), shape="list", type_name=FUNCTION)
_PIPELINE: Final = Schema(
    lambda: Children({"mutators": _FUNCTIONS, "validators": _FUNCTIONS}), is_known=False
)
_GATES: Final = Schema(shape="list", list_rule=ListRule("map", ("conditionType",)))
_INFO: Final = Schema(lambda: Children({"readinessGates": _GATES}), is_known=False)
_CONDITIONS: Final = Schema(shape="list", list_rule=ListRule("map", ("type",)))
_STATUS: Final = Schema(lambda: Children({"conditions": _CONDITIONS}), is_known=False)
_KPTFILE: Final = Schema(
    lambda: Children({"info": _INFO, "pipeline": _PIPELINE, "status": _STATUS}), is_known=False
)
_WITHOUT_TYPES: Final = Schema(lambda: Children({"pipeline": _PIPELINE}), is_known=False)
RENDERED: Final = "Rendered"
"""The condition in which kpt records the result of rendering this copy of the package."""
_LOST: Final = "this local function is lost; --pipeline-fallback align merges the lists instead"
_BACK: Final = "upstream's list restores this locally deleted function"
IMAGE_PASSES: Final[tuple[RowPass, ...]] = (
    Pass("function-registry", "heuristic", lambda m: m.by_item(_without_registry)),
    Pass("function-image-name", "heuristic", lambda m: m.by_item(_image_base_name)),
)
"""Follow a function that is keyed by image to a different registry."""


def merge_kptfiles(
    sides: Sides[Document | None],
    place: Place,
    policy: Policy,
    *,
    is_root: bool,
    is_fork: bool = False,
    moved: MaybeValue = MISSING,
) -> list[Decision]:
    """Merge a Kptfile. Raises DocumentError as `merge_documents` does.

    is_root: this is the package being updated, which keeps its name, `upstream` and `upstreamLock`.
        A subpackage merges those fields, but keeps both sections if both sides changed its source.
    is_fork: local is a fork, not a branch, so a subpackage keeps its `inventory` too.
    moved: the original function whose config upstream moved between the Kptfile and a file. Local
        edits of that config are merged in its new location.
    """
    data = sides.map(lambda document: MISSING if document is None else document.data)
    key_of = choose_key(data, knows_variants=policy.refinements.pairs_items)
    has_key = key_of is not None or policy.pipeline_fallback == "align"
    diverged = None if is_root else judge_upstream_ref(data, place, policy)
    diverged = diverged if diverged and diverged.winner == "local" else None
    own = OWN_FIELDS if is_root else _local_status(data)
    if is_fork:
        own = (*own, ("inventory",))
    walk = DocumentMerge(
        sides,
        place,
        policy,
        list_merges={path: partial(_merge_functions, key_of) for path in FUNCTION_LISTS},
        ignored=_ignored(own if diverged is None else (*own, *FOLLOWED), data, policy),
        as_fetched=frozenset(
            {(*path, key, f) for path in FUNCTION_LISTS for f in CONFIG_FIELDS}
            if key_of and not isinstance(moved, Missing) and (key := key_of(moved))
            else ()
        ),
        emptied=_EMPTIED if has_key and policy.refinements.empties_pipelines else frozenset(),
    )
    if diverged is not None:
        walk.record.add(diverged)
    return walk.run(_KPTFILE if policy.refinements.matches_condition_types else _WITHOUT_TYPES)


def judge_upstream_ref(
    data: Sides[MaybeValue], place: Place, policy: Policy, at: Restriction | None = None
) -> Verdict | None:
    """Decide a subpackage's `upstream.git` if both sides changed it. Local wins by default."""
    follows: Sides[MaybeValue] = data.map(lambda side: git_fields(side, "upstream") or MISSING)
    outcome = decide(*follows)
    if outcome is None or outcome.rule is not Rule.EDIT_EDIT:
        return None
    case = Case(place, ("upstream", "git"), values=follows)
    return judge(outcome._replace(winner="local"), policy, case, at)


def _local_status(kptfiles: Sides[MaybeValue]) -> tuple[Path, ...]:
    """Return the path of `status` if a tool changed it locally."""
    original, _, local = kptfiles.map(_status)
    return () if original == local else (STATUS,)


def _status(kptfile: MaybeValue) -> MaybeValue:
    return kptfile.get("status", MISSING) if isinstance(kptfile, dict) else MISSING


def _ignored(own: tuple[Path, ...], kptfiles: Sides[MaybeValue], policy: Policy) -> frozenset[Path]:
    """Return the paths to skip: `own`, except for status conditions that upstream added."""
    path = (*STATUS, "conditions")
    conditions = kptfiles.map(lambda kptfile: _at(kptfile, path))
    original, upstream, local = kptfiles.map(_status)
    if original is MISSING and local is MISSING and isinstance(upstream, dict):
        types = [c.get("type") for c in conditions.upstream if isinstance(c, dict)]
        if list(upstream) == ["conditions"] and RENDERED not in types:
            return frozenset(own) - {STATUS}  # the first ones that the package states
    are_keyed = (
        policy.refinements.matches_condition_types and conditions.upstream and conditions.local
    )
    if STATUS not in own or not are_keyed:
        return frozenset(own)
    known = {RENDERED}
    for condition in (*conditions.original, *conditions.local):
        if isinstance(condition, dict):
            known.add(key_text(condition.get("type", "")))
    fields = {
        key_text(key)
        for status in kptfiles.map(_status)
        if isinstance(status, dict)
        for key in status
    }
    return frozenset(
        {field for field in own if field != STATUS}
        | {(*STATUS, field) for field in fields if field != "conditions"}
        | {(*path, Keyed((("type", name),))) for name in known}
    )


def choose_key(kptfiles: Sides[MaybeValue], *, knows_variants: bool = True) -> KeyOf | None:
    """Return the merge key that fits all functions of the three Kptfiles, if any."""
    function_lists = [_at(kptfile, path) for kptfile in kptfiles for path in FUNCTION_LISTS]
    functions = list(chain.from_iterable(function_lists))
    if all(by_name(function) for function in functions):
        return by_name if _is_key(by_name, function_lists) else None
    has_names = any(by_name(f) and not (knows_variants and is_variant(f)) for f in functions)
    return by_image if not has_names and _is_key(by_image, function_lists) else None


def by_image(function: Value) -> Keyed | None:
    """Key a function by its unversioned image or its command, but a PackageVariant's by name."""
    if is_variant(function):
        return by_name(function)
    if not isinstance(function, dict):
        return None
    image, command = function.get("image"), function.get("exec")
    if isinstance(image, str) and image:
        return Keyed((("image", image_name(image)),))
    return Keyed((("exec", command),)) if isinstance(command, str) and command else None


def short_name(function: Value) -> str:
    """Return a function's name, or else the final path component of its image or command."""
    if not isinstance(function, dict):
        return ""
    key = by_name(function) or by_image(function)
    if key is None:
        return ""
    kind, text = key.pairs[0]
    if kind == "exec":
        text = (text.split() or [""])[0]
    return text if kind == "name" else text.rpartition("/")[2]


def _merge_functions(
    key_of: KeyOf | None, walk: DocumentMerge, sides: SlotSides, path: Path
) -> None:
    items = sides.map(items_of)
    matching = match_by_key(items, key_of) if key_of is not None else None
    if matching is not None and key_of is by_name and walk.policy.refinements.follows_contents:
        matching = join_renamed(matching, items, sides, ["name"])
    if matching is not None and key_of is by_image:
        passes = IMAGE_PASSES if walk.policy.refinements.splits_images else IMAGE_PASSES[:1]
        matching = join_rows(matching, items, passes)
    if matching is None:
        outcome = decide(*sides.map(data_of))
        both_changed = outcome is not None and outcome.kind is Kind.COLLISION
        own = _local_variants(items) if walk.policy.refinements.pairs_items else []
        known = items.map(lambda side: [_fingerprint(f) for f in side if f not in own])
        is_kept = walk.policy.refinements.pairs_items and (
            Counter(known.original) <= Counter(known.upstream)
            or known.local == known.original
            or walk.record.restriction_at(path, is_leaf=False)
            == Restriction(Allowed.PART, Rule.PROTECTED)
        )
        names = items.map(
            lambda side: {i: by_name(f) or _fingerprint(f) for i, f in enumerate(side)}
        )
        from pkgupdate.merge.match.positional import match_items

        matching = match_items(items, _function_similarity, names)
        if both_changed and not is_kept and walk.policy.pipeline_fallback == "replace":
            _replace_list(walk, sides, path, _disputed(items, matching.rows, own), own)
            return
    first = len(walk.record.decisions)
    walk.merge_items(
        sides, path, _FUNCTIONS, matching, lambda item: by_name(item) or by_image(item)
    )
    _name_functions(walk.record, first, path, _names(matching, items))


def _local_variants(items: Sides[list[Value]]) -> list[Value]:
    """Return the PackageVariant functions that only local has."""
    shared = {by_name(function) for function in (*items.original, *items.upstream)}
    return [f for f in items.local if is_variant(f) and by_name(f) not in shared]


def _disputed(
    items: Sides[list[Value]], rows: Iterable[Sides[int | None]], kept: list[Value]
) -> Mapping[Segment, Sides[MaybeValue]]:
    """Return the local functions that upstream's list would drop, and those it would restore."""
    known = {freeze(function) for function in (*items.upstream, *items.original, *kept)}
    before, here = (Counter(map(_fingerprint, side)) for side in (items.original, items.local))
    found: dict[Segment, Sides[MaybeValue]] = {}
    for original, upstream, local in rows:
        if original is None or upstream is None or local is not None:
            continue
        function = items.original[original]
        if _fingerprint(function) in before - here:  # and was not only moved
            found[Foreign("+", upstream)] = Sides(function, items.upstream[upstream], MISSING)
    for i, function in enumerate(items.local):
        if freeze(function) not in known:
            found[i] = Sides(MISSING, MISSING, function)
    return found


def _replace_list(
    walk: DocumentMerge,
    sides: SlotSides,
    path: Path,
    disputed: Mapping[Segment, Sides[MaybeValue]],
    kept: list[Value],
) -> None:
    """Replace the local list by `kept` and upstream's list. Each disputed function collides."""
    record = walk.record
    values = sides.map(data_of)
    outcome = decide(*values)
    assert outcome is not None
    outcome = outcome._replace(rule=Rule.PIPELINE_REPLACED, winner="upstream")
    restriction = record.restriction_at(path, is_leaf=True)
    verdict = record.judge(outcome, record.case(path, values), restriction)
    if verdict.rule is not Rule.PIPELINE_REPLACED or verdict.winner == "local":
        content = content_of(verdict, sides.upstream)
        is_changed = verdict.result != values.local
        record.add(verdict, edits_for(content, sides.local, None) if is_changed else ())
        return
    verdicts = {
        segment: record.judge(outcome, record.case((*path, segment), functions), restriction)
        for segment, functions in disputed.items()
    }
    upstream = items_of(sides.upstream)
    results: dict[Segment, MaybeValue] = {Foreign("+", i): f for i, f in enumerate(upstream)}
    results |= {segment: verdict.result for segment, verdict in verdicts.items()}
    result = kept + [function for function in results.values() if not isinstance(function, Missing)]
    content = content_of(verdict, sides.upstream) if result == upstream else FromData(result)
    edits = edits_for(content, sides.local, None)
    record.add(verdict._replace(kind=Kind.APPLIED), edits, result=result)
    first = len(record.decisions)
    for segment, verdict in verdicts.items():
        note = _LOST if isinstance(segment, int) else _BACK
        record.add(verdict, note=note if verdict.rule is Rule.PIPELINE_REPLACED else "")
    names = {
        segment: short_name(next(f for f in functions if not isinstance(f, Missing)))
        for segment, functions in disputed.items()
    }
    _name_functions(record, first, path, names)


def _fingerprint(function: Value) -> Hashable:
    return _without_registry(function) or freeze(function)


def _without_registry(function: Value) -> Hashable | None:
    """Return a function without its image's registry and version, or None if it has no image."""
    if not isinstance(function, dict) or "image" not in function:
        return None
    return freeze({**function, "tag": "", "image": short_name({"image": function["image"]})})


def _image_base_name(function: Value) -> str | None:
    has_image = isinstance(function, dict) and "image" in function
    return short_name(function) or None if has_image else None


def _function_similarity(a: Value, b: Value) -> float:
    """Score two functions by name, else by image, then by config."""
    name_a, name_b = by_name(a), by_name(b)
    if name_a and name_b:
        return 1.0 if name_a == name_b else 0.0
    image_a, image_b = by_image(a), by_image(b)
    if image_a is None or image_b is None:
        return similarity(a, b)
    if image_a == image_b:
        return SIMILAR_ITEM + (1 - SIMILAR_ITEM) * similarity(a, b)
    return similarity(a, b) if short_name(a) == short_name(b) else 0.0


def _is_key(key_of: KeyOf, function_lists: Iterable[list[Value]]) -> bool:
    """Return whether every function has a key that is unique in its list."""
    keys = [keys_of(functions, key_of) for functions in function_lists]
    return all(side is not None and len(set(side)) == len(side) for side in keys)


def _at(value: MaybeValue, path: Path) -> list[Value]:
    for key in path:
        value = value.get(str(key), MISSING) if isinstance(value, dict) else MISSING
    return value if isinstance(value, list) else []


def _name_functions(record: Record, first: int, path: Path, names: dict[Segment, str]) -> None:
    """Label the decisions from index `first` with the short name of their function."""
    for i, decision in enumerate(record.decisions[first:], first):
        segment = decision.path[len(path) : len(path) + 1]
        if segment and segment[0] in names:
            record.decisions[i] = decision._replace(function=names[segment[0]])


def _names(matching: ListMatching, items: Sides[list[Value]]) -> dict[Segment, str]:
    names = {}
    for segment, row in zip(matching.segments, matching.rows, strict=True):
        present = [side[i] for side, i in zip(items, row, strict=True) if i is not None]
        names[segment] = short_name(present[-1])
    return names
