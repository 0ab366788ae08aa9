"""Heuristic: recognize a list whose `id` is only a serial number, which a generator reassigns.

Grafonnet numbers the panels of a dashboard by position. When kube-prometheus inserts a panel, each
later one gets the `id` of its successor, and an edit that followed the `id` would change panels.

    before                after                          renumbered?
    1 Memory              1 Cache, 2 Memory              yes
    1 Cache, 2 Memory     1 Memory                       yes
    5 Memory, 2 Cache     2 Memory, 4 Cache              yes: a generator replaced an editor
    1 Memory              1 Memory in use, 2 Cache       no: no item has changed its number
    1 Memory, 2 Cache     7 Memory, 2 Cache              no: no number has changed its item
    1 Sent, 2 Received    1 Received, 2 Sent             no, if the queries stay with the numbers
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Mapping, Sequence, Set
from operator import methodcaller

from pkgupdate.document.values import Typed
from pkgupdate.matching.engine import Matcher
from pkgupdate.merge.match.item_names import profile

type _Fields = Mapping[str, Set[Hashable]]
"""The scalars of an item, by field."""


def renumbered_fields(old: Sequence[_Fields], new: Sequence[_Fields]) -> set[str]:
    """Return the serial fields in which a number has passed from one item to another."""
    return {field for field in profile("serial") if _is_renumbered(field, old, new)}


def _is_renumbered(field: str, old: Sequence[_Fields], new: Sequence[_Fields]) -> bool:
    old_holders, new_holders = _by_number(field, old), _by_number(field, new)
    if not old_holders or not new_holders:
        return False
    versions = [*old_holders.values()], [*new_holders.values()]
    labels = [methodcaller("get", label) for label in profile("label") if label != field]
    same_label = [pair for label in labels for pair in _only_pairs(label, *versions)]
    confirmed = {before[field] for before, after in same_label if before[field] == after[field]}
    for before, after in (*same_label, *_only_pairs(_content, *versions)):
        numbers = {before[field], after[field]}
        if len(numbers) == 1 or numbers & confirmed:
            continue
        shared = _count_shared(before, after)
        for number in numbers & old_holders.keys() & new_holders.keys():
            if _count_shared(old_holders[number], new_holders[number]) <= shared:
                return True
    return False


def _by_number(field: str, items: Sequence[_Fields]) -> dict[Set[Hashable], _Fields]:
    numbered = (item for item in items if field in item)
    return {item[field]: item for item in numbered if _are_numbers(item[field])}


def _only_pairs(
    key: Callable[[_Fields], Hashable], old: Sequence[_Fields], new: Sequence[_Fields]
) -> list[tuple[_Fields, _Fields]]:
    """Return the pairs of items that alone have some value."""
    positions = Matcher(range(len(old)), range(len(new)))
    pairs = positions.propose_pairs_by_key(
        lambda x: key(old[x]) or None, lambda y: key(new[y]) or None
    )
    return [(old[x], new[y]) for x, y in pairs]


def _count_shared(one: _Fields, other: _Fields) -> int:
    return len(_content(one) & _content(other))


def _content(item: _Fields) -> frozenset[Hashable]:
    """Leave out the labels, which may be swapped, and numbers, which often follow the position."""
    content: set[Hashable] = set()
    for field, parts in item.items():
        if field not in profile("label") and not _are_numbers(parts):
            content.update((field, part) for part in parts)
    return frozenset(content)


def _are_numbers(parts: Set[Hashable]) -> bool:
    return all(isinstance(part, Typed) and part.tag == "int" for part in parts)
