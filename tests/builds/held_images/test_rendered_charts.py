import pytest

from pkgupdate.builds.held_images.rendered_charts import overrides_images
from pkgupdate.sources.snapshot import Snapshot
from pkgupdate.sources.source import ChartDefaults, Download
from tests.support.deployers import PLAIN, WEB
from tests.support.held_images import advice, held_in_memory


def defaults(app_version, **values):
    image = {"repository": "example.com/web", "tag": ""}
    return ChartDefaults({"appVersion": app_version}, {"image": image} | values)


def download(*values, chart=None):
    files = tuple((f"values-{n}.yaml", text.encode()) for n, text in enumerate(values))
    return Download({}, values=files, chart=chart or defaults("2"))


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ("image: {tag: '1'}", True),
        ("image: {tag: '2'}", False),
        ("image: {repository: mirror.test/web}", False),
        ("image: null", False),
    ],
)
def test_only_a_different_version_in_the_values_overrides_an_image(values, expected):
    chart = defaults("2", sidecarImage="proxy:1")
    assert overrides_images(download(values, chart=chart)) is expected


def test_a_download_that_is_no_chart_overrides_nothing():
    assert not overrides_images(Download({}))


def snapshot(new, locked_chart):
    return Snapshot(*[None] * 4, {}, [], download=new, locked_chart=locked_chart)


@pytest.mark.parametrize(
    ("values", "rendered", "expected"),
    [
        (["replicas: 2", "image: {tag: '1'}", "a: b"], "web:1", "values-1.yaml"),
        (["image: {tag: '1'}", "image: {tag: '1'}"], "web:1", "values-1.yaml"),
        (["image: {tag: '2'}"], "web:2", None),
        (["image: {tag: '1'}"], "proxy:1", None),
        (["image: null"], "web:1", None),
    ],
)
def test_the_last_values_file_with_a_pin_that_runs_is_named(values, rendered, expected):
    files = {"web.yaml": WEB.replace("web:1", rendered)}
    reasons = held_in_memory(files, files, {}, snapshot=snapshot(download(*values), defaults("1")))
    assert advice(reasons) == ([f"In `{expected}`, set `image.tag` to `2`."] if expected else [])


def test_nothing_is_held_without_the_previous_chart():
    new = download("image: {tag: '1'}")
    assert held_in_memory(PLAIN, PLAIN, {}, snapshot=snapshot(new, None)) == []
