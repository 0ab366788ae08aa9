"""Measure production's update in a large repository, after many unrelated commits.

    python benchmarks/busy_history.py [--files 5000] [--commits 200] [--against PROGRAM]

Each commit since staging's update adds a YAML file. --against also measures another release.
"""

from __future__ import annotations

import argparse
import os
import resource
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from tests.support.copies import deployment
from tests.support.forks import POLICY, config_map
from tests.support.upstream_repo import GIT_ENVIRONMENT, Repo

PROGRAM = str(Path(sys.executable).with_name("pkgupdate"))
DATA = {f"key{number}": "a-value-of-some-length" for number in range(100)}


def cpu_seconds(folder: Path, *words: str) -> float:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run(words, cwd=folder, check=True, capture_output=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def make_team(folder: Path, files: int, commits: int) -> Path:
    upstream, team = Repo(folder / "up"), Repo(folder / "team")
    for version in ("1.0.0", "1.0.1"):
        upstream.commit({"deploy/gate.yaml": deployment(version)}, f"v{version}")
    for stage in ("staging", "production"):
        address = f"file://{upstream.path}/.git/deploy@v1.0.0"
        cpu_seconds(team.path, PROGRAM, "get", address, f"{stage}/gate")
    policy = f"{POLICY}follows: ../staging\nminimumReleaseAge: 1s\n"
    others = {f"apps/{n}.yaml": config_map(f"old{n}", **DATA) for n in range(files)}
    team.commit({"production/pkgupdate.policy": policy, **others})
    cpu_seconds(team.path, PROGRAM, "update", "staging/gate@v1.0.1", "--commit")
    for number in range(commits):
        team.commit({f"new/{number}.yaml": config_map(f"new{number}", **DATA)})
    return team.path


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name, default in (("files", 5000), ("commits", 200), ("runs", 5)):
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--against")
    options = parser.parse_args()
    programs = [PROGRAM, *filter(None, [options.against])]
    update = ("update", "production/gate@latest", "--dry-run")
    with tempfile.TemporaryDirectory() as folder:
        os.environ |= {**GIT_ENVIRONMENT, "PKGUPDATE_CACHE_DIR": f"{folder}/cache"}
        team = make_team(Path(folder), options.files, options.commits)
        runs = [[cpu_seconds(team, p, *update) for p in programs] for _ in range(options.runs)]
    medians = [statistics.median(seconds) for seconds in zip(*runs, strict=True)]
    for program, seconds in zip(programs, medians, strict=True):
        print(f"{seconds:6.2f} CPU seconds, {seconds / medians[-1]:.2f}  {program}")


if __name__ == "__main__":
    main()
