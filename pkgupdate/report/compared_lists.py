"""Describe the changes that only the resources show: rules, flags and privileged containers."""

from collections import defaultdict
from collections.abc import Callable, Collection, Sequence
from functools import partial
from typing import TYPE_CHECKING, Final

from pkgupdate.document.values import MISSING, MaybeValue, key_text
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.report.brief import (
    ADDED,
    CHANGED,
    DELETED,
    Change,
    short_field_name,
    short_kind_and_name,
)
from pkgupdate.report.command_lines import flag_changes, is_clear_by_item
from pkgupdate.report.entries import (
    NOT_DESCRIBED,
    RBAC_KINDS,
    ROLE_RULES,
    Entry,
    Topic,
    adds_file,
    may_add_access,
    whole_list,
)
from pkgupdate.report.permissions import describe_binding, permission_changes
from pkgupdate.report.report import Report
from pkgupdate.report.resource_versions import ResourceVersions
from pkgupdate.secrets.printable import printable

if TYPE_CHECKING:
    from pkgupdate.report.passed_access import PassedAccess

_PASSED_ACCESS: Final = Change(CHANGED, "takes over the access of a removed role")

type _ReadVersions = Callable[[], tuple[MaybeValue, MaybeValue] | None]


def with_resources_read(entries: list[Entry], report: Report) -> list[Entry]:
    """Return the entries, described by their resources where a single decision would mislead."""
    versions = ResourceVersions(report)
    return _with_new_access(_with_lists_compared(entries, versions), versions, report)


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
        describe = _describe_rules if path == ROLE_RULES else _describe_flags
        if described := describe(
            members, partial(versions.field_versions, members[0].decision, path)
        ):
            topic, change = described
            for position in group:
                if not _is_image_item(entries[position]):
                    compared[position] = entries[position]._replace(topic=topic, change=change)
        if container := _one_of_several_containers(members[0].decision, path, versions):
            for position in group:
                compared[position] = _in_container(compared[position], container)
    return compared


def _one_of_several_containers(decision: Decision, path: Path, versions: ResourceVersions) -> str:
    """Name the container of a command line, unless the workload's name implies it."""
    if len(path) < 3 or not isinstance(path[-2], Keyed):
        return ""
    _, containers = versions.field_versions(decision, path[:-2]) or (MISSING, MISSING)
    if path[-3] == "containers" and isinstance(containers, list) and len(containers) == 1:
        return ""
    name, _, _ = short_field_name(decision._replace(path=path, names=())).rpartition(" ")
    return name


def _in_container(entry: Entry, container: str) -> Entry:
    if entry.change is NOT_DESCRIBED:
        return entry
    lines = tuple(line._replace(container=container) for line in entry.change.lines)
    return entry._replace(change=entry.change._replace(container=container, lines=lines))


def _describe_rules(entries: Sequence[Entry], read: _ReadVersions) -> tuple[Topic, Change] | None:
    versions = read()
    grants = permission_changes(*versions) if versions else None
    if grants is None:
        return None
    if not grants:
        return Topic.ROUTINE, Change(CHANGED, "rules regrouped; same permissions", is_shared=True)
    return Topic.PERMISSIONS, Change(CHANGED, "rules", grants=grants, is_shared=True)


def _describe_flags(entries: Sequence[Entry], read: _ReadVersions) -> tuple[Topic, Change] | None:
    """Name the flags that go and come, unless the entries already do."""
    images = {str(e.decision.local): str(e.decision.result) for e in entries if _is_image_item(e)}
    entries = [entry for entry in entries if not _is_image_item(entry)]
    if not entries:
        return None
    decisions = [entry.decision for entry in entries]
    whole = decisions[0]
    if isinstance(whole.path[-1], str):  # the list is added, removed or replaced as one value
        old, new = ([] if side is MISSING else side for side in (whole.local, whole.result))
    else:
        whole = whole._replace(path=whole.path[:-1])
        old, new = read() or (MISSING, MISSING)
    if not (isinstance(old, list) and isinstance(new, list)):
        return None
    if whole is not decisions[0] and is_clear_by_item(decisions, old, new):
        return None
    field = short_field_name(whole)
    old = [images.get(item, item) if isinstance(item, str) else item for item in old]
    if not (lines := flag_changes(field, old, new)):
        return None
    change = Change(CHANGED, field, lines=lines, is_shared=True)
    topics = {entry.topic for entry in entries}
    if len(topics) == 1 and Topic.REMOVED_SETTINGS not in topics:
        return entries[0].topic, change
    if all(line.sign == DELETED for line in lines):
        return Topic.REMOVED_SETTINGS, change
    return Topic.EXPOSURE if Topic.EXPOSURE in topics else Topic.SETTINGS, change


def _is_image_item(entry: Entry) -> bool:
    """The image in a flag is listed among the images instead."""
    return entry.topic is Topic.VERSIONS


def _with_new_access(
    entries: list[Entry], versions: ResourceVersions, report: Report
) -> list[Entry]:
    """Add what new roles, bindings and workloads allow, also those in new files."""
    added = {
        position: _added_resources(entry, versions)
        for position, entry in enumerate(entries)
        if may_add_access(entry)
    }
    new_names = {short_kind_and_name(d.resource) for its in added.values() for d in its}
    passed = _passed_access(entries, report) if any(k in RBAC_KINDS for k, _ in new_names) else None
    described = list(entries)
    for position, decisions in added.items():
        grants: list[Change] = []
        has_rbac, passes_access = False, False
        for decision in decisions:
            if parse_resource_id(decision.resource).kind not in RBAC_KINDS:
                grants += _privileged_containers(decision, versions)
                continue
            access = _access(decision, versions, new_names)
            gained = passed.new_part(decision.file, decision.resource, access) if passed else access
            grants += gained
            has_rbac, passes_access = True, passes_access or gained != access
        if passes_access:
            grants.append(_PASSED_ACCESS)
        entry = entries[position]
        change = entry.change._replace(grants=tuple(grants), has_rbac=has_rbac and adds_file(entry))
        described[position] = entry._replace(change=change)
    return described


def _passed_access(entries: Sequence[Entry], report: Report) -> PassedAccess | None:
    """Access can only pass to a new role if something goes."""
    if not any(entry.topic is Topic.REMOVED for entry in entries):
        return None
    from pkgupdate.report.passed_access import PassedAccess

    return PassedAccess([change.as_stored for change in report.changes])


def _added_resources(entry: Entry, versions: ResourceVersions) -> list[Decision]:
    """A new file that needs no merge comments is one decision, whatever resources it has."""
    decision = entry.decision
    resources = versions.resources_in(decision.file) if adds_file(entry) else [decision.resource]
    return [decision._replace(resource=name) for name in resources]


def _privileged_containers(added: Decision, versions: ResourceVersions) -> list[Change]:
    names = versions.privileged_containers(added)
    return [Change(ADDED, printable(f"privileged container {name}")) for name in names]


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
