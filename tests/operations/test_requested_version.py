"""An update ends at the version that was requested."""

import json
import shlex

import pytest

from tests.support.example import git
from tests.support.forks import config_map


def version(value):
    return {"cm.yaml": config_map(a=value)}


@pytest.mark.parametrize("stops", [False, True])
def test_walk_resolves_its_target_once(fork, stops):
    fork.release(version("one"), "chart-1.0.0")
    fork.release(version("two"))
    target = fork.release(version("three"), "chart-1.1.0")
    fork.release(version("four"), "v7.0.0")
    fork.get("chart-1.0.0")
    fork.ok("update", "p@latest", "--walk", *["--max=1"] * stops)
    if stops:
        fork.release(version("five"), "chart-1.2.0")
        fork.ok("update", "p", "--continue")
    assert "a: three" in fork.read("cm.yaml")
    assert f"ref: chart-1.1.0\n    commit: {target}" in fork.read("Kptfile")


def test_walk_by_tags_skips_a_release_branch(fork):
    fork.release(version("one"), "v1.0.0")
    fork.release(version("two"), "v1.1.0")
    git(fork.upstream, "checkout", "-qb", "release", "v1.0.0")
    fork.release(version("fix"), "v1.0.1")
    fork.get("v1.0.0")
    fork.ok("update", "p@v1.1.0", "--walk=tags")
    assert "a: two" in fork.read("cm.yaml")


@pytest.mark.parametrize("option", ["--scope=*:data.a", "--where=path == 'data.a'"])
def test_skipped_changes_can_be_recovered(fork, option):
    if option.startswith("--where"):
        pytest.importorskip("cel_expr_python")
    fork.release({"cm.yaml": config_map(a="old", b="old")}, "v1")
    fork.release({"cm.yaml": config_map(a="new", b="new")}, "v2")
    fork.get("v1")
    notes = json.loads(fork.ok("update", "p@v2", option, "--commit", "--format=json"))["notes"]
    assert "b: old" in fork.read("cm.yaml")
    fork.ok(*shlex.split(notes[0].partition(": pkgupdate")[2]))
    assert "a: new\n  b: new" in fork.read("cm.yaml")


def test_update_accepts_any_full_ref(fork):
    fork.release(version("one"), "v1")
    git(fork.upstream, "update-ref", "refs/pull/7/head", fork.release(version("two")))
    git(fork.upstream, "reset", "-q", "--hard", "v1")
    fork.get("v1")
    assert "ref-unknown" in fork.run("update", "p@refs/pull/8/head").err
    fork.ok("update", "p@refs/pull/7/head")
    assert "a: two" in fork.read("cm.yaml")
    assert "refs/pull/7/head" in fork.ok("status", "p")
