"""Whole updates. `tests/builds/test_review_reasons.py` has the plain pins of an overlay."""

import json
from pathlib import Path

import pytest

from tests.support.deployers import BASE, NEW_TAG, WEB, kustomization
from tests.support.forks import POLICY
from tests.support.upstream_repo import Repo, config_map

IMAGE = "example.com/web"
COPY = WEB.replace("name: web\n", "name: web-eu\n")
UNTAGGED = WEB.replace("web:1", "web")


def held(site, *options):
    reasons = site.report(*options)["verdict"]["reasons"]
    return [(r["file"], r["resource"]) for r in reasons if r["name"] == "held-image"]


def overlay(*resources, tag=None, folder="prod"):
    images = [{"name": IMAGE, "newTag": tag}] if tag else []
    return kustomization(folder, resources=resources, images=images)


def test_a_copy_is_found_without_any_build(site):
    site.prepare({"web.yaml": WEB}, NEW_TAG, {"base/eu.yaml": COPY})
    assert held(site) == [("eu.yaml", "apps/Deployment/web-eu")]


def test_a_copy_that_no_build_lists_is_not_deployed(site):
    site.prepare(BASE, NEW_TAG, {"base/eu.yaml": COPY} | overlay("../base"))
    assert held(site) == []


def test_a_kustomization_for_other_files_does_not_speak_for_the_copy(site):
    extras = {"extras/a.yaml": config_map("a", x="1")} | overlay("a.yaml", folder="extras")
    upstream = NEW_TAG | {"extras/a.yaml": config_map("a", x="2")}
    site.prepare({"web.yaml": WEB} | extras, upstream, {"base/eu.yaml": COPY})
    assert held(site) == [("eu.yaml", "apps/Deployment/web-eu")]


def test_another_package_in_the_same_build_is_no_copy(site):
    other = {"other/web.yaml": COPY} | overlay("web.yaml", folder="other")
    site.prepare(BASE, NEW_TAG, other | overlay("../base", "../other"))
    assert held(site) == []


def test_each_overlay_with_its_own_pin_gets_its_own_hint(site):
    overlays = overlay("../base", tag="1") | overlay("../base", tag="1", folder="test")
    site.prepare(BASE, NEW_TAG, overlays | overlay("../prod", folder="eu"))
    text = " ".join(site.run("update", "base@v2", "--dry-run").out.split())
    assert len(held(site)) == 2
    for folder in ("prod", "test"):
        assert text.count(f"hint: In `{folder}/kustomization.yaml`, set the tag to `2`.") == 1


def test_the_hints_policy_line_accepts_the_pin(site):
    site.prepare(BASE, NEW_TAG, overlay("../base", tag="1"))
    text = " ".join(site.run("update", "base@v2", "--dry-run").out.split())
    entry = text.partition("To keep the old version, add `")[2].partition("`")[0]
    site.use.commit({"pkgupdate.policy": f"{POLICY}warnings: [{entry}]\n"})
    assert held(site) == []


def test_a_pin_does_not_stop_an_update_that_raises_another_image(site):
    proxy = COPY.replace("com/web:1", "com/proxy:1")
    original = {"web.yaml": WEB, "proxy.yaml": proxy} | overlay("web.yaml", "proxy.yaml", folder="")
    upstream = {"proxy.yaml": proxy.replace("proxy:1", "proxy:2")}
    site.prepare(original, upstream, overlay("../base", tag="0.9"))
    assert held(site) == []


def test_a_version_that_upstream_sets_by_a_replacement_is_held(site):
    target = {"select": {"kind": "Deployment"}, "options": {"delimiter": ":", "index": 1}}
    target["fieldPaths"] = ["spec.template.spec.containers.0.image"]
    rule = {"source": {"kind": "ConfigMap", "fieldPath": "data.release"}, "targets": [target]}
    listing = kustomization("", resources=["web.yaml", "v.yaml"], replacements=[rule])
    original = listing | {"web.yaml": WEB, "v.yaml": config_map("v", release="v1.0")}
    upstream = {"v.yaml": config_map("v", release="v1.1")}
    site.prepare(original, upstream, overlay("../base", tag="v1.0"))
    assert held(site) == [("web.yaml", "apps/Deployment/web")]


@pytest.mark.parametrize(("winner", "expected"), [("local", []), ("upstream", ["web.yaml"])])
def test_only_a_collision_that_keeps_the_image_exempts_it(site, winner, expected):
    edited = {"base/web.yaml": WEB.replace("web:1", "web:0.9")}
    site.prepare(BASE, NEW_TAG, edited | overlay("../base", tag="0.9"))
    assert [file for file, _ in held(site, f"--on-conflict={winner}")] == expected


def protecting(resource, path):
    entry = json.dumps({"resource": resource, "path": path})
    return {"pkgupdate.policy": f"{POLICY}protect: [{entry}]\n"}


def test_a_protected_version_label_excuses_no_pin(site):
    def labelled(tag):
        text = WEB.replace("spec:", f"  labels: {{version: '{tag}'}}\nspec:", 1)
        return {"web.yaml": text.replace("web:1", f"web:{tag}")}

    local = overlay("../base", tag="1") | protecting("Deployment/web", "metadata.labels")
    site.prepare(BASE | labelled(1), labelled(2), local)
    assert held(site) == [("web.yaml", "apps/Deployment/web")]


