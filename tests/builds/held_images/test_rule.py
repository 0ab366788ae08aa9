import pytest

from pkgupdate.builds.held_images.containers import containers_of
from pkgupdate.builds.held_images.rule import Releases
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.image_ref import split_image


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


EDGES = {
    "a container that upstream adds": (
        ["a web main=web:1"],
        ["a web main=web:2 proxy=proxy:1"],
        ["a web main=web:2 proxy=proxy:1"],
        [],
    ),
    "the team is at one of two new versions": (
        ["a web main=web:1", "b web main=web:1"],
        ["a web main=web:2", "b web main=web:3"],
        ["c web main=web:3"],
        [],
    ),
    "each of two namesakes has its own new version": (
        ["a web main=web:1", "b web main=web:0.5"],
        ["a web main=web:2", "b web main=web:1"],
        ["a web main=web:1"],
        ["Pod/web main"],
    ),
    "upstream leaves this file at the version that the team has replaced": (
        ["a web main=web:1", "b web main=web:1"],
        ["a web main=web:2", "b web main=web:1"],
        ["b web main=web:0.9"],
        [],
    ),
    "upstream leaves only a neighbour of the container": (
        ["a web main=web:1", "b web proxy=proxy:1"],
        ["a web main=web:2", "b web proxy=proxy:1"],
        ["b web main=web:1"],
        ["Pod/web main"],
    ),
    "a moved file has a version that upstream keeps in a variant": (
        ["a web main=web:1", "b web main=web:1"],
        ["a web main=web:2", "b web main=web:1"],
        ["c web main=web:1"],
        [],
    ),
    "a moved file has a version that upstream has nowhere": (
        ["a web main=web:1", "b web main=web:1"],
        ["a web main=web:2", "b web main=web:1"],
        ["c web main=web:0.9"],
        ["Pod/web main"],
    ),
    "an own image under the container's old name": (
        ["a web main=web:1"],
        ["a web server=web:2"],
        ["a web main=own:7"],
        ["Pod/web main"],
    ),
    "an own image under the container's new name": (
        ["a web main=web:1"],
        ["a web server=web:2"],
        ["a web server=own:7"],
        ["Pod/web server"],
    ),
    "a copied container beside one that upstream keeps at that version": (
        ["a web main=web:1 init=web:1"],
        ["a web main=web:2 init=web:1"],
        ["a web debug=web:1"],
        [],
    ),
}


@pytest.mark.parametrize(("original", "upstream", "local", "expected"), EDGES.values(), ids=EDGES)
def test_a_container_is_compared_with_its_nearest_counterpart(original, upstream, local, expected):
    assert held(original, upstream, local) == expected


def test_a_file_that_upstream_has_counts_even_outside_the_package():
    assert held(["other web main=web:1"], ["other web main=web:2"], ["other web main=web:1"])


@pytest.mark.parametrize(
    ("written", "expected"),
    [(("web:1", "web:2"), 1), (("web:1", "web:3"), 0), (("web:2", "web:2"), 0)],
)
def test_a_renamed_container_is_known_by_the_raise_that_the_merge_carried(written, expected):
    releases = Releases(read("a web main=web:1"), read("a web main=web:2"))
    (pinned,) = read("b shop server=own:7")
    before, after = ([pinned._replace(written=split_image(image))] for image in written)
    assert len(list(releases.held_containers(before, after, lambda path: True))) == expected


@pytest.mark.parametrize(("is_presumed", "expected"), [(True, 1), (False, 0)])
def test_a_raise_in_the_file_counts_if_the_team_may_not_use_its_override(is_presumed, expected):
    fields = {"image": split_image("web:latest"), "is_presumed": is_presumed}
    old, new = ([c._replace(**fields) for c in read(f"a web main=web:{tag}")] for tag in "12")
    assert len(Releases(old, new).changes) == expected
    assert Releases(new, new).changes == []


def test_only_a_version_from_a_kustomization_is_an_override():
    (written,) = read("a web main=web:1")
    overridden = [written._replace(file=tag, image=split_image(f"web:{tag}")) for tag in "23"]
    releases = Releases([], [written, *overridden])
    found = [tag for tag in "1234" if releases.overrides_with(written, split_image(f"web:{tag}"))]
    assert found == ["2", "3"]
