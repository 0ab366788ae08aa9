"""Report the team's own ports and pods that upstream's NetworkPolicies newly cut off.

    the team has                            the update's policy             warning
    a sidecar's port, in a Service          admits only upstream's ports    yes
    the same, and a policy that admits it   the same                        no: policies add up
    a port that only a probe uses           the same                        no
    a workload of its own                   selects all pods                yes
    a Service's port on an operator's pods  admits only upstream's ports    yes

Only ports are compared, not peers. What upstream closes of its own is upstream's choice.
"""

from collections.abc import Iterator, Sequence
from typing import Any, Final, NamedTuple

from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.network_policies import admits_port, isolates, selects_pod
from pkgupdate.package.model.kustomization import included_resources
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest, PortTarget, ReferenceIndex, labels_at_path

_POLICY: Final = "NetworkPolicy"
_DIRECTIONS: Final = ("ingress", "egress")


class _Port(NamedTuple):
    """A pod's port behind a Service. name: empty if the pod gives it none."""

    number: Any
    name: str
    protocol: str


def blocked_own_traffic(ctx: CheckContext) -> Iterator[Finding]:
    """Report each pod that a policy newly isolates, or else each port that it closes."""
    changed = [m for side in ctx.changed_documents for m in side if _is_policy(m)]
    if not (changed and ctx.customized_files):
        return
    earlier = {pod.owner.id: pod for pod in reversed(_pods(ctx.local))}
    for pod in _pods(ctx.result):
        old_pod = earlier.get(pod.owner.id)
        if old_pod is None:
            continue
        before, after = _policies_for(old_pod, ctx.local), _policies_for(pod, ctx.result)
        if not after:
            continue
        policy = next((policy for policy in after if policy in changed), after[0])
        workload = f"{pod.owner.kind} {pod.owner.name}"
        shipped = _shipped_versions(pod, ctx)
        directions = [d for d in _DIRECTIONS if _isolated(after, d) and not _isolated(before, d)]
        if directions and not shipped:
            message = f"now restricts the {' and '.join(directions)} of your {workload}"
            yield Finding(place_of(policy), message)
            continue
        upstreams = {port for index, version in shipped for port in _exposed_ports(version, index)}
        for port in _exposed_ports(pod, ctx.result):
            is_closed = _is_open(port, before) and not _is_open(port, after)
            if is_closed and not any(_is_same_port(port, other) for other in upstreams):
                message = f"now closes port {port.number} of {workload}, which you expose"
                yield Finding(place_of(policy), message)
    yield from _closed_on_unknown_pods(ctx, changed)


def _closed_on_unknown_pods(ctx: CheckContext, changed: Sequence[Manifest]) -> Iterator[Finding]:
    """An operator's pods have a Service's selector, and perhaps more labels and named ports."""
    earlier = {pod.owner.id: pod for pod in _unknown_pods(ctx.local)}
    shipped = [pod for index in ctx.shipped_versions for pod in _unknown_pods(index)]
    for pod in _unknown_pods(ctx.result):
        old_pod, after = earlier.get(pod.owner.id), _policies_for(pod, ctx.result)
        if old_pod is None or not after:
            continue
        policies = filter(_is_policy, ctx.result.manifests)
        possible = [policy for policy in policies if _may_select(policy, pod)]
        admitted = field_values(_specs(possible), "*.ingress.*.ports.*.port")
        if any(isinstance(port, str) for port in admitted):
            continue
        before = _policies_for(old_pod, ctx.local)
        upstreams = {p for s in shipped if s.labels <= pod.labels for p in _targets_of(s.owner)}
        policy = next((policy for policy in after if policy in changed), after[0])
        for port in _targets_of(pod.owner):
            is_closed = not _is_open(port, after) and not _is_open(port, possible)
            if is_closed and _is_open(port, before) and port not in upstreams:
                message = f"now closes port {port.number} of Service {pod.owner.name}"
                yield Finding(place_of(policy), f"{message}, which you expose")


def _unknown_pods(index: ReferenceIndex) -> list[PortTarget]:
    """Return a pod for each Service that selects no pod template."""
    known, pods = _pods(index), []
    for service in filter(_is_service, index.manifests):
        selector = labels_at_path(service.data, "spec.selector")
        if selector and not any(selector <= pod.labels for pod in known):
            pods.append(PortTarget("Pod", service, selector, frozenset()))
    return pods


