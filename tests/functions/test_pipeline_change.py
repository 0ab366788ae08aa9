"""Which steps of a pipeline changed, and that none runs twice on the same input."""

import pytest

from pkgupdate.errors import PackageError
from pkgupdate.functions import catalog, kpt_render
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.functions.pipeline_change import PipelineChange
from pkgupdate.settings.config import load_config
from tests.support.function_runs import kptfile_with, krm_resource, tree_of

TEAM = {"image": "set-labels:v0.2.0", "configMap": {"team": "shop"}}
STAGE = TEAM | {"configMap": {"stage": "test"}}


def package(*steps, **data):
    return tree_of({"Kptfile": kptfile_with(*steps), "a.yaml": krm_resource("a", data=data)})


@pytest.mark.parametrize(
    ("steps", "outdated", "removed"),
    [
        pytest.param([TEAM, STAGE], [], [], id="the same"),
        pytest.param([STAGE], [0], [0], id="the first is removed"),
        pytest.param([TEAM], [1], [1], id="the second is removed"),
        pytest.param([STAGE, TEAM], [0, 1], [], id="reordered"),
        pytest.param([STAGE | {"image": "set-labels:v0.2.1"}], [0, 1], [0], id="one is upgraded"),
    ],
)
def test_two_steps_of_one_function_stay_apart(steps, outdated, removed):
    change = PipelineChange(package(TEAM, STAGE), package(*steps))
    assert [step.position for step in change.outdated] == outdated
    assert [step.position for step in change.old_steps if not change.successor(step)] == removed
    assert change.added == []


@pytest.mark.parametrize(
    "config", [{"configPath": "a.yaml"}, {"configRef": {"kind": "ConfigMap", "name": "a"}}]
)
def test_a_step_changes_with_its_config(config):
    step = {"image": "set-labels:v0.2.0", **config}
    assert not PipelineChange(package(step, team="a"), package(step, team="a"))
    assert PipelineChange(package(step, team="a"), package(step, team="b")).outdated


def test_a_built_in_step_runs_once_on_one_input(monkeypatch):
    calls = []
    monkeypatch.setitem(catalog._ON_DATA, "labels-v0.2", lambda _, config: calls.append(config))
    for size in ("small", "small", "large"):
        run_pipelines(package(TEAM, size=size), RenderSettings())
    assert len(calls) == 2


@pytest.mark.parametrize("outcome", ["runs", "cannot start"])
def test_kpt_runs_once_on_one_input_in_each_command(monkeypatch, outcome):
    calls = []

    def run_kpt(tree, name):
        calls.append(name)
        if outcome == "cannot start":
            raise PackageError("render-failed", "no container runtime")
        return {}

    monkeypatch.setattr(kpt_render, "_kpt_renderer", lambda allow_exec: run_kpt)
    for commands in (1, 2):
        settings = RenderSettings.from_config(load_config(None, {}), best_effort=True)
        for size in ("small", "small", "large"):
            run_pipelines(package({"image": "example.com/own:v1"}, size=size), settings)
        assert len(calls) == 2 * commands
