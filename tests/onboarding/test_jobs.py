"""The generated jobs are valid, and an existing pipeline keeps its meaning."""

import json
import re
import tomllib
from importlib import metadata
from importlib.resources import files
from pathlib import Path

import jsonschema
import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name
from ruamel.yaml import YAML

from pkgupdate.onboarding.hosting import find_default_branch
from pkgupdate.onboarding.job_templates import PROGRAMS
from pkgupdate.onboarding.jobs import plan_jobs
from tests.support.example import git
from tests.support.extras import needs_starlark

REQUIREMENT = "pkgupdate[rules] @ git+https://git.example.com/p.git@v1#subdirectory=a&b=%20"
OWN_JOB = "lint:\n  script: [make]\n"
PIPELINES = {
    "none": "",
    "only a comment": "# soon\n",
    "branch pipelines": OWN_JOB,
    "no final line end": OWN_JOB.rstrip(),
    "CRLF and a byte order mark": "\ufeff" + OWN_JOB.replace("\n", "\r\n"),
    "own stages": "stages: [.pre, 'check: all', deploy]\n" + OWN_JOB + "  stage: deploy\n",
    "anchors": ".base: &base\n  image: a\nlint:\n  <<: *base\n  script: [make]\n",
    "merge requests": OWN_JOB + "  only: [merge_requests]\n",
    "a header": "spec:\n  inputs: {a: {default: b}}\n---\n" + OWN_JOB,
}


def validate(document, schema):
    path = files("check_jsonschema") / "builtin_schemas" / "vendor" / f"{schema}.json"
    jsonschema.validate(document, json.loads(path.read_text()))


def last_document(text):
    return ([None, *YAML(typ="safe").load_all(text)])[-1] or {}


def gitlab_plan(folder, text, programs=()):
    if text:
        (folder / ".gitlab-ci.yml").write_bytes(text.encode())
    return plan_jobs(folder, "gitlab", REQUIREMENT, programs)


@pytest.mark.integration
@pytest.mark.parametrize("programs", [[], list(PROGRAMS)])
def test_workflows_pass_githubs_schema(tmp_path, programs):
    texts = plan_jobs(tmp_path, "github", REQUIREMENT, programs).texts
    assert len(texts) == 2
    for text in texts.values():
        workflow = last_document(text)
        validate(workflow, "github-workflows")
        (job,) = workflow["jobs"].values()
        assert {"run": f'pip install --quiet "{REQUIREMENT}"'} in job["steps"]


@pytest.mark.integration
@pytest.mark.parametrize("name", PIPELINES)
def test_gitlab_jobs_are_appended_once_in_a_stage_that_exists(tmp_path, name):
    old = PIPELINES[name]
    (text,) = gitlab_plan(tmp_path, old, list(PROGRAMS)).texts.values()
    pipeline = last_document(text)
    validate(pipeline, "gitlab-ci")
    assert text.startswith(old) and last_document(old).items() <= pipeline.items()
    assert pipeline["update-packages"]["stage"] in {*pipeline.get("stages", ["test", "deploy"])} - {
        ".pre"
    }
    is_for_requests = "merge_request_event" in str(pipeline["check-packages"]["rules"])
    assert is_for_requests == (name in ("none", "only a comment", "merge requests"))
    assert not gitlab_plan(tmp_path, text, list(PROGRAMS)).texts


def test_jobs_after_ours_survive_a_rewrite(tmp_path):
    (text,) = gitlab_plan(tmp_path, OWN_JOB).texts.values()
    later = "deploy:\n  script: !reference [lint, script]\n"
    (text,) = gitlab_plan(tmp_path, text + later, ["helm"]).texts.values()
    assert text.startswith(OWN_JOB) and text.endswith(later) and "kubernetes-helm" in text


def test_stages_are_found_in_a_local_include(tmp_path):
    (tmp_path / ".gitlab").mkdir()
    (tmp_path / ".gitlab/base.yml").write_text("stages: [verify]\n")
    (text,) = gitlab_plan(tmp_path, "include: /.gitlab/base.yml\n").texts.values()
    assert last_document(text)["check-packages"]["stage"] == "verify"


