"""Time an update after a commit moved one of the package's files, alone or with many others.

    python benchmarks/reorganised.py [--runs 7] [--files 5000]

The other files have the kind of the moved resource, which is the slower case.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
from pathlib import Path

from synthetic import git
from timing import Series, caches, timed

from tests.support.copies import deployment
from tests.support.forks import config_map
from tests.support.upstream_repo import Repo

_PROGRAM = str(Path(sys.executable).with_name("pkgupdate"))


def make_team(folder: Path, upstream: Repo, files: int, *, renames_all: bool) -> Repo:
    team = Repo(folder / f"team-{renames_all}")
    words = ["get", f"file://{upstream.path}/.git/deploy@v1.0.0", "gate"]
    timed([_PROGRAM, *words], team.path, caches(folder), Series())
    team.commit({f"apps/c{number}.yaml": config_map(f"c{number}") for number in range(files)})
    git(team.path, "mv", "gate/settings.yaml", "settings.yaml")
    if renames_all:
        git(team.path, "mv", "apps", "teams")
    team.commit({})
    git(team.path, "gc", "--quiet")
    return team


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--runs", type=int, default=7)
    parser.add_argument("--files", type=int, default=5000)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        folder, upstream = Path(scratch), Repo(Path(scratch, "up"))
        for version in ("1.0.0", "1.0.1"):
            files = {
                "gate.yaml": deployment(version),
                "settings.yaml": config_map("set", a=version),
            }
            upstream.commit({f"deploy/{name}": text for name, text in files.items()}, f"v{version}")
        teams = [make_team(folder, upstream, options.files, renames_all=r) for r in (False, True)]
        usual, reorganised = results = [Series(), Series()]
        update = [_PROGRAM, "update", "gate@v1.0.1", "--dry-run"]
        for _ in range(options.runs):
            for team, series in zip(teams, results, strict=True):
                timed(update, team.path, caches(folder), series)
    for figure in ("wall", "cpu"):
        print(f"{figure}: {reorganised.median(figure) / usual.median(figure):.2f} times the usual")


if __name__ == "__main__":
    main()
