"""Find the resources in which Git's clean line merge has put an edit that belongs elsewhere.

If one branch reorders similar Deployments or containers, or adds one, a diff may match the lines
of one with those of another. The other branch's edit then stays on its line, in the wrong one.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Hashable, Iterator

from pkgupdate.document.document import Document
from pkgupdate.document.values import Value, key_text
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import to_hashable
from pkgupdate.package.model.identity import parse_identity


def count_misplaced(by_lines: list[Document], by_fields: Sides[list[Document]]) -> int:
    """Count the resources that merge without a collision, but differ in Git's result.

    by_fields: the base, and the structural merge with each side winning.
    """
    result = _by_resource(by_lines)
    original, one_wins, other_wins = map(_by_resource, by_fields)
    count = 0
    for resource, before in original.items():
        merged = _without_order(one_wins[resource])
        is_settled = merged == _without_order(other_wins[resource])
        # Fields that are gone may have moved, and then only Git can take an edit along.
        lost_fields = Counter(_field_paths(before)) - Counter(_field_paths(one_wins[resource]))
        if is_settled and not lost_fields and merged != _without_order(result[resource]):
            count += 1
    return count


def _by_resource(documents: list[Document]) -> defaultdict[Hashable, list[Value]]:
    """Documents that are not resources share one entry."""
    values: defaultdict[Hashable, list[Value]] = defaultdict(list)
    for document in documents:
        values[parse_identity(document.data)].append(document.data)
    return values


def _field_paths(value: Value, parent: tuple[str, ...] = ()) -> Iterator[tuple[str, ...]]:
    """Yield the keys that lead to each field, without the positions in lists."""
    if isinstance(value, dict):
        for key, part in value.items():
            path = (*parent, key_text(key))
            yield path
            yield from _field_paths(part, path)
    elif isinstance(value, list):
        for item in value:
            yield from _field_paths(item, parent)


def _without_order(value: Value) -> Hashable:
    """Where both branches added list items or lines, Git's order is as good as ours."""
    if isinstance(value, dict):
        return frozenset((key, _without_order(part)) for key, part in value.items())
    if isinstance(value, list):
        return frozenset(map(_without_order, value))
    if isinstance(value, str):
        return frozenset(map(str.strip, value.splitlines()))
    return to_hashable(value)