@pytest.mark.parametrize(
    "old", ["{lint: {script: [make]}}\n", "a: [\n", "- a\n", "check-packages: {script: [a]}\n"]
)
def test_a_pipeline_that_appending_would_break_is_left_alone(tmp_path, old):
    plan = gitlab_plan(tmp_path, old)
    assert not plan.texts and "no jobs can be appended" in plan.notes[0]
    assert "update-packages:" in plan.printed[".gitlab-ci.yml"]


@pytest.mark.parametrize(
    ("first", "at_origin", "expected"),
    [("master", "", "master"), ("main", "production", "production")],
)
def test_a_changed_kptfile_starts_the_job_on_the_default_branch_only(
    tmp_path, processes, first, at_origin, expected
):
    git(tmp_path, "init", "-q", "-b", first)
    git(tmp_path, "commit", "-q", "--allow-empty", "-m", "Start")
    git(tmp_path, "switch", "-q", "-c", "track-packages")
    if at_origin:
        head = f"refs/remotes/origin/{at_origin}"
        git(tmp_path, "symbolic-ref", "refs/remotes/origin/HEAD", head)
    branch = find_default_branch(tmp_path)
    texts = plan_jobs(tmp_path, "github", REQUIREMENT, (), default_branch=branch).texts
    workflow = YAML().load(texts[".github/workflows/package-updates.yml"])
    assert workflow["on"]["push"] == {"branches": [expected], "paths": ["**/Kptfile*"]}


@pytest.mark.parametrize("host", ["github", "gitea"])
def test_all_is_pinned_and_installed_before_the_token_is_stored(tmp_path, host):
    texts = plan_jobs(tmp_path, host, REQUIREMENT, list(PROGRAMS)).texts
    (job,) = last_document(texts[".github/workflows/package-updates.yml"])["jobs"].values()
    *installs, checkout, bot = job["steps"]
    assert "checkout" in checkout["uses"] and "pkgupdate bot" in bot["run"]
    assert "secrets" not in str(installs)
    actions = [step["uses"] for step in job["steps"] if "uses" in step]
    assert all(re.search(r"@[0-9a-f]{40}$", action) for action in actions)
    assert ("https://github.com/azure/" in str(actions)) == (host == "gitea")


@needs_starlark
def test_the_extra_locked_pins_every_dependency():
    project = tomllib.loads((Path(__file__).parents[2] / "pyproject.toml").read_text())["project"]
    extras = project["optional-dependencies"]
    pinned = {canonicalize_name(pin.partition("==")[0]) for pin in extras["locked"]}
    direct = project["dependencies"] + extras["rules"] + extras["starlark"]
    pending, needed = [*map(Requirement, direct)], set()
    while pending:
        name = canonicalize_name(pending.pop().name)
        if name not in needed:
            needed.add(name)
            inner = map(Requirement, metadata.requires(name) or ())
            pending += (r for r in inner if not r.marker or r.marker.evaluate({"extra": ""}))
    assert needed <= pinned


def test_the_job_installs_the_helm_that_rendered_the_charts(tmp_path):
    texts = plan_jobs(tmp_path, "github", REQUIREMENT, ["helm"], helm_version="v3.19.2").texts
    workflow = last_document(texts[".github/workflows/package-updates.yml"])
    validate(workflow, "github-workflows")
    steps = workflow["jobs"]["update-packages"]["steps"]
    assert [s["with"] for s in steps if "helm" in s.get("uses", "")] == [{"version": "v3.19.2"}]


@pytest.mark.parametrize("has_forked_chart", [False, True])
def test_the_check_installs_helm_only_to_render_a_forked_chart(tmp_path, has_forked_chart):
    plan = plan_jobs(tmp_path, "gitlab", REQUIREMENT, ["helm"], has_forked_chart=has_forked_chart)
    check, _, update = plan.texts[".gitlab-ci.yml"].partition("update-packages:")
    assert ("kubernetes-helm" in check) == has_forked_chart
    assert "kubernetes-helm" in update
