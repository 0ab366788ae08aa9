"""Which pins can follow upstream, and with which tag."""

import pytest

from pkgupdate.builds.held_images.check import HeldImages
from pkgupdate.builds.held_images.findings import HeldImage
from pkgupdate.merge.policy import Policy, Target
from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.pins import raisable_pins
from pkgupdate.references.image_ref import split_image
from tests.package.support import link, tree
from tests.planning.stand_ins import deployment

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
        pytest.param("1.0.0", "1.0.0", "1.0.1@sha256:0a", [], id="upstream has a digest"),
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
        pytest.param({"old": "jammy", "tag": "jammy", "new": "noble"}, False, id="no numbers"),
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


VALUES = {"values.yaml": "image:\n  tag: 1.0.0\n"}
IN_VALUES = HeldImage(
    "the chart",
    "values.yaml",
    "",
    ("image", "tag"),
    split_image(f"{MIRROR}:1.0.0"),
    split_image("acme/web:1.0.1"),
    "",
    previous=split_image("acme/web:1.0.0"),
    pinned_in="values.yaml",
)
SOPS = "key: ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:str]\n"


def pins_in(files, *held):
    return raisable_pins(HeldImages(held, set(held), []), tree(files))


@pytest.mark.parametrize(
    ("files", "fields"),
    [
        pytest.param(VALUES, {"is_private": True}, id="a private input"),
        pytest.param(VALUES, {"pinned_in": "../prod/values.yaml"}, id="outside the package"),
        pytest.param({"values.yaml": link("../values.yaml")}, {}, id="a symlink"),
        pytest.param({"values.yaml": VALUES["values.yaml"] + SOPS}, {}, id="an encrypted file"),
        pytest.param(VALUES, {"previous": None}, id="the previous image is unknown"),
        pytest.param(VALUES, {"wanted": split_image("acme/web")}, id="upstream drops its tag"),
        pytest.param(
            VALUES, {"image": split_image(f"{MIRROR}:1.0.0@sha256:0a")}, id="a digest elsewhere"
        ),
    ],
)
def test_some_pins_cannot_be_edited(files, fields):
    assert pins_in(files, IN_VALUES._replace(**fields)) == []


def test_one_field_cannot_follow_two_versions():
    worker = IN_VALUES._replace(wanted=split_image("acme/worker:1.0.2"))
    assert pins_in(VALUES, IN_VALUES, worker) == []


@pytest.mark.parametrize("image", ["someone/web:1.0.0", f"{MIRROR}:1.0.0-r3"])
def test_a_shared_pin_follows_unasked_only_if_all_its_images_may(image):
    (pin,) = pins_in(VALUES, IN_VALUES, IN_VALUES._replace(image=split_image(image)))
    assert not pin.only_serves_mirror


def in_build(file):
    return IN_VALUES._replace(resource="apps/Deployment/web", pinned_in=file)


def raised_text(pin, text):
    return pin.edit(pin.decide(Policy())).rewrite(text.encode()).decode()


@pytest.mark.parametrize(
    ("entry", "other"),
    [
        pytest.param(f"name: app, newName: {MIRROR}", "name: db, newTag: 1.0.0", id="a new name"),
        pytest.param(f"name: {MIRROR}", "name: db, newTag: 1.0.0", id="only a tag"),
        pytest.param(f"name: {MIRROR}", "name: old/web, newTag: 0.9.0", id="a namesake"),
    ],
)
def test_only_the_images_entry_of_the_held_image_is_raised(entry, other):
    def kustomization(tag):
        return f"images:\n- {{{other}}}\n- {{{entry}, newTag: {tag}}}\n"

    text = kustomization("1.0.0")
    (pin,) = pins_in({"kustomization.yaml": text}, in_build("kustomization.yaml"))
    assert raised_text(pin, text) == kustomization("1.0.1")


def test_an_image_in_a_patch_keeps_its_name():
    def patches(tag):
        return f"{deployment('db:1.0.0')}---\n{deployment(f'{MIRROR}:{tag}')}"

    (pin,) = pins_in({"patch.yaml": patches("1.0.0")}, in_build("patch.yaml"))
    assert raised_text(pin, patches("1.0.0")) == patches("1.0.1")
    assert pin.offer(Policy(protected=(Target("Deployment/web"),))) is None
