import json
from pathlib import Path

import pytest

from pkgupdate.builds.held_images.package import Neighbour, Neighbours
from tests.support.deployers import NEW_TAG, WEB
from tests.support.held_images import COPY, IMAGE, UNTAGGED, advice, held, held_in_memory, overlay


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


def untracked_kustomizations(*tags, listed="web.yaml"):
    texts = (overlay(listed, tag=tag, folder="")["kustomization.yaml"] for tag in tags)
    sources = [("d/web.yaml", "web.yaml")]
    versions = tuple([Neighbour("d/kustomization.yaml", text, sources)] for text in texts)
    return Neighbours(True, lambda: versions)


@pytest.mark.parametrize(
    ("listed", "expected"),
    [("web.yaml", [f"In `web.yaml`, set the image to `{IMAGE}:2`."]), ("other.yaml", [])],
)
def test_an_untracked_kustomization_speaks_for_the_files_that_it_lists(listed, expected):
    files, neighbours = {"web.yaml": UNTAGGED}, untracked_kustomizations("1", "2", listed=listed)
    reasons = held_in_memory(files, files, {"web.yaml": WEB}, neighbours=neighbours)
    assert advice(reasons) == expected


def test_a_neighbour_that_says_latest_does_not_hide_a_raise_in_the_file():
    neighbours = untracked_kustomizations("latest", "latest")
    reasons = held_in_memory({"web.yaml": WEB}, NEW_TAG, {"eu.yaml": COPY}, neighbours=neighbours)
    assert advice(reasons) == [f"In `eu.yaml`, set the image to `{IMAGE}:2`."]


def test_a_pin_in_the_kustomization_beside_the_file_is_named():
    base = {"web.yaml": WEB} | overlay("web.yaml", folder="")
    reasons = held_in_memory(base, base | NEW_TAG, overlay("web.yaml", tag="1", folder=""))
    assert advice(reasons) == ["In `kustomization.yaml`, set the tag to `2`."]


def test_upstreams_entry_that_misses_a_mirror_gets_a_further_entry():
    old, new = ({"web.yaml": WEB} | overlay("web.yaml", tag=tag, folder="") for tag in "12")
    mirrored = {"web.yaml": WEB.replace("example.com", "mirror.test")}
    (reason,) = held_in_memory(old, new, mirrored)
    assert reason.message.startswith("the package keeps mirror.test/web:1, but")
