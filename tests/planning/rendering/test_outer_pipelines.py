"""An update of `site/app` is clean only if a render of `site` has nothing to add to it."""

import json
import re
import shlex
from pathlib import Path

import pytest
import yaml

from pkgupdate.planning.rendering import outer_pipelines
from tests.support.command_fixtures import isolated_home, run
from tests.support.example import git
from tests.support.rendered_copies import commit, write_files

__all__ = ["isolated_home", "run"]

pytestmark = pytest.mark.integration

LABEL = {"image": "set-labels:v0.1.5", "configMap": {"team": "blue"}}
NAMESPACE = {"image": "set-namespace:v0.4.1", "configMap": {"namespace": "site-a"}}
OWN_NAMESPACE = {"image": "set-namespace:v0.4.1", "configMap": {"namespace": "app"}}
SETTER = {"image": "apply-setters:v0.2.0", "configMap": {"domain": "acme.io"}}
OWN_SETTER = {"image": "apply-setters:v0.2.0", "configMap": {"domain": "example.com"}}
PROGRAM = {"image": "example.com/program:v1"}
ONLY_SERVICES = {"selectors": [{"kind": "Service"}]}
MAP = """\
apiVersion: v1
kind: ConfigMap
metadata:
  name: {name}
  namespace: example
data:
  domain: example.com # kpt-set: ${{domain}}
  size: {size}
"""
CLAIM = b"""\
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
  namespace: example
"""


def kptfile(name, steps, annotations=None):
    annotations = {"config.kubernetes.io/local-config": "true"} | (annotations or {})
    metadata = {"name": name, "annotations": annotations}
    data = {"apiVersion": "kpt.dev/v1", "kind": "Kptfile", "metadata": metadata}
    return yaml.safe_dump(data | ({"pipeline": {"mutators": steps}} if steps else {})).encode()


def config_map(name, size="small"):
    return {f"{name}.yaml": MAP.format(name=name, size=size).encode()}


@pytest.fixture
def deploy(tmp_path, run, monkeypatch):
    """v1.0.1 edits a value, v1.0.2 adds a resource, and v1.0.3 removes one."""

    def deploy(parent_steps, own_steps, *, renders="site", annotations=None):
        upstream, team = tmp_path / "up.git", tmp_path / "team"
        for folder in (upstream, team):
            folder.mkdir()
            git(folder, "init", "-q", "--initial-branch=main")
        first = {"Kptfile": kptfile("app", own_steps), "claim.yaml": CLAIM}
        versions = [first | config_map("web") | config_map("old"), config_map("web", "large")]
        for number, files in enumerate([*versions, config_map("cache"), {}]):
            write_files(upstream / "app", files)
            if not files:
                (upstream / "app/old.yaml").unlink()
            commit(upstream)
            git(upstream, "tag", f"v1.0.{number}")
        monkeypatch.chdir(team)
        write_files(team / "site", {"Kptfile": kptfile("site", parent_steps, annotations)})
        assert run("get", f"file://{upstream}/app@v1.0.0", "site/app").code == 0
        if renders:
            assert run("render", renders, "--best-effort").code == 0
        commit(team)

    return deploy


def update(run, version, *options):
    done = run("update", f"site/app@{version}", "--no-build", "--format=json", *options)
    assert done.code == 0, done.err
    return json.loads(done.out)


def follow(run, hint):
    words = shlex.split(re.search("`pkgupdate (.*?)`", hint)[1])
    assert run(*words).code == 0


