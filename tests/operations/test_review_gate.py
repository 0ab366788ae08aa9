"""The verdict can stop an update, and a private value its commit."""

from pathlib import Path

import pytest

import pkgupdate
from pkgupdate.bot import job
from pkgupdate.cli import console
from tests.support import bot_command
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.example import git, last_commit
from tests.support.forks import POLICY, config_map
from tests.support.memory_host import MemoryHost
from tests.support.private_upstreams import KPTFILE, SETTERS_STEP

__all__ = ["fork", "isolated_home", "run"]
GATE = POLICY + "failOnReview: true\n"


@pytest.fixture
def releases(fork):
    """1.0.1 is clean, and 1.0.2 collides."""
    for number, data in enumerate([{"a": 0, "b": 0}, {"a": 1, "b": 0}, {"a": 1, "b": 2}]):
        fork.release({"a.yaml": config_map(**data)}, f"v1.0.{number}")
    fork.get("v1.0.0", {"a.yaml": config_map(a=0, b="own")})
    return fork


def test_fail_on_review_writes_only_a_clean_update(releases):
    refused = releases.run("update", "p@v1.0.2", "--fail-on-review", "--commit")
    assert refused.code == 3 and "error[needs-review]" in refused.err and "collision" in refused.err
    assert "would change" in refused.out and "v1.0.0" in releases.read("Kptfile")
    for _ in ("clean", "nothing to do"):
        releases.ok("update", "p@v1.0.1", "--fail-on-review", "--commit")


def test_the_setting_stops_the_api_and_a_dry_run_but_no_plan(releases, tmp_path):
    releases.edit({"pkgupdate.yaml": GATE})
    with pytest.raises(pkgupdate.PkgUpdateError, match="needs a review"):
        pkgupdate.update("p", "v1.0.2")
    assert releases.run("update", "p@v1.0.2", "--dry-run").code == 3
    releases.ok("plan", "p@v1.0.2", "--output", tmp_path / "plan.json")
    releases.ok("update", "p@v1.0.2", "--no-fail-on-review")


def test_a_walk_stops_before_the_step_that_needs_a_review(releases):
    refused = releases.run("update", "p@v1.0.2", "--walk", "--fail-on-review")
    assert "error[needs-review]" in refused.err and releases.read("a.yaml") == config_map(
        a=1, b="own"
    )
    releases.ok("update", "p", "--continue", "--no-fail-on-review")
    assert "v1.0.2" in releases.read("Kptfile")


def run_bot(fork, monkeypatch, *words):
    host = MemoryHost()
    git(fork.local, "clone", "-q", "--bare", ".", "../origin.git")
    git(fork.local, "remote", "add", "origin", str(fork.local.parent / "origin.git"))
    monkeypatch.setattr(job, "host_of_job", lambda: host)
    return bot_command.run_bot(["--branch=up", "--requests=each", *words]), host.requests


def test_the_bot_opens_a_pull_request_for_the_review(releases, monkeypatch):
    releases.edit({"pkgupdate.yaml": GATE})
    code, requests = run_bot(releases, monkeypatch, "p@v1.0.2")
    assert code == 0 and len(requests) == 1


def test_the_bot_leaves_no_new_ignored_file_for_its_next_branch(releases, monkeypatch):
    releases.release({".env": "A=1\n"}, "v1.0.3")
    releases.edit({"../.gitignore": ".env\n"})
    _, (request,) = run_bot(releases, monkeypatch, "p@v1.0.3")
    assert "git add --force" in request.body and not Path("p/.env").exists()


def test_the_bot_keeps_an_edited_ignored_file_that_upstream_renames(fork, monkeypatch):
    fork.release({"a.own.yaml": config_map(size=1)}, "v1.0.0")
    fork.release({"a.own.yaml": None, "b.own.yaml": config_map(size=1)}, "v1.0.1")
    Path(".gitignore").write_text("*.own.yaml\n")
    fork.get("v1.0.0", {"a.own.yaml": config_map(size=5)})
    run_bot(fork, monkeypatch, "p@v1.0.1")
    assert "size: 5" in fork.read("b.own.yaml")


@pytest.fixture
def private_host(fork, monkeypatch):
    """1.0.1 adds a field for a host name from an ignored file. Returns how to answer."""
    files = {"Kptfile": KPTFILE + SETTERS_STEP, "private.yaml": config_map("private", host="none")}
    fork.release(files, "v1.0.0")
    fork.release({"a.yaml": config_map(url="none # kpt-set: ${host}")}, "v1.0.1")
    Path(".gitignore").write_text("private.yaml\n")
    fork.get("v1.0.0", {"private.yaml": config_map("private", host="db.internal")})

    def answer(*lines):
        monkeypatch.setattr(console, "is_interactive", lambda: True)
        monkeypatch.setattr("sys.stdin.readline", iter(lines).__next__, raising=False)

    return answer


@pytest.mark.parametrize(("answer", "commits"), [("y\n", True), ("\n", False), ("", False)])
@pytest.mark.parametrize("how", ["update", "one-commit", "apply"])
def test_a_terminal_is_asked_before_a_private_value_is_committed(
    fork, private_host, how, answer, commits, tmp_path
):
    words = ["update", "p@v1.0.1", "--commit"]
    if how == "one-commit":
        words = ["update", "--all", "@v1.0.1", "--one-commit"]
    elif how == "apply":
        fork.ok("plan", "p@v1.0.1", "--output", tmp_path / "plan.json")
        words = ["apply", tmp_path / "plan.json", "--commit"]
    start = last_commit(fork.local)
    private_host(answer)
    done = fork.run(*words)
    asked = " ".join(done.err.split())
    assert (
        done.code == 0
        and "p: a.yaml has a value from private.yaml" in asked
        and "data.url" in asked
    )
    assert "db.internal" in fork.read("a.yaml") and (last_commit(fork.local) != start) is commits
    assert ("git show" in done.out) is commits and not git(fork.local, "diff", "--cached")
    assert "db.internal" not in done.out + done.err + git(fork.local, "log")


def test_a_waiver_ends_the_question(fork, private_host):
    fork.edit({"pkgupdate.yaml": POLICY + "warnings:\n- {check: private-value, then: ignore}\n"})
    private_host()
    assert "committed as" in fork.ok("update", "p@v1.0.1", "--commit")


def test_a_walk_stops_before_a_declined_step(fork, private_host):
    private_host("n\n", "y\n")
    assert "would commit a private value" in fork.run("update", "p@v1.0.1", "--walk").err
    assert not git(fork.local, "status", "--porcelain")
    fork.ok("update", "p", "--continue")
    assert git(fork.local, "ls-files", "p/a.yaml")
