"""The Kptfile, and the merger of its function pipeline.

One key is chosen for the whole Kptfile, over mutators and validators and all three sides:

1. every function has a `name`: associative by name;
2. no function has one, and no list holds an image twice: associative by image without tag and
   digest, or by `exec`;
3. otherwise upstream's list replaces the local one if upstream changed it, else local's stays. Each
   local function that is lost this way is reported whole, and each that is back after it was
   deleted here. With the fallback `align`, where upstream only moved or added functions, or gave
   them other images, where nothing but the images is another one here, and where one is protected,
   they pair by name, image, order and similarity instead, and none is lost.

Inside a function the field rules hold; `selectors` and `exclude` are one value each.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Mapping
from functools import partial
from itertools import chain
from typing import TYPE_CHECKING, Final

from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value, key_text
from pkgupdate.document.write.edits import FromData
from pkgupdate.kptfile.kptfile import FOLLOWED, OWN_FIELDS, STATUS, git_fields
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule
from pkgupdate.merge.judge import Allowed, Case, Restriction, Verdict, judge
from pkgupdate.merge.match.inferred_keys import image_name
from pkgupdate.merge.match.lists import (
    KeyOf,
    Matching,
    by_name,
    by_position,
    items_of,
    join_renamed,
    join_rows,
    keys_of,
    match_by_key,
)
from pkgupdate.merge.match.positional import match_items
from pkgupdate.merge.match.similarity import similarity
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.record import Record
from pkgupdate.merge.rules.unions import FUNCTION
from pkgupdate.merge.rules.values import content_of
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import SlotSides, data_of, edits_for, freeze
from pkgupdate.merge.three_way import decide
from pkgupdate.merge.walk import Walk
from pkgupdate.paths import Foreign, Keyed, Path, Segment
from pkgupdate.schema import ListRule, Schema
from pkgupdate.schema.schema import Children

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

FUNCTION_LISTS: Final[tuple[Path, ...]] = (("pipeline", "mutators"), ("pipeline", "validators"))
_EMPTIED: Final = frozenset({("pipeline",), *FUNCTION_LISTS})
_ONE_VALUE: Final = Schema(shape="list", list_rule=ListRule("atomic"))
_FUNCTION: Final = Schema(
    lambda: Children({"selectors": _ONE_VALUE, "exclude": _ONE_VALUE}),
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
_RENDERED: Final = "Rendered"
"""The condition by which kpt notes how the functions of this very package ended."""
_LOST: Final = "this local function is lost: upstream's list replaced it"
_BACK: Final = "this function was deleted here, and is back with upstream's list"


def merge_kptfiles(
    sides: Sides[Document | None],
    place: Place,
    policy: Policy,
    *,
    is_root: bool,
    moved: MaybeValue = MISSING,
) -> list[Decision]:
    """Merge a Kptfile; decisions about a function carry its short name.

    sides: local is never None. is_root: the package that is being updated, which keeps its own
    name and its own `upstream` and `upstreamLock`. In packages inside of it these are fields like
    any other, but where both sides changed what is followed, the local sections stand as a whole.
    A local `status` stays, and is no change that anybody made.
    moved: the function, as it was, whose configuration upstream moved to a file, or from there into
    the Kptfile; what was edited in it is merged in its new place.

    Raises DocumentError as `merge_documents` does.
    """
    data = sides.map(lambda document: MISSING if document is None else document.data)
    key_of = choose_key(data)
    has_key = key_of is not None or policy.pipeline_fallback == "align"
    apart = None if is_root else _followed_apart(data, place, policy)
    own = OWN_FIELDS if is_root else _noted(data)
    walk = Walk(
        sides,
        place,
        policy,
        list_merges={path: partial(_merge_functions, key_of) for path in FUNCTION_LISTS},
        ignored=_ignored(own if apart is None else (*own, *FOLLOWED), data, policy),
        as_fetched=frozenset(
            {(*path, key, f) for path in FUNCTION_LISTS for f in ("configMap", "configPath")}
            if key_of and not isinstance(moved, Missing) and (key := key_of(moved))
            else ()
        ),
        emptied=_EMPTIED if has_key and policy.refinements.empties_pipelines else frozenset(),
    )
    if apart is not None:
        walk.record.add(apart)
    return walk.run(_KPTFILE if policy.refinements.tells_types else _WITHOUT_TYPES)


def _followed_apart(data: Sides[MaybeValue], place: Place, policy: Policy) -> Verdict | None:
    """The verdict that keeps what the local package follows, where both sides follow another one.

    A ref of one side beside the lock of the other would name what nobody ever fetched.
    """

    follows: Sides[MaybeValue] = data.map(lambda side: git_fields(side, "upstream") or MISSING)
    outcome = decide(*follows)
    if outcome is None or outcome.rule is not Rule.EDIT_EDIT:
        return None
    case = Case(place, ("upstream", "git"), values=follows)
    verdict = judge(outcome._replace(winner="local"), policy, case)
    return verdict if verdict.winner == "local" else None


def _noted(kptfiles: Sides[MaybeValue]) -> tuple[Path, ...]:
    """The `status`, if a tool changed the local one."""
    original, _, local = kptfiles.map(_status)
    return () if original == local else (STATUS,)


def _status(kptfile: MaybeValue) -> MaybeValue:
    return kptfile.get("status", MISSING) if isinstance(kptfile, dict) else MISSING


def _ignored(own: tuple[Path, ...], kptfiles: Sides[MaybeValue], policy: Policy) -> frozenset[Path]:
    """What is not merged: the own fields, but for conditions in `status` that upstream added."""
    path = (*STATUS, "conditions")
    conditions = kptfiles.map(lambda kptfile: _at(kptfile, path))
    original, upstream, local = kptfiles.map(_status)
    if original is MISSING and local is MISSING and isinstance(upstream, dict):
        types = [c.get("type") for c in conditions.upstream if isinstance(c, dict)]
        if list(upstream) == ["conditions"] and _RENDERED not in types:
            return frozenset(own) - {STATUS}  # the first ones that the package states
    are_told_apart = policy.refinements.tells_types and conditions.upstream and conditions.local
    if STATUS not in own or not are_told_apart:
        return frozenset(own)
    known = {_RENDERED}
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


def choose_key(kptfiles: Sides[MaybeValue]) -> KeyOf | None:
    """The key of all functions of the three Kptfiles, None if there is none."""
    function_lists = [_at(kptfile, path) for kptfile in kptfiles for path in FUNCTION_LISTS]
    functions = list(chain.from_iterable(function_lists))
    if all(by_name(function) for function in functions):
        return by_name if _is_key(by_name, function_lists) else None
    has_names = any(by_name(function) for function in functions)
    return by_image if not has_names and _is_key(by_image, function_lists) else None


def by_image(function: Value) -> Keyed | None:
    """A function by its image without tag and digest, or by its command."""
    if not isinstance(function, dict):
        return None
    image, command = function.get("image"), function.get("exec")
    if isinstance(image, str) and image:
        return Keyed((("image", image_name(image)),))
    return Keyed((("exec", command),)) if isinstance(command, str) and command else None


def short_name(function: Value) -> str:
    """What people call a function: its name, else the last part of its image or command."""
    if not isinstance(function, dict):
        return ""
    key = by_name(function) or by_image(function)
    if key is None:
        return ""
    kind, text = key.pairs[0]
    if kind == "exec":
        text = (text.split() or [""])[0]
    return text if kind == "name" else text.rpartition("/")[2]


def _merge_functions(key_of: KeyOf | None, walk: Walk, sides: SlotSides, path: Path) -> None:
    """Merge one list of functions: the rule at the head of this module."""
    items = sides.map(items_of)
    matching = match_by_key(items, key_of) if key_of is not None else None
    if matching is not None and key_of is by_name and walk.policy.refinements.follows_contents:
        matching = join_renamed(matching, items, sides, ["name"])
    if matching is not None and key_of is by_image:
        matching = join_rows(matching, items, _apart_from_registry)
        if walk.policy.refinements.splits_images:
            matching = join_rows(matching, items, _last_part)
    if matching is None:
        outcome = decide(*sides.map(data_of))
        both_changed = outcome is not None and outcome.kind is Kind.COLLISION
        known = items.map(lambda side: list(map(_apart_from_image, side)))
        is_kept = walk.policy.refinements.pairs_items and (
            _holds(known.upstream, known.original)
            or known.local == known.original
            or walk.record.restriction_at(path, is_leaf=False)
            == Restriction(Allowed.PART, Rule.PROTECTED)
        )
        names = items.map(
            lambda side: {i: by_name(f) or _apart_from_image(f) for i, f in enumerate(side)}
        )
        rows = match_items(items, _function_similarity, names)
        if both_changed and not is_kept and walk.policy.pipeline_fallback == "replace":
            _replace_list(walk, sides, path, _disputed(items, rows))
            return
        matching = by_position(rows)
    first = len(walk.record.decisions)
    walk.merge_items(
        sides, path, _FUNCTIONS, matching, lambda item: by_name(item) or by_image(item)
    )
    _name_functions(walk.record, first, path, _names(matching, items))


def _holds(functions: Iterable[Hashable], others: Iterable[Hashable]) -> bool:
    """Are all the others among the functions?"""
    return Counter(others) <= Counter(functions)


def _disputed(
    items: Sides[list[Value]], rows: Iterable[Sides[int | None]]
) -> Mapping[Segment, Sides[MaybeValue]]:
    """The local functions that upstream's list lacks, and those of it that were deleted here."""
    known = {freeze(function) for function in (*items.upstream, *items.original)}
    before, here = (Counter(map(_apart_from_image, side)) for side in (items.original, items.local))
    found: dict[Segment, Sides[MaybeValue]] = {}
    for original, upstream, local in rows:
        if original is None or upstream is None or local is not None:
            continue
        function = items.original[original]
        if _apart_from_image(function) in before - here:  # and was not only moved
            found[Foreign("+", upstream)] = Sides(function, items.upstream[upstream], MISSING)
    for i, function in enumerate(items.local):
        if freeze(function) not in known:
            found[i] = Sides(MISSING, MISSING, function)
    return found


