"""How alike two resources or two text files are, to find what was renamed.

Things are compared by their *marks*: what stands in them, and where. The similarity is 0 (nothing
in common) to 1 (the same). What a third thing has, too, tells nothing about whether two are one:
all resources of a kind share some of their text. So a pair counts as renamed only if it is alike in
what is its own, and clearly more so than any other pair; else nothing is guessed.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence, Set
from itertools import chain
from typing import Final, TypeAlias, TypeVar

from pkgupdate.document.values import MaybeValue
from pkgupdate.lines import lines_of
from pkgupdate.merge.match.inferred_keys import image_name

T = TypeVar("T")
Mark: TypeAlias = tuple[tuple[str, ...], str]
"""Where something stands, and what; the place of a line, which may stand anywhere, is empty."""
Marks: TypeAlias = "Counter[Mark]"
"""How often each of them is there."""
FILE: Final = ("", "file")
"""The place of the file's name."""
_SHARED: Final = ((), ("",), ("metadata",))
"""Where things that many resources have stand; lines of what cannot be parsed may be anything."""

THRESHOLD: Final = 0.6
"""Less alike than this are two different things (Git's rename detection takes 0.5)."""
MARGIN: Final = 0.1
"""By how much the best partner has to be better than the next."""
MAX_CANDIDATES: Final = 200
"""With more than this on either side, no rename is looked for: the time grows with the square."""

MAX_WORK: Final = 10_000_000
"""The same if comparing all pairs would look at more marks than this (a few seconds)."""


def value_marks(data: MaybeValue) -> Marks:
    """The scalars of a resource, its name and namespace among them.

    List items count by value, not by position, so that an insertion does not shift them all.
    """
    return Counter(
        leaf for leaf in _leaves(data, ()) if leaf[0] not in (("apiVersion",), ("kind",))
    )


def line_marks(text: str) -> Marks:
    """The lines of a text that say something."""
    return Counter(((), line) for line in map(str.strip, lines_of(text)) if line)


def similarity(one: Marks, other: Marks) -> float:
    """The share of places at which both have the same; what was changed counts once."""
    places = [_places(marks) for marks in (one, other)]
    total = (places[0] | places[1]).total()
    return (one & other).total() / total if total else 1.0


def has_same_values(one: Marks, other: Marks) -> bool:
    """Are most values the same, wherever they stand? Two things may have their comments alike."""
    values: list[Marks] = [
        Counter(((), text) for _, text in marks.elements()) for marks in (one, other)
    ]
    return similarity(*values) >= THRESHOLD


def own_similarity(one: Marks, other: Marks, holders: Marks) -> float:
    """The similarity in what no third thing has; 0 if there is nothing of that kind.

    holders: how many things have each mark, these two among them.
    """

    def own(marks: Marks) -> Marks:
        return Counter(
            {m: count for m, count in marks.items() if holders[m] <= (m in one) + (m in other)}
        )

    return similarity(own(one), own(other)) if own(one) & own(other) else 0.0


def texts_of(marks: Marks) -> Set[Mark]:
    """What tells a resource from others: no numbers and switches, nor the tags of images."""
    return {
        (place, image_name(text) if place[-1:] == ("image",) else text)
        for place, text in marks
        if text[:1] in ("'", '"') or place == FILE
    }


def common_texts(one: Set[Mark], other: Set[Mark], old: str, new: str) -> Set[Mark] | None:
    """The texts that two resources have in common; None if any differs in more than their names.

    one, other: what `texts_of` gives. Their metadata are left out, which others have, too.
    """
    came = other - one
    places = {place for place, _ in came}
    changed = [mark for mark in one - other if mark[0] in places]
    if not all(old in text for _, text in changed):
        return None
    name = re.compile(rf"(?<![^\W_]){re.escape(old)}(?![^\W_])")
    if not all((place, name.sub(new, text)) in came for place, text in changed):
        return None
    return {(place, text) for place, text in one & other if place[:1] not in _SHARED}


def pair_similar(
    ones: Sequence[T],
    others: Sequence[T],
    marks_of: Callable[[T], Marks],
    siblings: Iterable[Marks] = (),
    threshold: float = THRESHOLD,
) -> tuple[list[tuple[T, T]], list[tuple[T, list[T]]]]:
    """Pairs that are clearly each other's best, and those of `ones` with more than one good match.

    siblings: further things that may share marks with these; looked at only if some are alike.
    threshold: how alike two of them have to be.
    Both lists are in the order of `ones`.
    """
    if not ones or not others or max(len(ones), len(others)) > MAX_CANDIDATES:
        return [], []
    left = [marks_of(one) for one in ones]
    right = [marks_of(other) for other in others]
    if len(right) * sum(map(len, left)) + len(left) * sum(map(len, right)) > MAX_WORK:
        return [], []
    good = {
        (i, j): 0.0
        for i, one in enumerate(left)
        for j, other in enumerate(right)
        if similarity(one, other) >= threshold
    }
    if not good:
        return [], []
    holders = Counter(mark for marks in chain(left, right, siblings) for mark in marks)
    for i, j in good:
        good[i, j] = own_similarity(left[i], right[j], holders)
    pairs: list[tuple[T, T]] = []
    ambiguous: list[tuple[T, list[T]]] = []
    for i, one in enumerate(ones):
        candidates = [j for k, j in good if k == i]
        if not candidates:
            continue
        best = max(candidates, key=lambda j: good[i, j])
        score = good[i, best]
        rivals = [s for (k, j), s in good.items() if (k == i) != (j == best)]
        if score >= threshold and all(score - rival >= MARGIN for rival in rivals):
            pairs.append((one, others[best]))
        elif len(candidates) > 1:
            ambiguous.append((one, [others[j] for j in candidates]))
    return pairs, ambiguous


def _places(marks: Marks) -> Counter[tuple[str, ...]]:
    places: Counter[tuple[str, ...]] = Counter()
    for (place, _), count in marks.items():
        places[place] += count
    return places


def _leaves(data: MaybeValue, path: tuple[str, ...]) -> Iterator[Mark]:
    if isinstance(data, dict) and data:
        for key, value in data.items():
            yield from _leaves(value, (*path, str(key)))
    elif isinstance(data, list) and data:
        for value in data:
            yield from _leaves(value, (*path, "[]"))
    else:
        yield path, repr(data)