def test_a_protected_images_entry_is_deliberate(site):
    old, new = (overlay("web.yaml", tag=tag, folder="") for tag in "12")
    site.prepare(old | {"web.yaml": UNTAGGED}, new, protecting("kustomization.yaml", "images"))
    assert held(site) == []


@pytest.mark.parametrize("is_patch", [False, True])
def test_a_version_that_upstreams_component_sets_is_held(site, is_patch):
    def component(tag):
        patches = [{"patch": WEB.replace("web:1", f"web:{tag}")}] if is_patch else []
        images = [] if is_patch else [{"name": IMAGE, "newTag": tag}]
        return kustomization("part", kind="Component", patches=patches, images=images)

    pin = [{"name": IMAGE, "newTag": "1"}]
    local = kustomization("", resources=["base/web.yaml"], components=["base/part"], images=pin)
    site.prepare({"web.yaml": UNTAGGED} | component("1"), component("2"), local)
    assert held(site) == [("web.yaml", "apps/Deployment/web")]


def test_a_raise_is_followed_into_a_renamed_resource_and_container(site):
    old, new = (overlay("web.yaml", tag=tag, folder="") for tag in "12")
    renamed = {"base/web.yaml": UNTAGGED.replace("name: web", "name: shop")}
    site.prepare(old | {"web.yaml": UNTAGGED}, new, renamed | overlay("../base", tag="1"))
    assert held(site) == [("web.yaml", "apps/Deployment/shop")]


def test_the_hint_names_the_patch_with_the_pin_in_every_report(site):
    labels = [{"pairs": {"app": "web", "version": "1-arm64"}}]
    local = kustomization(
        "prod", resources=["../base"], labels=labels, patches=[{"path": "p.yaml"}]
    )
    site.prepare(BASE, NEW_TAG, local | {"prod/p.yaml": WEB.replace("web:1", "web:1-arm64")})
    for form in ("text", "markdown"):
        text = " ".join(site.run("update", "base@v2", "--dry-run", "-o", form).out.split())
        assert "In `prod/p.yaml`, set the tag to `2-arm64`." in text


def test_an_image_from_an_ignored_patch_is_not_quoted(site):
    local = kustomization("prod", resources=["../base"], patches=[{"path": "p.yaml"}])
    patch = {"prod/p.yaml": WEB.replace("web:1", "web:0.9-hush"), ".gitignore": "p.yaml\n"}
    site.prepare(BASE, NEW_TAG, local | patch)
    verdict = json.dumps(site.report()["verdict"])
    assert "held-image" in verdict
    assert "hush" not in verdict


def test_an_independent_subpackage_is_checked_against_its_own_upstream(site, tmp_path):
    inner = Repo(tmp_path / "inner")
    inner.commit({"web.yaml": WEB})
    site.prepare({"a.yaml": config_map("a", x="1")}, {"a.yaml": config_map("a", x="2")}, {})
    assert site.run("get", f"file://{inner.path}/.git@main", "base/inner").code == 0
    site.use.commit({"base/inner/eu.yaml": COPY})
    inner.commit(NEW_TAG)
    assert held(site) == [("inner/eu.yaml", "apps/Deployment/web-eu")]


def test_an_independent_subpackage_is_no_copy_of_its_parent(site, tmp_path):
    inner = Repo(tmp_path / "inner")
    inner.commit({"eu.yaml": COPY}, "v1")
    site.prepare({"web.yaml": WEB}, NEW_TAG, {})
    assert site.run("get", f"file://{inner.path}/.git@v1", "base/inner").code == 0
    site.use.commit({})
    assert held(site) == []


class TestSingleFile:
    """Upstream sets the tag in a kustomization that the package does not track."""

    def prepare(self, site, local):
        site.up.commit({"d/web.yaml": UNTAGGED} | overlay("web.yaml", tag="1", folder="d"), "v1")
        site.up.commit(overlay("web.yaml", tag="2", folder="d"), "v2")
        assert site.run("get", f"file://{site.up.path}/.git/d/web.yaml@v1", "base").code == 0
        site.use.commit(local)

    @pytest.mark.parametrize(("tag", "count"), [("1", 1), ("2", 0)])
    def test_an_overlay_is_built_although_only_the_lock_changes(self, site, tag, count):
        self.prepare(site, overlay("../base/web.yaml", tag=tag))
        assert len(held(site)) == count

    def test_following_the_hint_ends_the_review(self, site):
        self.prepare(site, {"base/web.yaml": WEB})
        text = " ".join(site.run("update", "base@v2", "--dry-run").out.split())
        assert f"In `base/web.yaml`, set the image to `{IMAGE}:2`." in text
        site.use.commit({"base/web.yaml": NEW_TAG["web.yaml"]})
        assert held(site) == []

    def test_a_stored_plan_keeps_the_reason(self, site):
        self.prepare(site, {"base/web.yaml": WEB})
        assert site.run("plan", "base@v2", "--output", "../plan.json").code == 0
        done = site.run("apply", "../plan.json", "--format=json")
        assert "held-image" in json.dumps(json.loads(done.out)["verdict"])
        assert "v2" in Path("base/Kptfile").read_text()
