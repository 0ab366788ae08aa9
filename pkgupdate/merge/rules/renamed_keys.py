"""Follow renamed user-defined keys, such as job names, so that the other side's edits apply."""

from collections import Counter
from collections.abc import Mapping
from itertools import chain, product
from typing import Final

from pkgupdate.document.values import Value, key_text
from pkgupdate.document.write.edits import SetKey
from pkgupdate.field_paths import Path
from pkgupdate.matching.engine import Evidence, Matcher, Pairs, Pass
from pkgupdate.matching.thresholds import MAX_RENAME_PAIRS
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.judge import Allowed, Restriction
from pkgupdate.merge.match.guesses import HeuristicMatches
from pkgupdate.merge.match.item_references import has_new_reference
from pkgupdate.merge.match.maps import map_fields
from pkgupdate.merge.match.same_item import has_same_content, is_edit_of_same_value, scalar_leaves
from pkgupdate.merge.record import Record
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, SlotSides, slot_collection
from pkgupdate.merge.three_way import decide_three_way
from pkgupdate.schema import Schema, is_field_name


class KeyMatcher(Matcher[str]):
    """Matches the removed user-defined keys that hold maps to the added ones."""

    def __init__(self, before: Mapping[Value, Value], after: Mapping[Value, Value]) -> None:
        super().__init__(_keys_only_in_side(before, after), _keys_only_in_side(after, before))
        self.before, self.after = before, after


def _keys_only_in_side(fields: Mapping[Value, Value], other: Mapping[Value, Value]) -> list[str]:
    keys = (key for key, value in fields.items() if key not in other and isinstance(value, dict))
    return [key for key in keys if isinstance(key, str) and not is_field_name(key)]


def _match_by_content(m: KeyMatcher) -> Pairs[str]:
    if 0 < len(m.old) * len(m.new) <= MAX_RENAME_PAIRS:
        rest = (v for k, v in chain(m.before.items(), m.after.items()) if k not in m.old + m.new)
        boilerplate = {leaf for value in rest for leaf in scalar_leaves(value)}
        for old, new in product(m.old, m.new):
            if has_same_content(m.before[old], m.after[new], boilerplate):
                yield old, new


KEY_PASSES: Final[tuple[Pass[KeyMatcher, str]]] = (
    Pass("key-content", "heuristic", _match_by_content),
)


def _keys_with_same_rename(fields: Sides[Mapping[Value, Value]]) -> list[Sides[Value]]:
    """Return the keys of each collection that both sides moved to the same new key.

    Both agree on the key, so only its original is at stake: without it, each side's edits would
    count as additions.
    """
    original, upstream, local = fields
    gone = [key for key in original if key not in upstream and key not in local]
    added = [key for key in local if key in upstream and key not in original]
    differing = [key for key in added if upstream[key] != local[key]]
    if len(gone) * len(differing) > MAX_RENAME_PAIRS:
        return []
    pairs = [
        (old, new)
        for old, new in product(gone, differing)
        if all(_is_edited_collection(original[old], side[new]) for side in (upstream, local))
    ]
    uses = Counter(chain.from_iterable(pairs))
    return [Sides(old, new, new) for old, new in pairs if uses[old] == uses[new] == 1]


def _is_edited_collection(old: Value, new: Value) -> bool:
    is_collection = isinstance(old, dict | list) and type(old) is type(new)
    return is_collection and is_edit_of_same_value(old, new)


def renamed_keys(
    sides: SlotSides, schema: Schema, path: Path, guesses: HeuristicMatches
) -> list[Sides[Value]]:
    """Return the three keys of each renamed entry, unless a new reference needs the old key."""
    fields: Sides[Mapping[Value, Value]] = sides.map(map_fields)
    if fields.original.keys() <= fields.upstream.keys() & fields.local:
        return []
    found = _keys_matched_by_content(sides, fields, schema, path, guesses)
    taken = {*chain.from_iterable(found)}
    by = Evidence(KEY_PASSES[0].name, KEY_PASSES[0].basis)
    for keys in filter(taken.isdisjoint, _keys_with_same_rename(fields)):
        values = Sides(*(side[key] for side, key in zip(fields, keys, strict=True)))
        if guesses.follows_renamed_key(keys, values, path, by):
            found.append(keys)
    return found


def _keys_matched_by_content(
    sides: SlotSides,
    fields: Sides[Mapping[Value, Value]],
    schema: Schema,
    path: Path,
    guesses: HeuristicMatches,
) -> list[Sides[Value]]:
    original, upstream, local = fields
    theirs, ours = (KeyMatcher(original, side).run_passes(KEY_PASSES) for side in (upstream, local))
    if not (evidence := theirs.evidence | ours.evidence) or (
        schema.is_known and schema.shape != "map"
    ):  # may load CRDs
        return []
    found: list[Sides[Value]] = []
    for old, by in evidence.items():
        names = theirs.pairs.get(old, old), old, ours.pairs.get(old, old)
        new = next(filter(upstream.__contains__, names), None)
        own = next(filter(local.__contains__, reversed(names)), None)
        if new is None or own is None or (new != own and (new in local or own in upstream)):
            continue
        kept = (side for key, side in ((new, sides.upstream), (own, sides.local)) if key == old)
        if any(has_new_reference(old, side, sides.original) for side in kept):
            continue
        keys: Sides[Value] = Sides(old, new, own)
        if guesses.follows_renamed_key(
            keys, Sides(original[old], upstream[new], local[own]), path, by
        ):
            found.append(keys)
    return found


def merge_renamed_key(record: Record, sides: SlotSides, path: Path, keys: Sides[Value]) -> None:
    """Decide the key of a renamed entry."""
    outcome = decide_three_way(*keys)
    assert outcome is not None and isinstance(sides.local, Slot)
    if outcome.kind in (Kind.APPLIED, Kind.KEPT):
        outcome = outcome._replace(rule=Rule.ITEM_RENAMED)
    place = (*path, key_text(keys.local))
    at = record.restriction_at(place, is_leaf=False)
    # After a rename, the policy's paths would no longer match.
    if at.allowed is Allowed.PART and record.may_restrict_paths_below(place):
        at = Restriction(Allowed.NOTHING, at.rule)
    verdict = record.pick_winner(outcome, record.make_case(place, Sides(*keys)), at)
    edits: tuple[SetKey, ...] = ()
    if verdict.result != keys.local and isinstance(verdict.result, str):
        index = [*map_fields(sides.local)].index(keys.local)
        edits = (SetKey(slot_collection(sides.local), index, verdict.result),)
    record.add_verdict(verdict, edits)
