"""A protection holds against upstream, and not against a colleague."""

import subprocess

import pytest

from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.example import git
from tests.support.forks import POLICY, config_map

__all__ = ["fork", "isolated_home", "run"]


def diverge(fork, policy_folder="p", resource="ConfigMap/cm", enable=("--no-hooks",)):
    """Branch `other` raises the protected `limit`, and `main` the adjacent `size`."""
    fork.release({"cm.yaml": config_map(limit="low", size="small")}, "v1")
    fork.get("v1")
    protection = f"protect:\n- {{resource: {resource}, path: data.limit}}\n"
    (fork.local / policy_folder / "pkgupdate.yaml").write_text(POLICY + protection)
    if enable:
        fork.ok("git", "enable", *enable)
    fork.edit({})
    for switch, old, new in (("-c other", "low", "high"), ("main", "small", "large")):
        git(fork.local, "switch", "-q", *switch.split())
        fork.edit({"cm.yaml": fork.read("cm.yaml").replace(old, new)})


def succeeds(command):
    return subprocess.run(["git", *command.split()], capture_output=True).returncode == 0


def has_both_edits(fork):
    return fork.read("cm.yaml").endswith("data:\n  limit: high\n  size: large\n")


@pytest.mark.parametrize(
    "command", ["merge other", "rebase main other", "rebase --apply main other"]
)
def test_the_driver_takes_a_colleagues_edit(fork, command):
    diverge(fork)
    assert succeeds(command) and has_both_edits(fork)


@pytest.mark.parametrize("resource", ["ConfigMap/cm", "p/cm.yaml"])
def test_that_holds_for_a_policy_above_the_package(fork, resource):
    diverge(fork, ".", resource)
    assert succeeds("merge other") and has_both_edits(fork)


@pytest.mark.parametrize("command", ["merge other", "rebase main other"])
def test_resolve_takes_it_too(fork, command):
    diverge(fork, enable=())
    assert not succeeds(command)
    fork.ok("resolve")
    assert has_both_edits(fork)


def test_a_cherry_pick_conflicts(fork):
    diverge(fork)
    assert not succeeds("cherry-pick other")
    assert fork.run("resolve").code and "<<<<<<<" in fork.read("cm.yaml")


def test_a_stash_conflicts_even_during_a_rebase(fork, monkeypatch):
    diverge(fork)
    (fork.local / "p/cm.yaml").write_text(fork.read("cm.yaml").replace("low", "stashed"))
    git(fork.local, "stash")
    fork.edit({"cm.yaml": fork.read("cm.yaml").replace("large", "huge")})
    monkeypatch.setenv("GIT_SEQUENCE_EDITOR", "sed -i.old s/^pick/edit/")
    assert succeeds("rebase -i HEAD~1")
    assert not succeeds("stash pop") and "<<<<<<<" in fork.read("cm.yaml")


def test_a_branch_that_moves_the_lock_conflicts(fork):
    diverge(fork)
    fork.release({"new.yaml": config_map("new", a="b")}, "v2")
    git(fork.local, "switch", "-q", "other")
    fork.ok("update", "p@v2", "--commit")
    git(fork.local, "switch", "-q", "main")
    assert not succeeds("merge other") and "<<<<<<<" in fork.read("cm.yaml")
