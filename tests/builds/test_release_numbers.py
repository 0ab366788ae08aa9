"""Where only the release gives an image its version."""

import pytest

from pkgupdate.builds.release_numbers import ReleaseNumbers
from pkgupdate.references.image_ref import parse_image
from pkgupdate.verdict.versions import VersionStep

NUMBERS = ReleaseNumbers("1.0.0", "1.0.1")


@pytest.mark.parametrize(
    ("old", "new", "numbers"),
    [("web-v1.0.0", "web-v1.0.1", NUMBERS), ("main", "v1.0.1", None), ("v1.0.0", "1.0.0", None)],
)
def test_only_two_releases_have_numbers(old, new, numbers):
    assert ReleaseNumbers.of(VersionStep("", old, new)) == numbers


@pytest.mark.parametrize(
    ("old", "new", "in_manifests", "in_stamped_chart"),
    [
        ("web", "web:latest", True, True),
        ("web:0.0.0", "web:0.0.0", False, True),
        ("web:v1.0.0", "web:v1.0.0", False, False),
        ("web:latest", "web:1.0.1", False, False),
        (f"web@sha256:{'a' * 64}", f"web@sha256:{'a' * 64}", False, False),
    ],
)
def test_the_release_decides_only_without_a_real_tag(old, new, in_manifests, in_stamped_chart):
    images = parse_image(old), parse_image(new)
    assert NUMBERS.applies(*images) is in_manifests
    assert NUMBERS._replace(is_stamped=True).applies(*images) is in_stamped_chart


@pytest.mark.parametrize(
    ("text", "is_pinned"),
    [("newTag: v1.0.0\n", True), ('"1.0.0"', True), ("11.0.0", False), ("1.0.0-rc1", False)],
)
def test_a_pin_has_the_whole_number(text, is_pinned):
    assert NUMBERS.is_pinned_in(text) is is_pinned


@pytest.mark.parametrize(
    ("tag", "raised"),
    [
        ("8e60e9b", "7fc23a1"),
        ("sha-8e60e9b465", "sha-7fc23a16dc"),
        ("8e60e9", None),
        ("8e60e9c", None),
    ],
)
def test_a_pin_may_have_the_commit_of_the_old_release(tag, raised):
    numbers = NUMBERS._replace(old_commit="8e60e9b465db44cd", new_commit="7fc23a16dc1a2d51")
    assert numbers.is_old(tag) is bool(raised)
    if raised:
        assert numbers.is_pinned_in(f'tag: "{tag}"')
        assert numbers.new_like(tag) == raised
