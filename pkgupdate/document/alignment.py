"""Align two sequences by finding a common subsequence in about n log n steps.

This is patience diff: elements that occur once on each side anchor the alignment, then the gaps
between the anchors are aligned in the same manner. It is used for lines of text and list items.
"""

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Hashable, Iterable, Sequence

type Pairs = list[tuple[int, int]]

_EXACT_CELLS = 40_000
"""Gaps of up to this product of lengths get a longest common subsequence."""
_MAX_CELLS = 100_000_000
"""The same limit for whole texts: 10,000 changed lines on each side take 12 MiB and 0.1 s."""


def align(a: Sequence[Hashable], b: Sequence[Hashable]) -> Pairs:
    """Return increasing index pairs of equal elements; the result may not be the longest."""
    pairs: Pairs = []
    gaps = [(0, len(a), 0, len(b))]
    while gaps:
        a0, a1, b0, b1 = gaps.pop()
        while a0 < a1 and b0 < b1 and a[a0] == b[b0]:
            pairs.append((a0, b0))
            a0, b0 = a0 + 1, b0 + 1
        while a0 < a1 and b0 < b1 and a[a1 - 1] == b[b1 - 1]:
            a1, b1 = a1 - 1, b1 - 1
            pairs.append((a1, b1))
        if a0 == a1 or b0 == b1:
            continue
        left, right = a[a0:a1], b[b0:b1]
        anchors = align_unique(left, right)
        if not anchors and len(left) * len(right) <= _EXACT_CELLS:
            pairs += ((a0 + i, b0 + j) for i, j in _longest_common_subsequence(left, right))
            continue
        anchors = anchors or _ordered_unique_pairs(
            _number_duplicates(left), _number_duplicates(right)
        )
        if not anchors:
            continue
        i, j = a0, b0
        for da, db in anchors:
            gaps.append((i, a0 + da, j, b0 + db))
            pairs.append((a0 + da, b0 + db))
            i, j = a0 + da + 1, b0 + db + 1
        gaps.append((i, a1, j, b1))
    pairs.sort()
    return pairs


def align_longest(a: Sequence[Hashable], b: Sequence[Hashable]) -> Pairs:
    """Return a longest common subsequence, falling back to `align` for huge inputs."""
    start, end = 0, min(len(a), len(b))
    while start < end and a[start] == b[start]:
        start += 1
    tail = 0
    while tail < end - start and a[-1 - tail] == b[-1 - tail]:
        tail += 1
    left, right = a[start : len(a) - tail], b[start : len(b) - tail]
    if len(left) * len(right) > _MAX_CELLS:
        return align(a, b)
    pairs = [(i, i) for i in range(start)]
    pairs += ((start + i, start + j) for i, j in _longest_common_subsequence(left, right))
    pairs += ((len(a) - i, len(b) - i) for i in range(tail, 0, -1))
    return pairs


def align_unique(a: Sequence[Hashable], b: Sequence[Hashable]) -> Pairs:
    """Align only the elements that occur once on each side."""
    return _ordered_unique_pairs(_unique_positions(a), _unique_positions(b))


def align_best(a: Sequence[Hashable], b: Sequence[Hashable]) -> Pairs:
    """Return `align`, or for short inputs a longest common subsequence if that is longer.

    This keeps an element that moved past all others from becoming an anchor.
    """
    pairs = align(a, b)
    is_short = len(a) * len(b) <= _EXACT_CELLS
    if is_short and len(pairs) < (Counter(a) & Counter(b)).total():
        return max(pairs, _longest_common_subsequence(a, b), key=len)
    return pairs


def _unique_positions(part: Sequence[Hashable]) -> dict[Hashable, int]:
    """Return the elements that occur once, with their position."""
    counts = Counter(part)
    return {item: i for i, item in enumerate(part) if counts[item] == 1}


def _number_duplicates(part: Sequence[Hashable]) -> dict[Hashable, int]:
    """Number repeated elements, so that the third `x` matches the third `x`."""
    seen: Counter[Hashable] = Counter()
    ranked: dict[Hashable, int] = {}
    for i, item in enumerate(part):
        ranked[item, seen[item]] = i
        seen[item] += 1
    return ranked


def _ordered_unique_pairs(left: dict[Hashable, int], right: dict[Hashable, int]) -> Pairs:
    return _longest_increasing_run((i, right[item]) for item, i in left.items() if item in right)


def _longest_increasing_run(pairs: Iterable[tuple[int, int]]) -> Pairs:
    """Return the longest run of pairs, sorted by their first part, that also increases in the
    second.
    """
    tails: list[int] = []
    nodes: list[tuple[tuple[int, int], int]] = []
    ends: list[int] = []
    for pair in pairs:
        at = bisect_left(tails, pair[1])
        nodes.append((pair, ends[at - 1] if at else -1))
        tails[at : at + 1] = [pair[1]]
        ends[at : at + 1] = [len(nodes) - 1]
    run: Pairs = []
    at = ends[-1] if ends else -1
    while at >= 0:
        pair, at = nodes[at]
        run.append(pair)
    return run[::-1]


def _longest_common_subsequence(a: Sequence[Hashable], b: Sequence[Hashable]) -> Pairs:
    """Return a longest common subsequence, of which each pair comes as early as it can.

    The table of its lengths is kept as one number for each element of `b`, whose bits say where in
    `a` the length does not grow (Hyyrö 2004, "Bit-parallel LCS-length computation revisited").
    """
    places: defaultdict[Hashable, int] = defaultdict(int)
    for i, item in enumerate(a):
        places[item] |= 1 << i
    everywhere = (1 << len(a)) - 1
    table = [everywhere]
    for item in b:
        level = table[-1]
        equal = level & places.get(item, 0)
        table.append(((level + equal) | (level - equal)) & everywhere)
    pairs: Pairs = []
    i, j = len(a), len(b)
    while i and j:
        if table[j] >> (i - 1) & 1:
            i -= 1
            continue
        j -= 1
        if table[j] >> (i - 1) & 1:
            i -= 1
            pairs.append((i, j))
    return pairs[::-1]
