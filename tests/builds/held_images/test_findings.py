import pytest

from tests.support.deployers import BASE, NEW_TAG, WEB
from tests.support.forks import POLICY
from tests.support.held_images import UNTAGGED, held, overlay, protecting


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


@pytest.mark.parametrize(("winner", "expected"), [("local", []), ("upstream", ["web.yaml"])])
def test_only_a_collision_that_keeps_the_image_exempts_it(site, winner, expected):
    edited = {"base/web.yaml": WEB.replace("web:1", "web:0.9")}
    site.prepare(BASE, NEW_TAG, edited | overlay("../base", tag="0.9"))
    assert [file for file, _ in held(site, f"--on-conflict={winner}")] == expected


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
