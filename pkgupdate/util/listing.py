"""Shorten a list of names for a message."""

from __future__ import annotations

from collections.abc import Sequence


def abbreviate_names(names: Sequence[str], *, everybody: bool = False, most: int = 2) -> str:
    """Return the first names, and how many more there are. A single one more is named.

    >>> abbreviate_names(["a", "b", "c"]), abbreviate_names(["a", "b", "c", "d"])
    ('a, b, c', 'a, b and 2 more')
    """
    more = len(names) - most
    if everybody or more <= 1:
        return ", ".join(names)
    return f"{', '.join(names[:most])} and {more} more"
