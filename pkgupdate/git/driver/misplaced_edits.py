"""Find the resources in which Git's clean line merge has put an edit that belongs elsewhere.

If one branch reorders similar Deployments or containers, or adds one, a diff may match the lines
of one with those of another. The other branch's edit then stays on its line, in the wrong one.
Only the maps and lists of the merge base are compared with the structural merge:

    in Git's result, one of them                                misplaced?
    has a further entry, or a different value                   yes
    lacks an entry                                              yes
    lacks an entry, but a branch has moved others out of it     no: it may have moved with those
    has its entries in a different order                        no
"""

from collections import defaultdict
from collections.abc import Hashable, Iterator

from pkgupdate.document.document import Document
from pkgupdate.document.values import Value, key_text
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import to_hashable
from pkgupdate.package.model.identity import parse_identity
from pkgupdate.util.lines import plain_lines

type _Path = tuple[str, ...]
type _Entry = tuple[_Path, Hashable]
"""The path of a map or list, and one of its fields or items."""


def count_misplaced(by_lines: list[Document], by_fields: Sides[list[Document]]) -> int:
    """Count the resources that merge without a collision, but differ in Git's result.

    by_fields: the base, and the structural merge with each side winning.
    """
    result = _entries_by_resource(by_lines)
    original, one_wins, other_wins = map(_entries_by_resource, by_fields)
    added = {entry for name in one_wins for _, entry in one_wins[name] - original.get(name, set())}
    count = 0
    for resource, before in original.items():
        merged = one_wins[resource]
        if merged == other_wins[resource]:
            moved_from = {path for path, entry in before - merged if entry in added}
            count += _differs(before, merged, result[resource], moved_from)
    return count


def _differs(
    original: set[_Entry], by_fields: set[_Entry], by_lines: set[_Entry], moved_from: set[_Path]
) -> bool:
    in_base = {path for path, _ in original}
    if any(path in in_base for path, _ in by_lines - by_fields):
        return True
    # A map that the move has emptied is missing from its parent too.
    with_parents = {path[:length] for path in moved_from for length in range(len(path) + 1)}
    intact = in_base - with_parents
    return any(path in intact for path, _ in by_fields - by_lines)


def _entries_by_resource(documents: list[Document]) -> defaultdict[Hashable, set[_Entry]]:
    """Documents that are not resources count as one."""
    entries: defaultdict[Hashable, set[_Entry]] = defaultdict(set)
    for document in documents:
        entries[parse_identity(document.data)].update(_entries(document.data, ()))
    return entries


def _entries(value: Value, path: _Path) -> Iterator[_Entry]:
    if isinstance(value, dict):
        for key, part in value.items():
            if isinstance(part, dict | list):
                yield path, key_text(key)
                yield from _entries(part, (*path, key_text(key)))
            else:
                yield path, (key_text(key), _without_order(part))
    elif isinstance(value, list):
        for item in value:
            if isinstance(item, dict) and isinstance(name := item.get("name"), str):
                yield path, name
                yield from _entries(item, (*path, name))
            else:
                yield path, _without_order(item)


def _without_order(value: Value) -> Hashable:
    """Where both branches added list items or lines, Git's order is as good as ours."""
    if isinstance(value, dict):
        return frozenset((key, _without_order(part)) for key, part in value.items())
    if isinstance(value, list):
        return frozenset(map(_without_order, value))
    if isinstance(value, str):
        return frozenset(map(str.strip, plain_lines(value)))
    return to_hashable(value)