@pytest.mark.parametrize(
    ("parent_step", "own_steps", "options", "output"),
    [
        pytest.param(LABEL, [], [], "team: blue", id="label"),
        pytest.param(LABEL, [], ["--render"], "team: blue", id="label-rendered"),
        pytest.param(NAMESPACE, [OWN_NAMESPACE], [], "namespace: site-a", id="namespace"),
        pytest.param(
            NAMESPACE, [OWN_NAMESPACE], ["--render"], "namespace: site-a", id="namespace-rendered"
        ),
        pytest.param(SETTER, [OWN_SETTER], ["--render"], "domain: acme.io", id="setter-rendered"),
    ],
)
def test_the_advised_render_writes_what_is_missing(
    deploy, run, parent_step, own_steps, options, output
):
    deploy([parent_step], own_steps)

    report = update(run, "v1.0.2", *options)

    assert {warning["check"] for warning in report["warnings"]} == {"render-pending"}
    assert not report.get("deletions")
    (hint,) = {warning["hint"] for warning in report["warnings"]}
    follow(run, hint)
    for name in ("web", "cache"):
        assert output in Path(f"site/app/{name}.yaml").read_text()


@pytest.mark.parametrize("options", [[], ["--render"]], ids=["plain", "rendered"])
@pytest.mark.parametrize(
    ("parent_steps", "version", "renders"),
    [
        pytest.param([], "v1.0.2", "site", id="no-steps"),
        pytest.param([LABEL], "v1.0.1", "site", id="output-stays"),
        pytest.param([LABEL | ONLY_SERVICES], "v1.0.2", "site", id="selects-nothing"),
        pytest.param([PROGRAM | ONLY_SERVICES], "v1.0.2", "site", id="program-selects-nothing"),
        pytest.param([LABEL], "v1.0.2", None, id="never-rendered"),
    ],
)
def test_a_parent_with_nothing_to_write_stops_nothing(
    deploy, run, parent_steps, version, renders, options
):
    deploy(parent_steps, [], renders=renders)

    report = update(run, version, *options)

    assert report["verdict"]["status"] == "clean", report["verdict"]


def test_an_object_that_upstream_removed_is_still_to_be_deleted(deploy, run):
    deploy([NAMESPACE], [OWN_NAMESPACE])

    report = update(run, "v1.0.3", "--render", "--on-conflict=upstream")

    assert [(old["namespace"], old["name"]) for old in report["deletions"]] == [("site-a", "old")]


def test_the_other_subpackages_are_not_rendered(deploy, run, monkeypatch):
    deploy([NAMESPACE], [OWN_NAMESPACE])
    write_files(Path("site/other"), {"Kptfile": kptfile("other", [LABEL])} | config_map("other"))
    assert run("render", "site").code == 0
    commit(Path())
    rendered_paths, render = set(), outer_pipelines.render

    def recording_render(tree, **options):
        rendered_paths.update(tree.entries)
        return render(tree, **options)

    monkeypatch.setattr(outer_pipelines, "render", recording_render)

    report = update(run, "v1.0.2", "--render")

    assert {warning["check"] for warning in report["warnings"]} == {"render-pending"}
    assert not report.get("deletions")
    assert {path.split("/")[0] for path in rendered_paths} == {"Kptfile", "app"}


def test_own_output_does_not_make_the_parent_count_as_rendered(deploy, run):
    deploy([LABEL], [OWN_NAMESPACE], renders="site/app")

    assert update(run, "v1.0.2", "--render")["warnings"] == []


def test_a_top_down_parent_loses_to_the_own_step(deploy, run):
    deploy([NAMESPACE], [OWN_NAMESPACE], annotations={"kpt.dev/bfs-rendering": "true"})

    assert update(run, "v1.0.2", "--render")["warnings"] == []


def test_a_program_of_a_rendered_parent_needs_a_review(deploy, run):
    deploy([LABEL, PROGRAM], [])

    report = update(run, "v1.0.1", "--render")

    assert "program of a parent package did not run" in json.dumps(report["notes"])
    assert report["verdict"]["status"] == "review"


def test_a_render_of_the_subpackage_warns_that_it_overwrites_the_parent(deploy, run):
    deploy([NAMESPACE], [OWN_NAMESPACE])

    warnings = json.loads(run("render", "site/app", "--format=json").out)["warnings"]

    assert {warning["check"] for warning in warnings} == {"render-pending"}
    follow(run, warnings[0]["hint"])
    assert git(Path(), "status", "--porcelain").strip() == ""
