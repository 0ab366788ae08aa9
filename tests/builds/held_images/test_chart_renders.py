import json
from types import SimpleNamespace

import pytest

from pkgupdate.builds.charts.render import Render, RenderFailure
from pkgupdate.builds.charts.users import ChartUser, Release
from pkgupdate.builds.held_images import chart_renders
from pkgupdate.builds.held_images.chart_renders import RenderedImages
from pkgupdate.builds.held_images.package import (
    MergedPackage,
    Neighbours,
    PackageFiles,
    tree_reader,
)
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.secrets.masks import NO_MASKS
from tests.package.support import tree
from tests.support.deployers import resource
from tests.support.pinned_charts import TEMPLATE, chart, held, release_with


def test_only_a_render_shows_that_a_pinned_image_is_switched_off(site, has_helm):
    found = held(site, release_with(exporter={"image": "example.com/exporter:0.5"}))
    assert len(found) == (0 if has_helm else 1)


def test_only_a_render_shows_that_an_empty_tag_is_not_the_app_version(site, has_helm):
    own_default = {"templates/web.yaml": TEMPLATE.replace(".Chart.AppVersion", '"7.0"')}
    versions = (chart(app, "0.5") | own_default for app in ("2.1.0", "2.1.4"))
    site.prepare(*versions, release_with(image={"tag": "7.2"}))
    assert ("held-image" in json.dumps(site.report()["verdict"])) is not has_helm


def test_only_a_render_shows_a_tag_in_a_template(site, has_helm):
    edited = TEMPLATE.replace(".Chart.AppVersion", '"2.0.0"')
    found = held(site, {"base/templates/web.yaml": edited})
    assert [file for file, _ in found] == ["templates/web.yaml"] * has_helm


def rendered(values):
    """Stand in for Helm: `tag` pins the container `web`, and `extra` adds one."""
    images = {"web": f"example.com/web:{values['tag']}"} | values.get("extra", {})
    containers = [{"name": name, "image": image} for name, image in images.items()]
    return split_manifests(
        "web/templates/a.yaml", resource("v1", "Pod", {"containers": containers})
    )


@pytest.fixture
def given_values(monkeypatch):
    """The values of each render of upstream's charts, whose default tags are 1.1 and 1.2."""
    given = []

    def renderer(old, _new):
        values = old.release.values
        given.append(values)

        def compare():
            if values.get("fails"):
                raise RenderFailure("no")
            own = {"tag": values["tag"]} if "tag" in values else {}
            return rendered({"tag": "1.1"} | own), rendered({"tag": "1.2"} | own), None

        return SimpleNamespace(compare=compare)

    monkeypatch.setattr(chart_renders, "Renderer", renderer)
    return given


def images_of(values, edits=None, output=None):
    """values: the user's. edits: the team's files in the package. output: rendered values."""
    files = {"web/Chart.yaml": "name: web\n", "web/values.yaml": "tag: 1.1\n"}
    local = tree(files | (edits or {}))
    merged = MergedPackage("", Sides(tree(files), tree(files), local), Neighbours())
    read = tree_reader(local, "")
    user = ChartUser("HelmRelease", "web", "r.yaml", Release("web", "default", values))
    resources = rendered(output or values)
    render = Render("web", "web", [user], resources, resources, False, NO_MASKS, "")
    return RenderedImages(PackageFiles(merged, "", read, read, local), render)


@pytest.mark.parametrize("tag", ["1.1", "v1.1", "stable"])
def test_upstreams_charts_are_rendered_without_the_pin_and_with_the_other_values(given_values, tag):
    others = {"size": 3, "hosts": [f"{tag}.example.com"]}
    images = images_of({"tag": tag} | others)
    assert ([container.name for container in images.held], given_values) == (["web"], [others])
    assert all(map(images.may_be_held, images.kept))


def test_each_of_several_pins_is_left_out(given_values):
    assert images_of({"tag": "1.1", "extra": {"db": "db:7.0"}}).held
    assert given_values == [{"extra": {}}]


def test_a_pin_may_come_from_a_value_that_has_a_part_of_the_tag(given_values):
    assert images_of({"version": "1.1"}, output={"tag": "v1.1"}).held
    assert given_values == [{}]


@pytest.mark.parametrize(
    ("edits", "is_held"),
    [({}, False), ({"web/values.yaml": "tag: '1.1'\n"}, True), ({"notes.md": "1.1\n"}, False)],
)
def test_a_version_is_a_pin_only_if_the_team_wrote_it_in_the_chart(given_values, edits, is_held):
    images = images_of({}, edits, output={"tag": "1.1"})
    assert (bool(images.held), len(given_values)) == (is_held, is_held)


@pytest.mark.usefixtures("given_values")
def test_what_upstreams_render_does_not_show_may_still_be_held():
    newer = images_of({"tag": "1.3", "extra": {"db": "db:7.0"}})
    assert [c.name for c in newer.kept if newer.may_be_held(c)] == ["db"]
    failed = images_of({"tag": "1.3", "fails": True})
    assert (failed.held, [*map(failed.may_be_held, failed.kept)]) == ({}, [True])