def _replace_list(
    walk: Walk, sides: SlotSides, path: Path, disputed: Mapping[Segment, Sides[MaybeValue]]
) -> None:
    """Upstream's list replaces the local one; each of the disputed functions is a collision."""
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
    result = [function for function in results.values() if not isinstance(function, Missing)]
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


def _apart_from_image(function: Value) -> Hashable:
    """All of a function that has an image but the registry and the version of that."""
    return _apart_from_registry(function) or freeze(function)


def _apart_from_registry(function: Value) -> Hashable | None:
    """The last part of the image and all of the configuration: what a move to a registry keeps."""
    if not isinstance(function, dict) or "image" not in function:
        return None
    return freeze({**function, "image": short_name({"image": function["image"]})})


def _last_part(function: Value) -> str | None:
    """The last part of the image."""
    has_image = isinstance(function, dict) and "image" in function
    return short_name(function) or None if has_image else None


def _function_similarity(a: Value, b: Value) -> float:
    """Names decide; without them the image, its last part, then the configuration."""
    name_a, name_b = by_name(a), by_name(b)
    if name_a and name_b:
        return 1.0 if name_a == name_b else 0.0
    image_a, image_b = by_image(a), by_image(b)
    if image_a is None or image_b is None:
        return similarity(a, b)
    if image_a == image_b:
        return 0.5 + similarity(a, b) / 2
    return similarity(a, b) if short_name(a) == short_name(b) else 0.0


def _is_key(key_of: KeyOf, function_lists: Iterable[list[Value]]) -> bool:
    """Has every function a key that its list holds only once?"""
    keys = [keys_of(functions, key_of) for functions in function_lists]
    return all(side is not None and len(set(side)) == len(side) for side in keys)


def _at(value: MaybeValue, path: Path) -> list[Value]:
    for key in path:
        value = value.get(str(key), MISSING) if isinstance(value, dict) else MISSING
    return value if isinstance(value, list) else []


def _name_functions(record: Record, first: int, path: Path, names: dict[Segment, str]) -> None:
    """Give the decisions from `first` on the short name of the function that they are about."""
    for i, decision in enumerate(record.decisions[first:], first):
        segment = decision.path[len(path) : len(path) + 1]
        if segment and segment[0] in names:
            record.decisions[i] = decision._replace(function=names[segment[0]])


def _names(matching: Matching, items: Sides[list[Value]]) -> dict[Segment, str]:
    names = {}
    for segment, row in zip(matching.segments, matching.rows, strict=True):
        present = [side[i] for side, i in zip(items, row, strict=True) if i is not None]
        names[segment] = short_name(present[-1])
    return names
