"""Describe a change to an RBAC rule by the verbs, resources and API groups that it concerns."""

from collections import defaultdict
from collections.abc import Iterator, Sequence

from pkgupdate.document.values import Value
from pkgupdate.merge.decisions import Decision, DecisionKey, Kind, Subject
from pkgupdate.merge.resource_id import parse_resource_id


def edits_by_rbac_rule(decisions: Sequence[Decision]) -> dict[tuple[str, str, int], list[Decision]]:
    """Group the applied edits inside RBAC rules by file, resource and the rule's local index."""
    edits = defaultdict(list)
    for d in decisions:
        is_edit = d.kind is Kind.APPLIED or (d.kind is Kind.COLLISION and d.result != d.local)
        is_role = parse_resource_id(d.resource).kind.endswith("Role")
        if is_edit and d.subject is Subject.VALUE and is_role:
            match d.path:
                case ("rules", int(index), _, *_):
                    edits[d.file, d.resource, index].append(d)
    return edits


def changed_grants(
    rule: dict[Value, Value], edits: Sequence[Decision]
) -> Iterator[tuple[DecisionKey, Value]]:
    """Yield the part of a local rule that each added or removed list item allows.

    An empty list of names allows every name, so a rule with an empty list is left undescribed.
    """
    after = {field: [*items] for field, items in rule.items() if isinstance(items, list)}
    if any(len(d.path) != 4 or d.path[2] not in after for d in edits):
        return
    for d in edits:
        items = after[str(d.path[2])]
        items[:] = [item for item in items if item != d.local]
        items += [d.result] if isinstance(d.result, str) else []
    if not all(after.values()) or not all(rule.values()):
        return
    for d in edits:
        if isinstance(d.result, str) and not isinstance(d.local, str):
            yield d.key, {**after, str(d.path[2]): [d.result]}
        elif isinstance(d.local, str) and not isinstance(d.result, str):
            yield d.key, {**rule, str(d.path[2]): [d.local]}
