import json

from tests.support.deployers import BASE, NEW_TAG, WEB, kustomization
from tests.support.held_images import COPY, UNTAGGED, held, overlay
from tests.support.upstream_repo import config_map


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


def test_a_pin_does_not_stop_an_update_that_raises_another_image(site):
    proxy = COPY.replace("com/web:1", "com/proxy:1")
    original = {"web.yaml": WEB, "proxy.yaml": proxy} | overlay("web.yaml", "proxy.yaml", folder="")
    upstream = {"proxy.yaml": proxy.replace("proxy:1", "proxy:2")}
    site.prepare(original, upstream, overlay("../base", tag="0.9"))
    assert held(site) == []


def test_a_raise_is_followed_into_a_renamed_resource_and_container(site):
    old, new = (overlay("web.yaml", tag=tag, folder="") for tag in "12")
    renamed = {"base/web.yaml": UNTAGGED.replace("name: web", "name: shop")}
    site.prepare(old | {"web.yaml": UNTAGGED}, new, renamed | overlay("../base", tag="1"))
    assert held(site) == [("web.yaml", "apps/Deployment/shop")]


def test_an_image_from_an_ignored_patch_is_not_quoted(site):
    local = kustomization("prod", resources=["../base"], patches=[{"path": "p.yaml"}])
    patch = {"prod/p.yaml": WEB.replace("web:1", "web:0.9-hush"), ".gitignore": "p.yaml\n"}
    site.prepare(BASE, NEW_TAG, local | patch)
    verdict = json.dumps(site.report()["verdict"])
    assert "held-image" in verdict
    assert "hush" not in verdict
