import pytest

from pkgupdate.builds.held_images.containers import containers_of
from pkgupdate.builds.held_images.rule import Releases
from pkgupdate.package.model.manifests import split_manifests


def read(*pods):
    """Each pod is `FILE NAME CONTAINER=IMAGE...`."""
    containers = []
    for file, name, *images in map(str.split, pods):
        items = ", ".join("{{name: {}, image: '{}'}}".format(*i.split("=")) for i in images)
        head = f"apiVersion: v1\nkind: Pod\nmetadata: {{name: {name}}}\n"
        text = f"{head}spec: {{containers: [{items}]}}"
        containers += containers_of(split_manifests(file, text)[0])
    return containers


def held(original, upstream, before, after=None):
    releases = Releases(read(*original), read(*upstream))
    found = releases.held_containers(
        read(*before), read(*(after or before)), lambda p: p != "other"
    )
    return [f"{held.container.resource} {held.container.name}" for held in found]


@pytest.mark.parametrize(
    ("local", "expected"),
    [
        ("a web main=web:1", ["Pod/web main"]),
        ("a web main=own/build:2024", ["Pod/web main"]),
        ("b web-eu main=mirror/web:1", ["Pod/web-eu main"]),
        ("a web debug=web:1", ["Pod/web debug"]),
        ("b job migrate=web:1", []),
        ("b web-eu main=web:0.9", []),
        ("b cache main=redis:1", []),
        ("other web main=web:1", []),
    ],
)
def test_upstreams_container_and_its_copies_must_follow(local, expected):
    assert held(["a web main=web:1"], ["a web main=web:2"], [local]) == expected


@pytest.mark.parametrize("kept", ["b demo main=web:1", "b web main=web:1"])
def test_what_upstream_keeps_is_exempt_and_excuses_nothing_else(kept):
    original = ["a web main=web:1", kept]
    upstream = ["a web main=web:2", kept]
    assert held(original, upstream, original, upstream) == []
    assert held(original, upstream, original) == ["Pod/web main"]


def test_a_container_that_upstream_keeps_beside_the_raised_one_is_exempt():
    original, upstream = ["a web main=web:1 init=web:1"], ["a web main=web:2 init=web:1"]
    assert held(original, upstream, original, upstream) == []


@pytest.mark.parametrize(
    "renamed", ["a web server=web:2", "a server main=app:2", "b web main=web:2"]
)
def test_a_container_is_followed_through_upstreams_rename(renamed):
    pinned = renamed.replace(":2", ":1")
    assert len(held(["a web main=web:1"], [renamed], ["a web main=web:1"], [pinned])) == 1


def test_a_digest_keeps_the_version_of_its_earlier_tag():
    digest = f"@sha256:{'a' * 64}"
    releases = ["a web main=web:1"], ["a web main=web:2"]
    after = [f"a web main=web:2{digest}"]
    assert held(*releases, [f"a web main=web:1{digest}"], after) == ["Pod/web main"]
    assert held(*releases, after, after) == []
