"""Who is told that a container is gone which a patch or an autoscaler of ours still names."""

from __future__ import annotations

import pytest

from pkgupdate.merge.policy import Policy
from tests.package.support import Files, merge, resource


def web(name: str = "app", kind: str = "Deployment") -> Files:
    pods = (
        "spec:\n  template:\n    spec:\n      containers:\n"
        f"        - name: {name}\n          image: shop/web:1\n          args: [serve]\n"
    )
    return {"web.yaml": resource("web", pods, kind=kind, version="apps/v1")}


def of(kind: str, version: str, spec: str, name: str = "web") -> str:
    return resource(name, f"spec: {spec}\n", kind=kind, version=version)


METRIC = "{type: ContainerResource, containerResource: {name: cpu, container: app}}"
SCALER = of(
    "HorizontalPodAutoscaler",
    "autoscaling/v2",
    f"{{scaleTargetRef: {{kind: Deployment, name: web}}, metrics: [{METRIC}]}}",
)
POLICY = "{containerPolicies: [{containerName: app}]}"
VERTICAL = of(
    "VerticalPodAutoscaler",
    "autoscaling.k8s.io/v1",
    f"{{targetRef: {{kind: Deployment, name: web}}, resourcePolicy: {POLICY}}}",
)
PATCH = of("Deployment", "apps/v1", "{template: {spec: {containers: [{name: app, tty: true}]}}}")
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


def told(original: Files, upstream: Files, local: Files, policy: Policy | None = None) -> list[str]:
    decisions = merge(original, upstream, local, policy).decisions
    return [f"{d.file}: {d.note}" for d in decisions if "no container" in d.note]


@pytest.mark.parametrize("name", OURS)
def test_a_container_that_something_of_ours_names(name: str) -> None:
    ours = OURS[name]
    (note,) = told(web(), web("shop"), web() | ours)
    assert note == f"{next(iter(ours))}: Deployment web has no container app any more"
    assert not told(web(), web("shop"), web() | ours, Policy(kpt_compat=True))


def test_a_container_that_is_called_as_its_resource_was() -> None:
    ours: Files = {"ours.yaml": SCALER.replace("container: app", "container: web")}
    assert len(told(web("web"), web("shop"), web("web") | ours)) == 1


@pytest.mark.parametrize("name", OURS)
def test_nothing_is_told_where_the_container_stays_or_upstream_has_it_so(name: str) -> None:
    ours = OURS[name]
    changed: Files = {path: str(text).replace("serve", "run") for path, text in web().items()}
    assert not told(web(), changed, web() | ours)
    assert not told(web() | ours, web("shop") | ours, web() | ours)
    assert not told(web("x"), web("shop"), web("x") | ours)


def test_a_copy_is_no_patch() -> None:
    copy: Files = {"prod/web.yaml": web()["web.yaml"]}
    assert not told(web(), web("shop"), web() | copy | {"kustomization.yaml": LISTED})
