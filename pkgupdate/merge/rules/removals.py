"""The rule for lists from which both sides removed items."""

from __future__ import annotations

from pkgupdate import profiles
from pkgupdate.merge.match.item_names import matches_profile_pattern
from pkgupdate.merge.match.rows import ListMatching, list_items
from pkgupdate.merge.rules.context import Node


def removals_empty_access_list(node: Node, matching: ListMatching) -> bool:
    """Return whether only the removals of both sides together empty a list that limits access.

    Empty, such a list is invalid, like the `resources` of a role, or allows everything, like its
    `resourceNames`.
    """
    if any(row.original is None or None not in row for row in matching.rows):
        return False
    return all(map(list_items, node.sides)) and _limits_access(node)


def _limits_access(node: Node) -> bool:
    if matches_profile_pattern("allow_list_pattern", ".".join(map(str, node.path[-2:]))):
        return True
    local = node.record.documents.local
    kind = local.data.get("kind") if local and isinstance(local.data, dict) else None
    fields = [segment for segment in node.path if isinstance(segment, str)]
    return any(
        f"{'.'.join(fields)}.".startswith(f"{path}.{name}.")
        for row in profiles.rows("permissions", "grant")
        if kind in row["kinds"]
        for path, names in row["rules"].items()
        for name in names
    )
