"""A cluster repository with an untracked copy of a well-known add-on."""

import os

import pytest

from tests.support.command_fixtures import fork, isolated_home, run  # noqa: F401
from tests.support.example import git
from tests.support.known_upstreams import known, shop  # noqa: F401
from tests.support.scanning import write

ADDRESS = "git+https://git.example.com/tools/pkgupdate.git@v1.0.0"
SETUP = ("setup", "--install-from", ADDRESS)


def commit_files(cluster, files):
    write(cluster, files)
    git(cluster.local, "add", "-A")
    git(cluster.local, "commit", "--allow-empty", "-qm", "edit")


@pytest.fixture
def cluster(fork, known, monkeypatch):  # noqa: F811
    for name in list(os.environ):
        if name.startswith(("GH_", "GITHUB_", "GITLAB_", "GITEA_", "FORGEJO_", "CI_")):
            monkeypatch.delenv(name)
    git(fork.local, "remote", "add", "origin", "git@github.example:team/cluster.git")
    commit_files(fork, {"shop/all.yaml": shop("v1.0.0")})
    return fork
