"""A repository with the package `p` at v1.0.0, checked out as on a runner."""

import os

import pytest

from pkgupdate.bot import job
from tests.support.bot_command import run_bot
from tests.support.command_fixtures import isolated_home, run  # noqa: F401
from tests.support.example import git
from tests.support.forks import Fork, config_map
from tests.support.memory_host import MemoryHost


class Runner(Fork):
    def publish(self, version, value=None):
        self.release({"a.yaml": config_map(a=value or version)}, version)

    def push(self, files):
        git(self.local, "switch", "-q", "main")
        self.edit(files)
        git(self.local, "push", "-q", "origin", "main")

    def step(self, *words, code=0):
        """Run one step in the checkout as it is, and return its summary."""
        summary = self.local.parent / "summary"
        summary.write_text("")
        assert run_bot(["--branch=up", "--requests=each", *words]) == code, summary.read_text()
        return summary.read_text().replace("\\", "")

    def job(self, *words, code=0):
        git(self.local, "switch", "-q", "main")
        return self.step(*words, code=code)

    def pushed(self, branch="up-p"):
        return git(self.local, "ls-remote", "origin", branch).partition("\t")[0]


@pytest.fixture
def runner(tmp_path, run, monkeypatch):  # noqa: F811
    for name in list(os.environ):
        if name.startswith(("GITHUB_", "GITLAB_", "GITEA_", "FORGEJO_", "CI_")):
            monkeypatch.delenv(name)
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", str(tmp_path / "summary"))
    runner = Runner(tmp_path, run)
    monkeypatch.chdir(runner.local)
    runner.publish("v1.0.0")
    runner.get("v1.0.0")
    git(tmp_path, "init", "-q", "--bare", "origin")
    git(runner.local, "remote", "add", "origin", str(tmp_path / "origin"))
    git(runner.local, "push", "-q", "origin", "main")
    return runner


@pytest.fixture
def host(monkeypatch):
    host = MemoryHost()
    monkeypatch.setattr(job, "host_of_job", lambda: host)
    return host
