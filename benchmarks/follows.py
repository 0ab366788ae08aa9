"""Time a run of the bot that updates production, with and without `follows`.

    python benchmarks/follows.py [--runs 15] [--commits 20000] [--since 500]

Staging took the release SINCE commits ago. Upstream is local and the cache is empty, so nothing
hides the cost of reading the history.
"""

from __future__ import annotations

import argparse
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from synthetic import git
from timing import Series, caches, timed

from tests.support.copies import deployment
from tests.support.upstream_repo import Repo

_POLICY = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nverdict: strict\n"
_PROGRAM = str(Path(sys.executable).with_name("pkgupdate"))


def add_commits(repository: Path, number: int) -> None:
    """Add commits that each change one of staging's other files."""
    commands = []
    for index in range(number):
        commands += ["commit refs/heads/main", "committer T <t@example.org> now", "data 0"]
        commands += [] if index else ["from refs/heads/main^0"]
        commands += [
            f"M 644 inline staging/app{index % 200}/notes.txt",
            "data <<E",
            str(index),
            "E",
        ]
    words = ["git", "fast-import", "--quiet", "--date-format=now"]
    subprocess.run(words, cwd=repository, input="\n".join([*commands, ""]), text=True, check=True)
    git(repository, "reset", "-q", "--hard")


def make_team(folder: Path, commits: int, since: int) -> Repo:
    """Make a repository in which only production is behind."""
    upstream, team = Repo(folder / "up"), Repo(folder / "team")
    for version in ("1.0.0", "1.0.1"):
        upstream.commit({"deploy/gate.yaml": deployment(version)}, f"v{version}")
    for stage in ("staging", "prod"):
        words = ["get", f"file://{upstream.path}/.git/deploy@v1.0.0", f"{stage}/gate"]
        timed([_PROGRAM, *words], team.path, caches(folder), Series())
    team.commit({})
    add_commits(team.path, commits - since)
    timed([_PROGRAM, "update", "staging/gate@v1.0.1"], team.path, caches(folder), Series())
    team.commit({"pkgupdate.policy": f"{_POLICY}minimumReleaseAge: 1s\n"})
    add_commits(team.path, since)
    return team


def main() -> None:
    """Print the ratio of the medians."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    for name, default in (("runs", 15), ("commits", 20_000), ("since", 500)):
        parser.add_argument(f"--{name}", type=int, default=default)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        team = make_team(folder, options.commits, options.since)
        plain = shutil.copytree(team.path, folder / "plain")
        team.commit({"prod/pkgupdate.policy": f"{_POLICY}follows: ../staging\n"})
        series = {plain: Series(), team.path: Series()}
        for _ in range(options.runs):
            for place, own in series.items():
                timed([_PROGRAM, "bot"], place, caches(Path(tempfile.mkdtemp(dir=folder))), own)
    for figure in ("wall", "cpu"):
        print(f"{figure}: {series[team.path].median(figure) / series[plain].median(figure):.2f}")


if __name__ == "__main__":
    main()
