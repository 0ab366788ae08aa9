"""A patch that Flux applies to the render must keep its target."""

import json
import shutil

import pytest

from tests.support.chart_renders import MAP, results_of_update, scripted_helm  # noqa: F401
from tests.support.team_files import helm_release

OLD = MAP % "a: old"
RENAMED = OLD.replace("name: web", "name: shop")


@pytest.mark.usefixtures("scripted_helm")
@pytest.mark.parametrize(
    ("patch", "new", "is_reported"),
    [
        pytest.param({"target": {"name": "web"}}, RENAMED, True, id="renamed"),
        pytest.param({"patch": MAP % "a: own"}, RENAMED, True, id="named in the patch"),
        pytest.param({"target": {"kind": "ConfigMap"}}, RENAMED, False, id="selected by kind"),
        pytest.param({"target": {"name": "db"}}, RENAMED, False, id="it never had a target"),
        pytest.param({"target": {"name": "web"}}, MAP % "a: new", False, id="edited"),
    ],
)
def test_a_lost_target_is_reported_without_kustomize(monkeypatch, patch, new, is_reported):
    monkeypatch.setattr(shutil, "which", lambda name: name if name == "helm" else None)
    release = helm_release(f"postRenderers: [{json.dumps({'kustomize': {'patches': [patch]}})}]")
    versions = ({"templates/a.yaml": text} for text in (OLD, new))
    warnings = results_of_update({"r.yaml": release}, *versions).warnings
    assert [(w.check, w.file) for w in warnings] == [("stale-override", "r.yaml")] * is_reported
