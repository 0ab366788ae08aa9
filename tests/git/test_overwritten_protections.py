"""The hook stops a merge whose update changes a value that only the other branch protects."""

import re
import shlex
import subprocess

import pytest

from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.example import git
from tests.support.forks import config_map

__all__ = ["fork", "isolated_home", "run"]


@pytest.fixture
def branches(fork):
    """Branch `update` has upstream's new `limit`, which `main` has protected since."""
    fork.release({"cm.yaml": config_map(limit="low", size="small")}, "v1")
    fork.release({"cm.yaml": config_map(limit="high", size="small")}, "v2")
    fork.get("v1")
    fork.ok("git", "enable")
    fork.edit({})
    git(fork.local, "switch", "-qc", "update")
    fork.ok("update", "p@v2", "--commit")
    git(fork.local, "switch", "-q", "main")
    fork.ok("protect", "--package", "p", "ConfigMap", "cm", "data.limit")
    fork.edit({})
    return fork


def try_git(*words):
    return subprocess.run(["git", *words], capture_output=True, text=True)


@pytest.mark.parametrize(("into", "incoming"), [("main", "update"), ("update", "main")])
def test_the_merge_waits_until_the_value_is_restored(branches, into, incoming):
    git(branches.local, "switch", "-q", into)
    blocked = try_git("merge", incoming)
    assert blocked.returncode and "p/cm.yaml: protected-changed" in blocked.stderr
    assert "limit" in blocked.stderr and "high" not in blocked.stderr
    git(branches.local, "checkout", "main", "--", "p/cm.yaml")
    git(branches.local, "commit", "--no-edit")
    assert "limit: low" in branches.read("cm.yaml") and "ref: v2" in branches.read("Kptfile")


@pytest.mark.parametrize(("rebased", "onto"), [("main", "update"), ("update", "main")])
def test_a_rebase_reports_the_value_in_either_direction(branches, rebased, onto):
    assert "p/cm.yaml: protected-changed" in try_git("rebase", onto, rebased).stderr


@pytest.mark.parametrize(("rebased", "onto"), [("main", "update"), ("update", "main")])
def test_the_advice_after_a_rebase_restores_the_value(branches, rebased, onto):
    advice = try_git("rebase", onto, rebased).stderr
    assert "pkgupdate resolve" not in advice
    repeated = branches.run("resolve")
    assert "pkgupdate resolve" not in repeated.out + repeated.err
    shown = try_git(*shlex.split(re.search("`git (show .*?)`", advice)[1]))
    (branches.local / "p/cm.yaml").write_text(shown.stdout)
    git(branches.local, "commit", "--all", "--message", "Restore the limit")
    assert "limit: low" in branches.read("cm.yaml") and "ref: v2" in branches.read("Kptfile")
    branches.ok("resolve")


def test_an_answer_to_the_drivers_conflict_stands(branches):
    branches.edit({"cm.yaml": branches.read("cm.yaml").replace("small", "large")})
    assert try_git("merge", "update").returncode
    (branches.local / "p/cm.yaml").write_text(config_map(limit="high", size="large"))
    git(branches.local, "commit", "--all", "--no-edit")
