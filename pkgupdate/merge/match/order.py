"""The order rule, for list items and map keys alike.

If only one side reordered the common entries, its order is taken; where both did, they collide and
local's stands. What only local has stays first or last, or between the entries that it was between.
An entry added by upstream comes after the upstream neighbour that precedes it, one that upstream
appended after all that both have, and after any local-only entries that follow there. But those
that local appended stay last where upstream put the others into another order.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from itertools import accumulate
from typing import Generic, NamedTuple, TypeVar

from pkgupdate.merge.sides import Sides

K = TypeVar("K")


class Orders(NamedTuple, Generic[K]):
    """The common entries in the order of each side."""

    common: Sides[list[K]]
    local: Sequence[K]

    def upstream_first(self) -> list[K]:
        """All local entries, the common ones in upstream's order.

        Those that only local has stay first or last if they were; others stay behind and before as
        many of the common ones as they can.
        """
        first, *between, last = self._gaps()
        places = {key: place for place, key in enumerate(self.common.upstream)}
        here = [places[key] for key in self.common.local]
        at: dict[int, list[K]] = defaultdict(list)
        for number, gap in enumerate(between, 1):
            if gap:
                at[_place_between(here[:number], here[number:])] += gap
        merged = [*first, *at[0]]
        for place, key in enumerate(self.common.upstream, 1):
            merged += [key, *at[place]]
        return [*merged, *last]

    def _gaps(self) -> list[list[K]]:
        """The entries that only local has: before, between and after the common ones."""
        common = set(self.common.local)
        gaps: list[list[K]] = [[]]
        for key in self.local:
            if key in common:
                gaps.append([])
            else:
                gaps[-1].append(key)
        return gaps


def orders(sides: Sides[list[K]]) -> Orders[K]:
    """Compare the order of the entries that all three sides have (each entry once a side)."""
    common = set(sides.original) & set(sides.upstream) & set(sides.local)
    return Orders(sides.map(lambda keys: [key for key in keys if key in common]), sides.local)


def insertion_points(sides: Sides[list[K]], merged: Sequence[K]) -> dict[K, K | None]:
    """For each entry that only upstream has to give: the local entry it follows (None: start).

    merged: the local entries in the order they will have.
    """
    known = set(sides.original) | set(sides.upstream)
    position = {key: i for i, key in enumerate(merged)}
    common = [key for key in sides.upstream if key in position]
    last = max(common, key=position.__getitem__, default=None)
    is_reordered = [*merged] != [*sides.local]
    points: dict[K, K | None] = {}
    neighbour: K | None = None
    end = -1
    for key in sides.upstream:
        if key in position:
            neighbour, end = last if key == common[-1] else key, -1
            continue
        if end < 0:
            end = position[neighbour] + 1 if neighbour in position else 0
            start = end
            while end < len(merged) and merged[end] not in known:
                end += 1
            if is_reordered and end == len(merged):
                end = start
        points[key] = merged[end - 1] if end else None
    return points


def _place_between(before: Sequence[int], after: Sequence[int]) -> int:
    """How many entries should come before one that has had these before and after it.

    before, after: the places of entries now. Of places that suit as many, the one next to the entry
    that came right before it, if that is one.
    """
    count = len(before) + len(after)
    is_before = [False] * count
    for place in before:
        is_before[place] = True
    wrong = list(accumulate((-1 if b else 1 for b in is_before), initial=len(before)))
    least = min(wrong)
    above = before[-1] + 1
    return above if wrong[above] == least else wrong.index(least)
