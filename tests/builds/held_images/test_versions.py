import pytest

from pkgupdate.builds.held_images.versions import Raise, has_arrived, is_later, keeps_version
from pkgupdate.references.image_ref import ImageRef, split_image

A, B = (f"@sha256:{letter * 64}" for letter in "ab")


@pytest.mark.integration
@pytest.mark.parametrize(
    ("old", "new", "running", "expected"),
    [
        (":1.0.0", ":1.1.0", ":1.0.0", False),
        (":1.0.0", ":1.1.0", ":v1.1.0", True),
        (":1.0.0", ":1.1.0", ":1.1.0-arm64", True),
        (":1.0.0", ":1.1.0", ":1.1.0-rc1", False),
        (":1.0.0", ":1.1.0", ":1.2.0-arm64", True),
        (":1.0.0", ":1.1.0", ":2.0.0", False),
        (":1.0.0", ":1.1.0", ":2024.5.1", False),
        (":1.0.0", ":1.1.0", ":latest", False),
        (":1.0.0", ":1.1.0", "", False),
        (":1.1.0", ":1.0.9", ":1.1.0", False),
        (":1.1.0", ":1.0.9", ":1.2.0", False),
        (":1.1.0-rc1", ":1.1.0", ":1.1.0-rc1", False),
        (":1.0.0-alpine", ":1.1.0-alpine", ":1.1.0", True),
        (":1.1.0-r1", ":1.1.0-r2", ":1.1.0-r0", False),
        (f":1.0.0{A}", f":1.1.0{B}", f":1.0.0{B}", True),
        (A, B, A, False),
        (":1.0.0", f":1.1.0{B}", ":1.1.0", True),
        (f":1.0.0{A}", ":1.1.0", f":1.1.0{A}", True),
        (f":1.0.0{A}", f":1.1.0{B}", ":1.1.0@sha256:cc", True),
        (":edge", ":stable", ":stable-arm64", True),
        (":1.0.0", ":stable", ":1.1.0", False),
        (":1.1.0", ":1.2.0", ":1.0.0", False),
        (":1.1.0-alpine", ":1.1.0-debian", ":1.1.0-ubi", False),
        (f":stable{A}", f":stable{B}", f":stable{A}", False),
        (":7.0-alpine", ":7.2-alpine", ":7.2.4-alpine", True),
        (":1.1.0-rc.1", ":1.1.0-rc.2", ":1.1.0", True),
        (":1.0.0-rc1", ":1.0.0", ":1.0.0-rc1-arm64", False),
        (":1.0.0-debian-12-r0", ":1.1.0-debian-12-r5", ":1.1.0-debian-12-r0", False),
    ],
)
def test_only_the_new_version_or_a_later_one_has_arrived(old, new, running, expected):
    old, new, running = (split_image(f"web{version}") for version in (old, new, running))
    assert has_arrived(running, Raise(old, new)) is expected


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ("web:1", "mirror/other:v1", True),
        (f"web:1{A}", f"web:2{A}", True),
        (f"web:1{A}", f"web:1{B}", False),
        ("web:1", "web:2", False),
        ("web:1", f"web:1{A}", True),
        (f"web:1{A}", "web:1", True),
    ],
)
def test_a_digest_decides_whether_the_version_stays(before, after, expected):
    assert keeps_version(split_image(before), split_image(after)) is expected


@pytest.mark.parametrize(
    ("tag", "expected"),
    [("2.0.0", True), ("1.27-2026-04-30", True), ("1.27.0-rc1", False), ("a1b2c3d", False)],
)
def test_a_later_tag_may_have_any_major_version(tag, expected):
    assert is_later(ImageRef("web", f":{tag}", ""), ImageRef("web", ":1.27.0", "")) is expected
