"""Reasons for a review that only the output of a build shows."""

import pytest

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
