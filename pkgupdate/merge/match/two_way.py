"""Match the items of two versions of a list, with the passes that the merge uses.

Builds, checks and writers all ask "where is this item now?". They must get the merge's answer.
"""

from collections.abc import Hashable, Sequence
from typing import Any

from pkgupdate.document.template_tags import count_tags
from pkgupdate.document.values import Value, from_plain
from pkgupdate.merge.match.item_names import key_by_merge_keys, key_by_name
from pkgupdate.merge.match.lists import (
    KEY_PASSES,
    RENAME_PASSES,
    follow_names_and_ports,
    join_matching_rows,
    match_by_key,
)
from pkgupdate.merge.match.positional import REPLACED, match_items
from pkgupdate.merge.match.rows import UPSTREAM, Items, ListMatching
from pkgupdate.merge.sides import Sides
from pkgupdate.schema import ListRule


def match_positions(
    old: list[Value], new: list[Value], rule: ListRule | None = None
) -> dict[int, int]:
    """Map each old position to the item's new one. `rule` has the schema's merge keys, if any."""
    # The old list stands in for an unedited local side.
    items = Sides(old, new, old)
    return _positions(_match_keyed(items, rule) or _match_unkeyed(items))


def match_plain_positions(
    old: Sequence[Any], new: Sequence[Any], rule: ListRule | None = None
) -> dict[int, int]:
    """Like `match_positions`, for plain Python data."""
    return match_positions(list(map(from_plain, old)), list(map(from_plain, new)), rule)


def match_template_positions(old: list[Value], new: list[Value]) -> dict[int, int]:
    """Like `match_positions`, for the list of a template before and after a merge.

    Items with the same tags match. An item that only took another one's place does not: it would
    inherit the `{% if %}` around the removed item.
    """
    items = Sides(old, new, old)
    if by_name := match_by_key(items, key_by_name):
        return _positions(by_name)
    matching = match_items(items, names=items.map(_tags_by_position))
    positions = {}
    for before, after in _positions(matching).items():
        evidence = matching.evidence[UPSTREAM, after]
        # Branches of a condition repeat a name, and similarity cannot distinguish those items.
        is_unnamed_map = isinstance(old[before], dict) and key_by_name(old[before]) is None
        if evidence.basis != "heuristic" or (is_unnamed_map and evidence.name != REPLACED.name):
            positions[before] = after
    return positions


def _tags_by_position(items: list[Value]) -> dict[int, Hashable]:
    tags: dict[int, Hashable] = {}
    for position, item in enumerate(items):
        if item_tags := count_tags(item):
            tags[position] = key_by_name(item) or tuple(item_tags)
    return tags


def _match_keyed(items: Items, rule: ListRule | None) -> ListMatching | None:
    """Match by merge key, else by name. Return None if a key is missing or repeated."""
    if rule and rule.kind == "map" and (matching := match_by_key(items, key_by_merge_keys(rule))):
        matching = follow_names_and_ports(matching, items, rule)
        return join_matching_rows(matching, items, RENAME_PASSES, keys=rule.keys)
    if matching := match_by_key(items, key_by_name):
        return join_matching_rows(matching, items, (*RENAME_PASSES, *KEY_PASSES), keys=["name"])
    return None


def _match_unkeyed(items: Items) -> ListMatching:
    return join_matching_rows(match_items(items), items, KEY_PASSES)


def _positions(matching: ListMatching) -> dict[int, int]:
    positions = {}
    for row in matching.rows:
        if row.original is not None and row.upstream is not None:
            positions[row.original] = row.upstream
    return positions
