"""Compare the starts of strings or lists."""

from collections.abc import Iterable, Sequence
from itertools import takewhile


def common_prefix_length(sequences: Iterable[Sequence[str]]) -> int:
    """Return how many leading items are the same in all sequences.

    >>> common_prefix_length(["migrate-1-9", "migrate-1-10"])
    10
    >>> common_prefix_length([["apps", "web"], ["apps"]])
    1
    """
    columns = zip(*sequences, strict=False)
    return sum(1 for _ in takewhile(lambda items: len(set(items)) == 1, columns))
