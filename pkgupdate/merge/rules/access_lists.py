"""Recognize the lists that limit access."""

from __future__ import annotations

from pkgupdate import profiles
from pkgupdate.merge.match.item_names import has_allow_list_name
from pkgupdate.merge.rules.context import Node


def limits_access(node: Node) -> bool:
    """Return whether a list says who may do what.

    Empty, such a list is invalid, like the `resources` of a role, or allows everything, like its
    `resourceNames`.
    """
    if has_allow_list_name(node.path):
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
