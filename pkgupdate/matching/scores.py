"""Score items by their features, and choose matches by score."""

from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from itertools import chain, product

from pkgupdate.document.values import MaybeValue
from pkgupdate.matching.engine import Matcher, Pairs
from pkgupdate.matching.thresholds import MARGIN, MAX_CANDIDATES, MAX_WORK, SIMILAR_CONTENT

type Feature = tuple[tuple[str, ...], str]
"""A field path and its value. A line of text has an empty path."""
type Features = Counter[Feature]


def leaf_features(data: MaybeValue, path: tuple[str, ...] = ()) -> Iterator[Feature]:
    """Yield each scalar with its path. List indexes are omitted, so an insertion shifts nothing."""
    if isinstance(data, dict) and data:
        for key, value in data.items():
            yield from leaf_features(value, (*path, str(key)))
    elif isinstance(data, list) and data:
        for value in data:
            yield from leaf_features(value, (*path, "[]"))
    else:
        yield path, repr(data)


def similarity(one: Features, other: Features) -> float:
    """Return the share of field paths with equal values. A changed value counts once."""
    paths = [Counter(path for path, _ in side.elements()) for side in (one, other)]
    total = (paths[0] | paths[1]).total()
    return (one & other).total() / total if total else 1.0


def unique_feature_similarity(one: Features, other: Features, holders: Features) -> float:
    """Score only the features that no third item has, so that boilerplate proves nothing.

    holders: how many items have each feature, including these two.
    """
    a, b = (
        Counter({f: n for f, n in side.items() if holders[f] <= (f in one) + (f in other)})
        for side in (one, other)
    )
    return similarity(a, b) if a & b else 0.0


def match_by_score[T: Hashable](
    matcher: Matcher[T],
    olds: Sequence[T],
    news: Sequence[T],
    features_of: Callable[[T], Features],
    siblings: Iterable[Features] = (),
    threshold: float = SIMILAR_CONTENT,
) -> Pairs[T]:
    """Propose pairs that beat every rival by `MARGIN`, and record scores and ties in `matcher`.

    siblings: other items that may share features. They are read only if some pair is similar.
    """
    scores = _score_pairs(olds, news, features_of, siblings, threshold)
    for old in olds:
        candidates = [new for one, new in scores if one == old]
        if not candidates:
            continue
        best = max(candidates, key=lambda new: scores[old, new])
        score = matcher.scores[old, best] = scores[old, best]
        rivals = [s for (one, new), s in scores.items() if (one == old) != (new == best)]
        if score >= threshold and all(score - rival >= MARGIN for rival in rivals):
            yield old, best
        elif len(candidates) > 1:
            matcher.ambiguous[old] = candidates


def _score_pairs[T: Hashable](
    olds: Sequence[T],
    news: Sequence[T],
    features_of: Callable[[T], Features],
    siblings: Iterable[Features],
    threshold: float,
) -> dict[tuple[T, T], float]:
    if not olds or not news or max(len(olds), len(news)) > MAX_CANDIDATES:
        return {}
    a, b = ({item: features_of(item) for item in side} for side in (olds, news))
    if len(b) * sum(map(len, a.values())) + len(a) * sum(map(len, b.values())) > MAX_WORK:
        return {}
    similar = [(old, new) for old, new in product(a, b) if similarity(a[old], b[new]) >= threshold]
    holders = Counter(chain(*a.values(), *b.values(), *siblings) if similar else ())
    return {(old, new): unique_feature_similarity(a[old], b[new], holders) for old, new in similar}


def match_by_alignment[T: Hashable](
    olds: Sequence[T], news: Sequence[T], score: Callable[[T, T], float], threshold: float
) -> Pairs[T]:
    """Propose the order-preserving pairs with the highest total score."""
    best = [[0.0] * (len(news) + 1)]
    for old in olds:
        above, row = best[-1], [0.0]
        for k, new in enumerate(news):
            value = score(old, new)
            row.append(max(above[k] + value if value >= threshold else 0.0, above[k + 1], row[k]))
        best.append(row)
    i, k = len(olds), len(news)
    while i and k:
        if best[i][k] == best[i - 1][k]:
            i -= 1
        elif best[i][k] == best[i][k - 1]:
            k -= 1
        else:
            i, k = i - 1, k - 1
            yield olds[i], news[k]
