"""Decide which resources leave a namespace that the cluster shares, such as `kube-system`.

A Role, a RoleBinding or a selector only works in the namespace of its target. If the target
certainly belongs to the cluster, the resource stays. If it is merely missing from the package, the
resource moves, and that is worth a warning.
"""

from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from typing import Any, NamedTuple

from pkgupdate import profiles
from pkgupdate.profiles import Row
from pkgupdate.references.fields import evaluate_condition, field_values, find_fields, value_at_path
from pkgupdate.references.index import Labels, Manifest, labels_at_path


class OwnResources(NamedTuple):
    """What one version of a package has in the shared namespaces that move.

    moving, staying: the kind and name of each resource.
    accounts: the service accounts of its pods.
    selectable: the labels of each `Pod` and of each `Service` that moves.
    """

    moving: frozenset[tuple[str, str]] = frozenset()
    staying: frozenset[tuple[str, str]] = frozenset()
    accounts: frozenset[str] = frozenset()
    selectable: frozenset[tuple[str, Labels]] = frozenset()

    def has_name(self, name: str) -> bool:
        """Return whether a reference of unknown kind may mean something that moves."""
        return name in self.accounts or any(name == own for _, own in self.moving)

    def has_selected(self, kind: str, selector: Labels) -> bool:
        """Return whether a resource of this kind selects something that moves."""
        row = _selector_row(kind)
        targets = (labels for to, labels in self.selectable if not row or to == row["to"])
        return not selector or any(selector <= labels for labels in targets)


class OutsideTarget(NamedTuple):
    """Something that a resource needs in its namespace, and that does not move with the package.

    is_certain: the resource serves nothing but the cluster's own objects.
    """

    description: str
    is_certain: bool


def may_stay(kind: str) -> bool:
    """Return whether a rule can leave a resource of this kind in a shared namespace."""
    return kind in ("Role", "RoleBinding") or _selector_row(kind) is not None


def own_resources(resources: Sequence[Manifest]) -> OwnResources:
    """Sort the resources of the shared namespaces into those that move and those that stay."""
    pods = [pod for resource in resources for pod in _pods(resource)]
    accounts = (str(value_at_path(pod, "spec.serviceAccountName") or "default") for pod in pods)
    pod_labels = frozenset(("Pod", _labels(pod)) for pod in pods)
    everything = frozenset((resource.kind, resource.name) for resource in resources)
    services = [resource for resource in resources if resource.kind == "Service"]
    own = OwnResources(accounts=frozenset(accounts))
    # A binding follows its Role and a monitor its Service, so the second round decides those.
    for _ in range(3):
        moving = everything - own.staying
        service_labels = {(s.kind, _labels(s.data)) for s in services if (s.kind, s.name) in moving}
        own = own._replace(moving=moving, selectable=pod_labels | service_labels)
        staying = frozenset((r.kind, r.name) for r in resources if _stays(r, own, services))
        if staying <= own.staying:
            break
        own = own._replace(staying=own.staying | staying)
    return own


def _stays(resource: Manifest, own: OwnResources, services: Sequence[Manifest]) -> bool:
    target = outside_target(resource, own)
    if target and not target.is_certain and resource.kind == "ServiceMonitor":
        # The package has the Service, but that stays.
        return any(_selector(resource) <= _labels(service.data) for service in services)
    return bool(target and target.is_certain)


def outside_target(resource: Manifest, own: OwnResources) -> OutsideTarget | None:
    """Return what a resource would lose if it moved."""
    if resource.kind == "RoleBinding":
        kind, name = (value_at_path(resource.data, f"roleRef.{key}") for key in ("kind", "name"))
        is_outside = kind == "Role" and (kind, str(name)) not in own.moving
        return OutsideTarget(f"binds the Role `{name}`", is_certain=True) if is_outside else None
    if resource.kind == "Role":
        return _outside_target_of_role(field_values(resource.data, "rules.*"), own)
    selector = _selector(resource)
    if own.has_selected(resource.kind, selector):
        return None
    terms = sorted(f"{key}={value}" for key, value in selector)
    is_certain = any(term in profiles.names("customize", "cluster_label") for term in terms)
    return OutsideTarget(f"selects `{','.join(terms)}`", is_certain)


def cluster_reader(resource: Manifest, package: Sequence[Manifest]) -> str:
    """Return what reads a resource in its shared namespace; empty if the package itself does."""
    for row in profiles.rows("customize", "cluster_input"):
        is_named = any(fnmatchcase(resource.name, pattern) for pattern in row["names"])
        if is_named and resource.kind in row["kinds"]:
            # The package may be CoreDNS, which then moves together with its configuration.
            specs = [pod["spec"] for other in package for pod in _pods(other)]
            used = field_values(specs, "**.configMap.name", "**.configMapRef.name")
            return "" if resource.name in used else str(row["reader"])
    return ""


def _outside_target_of_role(rules: Sequence[Any], own: OwnResources) -> OutsideTarget | None:
    known = profiles.names("customize", "cluster_object")
    # A controller creates its own lock or status ConfigMap, wherever it runs.
    creatable = {
        plural
        for rule in rules
        if {"create", "*"} & set(_strings(rule, "verbs")) and not _strings(rule, "resourceNames")
        for plural in _strings(rule, "resources")
    }
    named = [
        (plural, name)
        for rule in rules
        if "use" not in _strings(rule, "verbs")  # a pod security policy has no namespace
        for plural in _strings(rule, "resources")
        for name in _strings(rule, "resourceNames")
    ]
    outside = [
        f"{plural}/{name}"
        for plural, name in named
        if not _has_object(own, plural, name)
        if f"{plural}/{name}" in known or plural not in creatable
    ]
    if not outside:
        return None
    has_only_names = all(_strings(rule, "resourceNames") for rule in rules)
    is_certain = has_only_names and len(outside) == len(named) and all(o in known for o in outside)
    return OutsideTarget(f"grants access to `{', '.join(dict.fromkeys(outside))}`", is_certain)


def _has_object(own: OwnResources, plural: str, name: str) -> bool:
    """Without its last letter, a kind starts its plural: NetworkPolicy, networkpolicies."""
    kinds = (kind for kind, own_name in own.moving if own_name == name)
    return any(plural == "*" or plural.startswith(kind.lower()[:-1]) for kind in kinds)


def _selector_row(kind: str) -> Row | None:
    return next((r for r in profiles.rows("customize", "selector") if kind in r["kinds"]), None)


def _selector(resource: Manifest) -> Labels:
    """Return the labels that a resource selects in its own namespace."""
    row = _selector_row(resource.kind)
    if row and all(evaluate_condition(resource.data, test) for test in row.get("when", ())):
        return labels_at_path(resource.data, row["at"])
    return frozenset()


def _pods(resource: Manifest) -> Iterator[Any]:
    if "containers" in resource.text and not resource.holds_arbitrary_data:
        values = (value for _, value in find_fields(resource.data, "**"))
        yield from (value for value in values if value_at_path(value, "spec.containers"))


def _labels(data: Any) -> Labels:
    return labels_at_path(data, "metadata.labels")


def _strings(rule: Any, key: str) -> list[str]:
    return [str(value) for value in field_values(rule, f"{key}.*")]
