import json
from pathlib import Path

import pytest

from tests.support.deployers import NEW_TAG, WEB
from tests.support.held_images import IMAGE, UNTAGGED, held, overlay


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
