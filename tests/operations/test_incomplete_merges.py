"""The hook warns if a merge lacks a part of an update, or a step's output."""

import shutil
import subprocess
from unittest.mock import patch

import pytest

from pkgupdate.git.repository.staged_pipelines import SHELL_TEST
from pkgupdate.git.repository.trees import GitTree
from tests.support.example import git
from tests.support.forks import config_map

STEP = """\
pipeline:
  mutators:
  - image: gcr.io/kpt-fn/set-labels:v0.2.0
    configMap:
      team: blue
"""


def start_merge(fork):
    words = ["git", "merge", "--no-ff", "--no-commit", "update"]
    subprocess.run(words, cwd=fork.local, capture_output=True, check=False)


def hook_output(fork):
    if git(fork.local, "ls-files", "--unmerged"):
        fork.ok("resolve")
    done = fork.run("hook", "run", "pre-commit")
    assert done.code == 0, done.err
    return " ".join((done.out + done.err).split())


def update_on_branch(fork, *words):
    git(fork.local, "switch", "-qc", "update")
    fork.ok("update", "p@v1.0.1", "--commit", *words)
    git(fork.local, "switch", "-q", "main")


@pytest.mark.parametrize("added", ["dropped", "kept"])
def test_a_resolution_that_drops_an_upstream_change_gets_advice_that_restores_it(fork, added):
    fork.release({"a.yaml": config_map(k="old")}, "v1.0.0")
    fork.release({"a.yaml": config_map(k="new", added="later")}, "v1.0.1")
    fork.get("v1.0.0")
    update_on_branch(fork)
    fork.edit({"a.yaml": config_map(k="own")})
    start_merge(fork)
    complete = config_map(k="own", added="later")
    (fork.local / "p/a.yaml").write_text(complete if added == "kept" else config_map(k="own"))
    git(fork.local, "add", "p")
    advice = "pkgupdate update p --original v1.0.0 --on-conflict local"
    assert (advice in hook_output(fork)) == (added == "dropped")
    fork.edit({})
    fork.ok(*advice.split()[1:])
    assert "added: later" in fork.read("a.yaml") and "k: own" in fork.read("a.yaml")


def test_keeping_a_protected_value_drops_no_part_of_the_update(fork):
    fork.release({"a.yaml": config_map("a", k="old", own=1)}, "v1.0.0")
    fork.release({"a.yaml": config_map("a", k="new", own=2)}, "v1.0.1")
    fork.get("v1.0.0")
    update_on_branch(fork)
    fork.ok("protect", "p", "ConfigMap", "a", "data.k")
    fork.edit({"a.yaml": config_map("a", k="old", own=3)})
    start_merge(fork)
    (fork.local / "p/a.yaml").write_text(config_map("a", k="old", own=3))
    git(fork.local, "add", "p")
    assert "lacks changes" not in hook_output(fork)


@pytest.fixture
def team(fork):
    """Upstream's next version adds a resource."""
    fork.release({"a.yaml": config_map("a", k=1)}, "v1.0.0")
    fork.release({"b.yaml": config_map("b", k=1)}, "v1.0.1")
    fork.get("v1.0.0")
    return fork


def add_step(fork, *, renders=True):
    fork.edit({"Kptfile": fork.read("Kptfile") + STEP})
    if renders:
        fork.ok("render", "p")
        fork.edit({})


@pytest.mark.parametrize("copy", ["rendered", "unrendered"])
def test_a_new_step_has_not_run_on_the_other_branchs_resource(team, copy):
    update_on_branch(team)
    add_step(team, renders=copy == "rendered")
    start_merge(team)
    shown = hook_output(team)
    assert ("b.yaml" in shown and "pkgupdate render p" in shown) == (copy == "rendered")


def test_a_removed_steps_output_remains_in_the_other_branchs_resource(team):
    before = {name: team.read(name) for name in ("Kptfile", "a.yaml")}
    add_step(team)
    update_on_branch(team, "--render")
    team.edit(before)
    start_merge(team)
    shown = hook_output(team)
    assert "team: blue" in team.read("b.yaml")
    assert "b.yaml" in shown and "labels.team: the step set-labels no longer" in shown


