import pytest
import yaml

from pkgupdate.builds.held_images.chart_images import chart_images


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
        ("input: {tag: kube}", {}),
    ],
)
def test_images_are_read_by_the_usual_keys(values, expected):
    images = chart_images(yaml.safe_load(values), "2.0")
    assert {".".join(keys): "".join(found.image) for keys, found in images.items()} == expected
