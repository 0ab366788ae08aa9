"""Merging a colleague's update of a chart gives the data and findings of running it yourself."""

import json
import os
import random
import subprocess
from pathlib import Path

import pytest
import yaml

from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.merging_user import Follower, try_git
from tests.support.seeds import seeds
from tests.support.upstream_repo import write_files
from tests.support.web_server import web_server

pytestmark = pytest.mark.slow

DEPLOYMENT = """\
{{ if .Values.NAME }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: NAME
spec:
  replicas: {{ .Values.REPLICAS | default 1 }}
  minReadySeconds: {{ .Values.seconds }}
  revisionHistoryLimit: 3
  template:
    spec:
      containers:
      - name: main
        image: example/NAME:v{{ .Chart.Version }}
{{ end }}
"""
WORKLOADS = ("web", "worker", "cache")
OLD_DEFAULTS = {"web": True, "worker": False, "cache": True, "seconds": 10}
EDITS = {"image": "example/fork:hotfix", "minReadySeconds": "77", "revisionHistoryLimit": "9"}


def helm(*words):
    subprocess.run([program("helm"), *words], check=True, capture_output=True)


def manifests():
    return {file.name: yaml.safe_load(file.read_text()) for file in Path("p").glob("*.yaml")}


class Team:
    """The branch `colleague` only updates. The user works on `main`."""

    def __init__(self, fork, folder, web, monkeypatch):
        self.fork, self._folder, self._web = fork, folder, web
        self.user = Follower(fork.run, monkeypatch, answer="u")

    def start(self, *, new_defaults=(), replicas_key="replicas", old_edit=None, options=()):
        self._publish("1.0.0", OLD_DEFAULTS, "replicas")
        self._publish("1.1.0", OLD_DEFAULTS | dict(new_defaults), replicas_key)
        helm("repo", "index", self._web.folder)
        Path("values.yaml").write_text("web: true\n")
        self.fork.ok("get", "--chart", f"{self._web.url}/app@1.0.0", "p", "--values=values.yaml")
        self.fork.ok("git", "enable")
        if old_edit:
            self.edit(*old_edit)
        self.fork.edit({})
        git(self.fork.local, "switch", "-qc", "colleague")
        self.colleagues_report = self._update(*options)
        git(self.fork.local, "switch", "-q", "main")

    def set_values(self, **values):
        Path("values.yaml").write_text(yaml.safe_dump({"web": True} | values))
        self.fork.ok("update", "p")

    def edit(self, workload, field):
        file = Path("p", f"{workload}.yaml")
        if file.exists():
            start, _, rest = file.read_text().partition(f"{field}: ")
            file.write_text(f"{start}{field}: {EDITS[field]}\n" + rest.partition("\n")[2])

    def assert_merge_equals_update(self, operation):
        self.fork.edit({})
        git(self.fork.local, "switch", "-qc", "expected")
        report, expected = self._update(), manifests()
        git(self.fork.local, "switch", "-q", "main")

        self.user.git(operation, "colleague")
        if "run `pkgupdate update p`" in self.user.output:
            self.user.output += self.fork.ok("update", "p", "--commit")

        assert manifests() == expected
        for warning in report["warnings"]:
            if warning not in self.colleagues_report["warnings"]:
                assert warning["message"] in self.user.output
        new_collisions = collisions(report) - collisions(self.colleagues_report)
        for file, _ in new_collisions:
            assert any(file in question for question in self.user.questions)
        self.fork.ok("check", "--fail-on-warning")
        self.fork.ok("update", "p")
        assert not git(self.fork.local, "status", "-s")
        return new_collisions

    def _publish(self, version, defaults, replicas_key):
        template = DEPLOYMENT.replace("REPLICAS", replicas_key)
        files = {f"templates/{name}.yaml": template.replace("NAME", name) for name in WORKLOADS}
        files["Chart.yaml"] = f"apiVersion: v2\nname: app\nversion: {version}\n"
        write_files(self._folder, files | {"values.yaml": yaml.safe_dump(defaults)})
        helm("package", self._folder, "-d", self._web.folder)

    def _update(self, *options):
        report = json.loads(self.fork.ok("update", "p@1.1.0", "--format=json", *options))
        self.fork.edit({})
        return report


def collisions(report):
    return {(d["file"], d["path"]) for d in report["decisions"] if d["kind"] == "collision"}


@pytest.fixture
def team(fork, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(Path(program("helm")).parent), prepend=os.pathsep)
    for name in ("HELM_CONFIG_HOME", "HELM_CACHE_HOME", "HELM_DATA_HOME"):
        monkeypatch.setenv(name, str(tmp_path / name))
    with web_server(tmp_path / "web") as web:
        yield Team(fork, tmp_path / "app", web, monkeypatch)


@pytest.mark.parametrize("seed", seeds(30, default=2))
def test_generated_history(team, seed):
    rng = random.Random(seed)
    team.start(
        new_defaults=rng.sample([("worker", True), ("cache", False), ("seconds", 20)], k=2),
        replicas_key=rng.choice(["replicas", "replicaCount"]),
        old_edit=rng.choice([None, ("web", "image"), ("web", "revisionHistoryLimit")]),
    )
    values = {"worker": rng.random() < 0.7, "cache": rng.random() < 0.7}
    values["seconds"] = rng.choice([10, 20, 30])
    if rng.random() < 0.6:
        values["replicas"] = 5
    team.set_values(**values)
    for _ in range(rng.randrange(4)):
        team.edit(rng.choice(WORKLOADS), rng.choice([*EDITS]))

    new_collisions = team.assert_merge_equals_update(("merge", "rebase")[seed % 2])
    assert len(team.user.questions) == len(new_collisions)


def test_value_that_equals_the_old_default_still_counts(team):
    team.start(new_defaults={"seconds": 20})
    team.set_values(seconds=10)
    team.assert_merge_equals_update("rebase")
    assert manifests()["web.yaml"]["spec"]["minReadySeconds"] == 10


def test_new_default_that_the_values_replace_does_not_collide_with_an_edit(team):
    team.start(new_defaults={"seconds": 20})
    team.set_values(seconds=10)
    team.edit("web", "minReadySeconds")
    team.assert_merge_equals_update("merge")
    assert not team.user.questions and "pkgupdate update" not in team.user.output


def test_own_answer_keeps_an_edit_and_the_colleagues_answer_is_not_asked_again(team):
    team.start(old_edit=("web", "image"), options=["--on-conflict=local"])
    team.set_values(worker=True)
    team.edit("worker", "image")
    team.fork.edit({})
    team.user.answer = "l"
    team.user.git("merge", "colleague")
    (question,) = team.user.questions
    assert "worker:v1.0.0" in question and "worker:v1.1.0" in question
    assert "hotfix" in team.fork.read("web.yaml") and "hotfix" in team.fork.read("worker.yaml")


def test_collision_in_a_file_that_was_edited_during_the_merge_is_a_warning(team):
    team.start()
    team.set_values(worker=True)
    team.edit("worker", "image")
    team.fork.edit({})
    try_git("merge", "colleague")
    team.edit("worker", "revisionHistoryLimit")
    git(team.fork.local, "add", "p/worker.yaml")
    team.user.git(*team.user.resolve())
    assert "p/worker.yaml: warning: collision" in team.user.output
    assert "hotfix" in team.fork.read("worker.yaml") and "Limit: 9" in team.fork.read("worker.yaml")
