"""Warnings about patches and autoscalers whose container is removed."""

import pytest

from pkgupdate.merge.policy import Policy
from tests.package.support import Files, merge, resource


def web(name: str = "app", kind: str = "Deployment") -> Files:
    pods = (
        "spec:\n  template:\n    spec:\n      containers:\n"
        f"        - name: {name}\n          image: shop/web:1\n          args: [serve]\n"
    )
    return {"web.yaml": resource("web", pods, kind=kind, version="apps/v1")}


def make_resource(kind: str, version: str, spec: str, name: str = "web") -> str:
    return resource(name, f"spec: {spec}\n", kind=kind, version=version)


METRIC = "{type: ContainerResource, containerResource: {name: cpu, container: app}}"
SCALER = make_resource(
    "HorizontalPodAutoscaler",
    "autoscaling/v2",
    f"{{scaleTargetRef: {{kind: Deployment, name: web}}, metrics: [{METRIC}]}}",
)
POLICY = "{containerPolicies: [{containerName: app}]}"
VERTICAL = make_resource(
    "VerticalPodAutoscaler",
    "autoscaling.k8s.io/v1",
    f"{{targetRef: {{kind: Deployment, name: web}}, resourcePolicy: {POLICY}}}",
)
PATCH = make_resource(
    "Deployment", "apps/v1", "{template: {spec: {containers: [{name: app, tty: true}]}}}"
)
LISTED = "kind: Kustomization\nresources: [web.yaml]\n"
INLINE = "".join(f"      {line}\n" for line in PATCH.splitlines())

OURS: dict[str, Files] = {
    "autoscaler": {"ours.yaml": SCALER},
    "vertical autoscaler": {"ours.yaml": VERTICAL},
    "patch": {"ours.yaml": PATCH, "kustomization.yaml": f"{LISTED}patches: [path: ours.yaml]\n"},
    "older form": {
        "ours.yaml": PATCH,
        "kustomization.yaml": f"{LISTED}patchesStrategicMerge:\n- ours.yaml\n",
    },
    "in a folder": {
        "prod/ours.yaml": PATCH,
        "prod/kustomization.yaml": "resources: [../]\npatches: [path: ./ours.yaml]\n",
    },
    "for a target": {
        "ours.yaml": PATCH.replace("name: web", "name: any"),
        "kustomization.yaml": f"{LISTED}patches:\n- path: ours.yaml\n  target: {{name: web}}\n",
    },
    "inline": {"kustomization.yaml": f"{LISTED}patches:\n  - patch: |-\n{INLINE}"},
}


def reported(
    original: Files, upstream: Files, local: Files, policy: Policy | None = None
) -> list[str]:
    decisions = merge(original, upstream, local, policy).decisions
    return [f"{d.file}: {d.note}" for d in decisions if "has container" in d.note]


@pytest.mark.integration
@pytest.mark.parametrize("name", OURS)
def test_local_reference_to_a_renamed_container_is_reported(name: str) -> None:
    ours = OURS[name]
    (note,) = reported(web(), web("shop"), web() | ours)
    assert note == f"{next(iter(ours))}: Deployment web no longer has container app"
    assert not reported(web(), web("shop"), web() | ours, Policy(kpt_compat=True))


def test_renamed_container_named_after_its_workload_is_reported() -> None:
    ours: Files = {"ours.yaml": SCALER.replace("container: app", "container: web")}
    assert len(reported(web("web"), web("shop"), web("web") | ours)) == 1


@pytest.mark.integration
@pytest.mark.parametrize("name", OURS)
def test_no_warning_if_the_container_remains_or_already_dangles_upstream(name: str) -> None:
    ours = OURS[name]
    changed: Files = {path: str(text).replace("serve", "run") for path, text in web().items()}
    assert not reported(web(), changed, web() | ours)
    assert not reported(web() | ours, web("shop") | ours, web() | ours)
    assert not reported(web("x"), web("shop"), web("x") | ours)


def test_copied_workload_is_not_treated_as_a_patch() -> None:
    copy: Files = {"prod/web.yaml": web()["web.yaml"]}
    assert not reported(web(), web("shop"), web() | copy | {"kustomization.yaml": LISTED})
