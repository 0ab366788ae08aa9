import pytest
import yaml

from pkgupdate.builds.held_images.chart_images import (
    ChartImage,
    chart_images,
    comes_from,
    is_own_image,
    raised_defaults,
)
from pkgupdate.builds.held_images.versions import Raise
from pkgupdate.references.image_ref import split_image
from pkgupdate.sources.source import ChartDefaults


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ("image: {repository: web, tag: '1.0'}", {"image.tag": "web:1.0"}),
        ("image: {repository: web, tag: ''}", {"image.tag": "web:2.0"}),
        ("image: {repository: web}", {"image.tag": "web:2.0"}),
        (
            "image: {image: web, tag: '1.0', digest: 'sha256:ab'}",
            {"image.tag": "web:1.0@sha256:ab"},
        ),
        ("image: {repository: web, tag: '1.0@sha256:ab'}", {"image.tag": "web:1.0@sha256:ab"}),
        ("images: {api: {repository: api, tag: '1'}}", {"images.api.tag": "api:1"}),
        ("initImage: busybox:1", {"initImage": "busybox:1"}),
        ("{image: web, imageTag: '1.0'}", {"imageTag": "web:1.0"}),
        ("serverImageTag: '1.0'", {"serverImageTag": ":1.0"}),
        ("db: {image: {repository: db}}", {"db.image.tag": "db"}),
        ("input: {tag: kube}", {}),
        ("chart: {repository: stable}", {}),
        ("image: {pullPolicy: Always}", {}),
        ("web: {image: {tag: '1.0'}}", {"web.image.tag": ":1.0"}),
        ("web: {repository: web, tag: '1.0'}", {"web.tag": "web:1.0"}),
        ("image: {repository: web, digest: ''}", {"image.tag": "web:2.0"}),
        ("{image: 'web:1.0', proxyImageTag: '3'}", {"proxyImageTag": "web:3", "image": "web:1.0"}),
        ("initImage: busybox", {"initImage": "busybox"}),
    ],
)
def test_images_are_read_by_the_usual_keys(values, expected):
    metadata = {"appVersion": "2.0", "dependencies": [{"name": "db"}]}
    images = chart_images(ChartDefaults(metadata, yaml.safe_load(values)))
    assert {".".join(keys): "".join(found.image) for keys, found in images.items()} == expected


def test_a_users_digest_decides_instead_of_the_tag():
    chart = ChartDefaults({}, {"image": {"repository": "web"}})
    (default,) = chart_images(chart).values()
    (pinned,) = chart_images(chart, {"image": {"digest": "sha256:ab"}}).values()
    assert ("".join(default.image), default.keys) == ("web", ("image", "tag"))
    assert pinned.keys == ("image", "digest")


def test_only_an_image_of_both_versions_can_be_raised():
    old = ChartDefaults({}, {"webImage": "web:1", "dbImage": "db:1"})
    new = ChartDefaults({}, {"webImage": "web:2", "dbImage": "db:1", "newImage": "new:1"})
    assert list(raised_defaults(old, new)) == [("webImage",)]


@pytest.mark.parametrize(
    ("rendered", "pinned", "expected"),
    [
        ("registry.test/web:v1.0-alpine", "web:1.0", True),
        ("db:1.0", "web:1.0", False),
        ("web:2.0", "web:1.0", False),
        ("web@sha256:ab", "other:1.0@sha256:ab", True),
        ("web:1.0", "web:1.0@sha256:ab", False),
    ],
)
def test_a_rendered_image_is_traced_to_its_value(rendered, pinned, expected):
    assert comes_from(split_image(rendered), split_image(pinned)) is expected


@pytest.mark.parametrize(
    ("pinned", "upstreams_name", "upstreams_tag", "expected"),
    [
        pytest.param("vendor/hook:7", "", "", True, id="it fills an empty slot"),
        pytest.param("vendor/hook:7", "web", "", False, id="upstream has a name"),
        pytest.param("vendor/hook:7", "", "2", False, id="upstream has a tag"),
        pytest.param("mirror/web:v1", "", "", False, id="it has the old appVersion"),
        pytest.param(":7", "", "", False, id="it gives only a tag"),
    ],
)
def test_an_image_in_an_empty_slot_is_the_teams_own(
    pinned, upstreams_name, upstreams_tag, expected
):
    def image(name, tag):
        return split_image(f"web:{tag}")._replace(name=name)

    pin = ChartImage(image(*pinned.split(":")), ("image", "tag"))
    raised = Raise(image(upstreams_name, "1"), image(upstreams_name, "2"))
    upstream = ChartDefaults({"appVersion": "2"}, {"image": {"tag": upstreams_tag}})
    assert is_own_image(pin, raised, upstream) is expected
