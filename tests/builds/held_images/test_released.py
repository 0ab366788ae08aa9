import pytest

from tests.support.deployers import WEB, kustomization
from tests.support.held_images import IMAGE, UNTAGGED, held, overlay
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
