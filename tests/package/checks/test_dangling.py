"""Warnings about references to removed ports and labels."""

import pytest

from pkgupdate.merge.policy import Policy
from tests.package.support import Files, merge, resource


def web(port: str = "http 8080", target: str = "http", service_port: str = "http 80") -> Files:
    """A Deployment, and the Service that upstream has for it."""
    name, number = port.split()
    pods = (
        "spec:\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n"
        "      containers:\n        - name: web\n          ports:\n"
        f"            - name: {name}\n              containerPort: {number}\n"
    )
    deployment = resource("web", pods, kind="Deployment", version="apps/v1")
    return {"web.yaml": deployment, "service.yaml": service("web", target, service_port)}


def service(name: str, target: str, port: str = "http 80") -> str:
    port_name, number = port.split()
    ports = f"[{{name: {port_name}, port: {number}, targetPort: {target}}}]"
    body = f"  labels: {{app: web}}\nspec:\n  selector: {{app: web}}\n  ports: {ports}\n"
    return resource(name, body, kind="Service")


def make_resource(kind: str, version: str, spec: str) -> str:
    return resource("ours", f"spec: {spec}\n", kind=kind, version=version)


INGRESS = "{rules: [{http: {paths: [{backend: {service: {name: web, port: {name: http}}}}]}}]}"
POLICY = "{podSelector: {}, ingress: [{ports: [{port: 8080}]}]}"
MONITOR = "{selector: {matchLabels: {app: web}}, endpoints: [{port: http}]}"
PODS = "{selector: {matchLabels: {app: web}}, podMetricsEndpoints: [{port: http}]}"
BACKENDS = "{rules: [{backendRefs: [{name: web, port: 80}]}]}"
ROUTE = "{to: {kind: Service, name: web}, port: {targetPort: http}}"

OURS = {
    "service by name": (service("ours", "http"), web("web 8080", "web"), "web", "http"),
    "service by number": (service("ours", "8080"), web("http 9090"), "web", "8080"),
    "ingress": (
        make_resource("Ingress", "networking.k8s.io/v1", INGRESS),
        web(service_port="web 80"),
        "web",
        "http",
    ),
    "policy": (
        make_resource("NetworkPolicy", "networking.k8s.io/v1", POLICY),
        web("http 9090"),
        "web",
        "8080",
    ),
    "monitor": (
        make_resource("ServiceMonitor", "monitoring.coreos.com/v1", MONITOR),
        web(service_port="web 80"),
        "web",
        "http",
    ),
    "monitor of pods": (
        make_resource("PodMonitor", "monitoring.coreos.com/v1", PODS),
        web("web 8080", "web"),
        "web",
        "http",
    ),
    "gateway": (
        make_resource("HTTPRoute", "gateway.networking.k8s.io/v1", BACKENDS),
        web(service_port="http 81"),
        "web",
        "80",
    ),
    "route": (
        make_resource("Route", "route.openshift.io/v1", ROUTE),
        web(service_port="web 80"),
        "web",
        "http",
    ),
}


@pytest.mark.parametrize("name", OURS)
def test_local_reference_to_a_removed_port_is_reported(name: str) -> None:
    ours, upstream, target, port = OURS[name]
    result = merge(web(), upstream, web() | {"ours.yaml": ours})
    notes = [(d.file, d.note) for d in result.decisions if d.note]
    assert len(notes) == 1
    assert notes[0][0] == "ours.yaml"
    assert f" {target} no longer has port {port}; it has " in notes[0][1]


@pytest.mark.parametrize("name", OURS)
def test_no_warning_if_the_port_remains(name: str) -> None:
    ours = OURS[name][0]
    upstream = web() | {
        "new.yaml": resource("new"),
        "service.yaml": service("web", "http").replace("{name", "{protocol: TCP, name"),
    }
    result = merge(web(), upstream, web() | {"ours.yaml": ours})
    assert not any(d.note for d in result.decisions)


@pytest.mark.parametrize("port", ["web 8080", "http 9090"])
def test_no_warning_if_upstream_has_the_same_problem(port: str) -> None:
    """Whether the service follows, or never did."""
    for target in (port.split()[0], "http", "8080"):
        original, upstream = web(target=target), web(port, target)
        assert not any(d.note for d in merge(original, upstream, original).decisions)


def test_reference_to_a_removed_service_is_reported() -> None:
    ours = make_resource("Ingress", "networking.k8s.io/v1", INGRESS)
    upstream = {"web.yaml": web()["web.yaml"], "service.yaml": service("shop", "http")}
    result = merge(web(), upstream, web() | {"ours.yaml": ours})
    assert "references Service `web`, which this update removes" in [
        d.note for d in result.decisions
    ]


def test_kpt_compat_adds_no_decision() -> None:
    local = web() | {"ours.yaml": service("ours", "http")}
    result = merge(web(), web("web 8080", "web"), local, Policy(kpt_compat=True))
    assert not any(d.note for d in result.decisions)


OF_LABELS = {
    "service": resource("ours", "spec: {selector: {app: web}}\n", kind="Service"),
    "policy": make_resource(
        "NetworkPolicy", "networking.k8s.io/v1", "{podSelector: {matchLabels: {app: web}}}"
    ),
    "budget": make_resource(
        "PodDisruptionBudget", "policy/v1", "{selector: {matchLabels: {app: web}}}"
    ),
    "monitor": make_resource("ServiceMonitor", "monitoring.coreos.com/v1", MONITOR),
    "monitor of pods": make_resource("PodMonitor", "monitoring.coreos.com/v1", PODS),
}


@pytest.mark.parametrize("name", OF_LABELS)
def test_local_selector_loses_its_pods(name: str) -> None:
    upstream = {path: str(text).replace("app: web", "app: shop") for path, text in web().items()}
    result = merge(web(), upstream, web() | {"ours.yaml": OF_LABELS[name]})
    kind, owner = ("Service", "Service") if name == "monitor" else ("Pod", "Deployment")
    notes = [(d.file, d.note) for d in result.decisions if d.note]
    assert notes == [("ours.yaml", f"no longer selects any {kind}; {owner} web has app: shop")]


@pytest.mark.integration
@pytest.mark.parametrize("name", OF_LABELS)
def test_no_warning_if_labels_remain_or_kustomize_adds_them(name: str) -> None:
    """Nor where there never were such pods, or where upstream's own finds none."""
    ours: Files = {"ours.yaml": OF_LABELS[name]}
    more = {path: str(text).replace("app: web}", "app: web, v: 2}") for path, text in web().items()}
    added: Files = {
        "kustomization.yaml": "kind: Kustomization\ncommonLabels:\n  app: web\n",
        **{path: str(text).replace("{app: web}", "{}") for path, text in web().items()},
    }
    other: Files = {path: str(text).replace("app: web", "app: x") for path, text in web().items()}
    cases = [(web(), more, web() | ours), (web(), added, web() | ours)]
    cases += [(web() | ours, other | ours, web() | ours), (other, web("a 1"), other | ours)]
    for sides in cases:
        assert not any("finds no" in d.note for d in merge(*sides).decisions)
