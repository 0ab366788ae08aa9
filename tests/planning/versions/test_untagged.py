"""A copy that is locked to a commit is compared with the release before that commit."""

import json

import pytest

from tests.support.command_fixtures import isolated_home, run
from tests.support.example import git
from tests.support.forks import POLICY, Fork, config_map

__all__ = ["isolated_home", "run"]


def sized(size):
    return {"a.yaml": config_map(size=size)}


@pytest.fixture
def fork(tmp_path, run, monkeypatch):
    """The copy is at `fork.commit`, between v1.9.0 and v1.10.0."""
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    fork.release(sized("s"), "v1.9.0", "db-v2.0.0")
    fork.commit = fork.release(sized("m")).strip()
    fork.release(sized("l"))
    fork.release(sized("xl"), "v1.10.0", "web-v1.10.0")
    fork.get(fork.commit)
    return fork


def reasons(fork, ref, *flags):
    report = json.loads(fork.ok("update", f"p@{ref}", "--dry-run", "--format=json", *flags))
    assert report["packages"][0]["to"]["ref"] == ref
    return [reason["name"] for reason in report["verdict"]["reasons"]]


@pytest.mark.parametrize("flag", ["--squash", "--walk", "--walk=tags"])
def test_only_a_different_first_number_is_major(fork, flag):
    fork.release(sized("xxl"), "v2.0.0")
    assert reasons(fork, "v1.10.0", flag, "--fail-on-review") == []
    assert reasons(fork, "v2.0.0", flag) == ["major-version"]


def test_the_reason_names_the_earlier_release(fork):
    fork.release(sized("xxl"), "v2.0.0")
    assert "was at a commit after v1.9.0" in " ".join(fork.ok("update", "p@v2.0.0").split())


def test_the_strict_verdict_still_asks(fork):
    fork.edit({"pkgupdate.yaml": f"{POLICY}verdict: strict\n"})
    assert reasons(fork, "v1.10.0") == ["minor-version"]


def test_a_release_of_other_tags_says_nothing(fork):
    assert reasons(fork, "web-v1.10.0") == ["major-version"]


def test_a_release_without_the_commit_needs_a_review(fork):
    git(fork.upstream, "switch", "-qc", "release-1.9", "v1.9.0")
    fork.release(sized("xs"), "v1.9.1")
    assert "major-version" in reasons(fork, "v1.9.1")


def test_a_stored_plan_stays_clean(fork):
    fork.ok("plan", "p@v1.10.0", "--output", "../plan.json")
    assert "Verdict: clean" in fork.ok("apply", "../plan.json")


def test_a_walk_does_not_pass_a_major_release_between_its_steps(fork):
    fork.release({}, "v2.0.0")
    fork.release(sized("xxl"))
    fork.release(sized("xxxl"), "v2.1.0")
    git(fork.upstream, "tag", "--delete", "v1.10.0")
    done = fork.run("update", "p@v2.1.0", "--walk", "--fail-on-review")
    assert done.code == 3 and "major-version" in done.err
    assert "size: xxl" in fork.read("a.yaml")


def test_a_walk_by_tags_takes_a_release_that_is_a_merge_commit(fork):
    git(fork.upstream, "switch", "-qc", "prepare")
    fork.release(sized("xxl"))
    git(fork.upstream, "switch", "-q", "main")
    git(fork.upstream, "merge", "-q", "--no-ff", "--no-edit", "prepare")
    git(fork.upstream, "tag", "v1.11.0")
    fork.release(sized("xxxl"), "v1.12.0")
    assert "Steps (3)" in fork.ok("update", "p@v1.12.0", "--walk=tags", "--dry-run")


def test_the_notes_of_every_release_since_are_read(fork):
    notes = (
        "## v1.11.0\n\n- Faster.\n\n## v1.10.0\n\n### Breaking changes\n\n- Drop the `shop` API.\n"
    )
    fork.release({"../CHANGELOG.md": notes}, "v1.11.0")
    assert "Verdict: review (release-notes)" in fork.ok("update", "p@v1.11.0", "--dry-run")


def test_offline_an_unknown_history_keeps_the_stop(fork):
    fork.ok("get", f"{fork.address}@latest", "newest")  # caches its files, and the list of tags
    assert reasons(fork, "v1.10.0", "--offline") == ["major-version"]
    assert reasons(fork, "v1.10.0") == []
    assert reasons(fork, "v1.10.0", "--offline") == []


@pytest.mark.parametrize("cut_at", ["v1.10.0", "v1.10.0~2"], ids=["new end", "old end"])
def test_a_shallow_upstream_keeps_the_stop(fork, tmp_path, cut_at):
    (fork.upstream / ".git/shallow").write_text(git(fork.upstream, "rev-parse", cut_at))
    git(fork.upstream, "branch", "copied", fork.commit)
    assert "major-version" in reasons(fork, "v1.10.0", "--cache-dir", tmp_path / "fresh")


def test_update_advises_the_release_that_outdated_names(fork):
    assert "v1.10.0" in fork.run("outdated").out
    out = fork.ok("update", "p")
    assert f"up to date with {fork.commit[:7]}; v1.10.0 is out: pkgupdate update p@latest" in out
    assert "pkgupdate update --all @latest" in fork.ok("update", "--all")
    assert f"  {fork.commit[:7]}  v1.10.0  " in fork.ok("update", "--all", "@latest", "--commit")
    assert "size: xl" in fork.read("a.yaml")


def test_a_commit_after_the_last_release_is_up_to_date(fork):
    fork.ok("update", f"p@{fork.release(sized('xxl')).strip()}", "--commit")
    assert "Nothing to do: the package is up to date." in fork.ok("update", "p")


@pytest.mark.parametrize(
    ("start", "has_own_commit", "later"),
    [
        pytest.param("v1.10.0~1", False, "v1.10.0", id="the release descends from its tip"),
        pytest.param("v1.9.0", False, "v1.10.0", id="its tip is a lower release"),
        pytest.param("v1.10.0", False, "", id="its tip is the highest release"),
        pytest.param("v1.10.0", True, "", id="it is ahead of the release"),
        pytest.param("v1.10.0~1", True, "", id="the release is on a different branch"),
    ],
)
def test_a_branch_is_not_just_up_to_date_before_a_later_release(fork, start, has_own_commit, later):
    git(fork.upstream, "checkout", "-qb", "stable", start)
    if has_own_commit:
        fork.release(sized("own"))
    fork.ok("get", f"{fork.address}@stable", "q")
    fork.edit({})
    for command in ("update", "status", "outdated"):
        assert ("v1.10.0 is out" in fork.ok(command, "q")) is bool(later)
