"""A team's repository with copies of one add-on, which is published in one of several ways."""

import json
import os
import re
import shlex
from pathlib import Path

import pytest

from pkgupdate.sources.url import UrlSource
from tests.support.conda_programs import program
from tests.support.helm_repository import helm_repository
from tests.support.upstream_repo import Repo, git

SOURCES = ("git", "download", "chart")
NAMESPACE = "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: infra\n"
_DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {name}
  namespace: infra
spec:
  replicas: {replicas}
  template:
    spec:
      containers:
        - name: main
          image: registry.example.com/acme/{name}:v{version}
          args:
            - --port=80
"""


def deployment(version, *flags, name="gate", replicas=1):
    text = _DEPLOYMENT.format(name=name, version=version, replicas=replicas)
    return text + "".join(f"            - {flag}\n" for flag in flags)


def settings(level, name="rules"):
    metadata = f"metadata:\n  name: {name}\n  namespace: infra\n"
    return f"apiVersion: v1\nkind: ConfigMap\n{metadata}data:\n  level: l{level}\n"


def stream(*documents):
    return "---\n".join(documents)


def documents(text):
    return [part for part in re.split(r"(?m)^---\n", text) if "kind:" in part]


class Copies(Repo):
    """The working directory. Versions are those of the program; a chart has other numbers."""

    def __init__(self, folder, source, run, charts):
        super().__init__(folder / "team")
        self.source, self.run, self._charts = source, run, charts
        self.upstream, self._site = Repo(folder / "up"), folder / "web"
        self.tags = []

    def tag(self, version):
        return f"{int(version[0]) + 3}{version[1:]}" if self.source == "chart" else f"v{version}"

    def release(self, version, *resources):
        text, tag = stream(*resources), self.tag(version)
        self.tags.append(tag)
        if self.source == "chart":
            self._charts.publish(tag, text, metadata=f"appVersion: v{version}\n")
        elif self.source == "download":
            (self._site / tag).mkdir()
            (self._site / tag / "gate.yaml").write_text(text)
        else:
            self.upstream.commit({"deploy/gate.yaml": text}, tag)

    def adopt(self, file, version="1.0.0"):
        folder, url, tag = (
            f"file://{self.upstream.path}/.git/deploy",
            self._charts.url,
            self.tag(version),
        )
        words = {
            "folder": [Path(file).parent, folder],
            "git": [file, f"{folder}/gate.yaml"],
            "download": [file, f"{url}/{{version}}/gate.yaml@{tag}"],
            "chart": [file, "--chart", f"{url}/app@{tag}"],
        }[self.source]
        self.ok("adopt", *words, "--original", tag)
        self.commit({})

    def ok(self, *words):
        done = self.run(*words)
        assert done.code == 0, done.out + done.err
        return done.out

    def output(self, *words):
        done = self.run(*words)
        return " ".join((done.out + done.err).split())

    def update(self, package, version, *options):
        """Return the messages of the reasons for a review, by reason."""
        target = f"{package}@{self.tag(version)}"
        report = json.loads(self.ok("update", target, "--format=json", *options))
        messages = {}
        for reason in report["verdict"]["reasons"]:
            messages[reason["name"]] = messages.get(reason["name"], "") + reason["message"]
        return messages

    def run_printed_command(self, text):
        self.ok(*shlex.split(re.search("`pkgupdate (.*?)`", text)[1]))

    def read(self, name):
        return (self.path / name).read_bytes().decode()

    @property
    def changed(self):
        """The uncommitted manifests."""
        names = git(self.path, "ls-files", "--modified", "--others", "--exclude-standard").split()
        return {name for name in names if name.endswith(".yaml")}

    def switch_to_shallow_clone(self):
        origin, self.path = self.path, self.path.with_name(f"{self.path.name}-shallow")
        git(origin, "clone", "-q", "--depth=1", f"file://{origin}", str(self.path))
        os.chdir(self.path)


@pytest.fixture
def source():
    return "git"


@pytest.fixture
def copies(source, tmp_path, run, monkeypatch):
    if source == "chart":
        monkeypatch.setenv("PATH", str(Path(program("helm")).parent), prepend=os.pathsep)
        for name in ("CACHE", "CONFIG", "DATA"):
            monkeypatch.setenv(f"HELM_{name}_HOME", str(tmp_path / "helm" / name))
    with helm_repository(tmp_path) as charts:
        team = Copies(tmp_path, source, run, charts)
        monkeypatch.setattr(UrlSource, "versions", lambda _: team.tags)  # as a host's tags would
        monkeypatch.chdir(team.path)
        yield team
