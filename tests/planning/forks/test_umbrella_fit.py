"""Helm deploys the fork's current version whenever an update is clean, or `check` passes."""

import json
import random
import shutil
import subprocess
from hashlib import sha256
from pathlib import Path

import pytest
import yaml

from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.conda_programs import program
from tests.support.seeds import seeds

__all__ = ["fork", "isolated_home", "run"]
FORKS = ("cache", "relay")
VERSIONS = ("1.4.0", "1.4.1", "1.4.2", "1.5.0", "1.5.1", "1.5.2", "1.5.3", "1.5.4", "1.5.5")
CONSTRAINTS = ("1.4.0", "1.4.0", "=1.4.0", "~1.4.0", "1.x", ">=1.4.0 <2.0.0", 1.4)
TEMPLATE = (
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Chart.Name }}\n"
    "data:\n  runs: NAME-{{ .Chart.Version }}\n"
)


def succeeds(*command):
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


def helm_dependency(verb, chart):
    return succeeds(program("helm"), "dependency", verb, "--skip-refresh", chart)


def write_umbrella(rng):
    entries = []
    for name in rng.sample(FORKS, 2):
        entry = {
            "name": name,
            "version": rng.choice(CONSTRAINTS),
            "repository": f"file://../{name}",
        }
        entries.append(entry | rng.choice([{}, {"alias": f"my{name}"}, {"condition": "a.b"}]))
    api_version, listing = rng.choice(
        [("v2", "Chart.yaml"), ("v1", "Chart.yaml"), ("v1", "requirements.yaml")]
    )
    Path("mail").mkdir()
    Path("mail/Chart.yaml").write_text(f"apiVersion: {api_version}\nname: mail\nversion: 0.1.0\n")
    with Path("mail", listing).open("a") as file:
        file.write(yaml.safe_dump({"dependencies": entries}))
    if rng.random() < 0.85:
        assert helm_dependency("update", "mail")
        shutil.rmtree("mail/charts")


def deployed(scratch):
    """Return Helm's output for a fresh checkout; None if it refuses."""
    shutil.rmtree(scratch, ignore_errors=True)
    shutil.copytree(".", scratch, ignore=shutil.ignore_patterns(".git", "*.tgz"))
    if not helm_dependency("build", scratch / "mail"):
        return None
    command = [program("helm"), "template", scratch / "mail"]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def current_versions():
    charts = (yaml.safe_load(Path(name, "Chart.yaml").read_text()) for name in FORKS)
    return [f"{chart['name']}-{chart['version']}" for chart in charts]


@pytest.fixture
def team(fork):
    for version in VERSIONS:
        files = {}
        for name in FORKS:
            files[f"{name}/Chart.yaml"] = f"apiVersion: v2\nname: {name}\nversion: {version}\n"
            files[f"{name}/templates/a.yaml"] = TEMPLATE.replace("NAME", name)
        fork.release(files, f"v{version}")
    for name in FORKS:
        fork.ok("get", f"{fork.address}/{name}@v1.4.0", name)
    return fork


@pytest.mark.parametrize("seed", seeds(40, default=2))
def test_helm_agrees_after_updates_merges_and_reverts(team, tmp_path, seed):
    rng = random.Random(seed)
    write_umbrella(rng)
    team.edit({})
    waiting = {name: list(VERSIONS[1:]) for name in FORKS}

    def is_deployed():
        output = deployed(tmp_path / "checkout")
        return output is not None and all(version in output for version in current_versions())

    def update(name):
        target = f"{name}@v{waiting[name].pop(0)}"
        report = json.loads(team.ok("update", target, "--commit", "--no-build", "--format=json"))
        reasons = {reason["name"] for reason in report["verdict"]["reasons"]}
        assert ("not-applied" not in reasons) == is_deployed(), report["verdict"]

    def finish(operation, *arguments):
        """If `resolve` leaves a conflict, take one side, as people do with a generated file."""
        if not succeeds("git", operation, "--no-edit", *arguments):
            team.run("resolve")
            succeeds("git", "checkout", rng.choice(["--ours", "--theirs"]), "mail")
            team.edit({})

    for number, action in enumerate(["merge", *rng.sample(["update", "revert", "merge"], 2)]):
        first, second = rng.sample(FORKS, 2)
        if action == "merge":
            assert succeeds("git", "switch", "-c", f"branch-{number}")
            update(first)
            assert succeeds("git", "switch", "main")
            update(second)
            finish("merge", f"branch-{number}")
            assert number or is_deployed()  # every constraint admits the first patches
        else:
            update(first)
        if action == "revert":
            update(second)
            finish("revert", "HEAD^")
        assert (team.run("check").code == 0) == is_deployed()


def test_the_digest_of_helm_2_fits_a_v1_chart(team, tmp_path):
    entry = {"name": "relay", "version": "1.4.0", "repository": "file://../relay"}
    listed = json.dumps({"dependencies": [entry]}, separators=(",", ":"))
    lock = {"dependencies": [entry], "digest": f"sha256:{sha256(listed.encode()).hexdigest()}"}
    Path("mail").mkdir()
    Path("mail/requirements.yaml").write_text(listed)
    Path("mail/requirements.lock").write_text(json.dumps(lock))
    for api_version, is_accepted in (("v1", True), ("v2", False)):
        chart = f"apiVersion: {api_version}\nname: mail\nversion: 0.1.0\n"
        Path("mail/Chart.yaml").write_text(chart)
        assert bool(deployed(tmp_path / "checkout")) is is_accepted
        assert (team.run("check").code == 0) is is_accepted


def test_the_advice_for_an_ignored_archive_deploys_the_new_version(team):
    write_umbrella(random.Random(0))
    Path(".gitignore").write_text("*.tgz\n")
    assert helm_dependency("update", "mail")
    team.edit({})
    report = json.loads(team.ok("update", "relay@v1.4.1", "--format=json"))
    (note,) = (note for note in report["notes"] if "mail/charts/relay-1.4.0.tgz" in note)
    assert report["verdict"]["status"] == "clean"
    assert "`helm dependency build mail`" in note
    assert helm_dependency("build", "mail")
    assert [file.name for file in Path("mail/charts").glob("relay*")] == ["relay-1.4.1.tgz"]


def test_an_ignored_archive_of_the_new_version_is_not_called_old(team):
    write_umbrella(random.Random(0))
    Path(".gitignore").write_text("*.tgz\n")
    team.edit({})
    Path("mail/charts").mkdir(exist_ok=True)
    Path("mail/charts/relay-1.4.1.tgz").touch()
    assert "relay-1.4.1.tgz" not in team.ok("update", "relay@v1.4.1", "--format=json")
