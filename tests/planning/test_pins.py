"""Which pins can follow upstream, and with which tag."""

import pytest

from pkgupdate.builds.held_images.check import HeldImages
from pkgupdate.builds.held_images.findings import HeldImage
from pkgupdate.merge.policy import Policy, Target
from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.pins import raisable_pins
from pkgupdate.references.image_ref import split_image

MIRROR = "mirror.example.com/acme/web"


def pins(tag, old="1.0.0", new="1.0.1", name=MIRROR, is_waived=False):
    images = (split_image(text) for text in (f"{name}:{tag}", f"acme/web:{new}", f"acme/web:{old}"))
    image, wanted, previous = images
    held = HeldImage("the chart", "values.yaml", "", ("image", "tag"), image, wanted, "")
    held = held._replace(previous=previous, pinned_in="values.yaml")
    files = MemoryTree({"values.yaml": f"image:\n  tag: {tag}\n".encode()})
    return raisable_pins(HeldImages([held], set() if is_waived else {held}, []), files)


@pytest.mark.parametrize(
    ("tag", "old", "new", "raised"),
    [
        pytest.param("1.0.0", "1.0.0", "1.0.1", ["1.0.1"], id="the old version"),
        pytest.param("v1.0.0-arm64", "1.0.0", "1.0.1", ["v1.0.1-arm64"], id="a v and a suffix"),
        pytest.param("1.0.0", "v1.0.0", "v1.0.1", ["1.0.1"], id="without upstream's v"),
        pytest.param("0.9.0", "1.0.0", "1.0.1", [], id="an older version"),
        pytest.param("1.0.0-rc.1", "1.0.0", "1.0.1", [], id="a prerelease of the old version"),
        pytest.param("1.0.0-rc.1", "1.0.0-rc.1", "1.0.0", ["1.0.0"], id="upstream's prerelease"),
        pytest.param("1.0.0@sha256:0a", "1.0.0", "1.0.1", [], id="a digest"),
    ],
)
def test_a_pin_at_the_old_version_can_follow(tag, old, new, raised):
    assert [pin.new for pin in pins(tag, old, new)] == raised


@pytest.mark.parametrize(
    ("fields", "serves_mirror"),
    [
        pytest.param({}, True, id="a mirror"),
        pytest.param({"tag": "1.0.0-arm64"}, True, id="a variant"),
        pytest.param({"tag": "1.0.0-debian-12-r3"}, False, id="a revision"),
        pytest.param({"tag": "1.0.0-acme.2"}, False, id="the team's own build"),
        pytest.param({"tag": "1.0.0-1", "old": "1.0.0-1", "new": "1.0.1-0"}, True, id="upstream's"),
        pytest.param({"name": "docker.io/acme/web"}, False, id="upstream's name"),
        pytest.param({"name": "someone/web"}, False, id="a rebuild"),
        pytest.param({"new": "2.0.0"}, False, id="a major version"),
        pytest.param({"old": "1.1.0", "tag": "1.1.0"}, False, id="a downgrade"),
    ],
)
def test_only_a_mirrors_pin_follows_unasked(fields, serves_mirror):
    (pin,) = pins(**{"tag": "1.0.0", **fields})
    assert pin.only_serves_mirror == serves_mirror


def test_a_waiver_or_a_protection_keeps_a_pin():
    assert pins("1.0.0", is_waived=True) == []
    (pin,) = pins("1.0.0")
    assert pin.offer(Policy())
    assert pin.offer(Policy(protected=(Target("values.yaml", "image.tag"),))) is None
