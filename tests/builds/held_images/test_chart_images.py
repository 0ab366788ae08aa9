import pytest
import yaml

from pkgupdate.builds.held_images.chart_images import chart_images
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
    ],
)
def test_images_are_read_by_the_usual_keys(values, expected):
    metadata = {"appVersion": "2.0", "dependencies": [{"name": "db"}]}
    images = chart_images(ChartDefaults(metadata, yaml.safe_load(values)))
    assert {".".join(keys): "".join(found.image) for keys, found in images.items()} == expected
