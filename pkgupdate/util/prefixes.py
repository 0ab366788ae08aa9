"""Compare the starts of strings or lists."""

from __future__ import annotations

from collections.abc import Iterable, Sequence


def common_prefix_length(sequences: Iterable[Sequence[object]]) -> int:
    """Return how many leading items are the same in all sequences.

    >>> common_prefix_length(["migrate-1-9", "migrate-1-10"])
    10
    >>> common_prefix_length([["apps", "web"], ["apps"]])
    1
    """
    length = 0
    for first, *others in zip(*sequences, strict=False):
        if any(item != first for item in others):
            break
        length += 1
    return length
