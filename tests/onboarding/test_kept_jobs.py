"""`setup` rewrites only the text that it wrote, and that nobody has edited."""

import pytest

from pkgupdate.onboarding.jobs import plan_jobs
from tests.support.upstream_repo import write_files

UPDATES = ".github/workflows/package-updates.yml"
CHECK = ".github/workflows/package-check.yml"
GITLAB = ".gitlab-ci.yml"
UNRELATED = "on: push\njobs:\n  npm:\n    runs-on: ubuntu-latest\n    steps: [{run: npm update}]\n"


def plan(folder, host, files=(), version="0.6.0"):
    write_files(folder, dict(files))
    return plan_jobs(folder, host, f"pkgupdate=={version}", ())


@pytest.mark.parametrize("host", ["github", "gitea"])
@pytest.mark.parametrize("path", [UPDATES, CHECK])
@pytest.mark.parametrize("text", [UNRELATED, ""], ids=["unrelated", "empty"])
def test_an_unrelated_workflow_of_the_same_name_is_not_overwritten(tmp_path, host, path, text):
    planned = plan(tmp_path, host, {path: text})
    assert planned.texts.keys() == {UPDATES, CHECK} - {path}
    assert any(path in note and "rename it" in note for note in planned.notes)


@pytest.mark.parametrize(("host", "path"), [("github", UPDATES), ("gitlab", GITLAB)])
def test_a_generated_job_is_rewritten_only_until_someone_edits_it(tmp_path, host, path):
    generated = plan(tmp_path, host).texts[path]
    assert path not in plan(tmp_path, host, {path: generated}).texts
    assert "==0.7.0" in plan(tmp_path, host, version="0.7.0").texts[path]
    edited = generated.replace("pip install", "pip3 install")
    planned = plan(tmp_path, host, {path: edited}, version="0.7.0")
    assert path not in planned.texts
    assert any(f"{path} was edited, and was kept" in note for note in planned.notes)


@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
@pytest.mark.parametrize(("host", "path"), [("github", UPDATES), ("gitlab", GITLAB)])
def test_a_rewrite_keeps_the_line_ends_and_the_text_around_the_job(tmp_path, host, path, line_end):
    old = f"# Before\n{plan(tmp_path, host).texts[path]}# After\n".replace("\n", line_end)
    new = plan(tmp_path, host, {path: old.encode()}, version="0.7.0").texts[path]
    assert new.startswith(f"# Before{line_end}") and new.endswith(f"# After{line_end}")
    assert new.count("\n") == new.count(line_end) and ("\r" in new) == ("\r" in old)


def test_the_teams_own_job_gets_no_rival(tmp_path):
    workflow = UNRELATED.replace("npm update", "pkgupdate bot")
    assert plan(tmp_path, "github", {".github/workflows/own.yml": workflow}).texts.keys() == {CHECK}
    pipeline = {GITLAB: "own:\n  script: [pkgupdate bot]\n"}
    assert not plan(tmp_path, "gitlab", pipeline).texts


def test_no_new_folder_hides_the_teams_workflows(tmp_path):
    assert plan(tmp_path, "gitea", {".github/workflows/npm.yml": UNRELATED}).texts.keys() == {
        UPDATES,
        CHECK,
    }
    planned = plan(tmp_path, "gitea", {".gitea/workflows/npm.yml": UNRELATED})
    assert {path.rpartition("/")[0] for path in planned.texts} == {".gitea/workflows"}


@pytest.mark.parametrize(
    "old",
    [
        "update-packages:\n  script: [npm update]\n",
        "lint:\n  script: [make]\n...\n",
    ],
)
def test_appending_never_replaces_or_changes_a_job_of_the_team(tmp_path, old):
    assert not plan(tmp_path, "gitlab", {GITLAB: old}).texts


@pytest.mark.parametrize(
    ("step", "is_job"),
    [
        ("make lint # try pkgupdate bot", False),
        ("echo 'see pkgupdate bot'", False),
        ("cd a && .venv/bin/pkgupdate --quiet bot", True),
        ("sh -c 'python pkgupdate.pyz bot'", True),
    ],
)
def test_only_a_command_counts_as_the_teams_job(tmp_path, step, is_job):
    workflow = f"# pkgupdate bot\njobs:\n  a:\n    steps:\n    - run: |\n        {step}\n"
    planned = plan(tmp_path, "github", {".github/workflows/own.yml": workflow})
    assert (UPDATES not in planned.texts) == is_job
    pipeline = f"# pkgupdate bot\na:\n  script:\n  - |\n    {step}\n"
    assert (not plan(tmp_path, "gitlab", {GITLAB: pipeline}).texts) == is_job


def test_the_check_to_require_is_the_teams_own(tmp_path):
    workflow = "name: ci\njobs:\n  a:\n    name: Packages\n    steps: [{run: pkgupdate check}]\n"
    planned = plan(tmp_path, "github", {".github/workflows/own.yml": workflow})
    assert planned.check == ("ci", "Packages") and CHECK not in planned.texts


def test_a_workflow_that_cannot_be_read_gets_no_rival(tmp_path):
    planned = plan(tmp_path, "github", {".github/workflows/own.yml": "run: [pkgupdate bot\n"})
    assert not planned.texts and planned.printed.keys() == {UPDATES, CHECK}
