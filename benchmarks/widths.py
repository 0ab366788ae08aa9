"""Print the CPU time and peak memory of each main feature, at a usual size and at ten times that.

    python benchmarks/widths.py [--against OTHER_PKGUPDATE] [--runs 3] [ROW...]

A ROW is a name or its start, such as `update`; without one, all rows run. CPU time includes
children, and memory is that of the largest process. `get` has filled the cache, except in its own
row and those of `adopt`. Needs Git, kustomize and helm.

With `--against`, the two programs take turns. Each figure is the best of the runs. The exit code is
1 if a row of the large size takes a tenth longer than with the other program.
"""

import argparse
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
from contextlib import chdir
from pathlib import Path
from typing import NamedTuple

from width_rows import ROWS, URL, Setup, sh

TOLERATED_RATIO = 1.1
GIT_SETTINGS = """\
[user]
name=T
email=t@example.org
[init]
defaultBranch=main
[gc]
auto=0
[uploadpack]
allowFilter=true
allowAnySHA1InWant=true
[url "file://{home}/"]
insteadOf={url}/
"""
# A child's peak memory starts at its parent's, so a fresh interpreter starts the command.
METER = """\
import os, sys
_, status, use = os.wait4(os.spawnlp(os.P_NOWAIT, "sh", "sh", "-c", sys.argv[1]), 0)
print(status, use.ru_utime + use.ru_stime, use.ru_maxrss // 1024)
"""


class Cost(NamedTuple):
    seconds: float
    mebibytes: int


class Scene:
    """A home with a repository that one program has set up. Each run starts from that state."""

    def __init__(self, folder: Path, program: Path, setup: Setup, size: int) -> None:
        self.home, self._saved, self._program = folder / "home", folder / "saved", program
        self.home.mkdir(parents=True)
        (self.home / "gitconfig").write_text(GIT_SETTINGS.format(home=self.home, url=URL))
        self._set_variables()
        sh(f"git init -q {self.home}/team")
        with chdir(self.home / "team"):
            setup(size)
        self.home.rename(self._saved)

    def measure(self, command: str) -> Cost:
        shutil.rmtree(self.home, ignore_errors=True)
        shutil.copytree(self._saved, self.home, symlinks=True)
        self._set_variables()
        with chdir(self.home / "team"):
            sh("git status")  # the copied files have new inodes
            meter = [sys.executable, "-S", "-c", METER, f"{command} > ../out 2>&1"]
            status, seconds, memory = subprocess.check_output(meter, input=b"").split()
        if int(status):
            sys.exit(f"failed: {command}\n{(self.home / 'out').read_text()[-2000:]}")
        return Cost(float(seconds), int(memory))

    def _set_variables(self) -> None:
        os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
        os.environ.update(
            PKG=str(self._program),
            # Git's hooks and merge driver find the program there.
            PATH=os.pathsep.join([str(self._program.parent), SEARCH_PATH]),
            HOME=str(self.home),
            XDG_CACHE_HOME=str(self.home / "cache"),
            GIT_CONFIG_GLOBAL=str(self.home / "gitconfig"),
            PKGUPDATE_LOOK_UP_RELEASES="false",
        )


SEARCH_PATH = os.environ["PATH"]


def best_costs(name: str, factor: int, programs: list[Path], runs: int) -> list[Cost]:
    """Return the lowest cost of a row for each program."""
    size, setup, command = ROWS[name]
    with tempfile.TemporaryDirectory() as scratch:
        scenes = [
            Scene(Path(scratch, str(number)), program, setup, factor * size)
            for number, program in enumerate(programs)
        ]
        rounds = [[scene.measure(command) for scene in scenes] for _ in range(runs)]
    return [min(costs) for costs in zip(*rounds, strict=True)]


def columns(size: int, costs: list[Cost]) -> str:
    own, *others = costs
    ratio = f"{own.seconds / others[0].seconds:.2f}" if others else "-"
    return f"{size:8}{own.seconds:8.2f}{own.mebibytes:6}{ratio:>7}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("rows", nargs="*", metavar="ROW", help=", ".join(ROWS))
    parser.add_argument("--against", type=Path, help="a different installed pkgupdate")
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    names = [name for name in ROWS if name.startswith(tuple(options.rows) or "")]
    if not names:
        parser.error("there is no such row")
    programs = [Path(sys.executable).with_name("pkgupdate")]
    if options.against:
        programs.append(options.against.absolute())

    heads = f"{'size':>8}{'CPU s':>8}{'MiB':>6}{'ratio':>7}"
    print(f"{'row':22}{heads}{heads}{'growth':>8}")
    ratios = {}
    for name in names:
        size = ROWS[name][0]
        usual, large = (best_costs(name, factor, programs, options.runs) for factor in (1, 10))
        growth = large[0].seconds / usual[0].seconds
        print(
            f"{name:22}{columns(size, usual)}{columns(10 * size, large)}{growth:8.1f}", flush=True
        )
        ratios[name] = large[0].seconds / large[-1].seconds
    if options.against:
        print(f"geometric mean of the large size: {statistics.geometric_mean(ratios.values()):.2f}")
        if slower := [name for name, ratio in ratios.items() if ratio > TOLERATED_RATIO]:
            sys.exit(f"slower: {', '.join(slower)}")


if __name__ == "__main__":
    main()
