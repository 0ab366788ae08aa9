"""Describe the changes that only the resources show: a role's rules, and a rewritten command."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Sequence
from functools import partial
from typing import Final, TypeAlias

from pkgupdate.document.values import MaybeValue
from pkgupdate.field_paths import Path
from pkgupdate.report.brief import CHANGED, DELETED, Change, short_field_name, value_text
from pkgupdate.report.entries import RBAC_KINDS, ROLE_RULES, Entry, Topic, adds_file, whole_list
from pkgupdate.report.permissions import permission_changes
from pkgupdate.report.report import Report
from pkgupdate.report.resource_versions import ResourceVersions

_MIN_REWRITTEN: Final = 3

_ReadVersions: TypeAlias = "Callable[[], tuple[MaybeValue, MaybeValue] | None]"


def with_resources_read(entries: list[Entry], report: Report) -> list[Entry]:
    """Return the entries, described by their resources where a single decision would mislead."""
    versions = ResourceVersions(report)
    return _with_rbac_files_marked(_with_lists_compared(entries, versions), versions)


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


def _with_rbac_files_marked(entries: list[Entry], versions: ResourceVersions) -> list[Entry]:
    """A new file that needs no merge comments is one decision, whatever resources it has."""
    marked = []
    for entry in entries:
        if adds_file(entry) and versions.kinds_in(entry.decision.file) & RBAC_KINDS:
            marked.append(entry._replace(change=entry.change._replace(has_rbac=True)))
        else:
            marked.append(entry)
    return marked
