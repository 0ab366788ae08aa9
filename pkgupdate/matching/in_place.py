"""Recognize a rename by its place, for the resources of a file and the containers of a pod.

If equally many items left and arrived between the same neighbours, they pair in order:

    old version         new version         candidates
    a  web  z           a  shop  z          web and shop
    a  web  db  z       a  shop  sql  z     web and shop, db and sql
    a  web  z           a  shop  mail  z    none: either may be the new one
    a  web  z           a  z  shop          none: a different place

The caller confirms each candidate, since a replacement takes the same place as a rename.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Mapping

from pkgupdate.matching.engine import Key, Pairs
from pkgupdate.matching.scores import Features, similarity
from pkgupdate.matching.thresholds import MAX_RENAME_PAIRS


def pairs_in_place[T: Hashable](
    old_items: Iterable[T],
    new_items: Iterable[T],
    matched: Mapping[T, T],
    score: Callable[[T, T], float],
    sequence_of: Key[T] = lambda _: "",
) -> Pairs[T]:
    """Pair what left a place with what arrived there, unless a different arrival scores as well.

    matched: the new item of each old one that is known to continue. These are the neighbours.
    sequence_of: names an item's sequence, such as its file. Only its own sequence has neighbours.
    """
    left = _unmatched_by_place(old_items, {old: old for old in matched}, sequence_of)
    originals = {new: old for old, new in matched.items()}
    arrived = _unmatched_by_place(new_items, originals, sequence_of)
    for place, olds in left.items():
        news = arrived.get(place, [])
        if len(olds) != len(news) or len(olds) * len(news) > MAX_RENAME_PAIRS:
            continue
        for old, new in zip(olds, news, strict=True):
            rivals = (rival for rival in news if rival is not new)
            if all(score(old, rival) < score(old, new) for rival in rivals):
                yield old, new


def _unmatched_by_place[T: Hashable](
    items: Iterable[T], originals: Mapping[T, T], sequence_of: Key[T]
) -> Mapping[Hashable, list[T]]:
    """Group the unmatched items by their sequence and the last matched item before them."""
    places: dict[Hashable, list[T]] = defaultdict(list)
    neighbours: dict[Hashable, T] = {}
    for item in items:
        sequence = sequence_of(item)
        if item in originals:
            neighbours[sequence] = originals[item]
        else:
            places[sequence, neighbours.get(sequence)].append(item)
    return places


def similarity_after_rename(one: Features, other: Features, old: str, new: str) -> float:
    """Score two items, counting labels and other values that follow the name as unchanged."""
    if not old:
        return similarity(one, other)
    renamed: Features = Counter()
    for (path, text), count in one.items():
        is_unchanged = (path, text) in other
        renamed[path, text if is_unchanged else replace_name(text, old, new)] += count
    return similarity(renamed, other)


def replace_name(text: str, old: str, new: str) -> str:
    """Replace a name wherever it is not part of a longer word.

    >>> replace_name("web-config of the webhook", "web", "shop")
    'shop-config of the webhook'
    """
    return new.join(re.split(rf"(?<![^\W_]){re.escape(old)}(?![^\W_])", text))
