"""Reasons for a review that only the output of a build shows."""

from pathlib import Path

import pytest

from tests.support.forks import POLICY
from tests.support.upstream_repo import config_map


def pod(tag, name="web"):
    return (
        f"apiVersion: v1\nkind: Pod\nmetadata:\n  name: {name}\n"
        f"spec:\n  containers:\n  - name: web\n    image: example.com/web:{tag}\n"
    )


def listing(*files):
    return {"kustomization.yaml": f"resources: [{', '.join(files)}]\n"}


def reasons(site):
    found = site.report()["verdict"]["reasons"]
    return [(r["name"], r["resource"]) for r in found if r["name"] != "major-version"]


@pytest.mark.parametrize(
    ("override", "expected"),
    [
        ("newTag: v1.0.0-arm64", [("held-image", "Pod/web")]),
        (f"digest: 'sha256:{'a' * 64}'", [("held-image", "Pod/web")]),
        ("newTag: v1.1.0-arm64", []),
        ("newName: mirror.example.com/web", []),
    ],
)
def test_an_overlay_that_keeps_the_old_image_needs_a_review(site, override, expected):
    overlay = f"resources: [../base]\nimages: [{{name: example.com/web, {override}}}]\n"
    original = listing("web.yaml") | {"web.yaml": pod("v1.0.0")}
    site.prepare(original, {"web.yaml": pod("v1.1.0")}, {"prod/kustomization.yaml": overlay})
    assert [reason for reason in reasons(site) if reason[0] != "warning"] == expected


@pytest.mark.parametrize("is_edited", [True, False])
def test_only_an_edited_resource_that_leaves_the_build_needs_a_review(site, is_edited):
    files = {"a.yaml": config_map("a", x="1"), "b.yaml": config_map("b", x="1")}
    edits = {"base/b.yaml": config_map("b", x="2")} if is_edited else {}
    site.prepare(listing(*files) | files, listing("a.yaml"), edits)
    assert reasons(site) == [("undeployed", "ConfigMap/b")] * is_edited


def test_a_strict_verdict_sees_a_workload_that_is_newly_listed(site, monkeypatch):
    monkeypatch.setenv("PKGUPDATE_VERDICT", "strict")
    files = {"a.yaml": config_map("a", x="1"), "web.yaml": pod("v1")}
    overlay = {"prod/kustomization.yaml": "resources: [../base]\nnamePrefix: prod-\n"}
    site.prepare(listing("a.yaml") | files, listing(*files), overlay)
    assert reasons(site) == [("structural-change", "Pod/web")]


def test_an_overlay_also_holds_a_version_that_upstream_sets_in_its_kustomization(site):
    def pinned(base, tag):
        return f"resources: [{base}]\nimages: [{{name: example.com/web, newTag: {tag}}}]\n"

    original = {"kustomization.yaml": pinned("web.yaml", "v1.0.0"), "web.yaml": pod("dev")}
    renamed = pod("dev").replace("- name: web", "- name: server")
    upstream = {"kustomization.yaml": pinned("web.yaml", "v1.1.0"), "web.yaml": renamed}
    site.prepare(original, upstream, {"prod/kustomization.yaml": pinned("../base", "v1.0.0")})
    assert ("held-image", "Pod/web") in reasons(site)


def patched(target):
    return f"patches: [{{target: {target}, patch: '- {{op: add, path: /data/k, value: z}}'}}]\n"


@pytest.mark.parametrize(
    ("shipped", "local", "needs_review"),
    [
        ("", patched("{kind: ConfigMap}"), True),
        ("", patched("{name: b}") + "namePrefix: prod-\n", True),
        ("", patched("{labelSelector: '!tier'}"), True),
        ("", patched("{labelSelector: tier=web}"), False),
        ("", patched("{name: a}"), False),
        ("", "namespace: prod\n", False),
        (patched("{name: b}"), "", False),
    ],
)
def test_a_locally_patched_resource_that_leaves_the_build_needs_a_review(
    site, shipped, local, needs_review
):
    files = {"a.yaml": config_map("a", x="1"), "b.yaml": config_map("b", x="1")}
    files["kustomization.yaml"] = f"resources: [a.yaml, b.yaml]\n{shipped}"
    overlay = {"prod/kustomization.yaml": f"resources: [../base]\n{local}"}
    site.prepare(files, listing("a.yaml"), overlay)
    assert reasons(site) == [("undeployed", "ConfigMap/b")] * needs_review


