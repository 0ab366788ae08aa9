"""Order names so that a shortened list keeps those that the reader decides on."""

from collections.abc import Iterable
from functools import cache

from pkgupdate import profiles
from pkgupdate.util.regex import regex

_WORD = regex(r"[\w-]+")


def importance_rank(text: str) -> tuple[bool, bool]:
    """Return a sort key that puts a text about an image first, then one about a workload."""
    words = set(_WORD.findall(text))
    return words.isdisjoint(("image", "images")), words.isdisjoint(_workload_kinds())


def important_first(names: Iterable[str]) -> list[str]:
    """Move images and workloads to the front, and otherwise keep the order."""
    return sorted(names, key=importance_rank)


def is_workload(kind: str) -> bool:
    """Return whether resources of a kind run pods."""
    return kind in _workload_kinds()


@cache
def _workload_kinds() -> frozenset[str]:
    rows = profiles.rows("verdict", "structural_addition")
    return frozenset(kind for row in rows if row["is"] == "workload" for kind in row["kinds"])
