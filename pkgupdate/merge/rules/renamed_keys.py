"""Keys of maps that one side renamed: a job, a service or a controller that is called otherwise.

Where keys are free, as names are, a map may be known by its contents, like an item of a list (see
`pairing`). So the edits of the other side follow it to its new key.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from itertools import chain, product
from typing import Final

from pkgupdate.document.values import Value, key_text
from pkgupdate.document.write.edits import SetKey
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.judge import Allowed, Restriction
from pkgupdate.merge.match.item_references import is_named_anew
from pkgupdate.merge.match.maps import fields_of
from pkgupdate.merge.match.same_item import is_one, leaves_of
from pkgupdate.merge.record import Record
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, SlotSides, collection_in
from pkgupdate.merge.three_way import decide
from pkgupdate.paths import Path
from pkgupdate.schema import Schema, is_field_name

_MANY_PAIRS: Final = 400
"""Of more keys that went and came, none is looked for."""


def renamed_keys(sides: SlotSides, schema: Schema) -> list[Sides[Value]]:
    """The keys that maps have on each side which one side renamed.

    sides: a map on each side. What a type calls its fields is no name.
    """
    original, upstream, local = sides.map(fields_of)
    there, here = (_successors(original, side) for side in (upstream, local))
    if not (there or here) or (schema.is_known and schema.shape != "map"):
        return []
    found = []
    for old in {**there, **here}:
        names = there.get(old, old), old, here.get(old, old)
        new = next((name for name in names if name in upstream), None)
        own = next((name for name in names[::-1] if name in local), None)
        if new is None or own is None or (new != own and (new in local or own in upstream)):
            continue
        keys = Sides(old, new, own)
        if not _is_named(key_text(old), sides, keys):
            found.append(keys)
    return found


def merge_key(record: Record, sides: SlotSides, path: Path, keys: Sides[Value]) -> None:
    """Decide which key a map gets that has not the same one on all sides."""
    outcome = decide(*keys)
    assert outcome is not None and isinstance(sides.local, Slot)
    if outcome.kind in (Kind.APPLIED, Kind.KEPT):
        outcome = outcome._replace(rule=Rule.ITEM_RENAMED)
    place = (*path, key_text(keys.local))
    at = record.restriction_at(place, is_leaf=False)
    if at.allowed is Allowed.PART:  # under another key, the policy would not find what is in it
        at = Restriction(Allowed.NOTHING, at.rule)
    verdict = record.judge(outcome, record.case(place, Sides(*keys)), at)
    edits: tuple[SetKey, ...] = ()
    if verdict.result != keys.local and isinstance(verdict.result, str):
        index = [*fields_of(sides.local)].index(keys.local)
        edits = (SetKey(collection_in(sides.local), index, verdict.result),)
    record.add(verdict, edits)


def _is_named(old: str, sides: SlotSides, keys: Sides[Value]) -> bool:
    """Did a side that kept the old key add something that names it? That would name nothing."""
    return any(
        key == keys.original and is_named_anew(old, side, sides.original)
        for key, side in zip(keys[1:], sides[1:], strict=True)
    )


def _successors(original: Mapping[Value, Value], side: Mapping[Value, Value]) -> dict[Value, Value]:
    """The new keys of maps that went and came again, where no other one could be meant."""
    if side.keys() <= original.keys():
        return {}
    gone, new = (
        [k for k, v in one.items() if k not in other and isinstance(v, dict) and _is_free(k)]
        for one, other in ((original, side), (side, original))
    )
    if not gone or not new or len(gone) * len(new) > _MANY_PAIRS:
        return {}
    others = [v for k, v in chain(original.items(), side.items()) if k not in (*gone, *new)]
    shared = {leaf for value in others for leaf in leaves_of(value)}
    pairs = [(a, b) for a, b in product(gone, new) if is_one(original[a], side[b], shared)]
    times = Counter(chain.from_iterable(pairs))
    return {a: b for a, b in pairs if times[a] == times[b] == 1}


def _is_free(key: Value) -> bool:
    """May somebody have made up this key?"""
    return isinstance(key, str) and not is_field_name(key)
