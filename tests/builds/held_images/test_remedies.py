import pytest

from pkgupdate.builds.held_images.containers import Container
from pkgupdate.builds.held_images.remedies import remedy_for, replace_version
from pkgupdate.builds.held_images.rule import Held, UpstreamChange
from pkgupdate.builds.held_images.versions import Raise
from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.references.image_ref import split_image
from tests.support.deployers import BASE, NEW_TAG, WEB, kustomization


def test_the_hint_names_the_patch_with_the_pin_in_every_report(site):
    labels = [{"pairs": {"app": "web", "version": "1-arm64"}}]
    local = kustomization(
        "prod", resources=["../base"], labels=labels, patches=[{"path": "p.yaml"}]
    )
    site.prepare(BASE, NEW_TAG, local | {"prod/p.yaml": WEB.replace("web:1", "web:1-arm64")})
    for form in ("text", "markdown"):
        text = " ".join(site.run("update", "base@v2", "--dry-run", "-o", form).out.split())
        assert "In `prod/p.yaml`, set the tag to `2-arm64`." in text


OLD_DIGEST, NEW_DIGEST = "sha256:aa", "sha256:bb"


@pytest.mark.parametrize(
    ("pinned", "old", "new", "expected"),
    [
        (":1.0", ":1.0", ":1.1", "set the tag to `1.1`"),
        (":v1.0", ":1.0", ":1.1", "set the tag to `v1.1`"),
        (":v1.0", ":v1.0", ":1.1", "set the tag to `1.1`"),
        (":1.0", ":v1.0", ":v1.1", "set the tag to `1.1`"),
        (":1.0-arm64", ":v1.0", ":v1.1", "set the tag to `1.1-arm64`"),
        (":0.9", ":v1.0", ":v1.1", "set the tag to `v1.1`"),
        (":1.0", ":1", ":v2", "set the tag to `v2`"),
        (":v1.0", ":1.0", ":latest", "set the tag to `latest`"),
        (":v1.0-arm64", ":1.0", ":1.1", "set the tag to `v1.1-arm64`"),
        (":0.9-arm64", ":1.0", ":1.1", "set the tag to `1.1`"),
        (":1.0-arm64", ":1.0", "", "remove the tag"),
        (":1.0", ":1.0", f":1.1@{NEW_DIGEST}", "set the tag to `1.1`"),
        (":1.0", ":1.0", f"@{NEW_DIGEST}", f"set the digest to `{NEW_DIGEST}`"),
        (f"@{OLD_DIGEST}", ":1.0", ":1.1", "replace the digest with that of the tag `1.1`"),
        (
            f"@{OLD_DIGEST}",
            ":1.0",
            f":1.1@{NEW_DIGEST}",
            f"set the digest to `{NEW_DIGEST}`, and any tag to `1.1`",
        ),
    ],
)
def test_the_advised_version_has_the_form_of_the_pin(pinned, old, new, expected):
    pinned, old, new = (split_image(f"web{version}") for version in (pinned, old, new))
    assert replace_version("X", pinned, Raise(old, new)) == f"In X, {expected}."


def container(image, written=None, set_in=""):
    images = split_image(image), split_image(written or image)
    return Container("web.yaml", "Pod/web", ("Pod", "web"), ("image",), *images, set_in)


def remedy(running, new, files, generated_from=""):
    change = UpstreamChange(container("web:1"), new, Raise(split_image("web:1"), new.image))
    overrides = {
        path: RepositoryFile(text.encode(), generated_from=generated_from)
        for path, text in files.items()
    }
    return remedy_for(Held(running, running.image, change), overrides)[1]


RAISED, LISTED = container("web:2"), container("web:2", set_in="kustomization.yaml")
OTHER_PIN = {"kustomization.yaml": "images: [{name: db, newTag: '1'}]"}
PINS = {
    "the file itself": (container("web:1"), RAISED, OTHER_PIN, "`web.yaml`, set the image"),
    "a patch": (
        container("web:1"),
        RAISED,
        OTHER_PIN | {"p.yaml": "image: web:1"},
        "`p.yaml`, set the tag to `2`",
    ),
    "no tag anywhere": (container("web"), RAISED, {"p.yaml": "image: db"}, "`web.yaml`"),
    "the source of a replacement": (
        container("web:0.9", "web:2"),
        RAISED,
        {"a.yaml": "zone: east", "b.yaml": "version: 0.9"},
        "`b.yaml`, set the tag",
    ),
    "the source of a digest": (
        container(f"web:1@{OLD_DIGEST}", "web:2"),
        RAISED,
        {"a.yaml": "replicas: 1", "b.yaml": f"digest: {OLD_DIGEST}"},
        "`b.yaml`, replace the digest",
    ),
    "a removed tag": (container("web", "web:2"), RAISED, {"a.yaml": "a: b"}, "`web.yaml`"),
    "a mirror that upstream's entry misses": (
        container("mirror.test/web:1"),
        LISTED,
        OTHER_PIN,
        'append `{name: mirror.test/web, newTag: "2"}` to `images`',
    ),
    "the same, with a digest": (
        container("web:1"),
        container(f"web@{NEW_DIGEST}", set_in="kustomization.yaml"),
        OTHER_PIN,
        f"set the image to `web@{NEW_DIGEST}`",
    ),
    "a renamed image": (container("web:1"), container("shop:2"), {}, "image to `shop:2`"),
    "an own image": (container("own:1"), container("shop:2"), {}, "image to `own:2`"),
    "a new registry": (container("web:1"), container("new.test/web:2"), {}, "image to `web:2`"),
}


@pytest.mark.parametrize(("running", "new", "files", "expected"), PINS.values(), ids=PINS)
def test_the_hint_names_the_file_that_keeps_the_version(running, new, files, expected):
    assert expected in remedy(running, new, files)


def test_a_pin_of_a_deployer_is_fixed_in_that_resource():
    files = {"kustomization.yaml": "images: [{name: web, newTag: '1'}]"}
    advice = remedy(container("web:1"), RAISED, files, generated_from="flux.yaml")
    assert advice == "In `flux.yaml`, set the tag to `2`."
