"""A package `base` in a repository with overlays, built by the real kustomize."""

import json
import os
import shutil
from pathlib import Path

import pytest

from tests.support.application_sets import check_sets_agree
from tests.support.command_fixtures import isolated_home, run
from tests.support.conda_programs import program
from tests.support.upstream_repo import Repo

__all__ = ["isolated_home", "run"]


class Site:
    """An upstream repository, and a local one that has its version v1 in `base`."""

    def __init__(self, folder, run, monkeypatch):
        self.up, self.use, self.run = Repo(folder / "up"), Repo(folder / "use"), run
        monkeypatch.chdir(self.use.path)

    def prepare(self, original, upstream, local):
        """Paths in `local` start at the top of the repository."""
        self.up.commit(original, "v1")
        self.up.commit(upstream, "v2")
        assert self.run("get", f"file://{self.up.path}/.git@v1", "base").code == 0
        self.use.commit(local)

    def report(self, *options):
        """Each case with an Application also tests the ApplicationSets that generate it."""
        report = self._report(*options)
        check_sets_agree(report, lambda: self._report(*options))
        return report

    def _report(self, *options):
        done = self.run("update", "base@v2", "--dry-run", "--format=json", *options)
        assert done.code == 0, done.err
        return json.loads(done.out)

    def warnings(self, *options):
        keys = ("check", "file", "path", "message")
        return [tuple(w[key] for key in keys) for w in self.report(*options)["warnings"]]


@pytest.fixture
def programs(processes, tmp_path, monkeypatch):
    """A folder that replaces PATH for kustomize and kubectl."""
    folder = tmp_path / "bin"
    folder.mkdir()
    which = shutil.which

    def find(name, **options):
        return which(name, path=folder) if name in ("kustomize", "kubectl") else which(name)

    monkeypatch.setattr(shutil, "which", find)
    monkeypatch.setenv("PATH", f"{folder}{os.pathsep}{os.environ['PATH']}")
    monkeypatch.delenv("PKGUPDATE_BUILD")
    return folder


@pytest.fixture
def site(tmp_path: Path, run, monkeypatch, programs):
    (programs / "kustomize").symlink_to(program("kustomize"))
    return Site(tmp_path, run, monkeypatch)