def rebase_onto_the_same_update(fork, edit):
    fork.release({"a.yaml": config_map(k="old", a=1, b=1)}, "v1.0.0")
    fork.release({"a.yaml": config_map(k="new", a=1, b=1, unwanted=1)}, "v1.0.1")
    fork.get("v1.0.0")
    git(fork.local, "switch", "-qc", "update")
    fork.ok("update", "p@v1.0.1", *["--commit"] * (edit == "after-it"))
    fork.edit({"a.yaml": fork.read("a.yaml").replace("  unwanted: 1\n", "")})
    git(fork.local, "switch", "-q", "main")
    fork.ok("update", "p@v1.0.1", "--commit")
    git(fork.local, "rebase", "-q", "main", "update")


def test_a_rebase_onto_the_same_update_warns_if_upstream_is_gone(fork, tmp_path, monkeypatch):
    rebase_onto_the_same_update(fork, "in-the-update")
    fork.upstream.rename(tmp_path / "gone")
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / "empty-cache"))
    shown = " ".join(fork.run("hook", "run", "post-rewrite").err.split())
    advised = shown.partition("took the same update")[2].split("`")[1]
    assert "+  unwanted: 1" in git(fork.local, *advised.split()[1:])


@pytest.mark.parametrize("edit", ["in-the-update", "after-it"])
def test_a_rebase_that_undoes_an_edit_of_an_update_that_both_branches_took_warns(fork, edit):
    rebase_onto_the_same_update(fork, edit)
    shown = fork.run("hook", "run", "post-rewrite").err
    is_undone = "unwanted" in fork.read("a.yaml")
    assert is_undone == (edit == "in-the-update")
    assert ("took the same update" in shown) == is_undone


def change_label(fork):
    (fork.local / "p/Kptfile").write_text(fork.read("Kptfile").replace("blue", "green"))
    fork.ok("render", "p")


def revert_across_update(fork):
    change_label(fork)
    fork.edit({})
    fork.ok("update", "p@v1.0.1", "--render", "--commit")
    git(fork.local, "revert", "--no-edit", "HEAD^")


def autostash_across_update(fork):
    update_on_branch(fork, "--render")
    change_label(fork)
    git(fork.local, "pull", "--rebase", "--autostash", ".", "update")
    fork.edit({})


def remove_step(fork):
    (fork.local / "p/Kptfile").write_text(fork.read("Kptfile").replace(STEP, ""))
    (fork.local / "p/a.yaml").write_text(config_map("a", k=1))


@pytest.mark.parametrize("change", [change_label, remove_step])
def test_committing_an_autostashed_pipeline_change_warns(team, change):
    add_step(team)
    update_on_branch(team, "--render")
    change(team)
    team.ok("git", "enable")
    git(team.local, "pull", "--autostash", "--ff-only", ".", "update")
    (team.local / ".git/AUTO_MERGE").unlink(missing_ok=True)  # only some versions of Git keep it
    done = subprocess.run(["git", "commit", "-am", "x"], capture_output=True, text=True, check=True)
    assert "p/b.yaml: warning: render-pending" in done.stderr
    assert "a.yaml" not in done.stderr


@pytest.mark.parametrize("has_new_label", [True, False])
def test_committing_an_update_warns_if_it_was_stashed_across_a_pipeline_change(team, has_new_label):
    add_step(team)
    git(team.local, "switch", "-qc", "colleague")
    if has_new_label:
        change_label(team)
    team.edit({"notes.txt": "colleague"})
    git(team.local, "switch", "-q", "main")
    team.ok("update", "p@v1.0.1", "--render")
    git(team.local, "pull", "--autostash", "--ff-only", ".", "colleague")
    git(team.local, "add", "p")
    assert ("pkgupdate update p --render" in hook_output(team)) == has_new_label
    team.edit({})
    team.ok("update", "p", "--render")
    assert ("team: green" in team.read("b.yaml")) == has_new_label


@pytest.mark.parametrize("step", ["pick", "edit", "squash"])
def test_a_rebase_warns_about_an_early_commit_whatever_the_later_steps(team, monkeypatch, step):
    add_step(team)
    update_on_branch(team, "--render")
    change_label(team)
    team.edit({})
    team.edit({"notes.txt": "later"})
    monkeypatch.setenv("GIT_SEQUENCE_EDITOR", f"perl -pi -e 's/pick/{step}/ if $. == 2'")
    monkeypatch.setenv("GIT_EDITOR", "true")
    team.ok("git", "enable")
    done = subprocess.run(["git", "rebase", "-i", "update"], capture_output=True, text=True)
    if step == "edit":
        git(team.local, "commit", "--amend", "-m", "Reworded")
        done = subprocess.run(["git", "rebase", "--continue"], capture_output=True, text=True)
    assert "p/b.yaml: warning: render-pending" in done.stdout + done.stderr


