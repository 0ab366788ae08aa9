import pytest

from pkgupdate.builds.held_images.files import DeployedFiles
from pkgupdate.builds.held_images.released import Released
from pkgupdate.builds.inputs import find_build_inputs
from tests.support.deployers import WEB, kustomization
from tests.support.held_images import IMAGE, UNTAGGED, held, overlay
from tests.support.team_files import reader_of_files
from tests.support.upstream_repo import config_map


def test_a_version_that_upstream_sets_by_a_replacement_is_held(site):
    target = {"select": {"kind": "Deployment"}, "options": {"delimiter": ":", "index": 1}}
    target["fieldPaths"] = ["spec.template.spec.containers.0.image"]
    rule = {"source": {"kind": "ConfigMap", "fieldPath": "data.release"}, "targets": [target]}
    listing = kustomization("", resources=["web.yaml", "v.yaml"], replacements=[rule])
    original = listing | {"web.yaml": WEB, "v.yaml": config_map("v", release="v1.0")}
    upstream = {"v.yaml": config_map("v", release="v1.1")}
    site.prepare(original, upstream, overlay("../base", tag="v1.0"))
    assert held(site) == [("web.yaml", "apps/Deployment/web")]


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


def released(files):
    read = reader_of_files(files)
    return Released(DeployedFiles(read), read, lambda path: path.startswith("base/"), None), read


RELEASE = {"base/web.yaml": WEB} | overlay("web.yaml", folder="base")


def test_only_the_outermost_kustomization_of_the_package_counts():
    files = RELEASE | overlay("..", folder="base/ha") | overlay("../base/ha")
    release, read = released(files)
    assert release.included_in(find_build_inputs("prod", read)) == ["base/ha"]


def test_a_kustomization_that_the_team_added_to_the_package_is_not_upstreams():
    _, read = released(RELEASE | overlay("..", folder="base/own"))
    release, _ = released(RELEASE)
    assert release.included_in(find_build_inputs("base/own", read)) == ["base"]


@pytest.mark.parametrize(("folders", "tag"), [(["base"], ":1"), (["base", "base/next"], ":2")])
def test_without_kustomize_the_files_say_what_a_release_deploys(folders, tag):
    images = [{"name": "example.com/web", "newTag": "2"}]
    files = RELEASE | kustomization("base/next", kind="Component", images=images)
    release, _ = released(files | {"base/eu.yaml": WEB.replace("name: web\n", "name: eu\n")})
    containers = release.containers(folders, {"base/web.yaml", "base/eu.yaml"})
    assert [(c.file, c.image.tag) for c in containers] == [
        ("base/web.yaml", tag),
        ("base/eu.yaml", tag),
    ]
