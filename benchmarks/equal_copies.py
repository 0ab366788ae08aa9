"""Time a run of the bot that proposes one release for one copy, and for ten equal copies.

    python benchmarks/equal_copies.py REPOSITORY FILE OLD NEW [--runs 5]

REPOSITORY is a Git repository on this machine, and OLD and NEW are its tags. Each copy has the same
local edit, and no kustomization uses it. The cache is empty, and the host is a local Gitea.
"""

from __future__ import annotations

import argparse
import shutil
import sys
import tempfile
from pathlib import Path

from synthetic import git
from timing import Series, caches, timed

from tests.support.gitea_server import Gitea, running_gitea
from tests.support.upstream_repo import Repo

_POLICY = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nverdict: strict\n"
_PROGRAM = str(Path(sys.executable).with_name("pkgupdate"))


def make_team(folder: Path, address: str, copies: int) -> Repo:
    """Make a repository with a copy for each cluster."""
    team = Repo(folder / "team")
    timed([_PROGRAM, "get", address, "0/addon"], team.path, caches(folder / "setup"), Series())
    file = team.path / "0/addon/all.yaml"
    edit = "\n  minReadySeconds: 7\n  template:\n"
    file.write_text(file.read_text().replace("\n  template:\n", edit, 1))
    for number in range(1, copies):
        shutil.copytree(team.path / "0", team.path / str(number))
    team.commit({"pkgupdate.policy": _POLICY})
    return team


def time_bot(team: Repo, gitea: Gitea, token: str, into: Series) -> None:
    """Push a repository, and time the run that opens its pull request."""
    folder = team.path.parent
    git(team.path, "remote", "add", "origin", gitea.address(folder.name))
    git(team.path, "push", "-q", "origin", "main")
    gitea.wait_for_first_push(folder.name)
    job = caches(folder) | {
        "GIT_ALLOW_PROTOCOL": "file:http",
        "GITEA_ACTIONS": "true",
        "GITEA_TOKEN": token,
        "GH_TOKEN": token,
        "GITHUB_SERVER_URL": f"http://127.0.0.1:{gitea.port}",
        "GITHUB_REPOSITORY": f"bob/{folder.name}",
    }
    timed([_PROGRAM, "bot", "--branch=up", "--requests=release"], team.path, job, into)
    assert len(gitea.ask(f"{folder.name}/pulls")) == 1


def main() -> None:
    """Print the ratio of the medians."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    for name in ("repository", "file", "old", "new"):
        parser.add_argument(name)
    parser.add_argument("--runs", type=int, default=5)
    options = parser.parse_args()
    series = {1: Series(), 10: Series()}
    with tempfile.TemporaryDirectory() as top, running_gitea(Path(top, "gitea")) as gitea:
        upstream, token = Repo(Path(top, "up")), gitea.new_token()
        for tag in (options.old, options.new):
            text = git(Path(options.repository), "show", f"{tag}:{options.file}")
            upstream.commit({"all.yaml": f"{text}\n"}, tag)
        address = f"file://{upstream.path}/.git/all.yaml@{options.old}"
        for run in range(options.runs):
            for copies, own in series.items():
                team = make_team(Path(top, f"{run}-{copies}"), address, copies)
                time_bot(team, gitea, token, own)
    for figure in ("wall", "cpu"):
        print(f"{figure}: {series[10].median(figure) / series[1].median(figure):.2f}")


if __name__ == "__main__":
    main()