def _may_select(policy: Manifest, pod: PortTarget) -> bool:
    labels = dict(pod.labels)
    wanted = labels_at_path(policy.data, "spec.podSelector.matchLabels")
    fits = all(labels.get(key, value) == value for key, value in wanted)
    return fits and _may_share_namespace(policy, pod.owner)


def _is_service(manifest: Manifest) -> bool:
    return manifest.kind == "Service" and manifest.is_built_in


def _is_policy(manifest: Manifest) -> bool:
    return manifest.kind == _POLICY and manifest.is_built_in


def _pods(index: ReferenceIndex) -> list[PortTarget]:
    return [target for target in index.port_targets if target.kind == "Pod" and target.owner.kind]


def _may_share_namespace(one: Manifest, other: Manifest) -> bool:
    return not one.namespace or other.namespace in ("", one.namespace)


def _policies_for(pod: PortTarget, index: ReferenceIndex) -> list[Manifest]:
    policies = []
    for policy in filter(_is_policy, index.manifests):
        is_selected = selects_pod(value_at_path(policy.data, "spec"), dict(pod.labels))
        is_near = _may_share_namespace(policy, pod.owner)
        if is_selected and is_near and _are_deployed_together(policy, pod.owner, index):
            policies.append(policy)
    return policies


def _are_deployed_together(one: Manifest, other: Manifest, index: ReferenceIndex) -> bool:
    """Policies are often an optional component. If an overlay adds it, its build is checked."""
    if one.file == other.file or not index.kustomization_files:
        return True
    for kustomization in index.kustomization_files:
        files = {resource.file for resource, _ in included_resources(index, [kustomization])}
        if {one.file, other.file} <= files:
            return True
    return False


def _shipped_versions(
    pod: PortTarget, ctx: CheckContext
) -> list[tuple[ReferenceIndex, PortTarget]]:
    """Return upstream's versions of a pod, which the team may have renamed or labelled."""
    versions = []
    for index in ctx.shipped_versions:
        for shipped in _pods(index):
            has_its_labels = bool(shipped.labels) and shipped.labels <= pod.labels
            has_its_name = shipped.owner.name == pod.owner.name
            has_affix = (
                shipped.owner.file == pod.owner.file and shipped.owner.name in pod.owner.name
            )
            if has_its_labels or has_its_name or has_affix:
                versions.append((index, shipped))
    return versions


def _exposed_ports(pod: PortTarget, index: ReferenceIndex) -> list[_Port]:
    declared = field_values(
        pod.owner.data, "**.containers.*.ports.*", "**.initContainers.*.ports.*"
    )
    ports: list[_Port] = []
    for service in filter(_is_service, index.manifests):
        selector = labels_at_path(service.data, "spec.selector")
        if selector and selector <= pod.labels and _may_share_namespace(service, pod.owner):
            ports += _targets_of(service, declared)
    return list(dict.fromkeys(ports))


def _targets_of(service: Manifest, declared: Sequence[Any] = ()) -> list[_Port]:
    """Return the ports behind a Service whose numbers are known."""
    ports = (_target_of(entry, declared) for entry in field_values(service.data, "spec.ports.*"))
    return [port for port in ports if isinstance(port.number, int)]


def _target_of(entry: Any, declared: Sequence[Any]) -> _Port:
    target = value_at_path(entry, "targetPort") or value_at_path(entry, "port")
    protocol = str(value_at_path(entry, "protocol") or "TCP")
    for port in declared:
        number, name = value_at_path(port, "containerPort"), value_at_path(port, "name")
        if target in (number, name):
            return _Port(number, str(name or ""), protocol)
    return _Port(target, "", protocol)


def _is_same_port(one: _Port, other: _Port) -> bool:
    is_namesake = bool(one.name) and one.name == other.name
    return is_namesake or (one.number, one.protocol) == (other.number, other.protocol)


def _specs(policies: Sequence[Manifest]) -> list[Any]:
    return [value_at_path(policy.data, "spec") for policy in policies]


def _isolated(policies: Sequence[Manifest], direction: str) -> bool:
    return isolates(_specs(policies), direction)


def _is_open(port: _Port, policies: Sequence[Manifest]) -> bool:
    return admits_port(_specs(policies), port.number, port.name, port.protocol)