def deployment(replicas, tag="v1.0.0"):
    container = (
        f"{{name: web, image: 'example.com/web:{tag}', envFrom: [configMapRef: {{name: c}}]}}"
    )
    return (
        "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n"
        f"spec:\n  replicas: {replicas}\n  template:\n    spec:\n      containers: [{container}]\n"
    )


def strict_reasons(site, monkeypatch):
    monkeypatch.setenv("PKGUPDATE_VERDICT", "strict")
    waivers = "[{check: major-version, then: ignore}, {check: minor-version, then: ignore}]"
    Path("pkgupdate.policy").write_text(f"{POLICY}warnings: {waivers}\n")
    return reasons(site)


@pytest.mark.parametrize(
    ("overrides", "expected"),
    [
        ({"prod": True}, []),
        ({"prod": False}, [("not-routine", "apps/Deployment/web")]),
        ({"prod": True, "test": False}, [("not-routine", "apps/Deployment/web")]),
    ],
)
def test_a_change_counts_unless_every_overlay_overrides_it(site, monkeypatch, overrides, expected):
    overlays = {
        f"{name}/kustomization.yaml": "resources: [../base]\n"
        + "replicas: [{name: web, count: 5}]\n" * is_overriding
        for name, is_overriding in overrides.items()
    }
    original = listing("web.yaml") | {"web.yaml": deployment(1)}
    site.prepare(original, {"web.yaml": deployment(0)}, overlays)
    assert strict_reasons(site, monkeypatch) == expected


@pytest.mark.parametrize(
    ("literals", "expected"), [("a=1, b=2", []), ("a=2", [("not-routine", "ConfigMap/c")])]
)
def test_a_generator_is_judged_by_its_keys_and_not_by_its_hash(
    site, monkeypatch, literals, expected
):
    def generating(literals):
        generator = f"configMapGenerator: [{{name: c, literals: [{literals}]}}]\n"
        return {"kustomization.yaml": f"resources: [web.yaml]\n{generator}"}

    site.prepare(generating("a=1") | {"web.yaml": deployment(1)}, generating(literals), {})
    assert strict_reasons(site, monkeypatch) == expected


def test_an_overlay_also_holds_an_image_that_upstream_renames(site):
    patch = "- {op: replace, path: /spec/containers/0/image, value: 'example.com/own:1'}"
    overlay = f'resources: [../base]\npatches: [{{target: {{kind: Pod}}, patch: "{patch}"}}]\n'
    renamed = pod("v1.0.1").replace("com/web", "com/server")
    original = listing("web.yaml") | {"web.yaml": pod("v1.0.0")}
    site.prepare(original, {"web.yaml": renamed}, {"prod/kustomization.yaml": overlay})
    assert ("held-image", "Pod/web") in reasons(site)


@pytest.mark.parametrize(
    ("name", "causes"), [("ghcr.io/someone/web", ["unknown-image-tag"]), ("mirror.corp/a/web", [])]
)
def test_an_overlay_that_renames_an_image_follows_its_tag_only_for_a_mirror(site, name, causes):
    overlay = f"resources: [../base]\nimages: [{{name: example.com/web, newName: {name}}}]\n"
    overlays = {f"{folder}/kustomization.yaml": overlay for folder in ("prod", "staging")}
    original = listing("web.yaml") | {"web.yaml": pod("v1.0.0")}
    site.prepare(original, {"web.yaml": pod("v1.1.0")}, overlays)
    verdict = site.report()["verdict"]
    assert [reason["cause"] for reason in verdict["reasons"] if "cause" in reason] == causes
