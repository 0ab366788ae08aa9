"""Recognize the lists that limit access.

Emptied, such a list is invalid, like the `resources` of a role, or allows everything, like its
`resourceNames`. So removals by both sides must not empty it without a collision.

    kind             list                          limits access
    IAMPolicy        spec.bindings[].members       yes
    Team             spec.bindings[].members       no: the same path in an unrelated kind
    none (values)    rbac.extraRules[].resources   yes: Helm values embed such rules
    RoleBinding      subjects                      no: without subjects, it grants nothing
"""

from collections.abc import Iterator

from pkgupdate import profiles
from pkgupdate.merge.match.item_names import has_allow_list_name
from pkgupdate.merge.rules.context import Node
from pkgupdate.merge.slots import Slot


def limits_access(node: Node) -> bool:
    """Return whether a list says who may do what."""
    if has_allow_list_name(node.path):
        return True
    path = "".join(f"{segment}.".lower() for segment in node.path if isinstance(segment, str))
    kind = _document_kind(node)
    for grant in profiles.rows("permissions", "grant"):
        for field in _limiting_fields(grant):
            # The start of a longer path is unknown: it may be a List, or a chart's `extraObjects`.
            is_nested = field in path[1:]
            if is_nested or (path.startswith(field) and _may_have_rules(kind, grant)):
                return True
    return False


def _limiting_fields(grant: profiles.Row) -> Iterator[str]:
    """Yield each path, such as `rules.verbs.`, at which an empty list restricts nothing."""
    if "grants_nothing_without" in grant:
        return
    for location, names in grant["rules"].items():
        yield from (f"{location}.{name}.".lower() for name in names)


def _may_have_rules(kind: str | None, grant: profiles.Row) -> bool:
    if kind is None or grant.get("is_embedded"):
        return True
    return kind.endswith(tuple(grant["kinds"]))  # as in MultiNetworkPolicy


def _document_kind(node: Node) -> str | None:
    local = node.sides.local
    data = local.document.data if isinstance(local, Slot) else None
    kind = data.get("kind") if isinstance(data, dict) else None
    return kind if isinstance(kind, str) else None
