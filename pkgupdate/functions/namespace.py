"""The function set-namespace. Its versions differ mainly in which RBAC subjects they move."""

from collections.abc import Iterator, Sequence
from typing import Final

from pkgupdate import profiles
from pkgupdate.document.kubernetes_values import map_at_path
from pkgupdate.functions.failures import InvalidConfig, Unsupported
from pkgupdate.functions.selection import is_cluster_scoped, maps_at_path
from pkgupdate.kptfile import PACKAGE_CONTEXT_NAME
from pkgupdate.kptfile.selectors import identifying_fields
from pkgupdate.patch.json_values import Map
from pkgupdate.patch.kubernetes_data import is_local_config
from pkgupdate.profiles import kpt_writes
from pkgupdate.schema.builtin import builtin_types
from pkgupdate.util.regex import regex

_DEPENDS_ON: Final = "config.kubernetes.io/depends-on"
_DEPENDENCY: Final = regex(r"([\w.-]*)/namespaces/([\w.-]*)/([\w.-]*)/([\w.-]*)")
_ORIGIN: Final = kpt_writes.IDENTIFIER.text


def set_namespace_v01(resources: Sequence[Map], config: Map) -> None:
    """Move everything not known to be cluster-scoped, and the subjects named `default`."""
    new = _new_namespace(config)
    for resource in resources:
        if resource["kind"] == "Namespace":
            _ensure_metadata(resource)["name"] = new
        if not is_cluster_scoped(resource):
            _ensure_metadata(resource)["namespace"] = new
        defaults = (s for s in _binding_subjects(resource) if s.get("name") == "default")
        for reference in (*_service_references(resource), *defaults):
            reference["namespace"] = new


def set_namespace_v02(resources: Sequence[Map], config: Map) -> None:
    """Like v0.1, and move the subjects that are ServiceAccounts of the package."""
    set_namespace_v01(resources, config)
    accounts = [identifying_fields(r)["name"] for r in resources if r["kind"] == "ServiceAccount"]
    for resource in resources:
        for subject in _binding_subjects(resource):
            if subject.get("kind") == "ServiceAccount" and subject.get("name") in accounts:
                subject["namespace"] = _new_namespace(config)


def set_namespace_v041(resources: Sequence[Map], config: Map) -> None:
    """Move deployable, namespaced resources and every subject that has a namespace."""
    new = _new_namespace(config, from_context=True)
    if "namespaceMatcher" in _config_arguments(config):
        raise Unsupported("this version ignores namespaceMatcher")
    moved = [r for r in resources if not is_local_config(r) and any(_namespace_fields(r))]
    fields = [field for resource in moved for field in _namespace_fields(resource)]
    old = {str(parent.get(key)) for parent, key in fields}
    for parent, key in fields:
        parent[key] = new
    # This version takes `v1` for the core group, so it misses dependencies on core resources.
    targets = {
        (own["group"] or own["version"], namespace, own["kind"], own["name"])
        for own in map(identifying_fields, moved)
        for namespace in old
    }
    _update_depends_on_namespaces(moved, targets, new)


def set_namespace_v043(resources: Sequence[Map], config: Map) -> None:
    """Move deployable resources, or only those in the namespace that `namespaceMatcher` gives."""
    new = _new_namespace(config, from_context=True)
    only = _config_arguments(config).get("namespaceMatcher")
    deployable = [resource for resource in resources if not is_local_config(resource)]
    _reject_upstream_namespace_use(deployable, has_matcher=bool(only))
    targets = {
        (own["group"], namespace, own["kind"], own["name"])
        for own in map(identifying_fields, filter(_is_namespaced, deployable))
        if (namespace := own["namespace"] or "default") == only or not only
    }
    for resource in deployable:
        # Unlike v0.4.1, these versions look for subjects only in cluster-scoped resources.
        keeps_subjects = resource["kind"] == "RoleBinding" and _is_namespaced(resource)
        for parent, key in _namespace_fields(resource):
            if keeps_subjects and parent is not resource["metadata"]:
                continue
            old = parent.get(key) or "default"
            if not only or old == only:
                parent[key] = new
            elif not parent.get(key):
                parent[key] = old
    _update_depends_on_namespaces(deployable, targets, new)


def _reject_upstream_namespace_use(resources: Sequence[Map], *, has_matcher: bool) -> None:
    """Decline if the real function would decide by the namespaces that resources had upstream."""
    origins = {
        "".join(str(origin).split("|")[2:3])
        for resource in filter(_is_namespaced, resources)
        if (origin := map_at_path(resource, "metadata", "annotations").get(_ORIGIN))
    }
    if len(origins) > 1 or "~C" in origins or (origins and has_matcher):
        raise Unsupported(f"the result depends on {_ORIGIN} annotations")


def _config_arguments(config: Map) -> Map:
    return map_at_path(config, "data") if config["kind"] == "ConfigMap" else config


def _new_namespace(config: Map, *, from_context: bool = False) -> str:
    new = _config_arguments(config).get("namespace")
    if not new and from_context and identifying_fields(config)["name"] == PACKAGE_CONTEXT_NAME:
        new = _config_arguments(config).get("name")
    if not new or not isinstance(new, str):
        raise InvalidConfig("it has no namespace")
    return str(new)  # a plain string, so that `no` gets quotes


def _namespace_fields(resource: Map) -> Iterator[tuple[Map, str]]:
    """Yield the map and key of each namespace that v0.4 replaces."""
    if (resource.get("apiVersion"), resource["kind"]) == ("v1", "Namespace"):
        yield _ensure_metadata(resource), "name"
    elif _is_namespaced(resource):
        yield _ensure_metadata(resource), "namespace"
    yield from ((service, "namespace") for service in _service_references(resource))
    yield from ((s, "namespace") for s in _binding_subjects(resource) if "namespace" in s)


def _update_depends_on_namespaces(
    resources: Sequence[Map], targets: set[tuple[str, str, str, str]], new: str
) -> None:
    for resource in resources:
        annotations = map_at_path(resource, "metadata", "annotations")
        found = _DEPENDENCY.fullmatch(str(annotations.get(_DEPENDS_ON)))
        if found and found.groups() in targets:
            annotations[_DEPENDS_ON] = f"{found[1]}/namespaces/{new}/{found[3]}/{found[4]}"


def _ensure_metadata(resource: Map) -> Map:
    return next(maps_at_path(resource, ["metadata"], create=True), {})


def _binding_subjects(resource: Map) -> Iterator[Map]:
    if resource["kind"] in ("RoleBinding", "ClusterRoleBinding"):
        yield from maps_at_path(resource, ["subjects"])


def _service_references(resource: Map) -> Iterator[Map]:
    for row in profiles.rows("functions", "service"):
        if row["kind"] == resource["kind"]:
            yield from maps_at_path(resource, row["path"].split("/"))


def _is_namespaced(resource: Map) -> bool:
    own = identifying_fields(resource)
    return not is_cluster_scoped(resource) and (
        "namespace" in map_at_path(resource, "metadata")
        or builtin_types().find_newest(own["group"], own["kind"]) is not None
    )
