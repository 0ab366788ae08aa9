"""A remote resource stops an update only if it can hide what the update does."""

import json

import pytest

from tests.support.deployers import BASE, NEW_TAG, REMOTE, RENAMED, argo, kustomization
from tests.support.forks import POLICY


def patch(name, version="apps/v1", kind="Deployment"):
    resource = {"apiVersion": version, "kind": kind, "metadata": {"name": name}}
    return {"patch": json.dumps(resource | {"spec": {"replicas": 3}})}


def with_neighbour(**fields):
    return kustomization("apps", resources=["../base", "queue"]) | kustomization(
        "apps/queue", **fields
    )


def statuses(site):
    return {build["path"]: build["status"] for build in site.report()["builds"]}


def unchecked(site):
    reasons = site.report()["verdict"]["reasons"]
    return [r.get("build", r["cause"]) for r in reasons if r["name"] == "not-checked"]


@pytest.mark.parametrize(
    "local",
    [
        with_neighbour(resources=[REMOTE]),
        with_neighbour(bases=["git@example.invalid:a/b"], patches=[patch("queue")]),
        with_neighbour(components=[REMOTE]),
        with_neighbour(helmCharts=[{"name": "queue", "repo": "https://charts.invalid"}]),
        kustomization(
            "apps", resources=["../base", REMOTE], patches=[patch("queue"), patch("web")]
        ),
    ],
)
def test_build_runs_without_the_remote_part(site, local):
    site.prepare(BASE, NEW_TAG, local)
    message = "1 resource changed, without its remote parts"
    assert site.report()["builds"] == [{"path": "apps", "status": "changed", "message": message}]
    assert unchecked(site) == []


def test_deployer_that_edits_such_a_kustomization_is_built(site):
    site.prepare(BASE, NEW_TAG, with_neighbour(resources=[REMOTE]) | argo("apps", namePrefix="a-"))
    assert statuses(site) == {"apps": "changed", "prod/app.yaml#app": "changed"}


def test_patch_of_the_package_is_still_checked(site):
    local = kustomization("apps", resources=["../base", REMOTE], patches=[patch("web")])
    site.prepare(BASE, RENAMED, local)
    assert statuses(site) == {"apps": "failed"}


RENAME = json.dumps([{"op": "replace", "path": "/metadata/name", "value": "front"}])


@pytest.mark.parametrize(
    ("fields", "local_patch"),
    [
        ({"configMapGenerator": [{"name": "settings"}]}, patch("settings", "v1", "ConfigMap")),
        ({"patches": [{"target": {"kind": "Deployment"}, "patch": RENAME}]}, patch("front")),
    ],
)
def test_patch_of_what_the_package_generates_or_renames_is_checked(site, fields, local_patch):
    local = kustomization("apps", resources=["../base", REMOTE], patches=[local_patch])
    site.prepare(BASE | kustomization("", resources=["web.yaml"], **fields), BASE, local)
    assert statuses(site) == {"apps": "failed"}


def test_remote_patch_in_a_component_of_the_overlay_is_not_left_out(site):
    local = kustomization("apps", resources=["../base"], components=["../extra"])
    local |= kustomization("extra", kind="Component", patches=[{"path": REMOTE}])
    site.prepare(BASE, NEW_TAG, local)
    assert unchecked(site) == ["apps"]


@pytest.mark.parametrize(
    ("upstream", "expected"),
    [
        (NEW_TAG, []),
        (kustomization("", resources=["web.yaml", f"{REMOTE}?ref=v2"]), ["base"]),
        (kustomization("", resources=["web.yaml", REMOTE], patches=[patch("queue")]), ["base"]),
    ],
)
def test_update_that_may_change_the_packages_own_remote_base_asks(site, upstream, expected):
    site.prepare(BASE | kustomization("", resources=["web.yaml", REMOTE]), upstream, {})
    assert unchecked(site) == expected


@pytest.mark.parametrize(
    ("waiver", "expected"),
    [
        ("check: not-checked/build, resource: prod", ["policy-has-no-effect", "test"]),
        ("check: not-checked/build", ["policy-has-no-effect"]),
        ("check: not-checked/policy-has-no-effect", ["prod", "test"]),
        ("check: not-checked", []),
        ("check: not-checked, resource: prod", ["policy-has-no-effect", "prod", "test"]),
    ],
)
def test_each_cause_and_each_build_is_waived_by_itself(site, waiver, expected):
    typo = "protect: [{resource: Deployment/wep, path: spec.replicas}]"
    local = {"base/pkgupdate.yaml": f"{POLICY}{typo}\nwarnings: [{{{waiver}, then: ignore}}]\n"}
    for folder in ("prod", "test"):
        local |= kustomization(folder, resources=["../base"], components=[REMOTE])
    site.prepare(BASE, NEW_TAG, local)
    assert unchecked(site) == expected


def test_the_offered_waiver_names_the_build(site):
    site.prepare(
        BASE, NEW_TAG, kustomization("production", resources=["../base"], components=[REMOTE])
    )
    done = site.run("update", "base@v2", "--dry-run", "--format=markdown")
    assert "{check: not-checked/build, resource: production, then: ignore}" in done.out
