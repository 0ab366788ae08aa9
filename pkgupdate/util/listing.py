"""Shorten a list of names for a message."""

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


def limit_length(name: str, longest: int = 320) -> str:
    """Keep only the ends of an overlong name. Redact first, since a cut secret is not recognized.

    The default is above the longest name that Kubernetes allows, a label key of 317 characters.

    >>> limit_length("charts[chart=" + "A" * 1000 + "].size", longest=80)
    'charts[chart=AAAAAAA…AAAAAAAAAAAAAA].size'
    """
    if len(name) <= longest:
        return name
    end = longest // 4
    return f"{name[:end]}…{name[-end:]}"


def limit_words(sentence: str) -> str:
    """Limit the length of each name and value that a redacted sentence quotes."""
    return " ".join(map(limit_length, sentence.split(" ")))
