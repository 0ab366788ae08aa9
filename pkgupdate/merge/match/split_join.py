"""Items that one side only put elsewhere: two rules joined into one, or one taken apart.

Such an item is new where it is now, but the original has it, too, in an item with the same fields
beside it. So what the other side deleted stays deleted.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterator, Mapping
from itertools import product
from typing import Final, NamedTuple, TypeAlias

from pkgupdate.document.values import Value, key_text
from pkgupdate.merge.match.similarity import SIMILAR, is_old, similarity
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, SlotSides, freeze
from pkgupdate.paths import Path, Segment

_MAX_PAIRS: Final = 2_500
"""Of more items that went and came, none is searched for others in it."""
_Below: TypeAlias = tuple[str, ...]
"""Where in an item a list is."""


class _Held(NamedTuple):
    """What holds a list: the place of the list in an item, and all that this says beside it."""

    below: _Below
    beside: Hashable


def give_joined(
    original: list[Value], side: list[Value], own: dict[int, int], other: dict[int, int]
) -> None:
    """Take what a side made of two items for the one of them that the other side still has.

    own, other: the positions that the original's items have on this side, and on the other one.
        What is found goes into `own`.
    """
    left = other.keys() - own.keys()
    if not left:
        return
    new = sorted({*range(len(side))} - {*own.values()})
    gone = [i for i in range(len(original)) if i not in other]
    if len(gone) * (len(new) + 1) > _MAX_PAIRS:
        return
    for i in gone:
        for place in [own[i]] if i in own else new:
            joined = side[place]
            rest = _rest_of(joined, original[i])
            alike = [
                (similarity(original[x], joined, is_grown=True), x)
                for x in left
                if rest and _has_some_of(rest, original[x])
            ]
            likeness, x = max(alike, default=(0.0, 0))
            if likeness >= SIMILAR:
                own.pop(i, None)
                own[x] = place
                left = left - {x}
                break


def _rest_of(joined: Value, part: Value) -> Value | None:
    """What the lists of an item have beside all that is in those of another one.

    None: they lack some of it, or have no more.
    """
    if isinstance(joined, list) and isinstance(part, list):
        rest = [item for item in joined if item not in part]
        return rest if rest and all(item in joined for item in part) else None
    if not isinstance(joined, dict) or not isinstance(part, dict):
        return None
    found = {key: _rest_of(joined[key], part[key]) for key in joined.keys() & part.keys()}
    return {key: value for key, value in found.items() if value is not None} or None


def _has_some_of(rest: Value, old: Value) -> bool:
    """Is anything in these lists what another item has there, perhaps edited?"""
    if isinstance(rest, dict) and isinstance(old, dict):
        return any(_has_some_of(value, old[key]) for key, value in rest.items() if key in old)
    if isinstance(rest, list) and isinstance(old, list):
        return any(_is_edited(one, other) for one, other in product(old, rest))
    return False


def _is_edited(old: Value, new: Value) -> bool:
    """Is no text in an item another one than before?"""
    if isinstance(old, dict) and isinstance(new, dict):
        return all(_is_edited(old[key], new[key]) for key in old.keys() & new.keys())
    return not isinstance(old, str) or is_old(old, new)


class Regrouped:
    """Of the lists of a document, from the outer ones to those within, what was only put there."""

    def __init__(self) -> None:
        self._found: dict[Path, frozenset[Hashable]] = defaultdict(frozenset)

    def search(
        self, path: Path, items: Sides[list[Value]], rows: Mapping[Segment, Sides[int | None]]
    ) -> Iterator[tuple[Path, str]]:
        """Look what one side put into other items of a list, or into ones of their own, and the
        other side deleted.

        rows: which items of the three sides are the same one, by their names in paths.
        Yields the new items that hold such a thing beside others, with a note on that: it is back.
        """
        if len(rows) < 2:
            return
        for here, other in ((1, 2), (2, 1)):
            gone = _deleted(items, rows.values(), here, other)
            if not gone:
                continue
            for segment, row in rows.items():
                for held, now in _held_in(items, row, here):
                    back = now & frozenset().union(*(gone.get(each, ()) for each in held))
                    if row.count(None) < 2:
                        self._found[*path, segment, *held[0].below] |= back
                    elif back == now:
                        self._found[path] |= {freeze(items[here][row[here] or 0])}
                    elif back:
                        who = "was deleted here" if here == 1 else "upstream deleted"
                        yield (*path, segment), f"the new item holds something that {who}"

    def with_original(self, path: Path, slots: SlotSides) -> SlotSides:
        """The versions of an item of the list at the path; one that was put there is an old one."""
        found = [slot for slot in slots if isinstance(slot, Slot)]
        if len(found) == 1 and freeze(found[0].node.data) in self._found.get(path, ()):
            return slots._replace(original=found[0])
        return slots


def _deleted(
    items: Sides[list[Value]], rows: Collection[Sides[int | None]], here: int, other: int
) -> dict[_Held, frozenset[Hashable]]:
    """What the other side took out of the items, alone or with them, and nothing else.

    What upstream has elsewhere now is not deleted. What local has elsewhere need not come again.
    """
    gone: dict[_Held, frozenset[Hashable]] = defaultdict(frozenset)
    for row in rows:
        if row.original is None or (row[here] is None) != (row[other] is None):
            continue
        place, original = row[other], items.original[row.original]
        if place is not None and items[other][place] == original:
            continue
        left = {} if place is None else _lists(items[other][place])
        for below, was in _lists(original).items():
            now = left.get(below, frozenset())
            if now < was:
                gone[_Held(below, _beside(original, below))] |= was - now
    for row in rows if gone and other == 1 else ():
        for held, now in _held_in(items, row, other):
            for each in gone.keys() & {*held}:
                gone[each] -= now
    return gone


def _held_in(
    items: Sides[list[Value]], row: Sides[int | None], side: int
) -> Iterator[tuple[list[_Held], frozenset[Hashable]]]:
    """What the lists in an item hold on a side; beside it is what this says there, or said."""
    if (place := row[side]) is None:
        return
    item = items[side][place]
    before = item if row.original is None else items.original[row.original]
    for below, now in _lists(item).items():
        if now:
            yield [_Held(below, _beside(of, below)) for of in (item, before)], now


def _lists(value: Value, below: _Below = ()) -> dict[_Below, frozenset[Hashable]]:
    """What the lists in the maps of an item hold."""
    if isinstance(value, list):
        return {below: frozenset(map(freeze, value))}
    found: dict[_Below, frozenset[Hashable]] = {}
    for key, held in value.items() if isinstance(value, dict) else ():
        found |= _lists(held, (*below, key_text(key)))
    return found


def _beside(item: Value, below: _Below) -> Hashable:
    """All that an item says but for the list that is there."""

    def without(value: Value, way: _Below) -> Value:
        if not way or not isinstance(value, dict):
            return []
        return {
            key: without(held, way[1:]) if key_text(key) == way[0] else held
            for key, held in value.items()
        }

    return freeze(without(item, below))
