"""`undo` without an argument reverts uncommitted updates, and those of the last run."""

import shlex
from pathlib import Path

import pytest

from tests.support.command_fixtures import isolated_home, run
from tests.support.example import git
from tests.support.forks import Fork, config_map

__all__ = ["isolated_home", "run"]

LAST_RUN = Path(".git/pkgupdate/last-run")


@pytest.fixture
def team(tmp_path, run, monkeypatch, processes):
    """Has the packages `p`, `q` and `r`, of which `r` was updated and committed earlier."""
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    fork.release({"a.yaml": config_map(size="small")}, "v1.0.0")
    fork.get("v1.0.0")
    for name in "qr":
        Path(name).mkdir()
        for file in Path("p").iterdir():
            Path(name, file.name).write_bytes(file.read_bytes())
    fork.edit({})
    fork.release({"a.yaml": config_map(size="large")}, "v1.0.1")
    fork.ok("update", "r@v1.0.1", "--commit")
    return fork


def updated():
    return "".join(name for name in "pqr" if "large" in Path(name, "a.yaml").read_text())


def test_the_last_run_is_undone_once_even_if_it_is_committed(team, run):
    team.ok("update", "p@v1.0.1", "q@v1.0.1", "--commit")
    first = run("undo")
    assert (first.code, updated()) == (0, "r")
    assert "pkgupdate undo r" in first.err
    second = run("undo")
    assert second.code != 0 and updated() == "r"
    assert "pkgupdate undo r" in second.err
    assert (run("undo", ".").code, updated()) == (0, "")


def test_uncommitted_updates_of_earlier_runs_are_undone(team, run):
    team.ok("update", "p@v1.0.1")
    team.ok("update", "q@v1.0.1")
    git(team.local, "add", "--all")
    Path("r/a.yaml").write_text(config_map(size="large", owner="shop"))
    assert (run("undo").code, updated()) == (0, "r")


def test_the_advised_commit_has_a_file_that_choose_restored(team, run):
    team.edit({"a.yaml": config_map(size="medium")})
    team.ok("update", "p@v1.0.1", "--commit")
    team.ok("choose", "p", "--on-conflict=local")
    advice = run("undo").err.partition("next: git ")[2]
    git(team.local, *shlex.split(advice))
    assert git(team.local, "status", "--porcelain") == ""
    assert "medium" in git(team.local, "show", "HEAD:p/a.yaml")


@pytest.mark.parametrize("content", [None, "{", '{"format": 2, "run": "", "records": []}'])
def test_names_are_needed_if_the_run_is_unknown(team, run, content):
    """An earlier release did not write the file."""
    LAST_RUN.unlink()
    if content:
        LAST_RUN.write_text(content)
    refused = run("undo")
    assert "nothing-to-undo" in refused.err and "pkgupdate undo r" in refused.err
    assert updated() == "r"
    assert (run("undo", "r").code, updated()) == (0, "")
