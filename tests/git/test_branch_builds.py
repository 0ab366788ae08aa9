"""`check --build` fails on the builds that a branch breaks, and on no others."""

import json
import os
from pathlib import Path

import pytest

from tests.support.command_fixtures import fork, isolated_home, run  # noqa: F401
from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.forks import config_map

OVERLAY = "../prod/kustomization.yaml"


@pytest.fixture
def site(fork, monkeypatch):  # noqa: F811
    monkeypatch.setenv("PATH", str(Path(program("kustomize")).parent), prepend=os.pathsep)
    fork.release({"a.yaml": config_map(a=1)}, "v1.0.0")
    fork.get("v1.0.0", {"kustomization.yaml": "resources: [a.yaml]\n"})
    fork.edit({OVERLAY: "resources: [../p]\n"})
    return fork


@pytest.mark.slow
def test_a_branch_that_breaks_a_build_fails_only_with_the_option(site):
    git(site.local, "switch", "-qc", "update")
    site.edit({"a.yaml": config_map(a=2)})
    site.ok("check", "--build")
    site.edit({"a.yaml": None, "b.yaml": config_map(a=2)})
    site.ok("check")
    done = site.run("check", "--build", "--format=json")
    findings = {(f["code"], f["file"]) for f in json.loads(done.out)["findings"]}
    assert done.code == 1 and ("build-failed", "prod/kustomization.yaml") in findings


@pytest.mark.slow
def test_a_build_that_was_broken_already_blocks_no_branch(site):
    site.edit({OVERLAY: "resources: [../p, missing.yaml]\n"})
    git(site.local, "switch", "-qc", "update")
    site.edit({"a.yaml": config_map(a=2)})
    done = site.run("check", "--build")
    assert done.code == 0 and "missing.yaml" in done.err


@pytest.mark.slow
def test_an_unknown_target_branch_is_an_error(site):
    git(site.local, "branch", "-m", "trunk")
    done = site.run("check", "--build")
    assert done.code == 2 and "target branch" in done.err
