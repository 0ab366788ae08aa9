"""Describe the changes that only the resources show: a role's rules, and a rewritten command."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Sequence
from functools import partial
from itertools import chain
from typing import Final, TypeAlias

from pkgupdate.document.values import MISSING, MaybeValue, key_text
from pkgupdate.field_paths import Path
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.report.brief import (
    CHANGED,
    DELETED,
    Change,
    short_field_name,
    short_kind_and_name,
    value_text,
)
from pkgupdate.report.entries import (
    RBAC_KINDS,
    ROLE_RULES,
    Entry,
    Topic,
    adds_file,
    may_add_rbac,
    whole_list,
)
from pkgupdate.report.permissions import describe_binding, permission_changes
from pkgupdate.report.report import Report
from pkgupdate.report.resource_versions import ResourceVersions

_MIN_REWRITTEN: Final = 3

_ReadVersions: TypeAlias = "Callable[[], tuple[MaybeValue, MaybeValue] | None]"


def with_resources_read(entries: list[Entry], report: Report) -> list[Entry]:
    """Return the entries, described by their resources where a single decision would mislead."""
    versions = ResourceVersions(report)
    return _with_new_access(_with_lists_compared(entries, versions), versions)


def _with_lists_compared(entries: list[Entry], versions: ResourceVersions) -> list[Entry]:
    """Describe the lists whose single items would mislead, each with one shared change."""
    positions: dict[tuple[str, str, Path], list[int]] = defaultdict(list)
    for position, entry in enumerate(entries):
        if path := whole_list(entry):
            positions[entry.decision.file, entry.resource_id, path].append(position)
    compared = list(entries)
    for (_, _, path), group in positions.items():
        members = [entries[position] for position in group]
        if any(member.decision.is_secret for member in members):
            continue
        describe = _describe_rules if path == ROLE_RULES else _describe_rewrite
        if described := describe(
            members, partial(versions.field_versions, members[0].decision, path)
        ):
            topic, change = described
            for position in group:
                compared[position] = entries[position]._replace(topic=topic, change=change)
    return compared


def _describe_rules(entries: Sequence[Entry], read: _ReadVersions) -> tuple[Topic, Change] | None:
    versions = read()
    grants = permission_changes(*versions) if versions else None
    if grants is None:
        return None
    if entries[0].topic is Topic.ADDED:
        return Topic.ADDED, entries[0].change._replace(grants=grants)
    if not grants:
        return Topic.ROUTINE, Change(CHANGED, "rules regrouped; same permissions", is_shared=True)
    return Topic.PERMISSIONS, Change(CHANGED, "rules", grants=grants, is_shared=True)


def _describe_rewrite(entries: Sequence[Entry], read: _ReadVersions) -> tuple[Topic, Change] | None:
    """A list is rewritten if it loses some items, gains others, and keeps fewer than half."""
    removed = sum(entry.change.sign == DELETED for entry in entries)
    if not 0 < removed < len(entries) or len(entries) < _MIN_REWRITTEN:
        return None
    old, new = read() or (None, None)
    if not (isinstance(old, list) and isinstance(new, list)):
        return None
    if 2 * sum(item in new for item in old) >= len(old):
        return None
    first = entries[0].decision
    whole = first._replace(path=first.path[:-1])
    before, after = value_text(whole, old), value_text(whole, new)
    change = Change(CHANGED, short_field_name(whole), before, after, is_shared=True)
    is_exposure = any(entry.topic is Topic.EXPOSURE for entry in entries)
    return Topic.EXPOSURE if is_exposure else Topic.SETTINGS, change


def _with_new_access(entries: list[Entry], versions: ResourceVersions) -> list[Entry]:
    """Add what new bindings allow, and the roles in new files."""
    added = {
        position: _added_rbac(entry, versions)
        for position, entry in enumerate(entries)
        if may_add_rbac(entry)
    }
    new_names = {short_kind_and_name(d.resource) for its in added.values() for d in its}
    described = list(entries)
    for position, decisions in added.items():
        entry = entries[position]
        if decisions and not entry.change.grants:
            grants = chain.from_iterable(_access(d, versions, new_names) for d in decisions)
            change = entry.change._replace(grants=tuple(grants), has_rbac=adds_file(entry))
            described[position] = entry._replace(change=change)
    return described


def _added_rbac(entry: Entry, versions: ResourceVersions) -> list[Decision]:
    """A new file that needs no merge comments is one decision, whatever resources it has."""
    decision = entry.decision
    resources = versions.resources_in(decision.file) if adds_file(entry) else [decision.resource]
    rbac = (name for name in resources if parse_resource_id(name).kind in RBAC_KINDS)
    return [decision._replace(resource=name) for name in rbac]


def _access(
    added: Decision, versions: ResourceVersions, new_names: Collection[tuple[str, str]]
) -> tuple[Change, ...]:
    """A binding of a new role is not described, since that role's permissions are."""

    def read(field: str) -> MaybeValue:
        _, new = versions.field_versions(added, (field,)) or (MISSING, MISSING)
        return new

    role = read("roleRef")
    if not isinstance(role, dict):
        return permission_changes(MISSING, read("rules")) or ()
    if (key_text(role.get("kind", "")), key_text(role.get("name", ""))) in new_names:
        return ()
    binding = describe_binding(role, read("subjects"))
    return (binding,) if binding else ()
