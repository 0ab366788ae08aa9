"""A patch that Flux applies to the render must keep its target."""

import json
import shutil

import pytest

from pkgupdate.builds.charts.post_renderers import post_rendered, stale_post_renderers
from pkgupdate.builds.kustomize import Builder, BuildOutput
from tests.builds.charts.renders import FLUX, render_of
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


PATCHING = FLUX._replace(post_renderers=[{"kustomize": {"patches": [{"target": {"name": "web"}}]}}])


@pytest.fixture
def scripted_kustomize(monkeypatch):
    """It changes `a: old` to `a: own`, and fails for a resource without the key `a`."""

    def build(_, inputs, **__):
        texts = [inputs.files[path].content for path in sorted(inputs.resources)]
        if not all(b"\n  a: " in text for text in texts):
            return BuildOutput(error="no such path")
        return BuildOutput(b"\n---\n".join(texts).replace(b"a: old", b"a: own"))

    monkeypatch.setattr(shutil, "which", lambda name: name)
    monkeypatch.setattr(Builder, "build", build)


@pytest.mark.usefixtures("scripted_kustomize")
@pytest.mark.parametrize(
    ("old", "new", "problems"),
    [
        pytest.param("a: old", "a: old\n  b: new", [], id="it still applies"),
        pytest.param("a: old", "b: new", ["now fails: no such path"], id="its path is removed"),
        pytest.param("b: old", "b: new", [], id="it failed before"),
        pytest.param("a: old", "a: new", ["no longer overrides this"], id="it has no effect"),
    ],
)
def test_a_patch_that_stops_working_is_reported_at_the_release(old, new, problems):
    versions = ({"templates/a.yaml": MAP % data} for data in (old, new))
    warnings = list(stale_post_renderers(render_of(*versions, PATCHING)))
    assert [warning.file for warning in warnings] == ["r.yaml"] * len(problems)
    assert all(map(str.endswith, (warning.message for warning in warnings), problems))


@pytest.mark.usefixtures("scripted_kustomize")
@pytest.mark.parametrize(("gets_hooks", "patched"), [(True, {"web", "hook"}), (False, {"web"})])
def test_crds_are_not_patched_and_hooks_by_default(gets_hooks, patched):
    hook = OLD.replace("name: web", "name: hook\n  annotations:\n    helm.sh/hook: pre-install")
    files = {"templates/a.yaml": OLD, "templates/hook.yaml": hook, "crds/a.yaml": RENAMED}
    _, after = post_rendered(
        render_of(files, files), PATCHING._replace(post_renders_hooks=gets_hooks)
    )
    assert {resource.name for resource in after.resources} == patched


@pytest.mark.usefixtures("scripted_kustomize")
def test_a_release_without_post_renderers_has_no_patched_version():
    files = {"templates/a.yaml": OLD}
    assert post_rendered(render_of(files, files), FLUX) is None


def test_a_target_stays_if_one_of_the_resources_has_it(monkeypatch):
    monkeypatch.setattr(shutil, "which", lambda _: None)
    old = {"templates/a.yaml": OLD}
    render = render_of(old, old | {"templates/b.yaml": RENAMED}, PATCHING)
    assert list(stale_post_renderers(render)) == []