@pytest.mark.parametrize("is_committed_again", [True, False])
def test_a_reset_at_an_edit_stop_drops_a_commit_unless_it_is_committed_again(
    team, monkeypatch, is_committed_again
):
    add_step(team)
    update_on_branch(team, "--render")
    change_label(team)
    team.edit({})
    team.edit({"notes.txt": "later"})
    # Commits with one date and subject cannot be distinguished after a rebase.
    git(team.local, "commit", "--amend", "--date=2002-03-04T05:06:07", "-m", "Add notes")
    monkeypatch.setenv("GIT_SEQUENCE_EDITOR", "perl -pi -e 's/pick/edit/ if $. == 2'")
    team.ok("git", "enable")
    git(team.local, "rebase", "-i", "update")
    git(team.local, "reset", "--soft" if is_committed_again else "--hard", "HEAD^")
    if is_committed_again:
        git(team.local, "commit", "--date=2001-02-03T04:05:06", "-m", "A part")
    done = subprocess.run(["git", "rebase", "--continue"], capture_output=True, text=True)
    assert done.returncode == 0
    assert ("render-pending" in done.stdout + done.stderr) == is_committed_again
    assert (team.local / ".git/pkgupdate-dropped-commits").exists() != is_committed_again


def test_committing_a_rendered_pipeline_change_is_quiet(team):
    add_step(team)
    change_label(team)
    git(team.local, "add", "p")
    assert hook_output(team) == ""


@pytest.mark.parametrize("strictness", ["true", "invalid"])
def test_a_commit_with_part_of_the_output_is_not_stopped(team, monkeypatch, strictness):
    team.edit({"own.yaml": config_map("own", k=1)})
    add_step(team)
    change_label(team)
    git(team.local, "add", "p/Kptfile", "p/a.yaml")
    monkeypatch.setenv("PKGUPDATE_FAIL_ON_WARNING", strictness)
    assert ("own.yaml" in hook_output(team)) == (strictness == "true")


def test_a_commit_reads_only_the_packages_that_it_changes(team):
    shutil.copytree(team.local / "p", team.local / "other")
    add_step(team)
    change_label(team)
    git(team.local, "add", ".")
    with patch.object(GitTree, "own_files", autospec=True, side_effect=GitTree.own_files) as read:
        hook_output(team)
    assert {call.args[1] for call in read.call_args_list} == {"p"}


def test_a_commit_that_only_adds_files_searches_nothing(team, monkeypatch):
    (team.local / "notes.txt").write_text("new")
    git(team.local, "add", ".")
    monkeypatch.setenv("GIT_TRACE", "1")
    words = ["sh", "-c", SHELL_TEST.replace("2>/dev/null", "")]
    done = subprocess.run(words, cwd=team.local, capture_output=True, text=True, check=False)
    assert done.returncode == 1
    assert "git grep" not in done.stderr


def commit_without_rendering(fork):
    fork.ok("update", "p@v1.0.1", "--render", "--commit")
    fork.edit({"Kptfile": fork.read("Kptfile").replace("blue", "green")})


@pytest.mark.parametrize(
    "history", [revert_across_update, autostash_across_update, commit_without_rendering]
)
def test_check_names_a_file_that_lacks_the_output_until_it_is_rendered(team, history):
    add_step(team)
    assert "render-pending" not in team.ok("check")
    history(team)
    shown = team.ok("check")
    assert "render-pending" in shown and "b.yaml" in shown and "pkgupdate render p" in shown
    team.ok("render", "p")
    assert "render-pending" not in team.ok("check")


def test_check_accepts_a_package_that_is_rendered_only_on_deployment(team):
    add_step(team, renders=False)
    team.ok("update", "p@v1.0.1", "--commit")
    team.edit({"Kptfile": team.read("Kptfile").replace("blue", "green")})
    assert "render-pending" not in team.ok("check")


def test_check_leaves_a_subpackage_to_its_parents_pipeline(team):
    add_step(team)
    parent = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: all\n"
    (team.local / "Kptfile").write_text(parent + STEP.replace("blue", "green"))
    team.ok("render", ".")
    team.edit({})
    assert "team: green" in team.read("a.yaml")
    assert "render-pending" not in team.ok("check")


def test_check_accepts_an_unrendered_package_outside_git(team):
    add_step(team, renders=False)
    shutil.rmtree(team.local / ".git")
    assert "render-pending" not in team.ok("check")
