"""An update asks for a render if the package's functions would change upstream's additions."""

import pytest

from tests.builds.conftest import Site
from tests.support.command_fixtures import isolated_home, run
from tests.support.upstream_repo import config_map, kptfile

__all__ = ["isolated_home", "run"]

PIPELINE = "pipeline:\n  mutators:\n  - {image: set-annotations:v0.1.4, configMap: {team: a}}\n"


@pytest.mark.parametrize("is_rendered", [True, False])
def test_additions_to_a_rendered_package_need_a_render(tmp_path, run, monkeypatch, is_rendered):
    site = Site(tmp_path, run, monkeypatch)
    original = {"Kptfile": kptfile("base", more=PIPELINE), "a.yaml": config_map("a", k="v")}
    # A step that upstream leaves alone would act as a rule, and need no render.
    changed = kptfile("base", more=PIPELINE.replace("team: a", "team: b"))
    site.prepare(original, {"Kptfile": changed, "b.yaml": config_map("b", k="v")}, {})
    if is_rendered:
        assert run("render", "base").code == 0
        site.use.commit({})
    assert [w[:2] for w in site.warnings()] == [("render-pending", "b.yaml")] * is_rendered
    assert site.warnings("--render") == []


def test_function_that_upstream_adds_asks_for_no_render(tmp_path, run, monkeypatch):
    site = Site(tmp_path, run, monkeypatch)
    unused = "pipeline:\n  mutators:\n  - {image: apply-setters:v0.2.0, configMap: {a: b}}\n"
    upstream = {"Kptfile": kptfile("base", more=PIPELINE), "b.yaml": config_map("b", k="v")}
    site.prepare({"Kptfile": kptfile("base", more=unused)}, upstream, {})
    assert site.warnings() == []
