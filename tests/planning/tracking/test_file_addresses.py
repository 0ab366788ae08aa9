"""Every command takes a tracked file as a package's address, and stays within that package."""

import json
import re
import shlex

import pytest

import pkgupdate
from pkgupdate.cli.registry import COMMANDS
from tests.support.copies import deployment, settings, stream
from tests.support.forks import POLICY
from tests.support.upstream_repo import Repo, git

FIRST, SECOND = "sys/first.yaml", "sys/second.yaml"
SET_LABELS = "gcr.io/kpt-fn/set-labels:v0.2.0"
SESSION = f"""\
status PKG
outdated PKG
log PKG@v1.0.1
diff PKG
blame PKG
blame PKG *
tree PKG
check PKG
match --desired PKG --live PKG
config show PKG
config validate PKG
render PKG
recover PKG
bisect PKG --bad v1.0.1 -- grep -q v1.0.0 NAME
protect --package PKG Deployment/gate spec.replicas
unprotect --package PKG Deployment/gate spec.replicas
review PKG
plan PKG@v1.0.1 -o ../plan.json
apply ../plan.json PKG
undo PKG
update PKG@v1.0.1
choose PKG --on-conflict local
undo PKG
replay HEAD --onto PKG
eval PKG -i {SET_LABELS} --commit -- team=blue
adopt PKG --original v1.0.0 --no-remember
bot PKG --branch=updates --requests=none
"""


@pytest.fixture
def team(copies, tmp_path):
    """Two packages with the same resources in one folder. The first has the plain Kptfile."""
    for file in (FIRST, SECOND):
        copies.upstream = Repo(tmp_path / "upstreams" / file.removesuffix(".yaml"))
        for version, replicas in (("1.0.0", 1), ("1.0.1", 2), ("2.0.0", 1)):
            copies.release(version, deployment(version, replicas=replicas), settings(1))
        copies.commit({file: stream(deployment("1.0.0"), settings(1))})
        copies.adopt(file)
    copies.commit({"sys/own.yaml": settings(1, "own")})
    return copies


@pytest.mark.parametrize(("file", "neighbour"), [(FIRST, SECOND), (SECOND, FIRST)])
def test_every_command_takes_a_file_as_the_address(team, file, neighbour, monkeypatch):
    monkeypatch.setattr("pkgupdate.cli.commands.review.serve_review", lambda *_, **__: "")
    start = team.commit({file: team.read(file).replace("replicas: 1", "replicas: 5")})
    git(team.path, "init", "-q", "--bare", "../origin")
    git(team.path, "remote", "add", "origin", "../origin")
    for line in SESSION.splitlines():
        words = shlex.split(line.replace("PKG", file).replace("NAME", file.removeprefix("sys/")))
        done = team.run(*words)
        assert done.code == 0 or (done.code, words[0]) == (1, "outdated"), line + done.err
        assert not re.search(f"own.yaml|{neighbour[4:]}", done.out + done.err), line
        assert not git(team.path, "diff", start, "--", neighbour, "sys/own.yaml"), line
    assert "team: blue" in team.read(file) and "v2.0.0" in team.read(file)
    assert pkgupdate.plan(file, "v1.0.1").changes


def test_the_session_has_every_command_that_takes_a_package(run):
    helps = {name: run(*name.split(), "--help").out for name in COMMANDS}
    takes_package = re.compile(r"(?m)^(Usage:.*|  -\S+( --\S+)? )PKG")
    names = [name for name, text in helps.items() if takes_package.search(text)]
    assert len(names) > 15
    assert [name for name in names if f"\n{name} " not in f"\n{SESSION}"] == []


def test_a_protection_of_the_first_copy_spares_its_neighbour(team):
    team.ok("protect", "--package", FIRST, "Deployment/gate", "spec.replicas")
    team.commit({})
    for file in (FIRST, SECOND):
        team.update(file, "1.0.1")
    assert "replicas: 1" in team.read(FIRST) and "replicas: 2" in team.read(SECOND)
    assert "error[unknown-place]" in team.output("protect", "--package", FIRST, "ConfigMap/own")


@pytest.mark.parametrize(("field", "reasons"), [("", set()), ("inherit: false", {"major-version"})])
def test_a_folders_waiver_is_inherited_unless_it_says_otherwise(team, field, reasons):
    waiver = f"warnings: [{{check: major-version, then: ignore, {field}}}]\n"
    team.commit({"sys/pkgupdate.policy": POLICY + waiver})
    assert not team.update(FIRST, "2.0.0")
    assert team.update(SECOND, "2.0.0").keys() == reasons


def test_inherit_must_be_a_boolean(team):
    team.write({"sys/pkgupdate.policy": POLICY + "protect: [{resource: a.yaml, inherit: never}]\n"})
    assert "sys/pkgupdate.policy:5" in team.output("config", "validate")


@pytest.mark.parametrize("command", ["render sys", "update sys@v1.0.1 --render"])
def test_a_pipeline_reaches_a_moved_resource_and_nothing_else(team, command):
    pipeline = {"mutators": [{"image": SET_LABELS, "configPath": "labels.yaml"}]}
    kptfile = f"{team.read('sys/Kptfile')}pipeline: {json.dumps(pipeline)}\n"
    own = team.read("sys/own.yaml")
    team.write({"sys/Kptfile": kptfile, "sys/labels.yaml": settings(9, "labels")})
    team.commit({FIRST: deployment("1.0.0"), "sys/own.yaml": stream(own, settings(1))})
    team.ok(*command.split())
    assert team.changed == {FIRST, "sys/own.yaml"}
    assert team.read("sys/own.yaml").startswith(own) and "level: l9" in team.read("sys/own.yaml")


def test_aborting_a_walk_keeps_the_edits_of_a_neighbour(team):
    team.run("update", "sys@v2.0.0", "--walk", "--max", "1")
    team.write({SECOND: deployment("1.0.0", replicas=8)})
    team.ok("update", "sys", "--abort")
    assert "v1.0.0" in team.read(FIRST) and "replicas: 8" in team.read(SECOND)
