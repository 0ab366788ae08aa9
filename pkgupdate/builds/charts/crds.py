"""Judge the CRDs of a forked chart by what its deployer does with the folder `crds/`.

the update                           Argo CD    Helm and Flux
moves a CRD from `templates/` there  keeps it   delete it, unless it had the policy `keep`
changes a schema there               applies it leave it, unless Flux has `CreateReplace`
adds a CRD there                     applies it Flux creates it, unless it has `Skip`

Source: `pkg/action/upgrade.go` of Helm, and `internal/action/crds.go` of helm-controller.
"""

import re
from collections.abc import Callable, Iterator, Sequence
from typing import Any, Final

from pkgupdate.builds.charts.copy import ChartCopy
from pkgupdate.builds.charts.paths import is_in_crds_folder
from pkgupdate.builds.charts.render import Render
from pkgupdate.builds.charts.users import ChartUser
from pkgupdate.builds.search.team_files import TeamFiles
from pkgupdate.builds.usage import outermost_charts
from pkgupdate.merge.resource_id import CRD_KIND
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.sources import is_below
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import relative_path
from pkgupdate.references.index import Manifest
from pkgupdate.sources.helm_hooks import UPGRADE_EVENTS, hook_events, is_kept_on_removal
from pkgupdate.util.regex import regex

CRD_NOT_UPGRADED: Final = "crd-not-upgraded"
_REPLACES: Final = "CreateReplace"
_KEEP_FIRST: Final = (
    "Before you deploy, annotate the CRD in the cluster with `helm.sh/resource-policy: keep`."
)
_READS_CRD_FILES: Final = regex(r'\.Files\.\w+\s[^}]*"[^"]*crds')
_DOCUMENTATION: Final = ("description", "title", "example", "externalDocs")
_SETS: Final = ("required", "enum")
_VERSION_FIELDS: Final = ("served", "storage", "subresources", "selectableFields")


def deleted_crds(render: Render) -> Iterator[MergeWarning]:
    """Report the CRDs that leave the release, although the chart still has them."""
    if all(user.sync for user in render.users):
        return
    old_templates, _ = _crds_by_name(render.before, render.chart)
    new_templates, in_folder = _crds_by_name(render.after, render.chart)
    for name, old in old_templates.items():
        is_moved = name in in_folder and name not in new_templates
        if is_moved and not (is_kept_on_removal(old) or hook_events(old.text)):
            message = (
                f"it moves from `templates/` to `crds/`, so the upgrade of {render.name} deletes "
                "it, with all its resources"
            )
            new = in_folder[name]
            yield MergeWarning("destructive-removal", new.file, new.id, (), message, _KEEP_FIRST)


def outdated_crds(
    render: Render,
    chart: ChartCopy,
    all_users: Sequence[ChartUser],
    is_deployed_apart: Callable[[Manifest], bool],
) -> Iterator[MergeWarning]:
    """Report the CRDs of which the cluster keeps an earlier schema, or none."""
    replacing = (user for user in all_users if user.crd_upgrade == _REPLACES or _syncs_crds(user))
    updated_clusters = {user.cluster for user in replacing}
    users = [u for u in render.users if u.crd_upgrade and u.cluster not in updated_clusters]
    if not users:
        return
    old_templates, old_in_folder = _crds_by_name(render.before, render.chart)
    new_templates, in_folder = _crds_by_name(render.after, render.chart)
    hooks = [hook for hook in render.after if hook_events(hook.text) & UPGRADE_EVENTS]
    for name, new in in_folder.items():
        if old := old_in_folder.get(name) or old_templates.get(name):
            is_changed = old.text != new.text and served_schemas(old) != served_schemas(new)
            missing_it = users if is_changed else []
        else:
            missing_it = [user for user in users if user.crd_upgrade == "Skip"]
        if not missing_it or name in new_templates:
            continue
        if not (any(_holds(hook, new, chart) for hook in hooks) or is_deployed_apart(new)):
            change = "its schema changes" if old else "it is new"
            message = f"{change}, but {missing_it[0].title} does not apply `crds/` in an upgrade"
            yield MergeWarning(CRD_NOT_UPGRADED, new.file, new.id, (), message)


def _syncs_crds(user: ChartUser) -> bool:
    return user.sync is not None and user.release.has_crds


def _crds_by_name(
    resources: Sequence[Manifest], chart: str
) -> tuple[dict[str, Manifest], dict[str, Manifest]]:
    """Return those of the templates, and those of `crds/`."""
    of_templates, in_folder = {}, {}
    for crd in (resource for resource in resources if resource.kind == CRD_KIND):
        if is_in_crds_folder(relative_path(crd.file, chart)):
            in_folder[crd.name] = crd
        else:
            of_templates[crd.name] = crd
    return of_templates, in_folder


def _holds(hook: Manifest, crd: Manifest, chart: ChartCopy) -> bool:
    """A hook may hold the files compressed, and so without the name."""
    template = chart.templates.get(relative_path(hook.file, chart.folder), "")
    return crd.name in hook.text or bool(_READS_CRD_FILES.search(template))


def has_own_definition(files: TeamFiles, crd: Manifest) -> bool:
    """Return whether the repository defines a CRD elsewhere too, as a chart of CRDs does."""
    name_line = re.compile(rf"""(?m)^\s+name: ["']?{re.escape(crd.name)}["']?\s*$""")
    charts = outermost_charts(files.paths)
    for path, text in files.yaml_texts():
        if f"kind: {CRD_KIND}" not in text or not name_line.search(text):
            continue
        around = (chart for chart in charts if is_below(path, chart))
        is_as_stale = any(is_in_crds_folder(relative_path(path, chart)) for chart in around)
        if not (is_as_stale or files.is_from_upstream(path) or path == crd.file):
            return True
    return False


def served_schemas(crd: Manifest) -> dict[str, Any]:
    """Return what decides which resources the cluster accepts, and what it stores of them."""
    versions = {"": _essentials(value_at_path(crd.data, "spec.validation"))}
    for version in field_values(crd.data, "spec.versions.*"):
        settings = [value_at_path(version, field) or None for field in _VERSION_FIELDS]
        schema = _essentials(value_at_path(version, "schema"))
        versions[str(value_at_path(version, "name"))] = settings, schema
    return versions


def _essentials(schema: Any) -> Any:
    """A field may itself be called `description`, so the keys of `properties` all count."""
    if isinstance(schema, list):
        return [_essentials(item) for item in schema]
    if not isinstance(schema, dict):
        return schema
    essentials: dict[str, Any] = {}
    for key, value in schema.items():
        if key in _DOCUMENTATION or (key, value) == ("x-kubernetes-list-type", "atomic"):
            continue  # a list is atomic by default
        if key == "properties" and isinstance(value, dict):
            essentials[key] = {name: _essentials(field) for name, field in value.items()}
        elif key in _SETS and isinstance(value, list):
            essentials[key] = sorted(value, key=str)
        else:
            essentials[key] = value if key == "default" else _essentials(value)
    return essentials
