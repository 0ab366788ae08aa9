"""Positional lists: which items of the three sides are the same one.

Each side is aligned with the original on its own: equal items first, in order; then whole maps and
lists that moved (equal, and once on both sides); then maps that have in common what tells them
apart; then, between these, items that are alike, since they are taken for edits of each other.
Of several that are as much alike, none gets the other side's edits.
Whatever is left over was deleted or added. So an item that one side edited and its neighbours that
the other side edited all combine.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable, Sequence
from functools import cache, partial
from itertools import product, zip_longest
from typing import TypeAlias

from pkgupdate.document.alignment import Pairs, align, align_most
from pkgupdate.document.values import Value, key_text
from pkgupdate.merge.match.cli_flags import (
    are_two_options,
    has_script,
    may_take_next,
    option_name,
    options_with_values,
    with_their_values,
)
from pkgupdate.merge.match.inferred_keys import TARGETS, are_two_files, is_file, marks_of
from pkgupdate.merge.match.similarity import SIMILAR, is_old, is_still, similarity
from pkgupdate.merge.match.split_join import give_joined
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import freeze

Similarity: TypeAlias = Callable[[Value, Value], float]

_NO_NAMES: Sides[dict[int, Hashable]] = Sides({}, {}, {})

_SIMILAR_ALONE = 0.25
"""From this similarity on, a single item between two neighbours is an edit of the one there."""
_MAX_CELLS = 2_500
"""Gaps with more pairs than this are not searched for similarity."""
_MAX_EDITS = 25_000
"""Lists in which both sides may have made more edits than this are not searched for the same."""


def match_items(
    items: Sides[list[Value]],
    compare: Similarity = similarity,
    names: Sides[dict[int, Hashable]] = _NO_NAMES,
) -> list[Sides[int | None]]:
    """One row for every item, with its position on each side (None where it is not).

    An option and its value behind it (``-n shop``) are matched as one, like ``-n=shop``.

    names: what tells the items that are aliases (``*name``), have an anchor (``&name``) or hold
        aliases, by position.
    """
    valued = set() if any(names) else options_with_values(items)
    if not valued:
        return _match(items, compare, names)
    units = items.map(partial(with_their_values, valued))
    joined = Sides(
        *(
            [
                "=".join(key_text(side[i]) for i in unit) if len(unit) > 1 else side[unit[0]]
                for unit in of
            ]
            for side, of in zip(items, units, strict=True)
        )
    )
    rows = []
    for row in _match(joined, compare, _NO_NAMES):
        places = [() if i is None else of[i] for i, of in zip(row, units, strict=True)]
        rows += [Sides(*words) for words in zip_longest(*places)]
    return rows


def _match(
    items: Sides[list[Value]], compare: Similarity, names: Sides[dict[int, Hashable]]
) -> list[Sides[int | None]]:
    frozen = items.map(lambda side: [freeze(item) for item in side])
    # What an alias stands for may change elsewhere, and what an anchor marks changes its aliases.
    known = Sides(*map(_by_name, frozen, names))
    upstream, theirs = _partners(
        items.original, items.upstream, known.original, known.upstream, compare
    )
    local, ours = _partners(items.original, items.local, known.original, known.local, compare)
    for i, j, k in _edited_alike(frozen, upstream, local):
        upstream[i], local[i] = j, k
    _part_new_ones((frozen.upstream, frozen.local), frozen.original, (upstream, local))
    _add_replaced(
        (frozen.upstream, frozen.local), frozen.original, (upstream, local), (theirs, ours)
    )
    for side, own, other in ((items.upstream, upstream, local), (items.local, local, upstream)):
        give_joined(items.original, side, own, other)
    rows: list[Sides[int | None]] = [
        Sides(i, upstream.get(i), local.get(i)) for i in range(len(items.original))
    ]
    added = (
        _additions(len(items.upstream), upstream),
        _additions(len(items.local), local),
    )
    shared = {*names.upstream.values()} & {*names.local.values()}
    new = Sides(
        *(
            _by_name(side, {i: name for i, name in own.items() if name in shared})
            for side, own in zip(frozen, names, strict=True)
        )
    )
    both = dict(_added_by_both(items, new, *added))
    both.update(_added_apart(items, new, *added, both))
    both.update(_added_options(items, *added, both))
    rows += [Sides(None, both.get(k), k) for gap in added[1].values() for k in gap]
    paired = set(both.values())
    rows += [Sides(None, j, None) for gap in added[0].values() for j in gap if j not in paired]
    return rows


def _by_name(frozen: list[Hashable], names: dict[int, Hashable]) -> list[Hashable]:
    """The items, but those that have a name are known by that."""
    return [("name", names[i]) if i in names else item for i, item in enumerate(frozen)]


def replaces_all(
    items: Sides[list[Value]],
    rows: list[Sides[int | None]],
    names: Sides[dict[int, Hashable]] = _NO_NAMES,
) -> bool:
    """Did both sides change the list, and one of them keep nothing that is like an old item?

    So it is, too, if only one of them still has a shell run it: what a script says is no program.

    rows: what `match_items` found. names: as there; an item that keeps its name is an old one.
    """
    original, upstream, local = items
    if upstream == local or original in ([], upstream, local):
        return False
    if all(is_file(item) for side in items for item in side):
        return False
    if has_script(upstream) != has_script(local):
        return True
    if [] in (upstream, local):
        return any(row.original is None for row in rows)

    def keeps(side: list[Value], own: dict[int, Hashable], places: list[int | None]) -> bool:
        pairs = zip((row.original for row in rows), places, strict=True)
        return any(
            (i in names.original and names.original[i] == own.get(k))
            or is_old(original[i], side[k])
            or _only_retyped(original[i], side[k])
            for i, k in pairs
            if i is not None and k is not None
        )

    keeps_upstream = keeps(upstream, names.upstream, [row.upstream for row in rows])
    return not (keeps_upstream and keeps(local, names.local, [row.local for row in rows]))


def _only_retyped(old: Value, new: Value) -> bool:
    """Are these scalars with one text, that perhaps has quotes in one of them?"""
    return not isinstance(old, dict | list) and key_text(old) == key_text(new)


def _partners(
    a: list[Value],
    b: list[Value],
    frozen_a: Sequence[Hashable],
    frozen_b: Sequence[Hashable],
    compare: Similarity,
) -> tuple[dict[int, int], dict[int, int]]:
    """The position in `b` of the items of `a` that are still there; and of what replaced others."""
    aligned = align_most(frozen_a, frozen_b)
    partners = dict(aligned)
    partners.update(_moved(a, b, frozen_a, frozen_b, partners))
    taken = set(partners.values())
    marks = None
    if compare is similarity and len(partners) < min(len(a), len(b)):
        marks = marks_of(dict(enumerate(a)), dict(enumerate(b)))
    if marks is not None:
        told = marks.pairs({*range(len(a))} - partners.keys(), {*range(len(b))} - taken)
        partners.update(
            (x, y) for x, y in told.items() if is_still(a[x], b[y], is_told=marks.is_name(x))
        )
        taken = set(partners.values())
        places = {y: x for x, y in partners.items()}
        aligned = align_most(range(len(a)), [places.get(y, -1) for y in range(len(b))])

    @cache  # what replaced no item by the first look is looked at again
    def likeness(x: int, y: int, *, is_in_place: bool = True) -> float:
        are_apart = marks is not None and marks.are_apart(x, y, is_in_place=is_in_place)
        return 0.0 if are_apart else compare(a[x], b[y])

    def edited(x: int, y: int) -> float:
        is_alone = len(a) == len(b) == 1
        is_other = compare is similarity and not is_still(a[x], b[y], is_alone=is_alone)
        return 0.0 if is_other else likeness(x, y, is_in_place=False)

    replaced: dict[int, int] = {}
    i = j = 0
    for end_a, end_b in [*aligned, (len(a), len(b))]:
        left = [x for x in range(i, end_a) if x not in partners]
        right = [y for y in range(j, end_b) if y not in taken]
        if left and right:
            found = dict(_edited(a, b, left, right, edited))
            left = [x for x in left if x not in found]
            right = [y for y in right if y not in found.values()]
            for x, y in found.items():
                others = [*((x, other) for other in right), *((other, y) for other in left)]
                # texts that both changed collide wherever they end
                is_sure = not isinstance(a[x], dict | list) or _is_nearest((x, y), others, edited)
                (partners if is_sure else replaced)[x] = y
            replaced.update(_edited(a, b, left, right, likeness) if left and right else [])
        i, j = end_a + 1, end_b + 1
    return partners, replaced


def _moved(
    a: list[Value],
    b: list[Value],
    frozen_a: Sequence[Hashable],
    frozen_b: Sequence[Hashable],
    partners: dict[int, int],
) -> Pairs:
    """What both sides have once, and only a move keeps apart; of an option, its name is enough."""
    pairs: Pairs = []
    taken = set(partners.values())
    for keys_a, keys_b in ((frozen_a, frozen_b), ([*map(option_name, a)], [*map(option_name, b)])):
        if len(partners) + len(pairs) == len(a):
            break
        once_a, once_b = Counter(keys_a), Counter(keys_b)
        places = {key: y for y, key in enumerate(keys_b)}
        known = {*partners, *(x for x, _ in pairs)}
        new = [
            (x, places[key])
            for x, key in enumerate(keys_a)
            if x not in known and key != "" and once_a[key] == once_b[key] == 1
        ]
        pairs += [(x, y) for x, y in new if y not in taken]
        taken |= {y for _, y in pairs}
    return pairs


def _edited(
    a: list[Value],
    b: list[Value],
    left: list[int],
    right: list[int],
    likeness: Callable[[int, int], float],
) -> Pairs:
    """Pair the items between two neighbours by similarity, keeping their order."""
    if len(left) == len(right) == 1:
        x, y = left[0], right[0]
        return [(x, y)] if _may_be_one(a[x], b[y]) or likeness(x, y) >= _SIMILAR_ALONE else []
    pairs: Pairs = []
    if len(left) * len(right) <= _MAX_CELLS:
        pairs = _most_similar(left, right, likeness)
    if not pairs and len(left) == len(right):
        pairs = [(x, y) for x, y in zip(left, right, strict=True) if _may_be_one(a[x], b[y])]
    return pairs


def _is_nearest(
    pair: tuple[int, int], others: Pairs, likeness: Callable[[int, int], float]
) -> bool:
    """Are these two clearly more alike than any others that one of them might belong to?"""
    distance = 1 - likeness(*pair)
    return all(1 - likeness(*other) >= 2 * distance for other in others)


def _may_be_one(a: Value, b: Value) -> bool:
    """Are both scalars, of which one may stand where the other one stood?"""
    is_collection = isinstance(a, dict | list) or isinstance(b, dict | list)
    return not (is_collection or are_two_options(a, b) or are_two_files(a, b))


def _most_similar(
    left: list[int], right: list[int], likeness: Callable[[int, int], float]
) -> Pairs:
    """The pairing in order with the greatest sum of similarity."""
    scores = [[likeness(x, y) for y in right] for x in left]
    best = [[0.0] * (len(right) + 1)]
    for row_scores in scores:
        above, row = best[-1], [0.0]
        for k, score in enumerate(row_scores):
            paired = above[k] + score if score >= SIMILAR else 0.0
            row.append(max(paired, above[k + 1], row[k]))
        best.append(row)
    pairs: Pairs = []
    i, k = len(left), len(right)
    while i and k:
        if best[i][k] == best[i - 1][k]:
            i -= 1
        elif best[i][k] == best[i][k - 1]:
            k -= 1
        else:
            i, k = i - 1, k - 1
            pairs.append((left[i], right[k]))
    return pairs


def _part_new_ones(
    sides: tuple[list[Hashable], list[Hashable]],
    original: list[Hashable],
    partners: tuple[dict[int, int], dict[int, int]],
) -> None:
    """Take no item for an edit of an old one that the other side has beside the old one."""
    new = [*map(_new_items, sides, partners)]
    for this, other in ((0, 1), (1, 0)):
        for i, j in [*partners[this].items()]:
            item, twin = sides[this][j], partners[other].get(i)
            is_left = twin is not None and sides[other][twin] == original[i]
            if is_left and item != original[i] and item in new[other]:
                del partners[this][i]


def _add_replaced(
    sides: tuple[list[Hashable], list[Hashable]],
    original: list[Hashable],
    partners: tuple[dict[int, int], dict[int, int]],
    replaced: tuple[dict[int, int], dict[int, int]],
) -> None:
    """Take what an item was replaced by for an edit of it, too.

    Not so if the other side's edits would end there, or if that side has the same new item beside
    what it made of the old one.
    """
    new = [*map(_new_items, sides, partners)]
    edited = [
        {i for i, j in own.items() if side[j] != original[i]}
        for side, own in zip(sides, partners, strict=True)
    ]
    for this, other in ((0, 1), (1, 0)):
        taken = {*partners[this].values()}
        for i, j in replaced[this].items():
            item, twin = sides[this][j], replaced[other].get(i)
            is_beside = item in new[other] and (twin is None or sides[other][twin] != item)
            if (
                i not in edited[other]
                and i not in partners[this]
                and j not in taken
                and not is_beside
            ):
                partners[this][i] = j


def _edited_alike(
    frozen: Sides[list[Hashable]], upstream: dict[int, int], local: dict[int, int]
) -> list[tuple[int, ...]]:
    """Old items that a side seems to lack, and what both sides made of them by one edit."""
    number = len(frozen.original)
    theirs = _in_place(number, len(frozen.upstream), upstream)
    ours = _in_place(number, len(frozen.local), local)
    lacking = [i for i in range(number) if i not in upstream or i not in local]
    if sum(len(theirs[i]) * len(ours[i]) for i in lacking) > _MAX_EDITS:
        return []
    common = _new_items(frozen.upstream, upstream) & _new_items(frozen.local, local)
    edits = [
        (size, i, j, k)
        for i in lacking
        for j, k in product(theirs[i], ours[i])
        if common.isdisjoint((frozen.upstream[j], frozen.local[k]))
        and (size := _shared_edit(frozen.original[i], frozen.upstream[j], frozen.local[k]))
    ]
    found: list[tuple[int, ...]] = []
    for _, *row in sorted(edits):  # the smallest edit tells best what an item was
        if not any(a == b for other in found for a, b in zip(row, other, strict=True)):
            found.append(tuple(row))
    return found


def _new_items(side: list[Hashable], partners: dict[int, int]) -> set[Hashable]:
    """What no old item has become."""
    return {*side} - {side[j] for j in partners.values()}


def _in_place(number: int, length: int, partners: dict[int, int]) -> list[list[int]]:
    """What stands in the place of each old item: its partner, or all that is new there."""
    added = _additions(length, partners)
    found, gap = [], -1
    for i in range(number):
        gap = i if i in partners else gap
        found.append([partners[i]] if i in partners else added.get(gap, []))
    return found


def _shared_edit(old: Hashable, one: Hashable, other: Hashable) -> int:
    """How much was changed in a map by the side that did all that the other one did, if not more.

    0: neither did, or it may be another thing. So it may be if the lesser edit did not only give
    fields other values, or if the greater one alone changed for what the item holds.
    """
    maps = [item for item in (one, other) if isinstance(item, frozenset)]
    if not isinstance(old, frozenset) or len(maps) < 2:
        return 0
    less, more = sorted((old ^ item for item in maps), key=len)
    has_values = len(less) == 2 * len(dict(less)) > 0
    is_same = less <= more and dict((more - less) & old).keys().isdisjoint(TARGETS)
    return len(more) if has_values and is_same else 0


def _additions(length: int, partners: dict[int, int]) -> dict[int, list[int]]:
    """New items of a side, by the original item that they follow (-1: none)."""
    originals = {place: i for i, place in partners.items()}
    gaps: dict[int, list[int]] = {}
    gap = -1
    for place in range(length):
        if place in originals:
            gap = originals[place]
        else:
            gaps.setdefault(gap, []).append(place)
    return gaps


def _added_by_both(
    items: Sides[list[Value]],
    frozen: Sides[list[Hashable]],
    upstream: dict[int, list[int]],
    local: dict[int, list[int]],
) -> Pairs:
    """Pairs (local, upstream) of equal items that both sides added at the same place."""
    pairs: Pairs = []
    for gap, in_local in local.items():
        in_upstream = upstream.get(gap, [])
        of_local = [frozen.local[k] for k in in_local]
        of_upstream = [frozen.upstream[j] for j in in_upstream]
        is_same_run = of_local == of_upstream
        pairs += (
            (in_local[x], in_upstream[y])
            for x, y in align(of_local, of_upstream)
            if is_same_run
            or not any(
                may_take_next(side, place)
                for side, place in ((items.local, in_local[x]), (items.upstream, in_upstream[y]))
            )
        )
    return pairs


def _added_apart(
    items: Sides[list[Value]],
    frozen: Sides[list[Hashable]],
    upstream: dict[int, list[int]],
    local: dict[int, list[int]],
    both: dict[int, int],
) -> Pairs:
    """Pairs (local, upstream) of equal items that both sides added, at different places.

    Only what either side has just once: an item that repeats means something at each of its places,
    and so may one behind an option word.
    """
    place = {frozen.upstream[j]: j for gap in upstream.values() for j in gap}
    apart = [(k, frozen.local[k]) for gap in local.values() for k in gap if k not in both]
    apart = [(k, item) for k, item in apart if item in place]
    if not apart or any(may_take_next(side, place) for side in items for place in range(len(side))):
        return []
    counts = frozen.map(Counter)
    return [
        (k, place[item])
        for k, item in apart
        if not counts.original[item] and counts.upstream[item] == counts.local[item] == 1
    ]


def _added_options(
    items: Sides[list[Value]],
    upstream: dict[int, list[int]],
    local: dict[int, list[int]],
    both: dict[int, int],
) -> Pairs:
    """Pairs (local, upstream) of one option that both sides added, each with a value of its own."""
    if not upstream or not local:
        return []
    counts = items.map(lambda side: Counter(map(option_name, side)))
    taken = set(both.values())
    place = {option_name(items.upstream[j]): j for gap in upstream.values() for j in gap}
    return [
        (k, place[option])
        for gap in local.values()
        for k in gap
        if (option := option_name(items.local[k])) in place
        and option
        and not counts.original[option]
        and counts.upstream[option] == counts.local[option] == 1
        and k not in both
        and place[option] not in taken
    ]
