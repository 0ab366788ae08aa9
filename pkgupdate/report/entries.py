"""An applied change with its topic. `effects.py` decides which topic that is."""

from enum import StrEnum
from typing import Final, NamedTuple

from pkgupdate.field_paths import Foreign, Path
from pkgupdate.merge.decisions import Decision, Subject, list_item_resource
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.references.importance import is_workload
from pkgupdate.report.brief import (
    CHANGED,
    Change,
    Name,
    resource_location,
    summarize_change,
)
from pkgupdate.report.content_summary import ContentSummary
from pkgupdate.report.message import (
    COMMENTS,
)
from pkgupdate.report.report import Item

NOT_DESCRIBED: Final = Change(CHANGED, "")
"""Stands for a routine change until it is listed: comparing long texts is slow."""
_ROLES: Final = tuple(("rbac.authorization.k8s.io", kind) for kind in ("Role", "ClusterRole"))
RBAC_KINDS: Final = {"Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding"}
ROLE_RULES: Final = ("rules",)
_COMMAND_LINES: Final = (("command",), ("args",))


class Topic(StrEnum):
    """The effects of a change, most important first."""

    REMOVED = "Removed"
    REMOVED_SETTINGS = "Removed settings"
    ADDED = "Added"
    CONTAINERS = "Containers"
    VERSIONS = "Images and versions"
    DEPENDENCIES = "Dependencies"
    SETTINGS = "Arguments and settings"
    PERMISSIONS = "Permissions"
    EXPOSURE = "Exposure"
    SCHEDULING = "Scheduling"
    SCHEMAS = "CRDs"
    MOVED = "Renamed or moved"
    RULES = "Prometheus rules"
    OTHER = "Other changes"
    SWITCHED_OFF = "Not rendered"
    CHART_FILES = "Other files"
    SAMPLES = "Samples"
    ROUTINE = "Routine changes"


class Entry(NamedTuple):
    """An applied decision, with the name of its resource. See `described` for routine ones."""

    topic: Topic
    name: Name
    change: Change
    decision: Decision
    summary: ContentSummary | None = None

    @property
    def resource_id(self) -> str:
        """The resource, also if it is an item of a List; empty for other files."""
        return list_item_resource(self.decision.path) or self.decision.resource

    def described(self) -> Entry:
        """Return the entry with its change in words."""
        if self.change is not NOT_DESCRIBED:
            return self
        return self._replace(change=summarize_change(Item(self.decision, "", summary=self.summary)))


def adds_file(entry: Entry) -> bool:
    """Return whether an entry adds a file without naming its resources."""
    return entry.topic is Topic.ADDED and not entry.decision.resource


def may_add_access(entry: Entry) -> bool:
    """Return whether an entry adds a role, a binding, a workload, or a file that may have one."""
    kind = parse_resource_id(entry.decision.resource).kind
    may_grant = kind in RBAC_KINDS or is_workload(kind)
    return adds_file(entry) or (entry.topic is Topic.ADDED and may_grant)


def whole_list(entry: Entry) -> Path:
    """Return the path of a role's rules or of a command line, if the entry changes one."""
    decision = entry.decision
    _, resource, path = resource_location(decision)
    if parse_resource_id(resource)[:2] in _ROLES:
        is_about_rules = path[:1] == ROLE_RULES and decision.subject not in COMMENTS
        return ROLE_RULES if is_about_rules else ()
    if decision.subject is Subject.VALUE and path[-1:] in _COMMAND_LINES:
        return path
    is_item = decision.subject is Subject.VALUE and path[-2:-1] in _COMMAND_LINES
    return path[:-1] if is_item and isinstance(path[-1], int | Foreign) else ()
