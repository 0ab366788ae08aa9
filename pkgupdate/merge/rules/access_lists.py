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
    # Helm values and operator bundles embed such rules, as in `rbac.extraRules`, so the kind and
    # the start of the path are ignored.
    fields = "".join(f"{segment}.".lower() for segment in node.path if isinstance(segment, str))
    return any(
        f"{path}.{name}.".lower() in fields
        for row in profiles.rows("permissions", "grant")
        for path, names in row["rules"].items()
        if path  # a binding without subjects is valid, and grants nothing
        for name in names
    )
