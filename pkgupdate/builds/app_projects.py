"""Report a new resource that the AppProject of its Application forbids. It stops every sync.

A project counts only if its file is all that there is to know: no kustomization patches it, no
global project adds to it, and it permits what was deployed before.

Source: `IsGroupKindPermitted` and `IsDestinationPermitted` in `app_project_types.go` of Argo CD.
"""

from collections.abc import Callable, Iterator, Sequence
from fnmatch import fnmatchcase
from typing import Any, NamedTuple

from pkgupdate.builds.charts.findings import shown_finding
from pkgupdate.builds.findings import BuildReport
from pkgupdate.builds.search.team_files import TeamFiles
from pkgupdate.merge.resource_id import CRD_KIND
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.checks.deployers import ARGO_CD
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.verdict.reasons import ReasonName, review_finding


class Sync(NamedTuple):
    """What the Application `name` in `file` applies before and after the update."""

    file: str
    name: str
    before: Sequence[Manifest]
    after: Sequence[Manifest]


def forbidden_resources(
    report: BuildReport, open_files: Callable[[], TeamFiles]
) -> Iterator[MergeWarning]:
    """Yield a reason for each build and render. Paths start at the top of the repository."""
    for render in report.renders:
        for user in (user for user in render.users if user.sync):
            sync = Sync(user.file, user.name, render.before, render.after)
            yield from (shown_finding(r, render) for r in refusals(sync, open_files))
    compared = report.comparisons.outputs if report.comparisons else {}
    outputs = {
        target.folder: (before, after)
        for target, (before, after) in compared.items()
        if _of_new_kind_or_namespace(before.built, after.built)
    }
    if not (outputs and report.users):
        return
    for deployer, _ in report.users.deployers():
        # A deployer that changes nothing has no build of its own.
        output = outputs.get(deployer.folder) or outputs.get(deployer.path)
        if deployer.tool == ARGO_CD and output:
            before, after = output
            name = deployer.name.partition("@")[0].partition("+")[0]
            yield from refusals(Sync(deployer.file, name, before.built, after.built), open_files)


def refusals(sync: Sync, open_files: Callable[[], TeamFiles]) -> Iterator[MergeWarning]:
    """The repository is searched only if the update brings a new kind or namespace."""
    added = _of_new_kind_or_namespace(sync.before, sync.after)
    projects = _projects(sync, open_files()) if added else []
    if not projects or any(_forbidden_part(p, old) for p in projects for old in sync.before):
        return
    for new in added:
        # Each cluster may have its own project of that name.
        parts = [_forbidden_part(project, new) for project in projects]
        if all(parts):
            name = value_at_path(projects[0], "metadata.name")
            message = (
                f"the AppProject `{name}` forbids its {parts[0]}, so `{sync.name}` cannot sync"
            )
            yield review_finding(ReasonName.UNDEPLOYED, message, new.file or sync.file, new.id)


def _of_new_kind_or_namespace(
    before: Sequence[Manifest], after: Sequence[Manifest]
) -> list[Manifest]:
    known = {(old.group, old.kind, old.namespace) for old in before}
    return [new for new in after if (new.group, new.kind, new.namespace) not in known]


def _projects(sync: Sync, files: TeamFiles) -> list[Any]:
    documents = [data for data in files.documents(sync.file) if isinstance(data, dict)]
    named = [data for data in documents if value_at_path(data, "metadata.name") == sync.name]
    # A set gives its Applications names of their own.
    applications = named or [data for data in documents if data.get("kind") == "ApplicationSet"]
    names = field_values(applications, "*.spec.project", "*.spec.template.spec.project")
    if len(set(map(str, names))) != 1 or any(files.documents_with("globalProjects")):
        return []
    projects = []
    for _, data in files.documents_with("AppProject"):
        if value_at_path(data, "kind") == "AppProject":
            if value_at_path(data, "metadata.name") == names[0]:
                projects.append(data)
        elif "AppProject" in str(field_values(data, "patches", "patchesJson6902", "spec.patches")):
            return []
    return projects


def _forbidden_part(project: Any, resource: Manifest) -> str:
    is_cluster_wide = resource.is_cluster_scoped or resource.kind == CRD_KIND
    if is_cluster_wide:
        return "" if _permits_kind(project, "cluster", resource) else "kind"
    # Without a namespace, a custom resource may have either scope.
    may_be_cluster_wide = not resource.namespace and "." in resource.group
    scopes = ("namespace", "cluster") if may_be_cluster_wide else ("namespace",)
    if not any(_permits_kind(project, scope, resource) for scope in scopes):
        return "kind"
    patterns = list(map(str, field_values(project, "spec.destinations.*.namespace")))
    is_plain = bool(patterns) and not any(set(pattern) & set("!{$") for pattern in patterns)
    is_listed = any(fnmatchcase(resource.namespace, pattern) for pattern in patterns)
    return "namespace" if resource.namespace and is_plain and not is_listed else ""


def _permits_kind(project: Any, scope: str, resource: Manifest) -> bool:
    def is_in(entries: Sequence[Any]) -> bool:
        return any(
            fnmatchcase(resource.group, str(value_at_path(entry, "group") or ""))
            and fnmatchcase(resource.kind, str(value_at_path(entry, "kind")))
            and fnmatchcase(resource.name, str(value_at_path(entry, "name") or "*"))
            for entry in entries
        )

    allowed = field_values(project, f"spec.{scope}ResourceWhitelist.*")
    denied = field_values(project, f"spec.{scope}ResourceBlacklist.*")
    allows_all = scope == "namespace" and not allowed
    return (allows_all or is_in(allowed)) and not is_in(denied)
