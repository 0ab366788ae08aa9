"""Measure the installed wheel against its speed targets, and print a Markdown table.

    python benchmarks/compare.py [CATALOG.git ...] [--runs 15] [--large-runs 3]

Each CATALOG is a local clone of a repository of kpt packages. Needs kpt and an idle machine.
"""

from __future__ import annotations

import argparse
import os
import platform
import random
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from itertools import islice, pairwise
from pathlib import Path

import real_packages
from synthetic import Shape, git, make, resource
from timing import Series, interleaved

KPT = ["kpt", "pkg", "update", "pkg@v2"]
REAL_UPDATES = 50


def install(folder: Path) -> Path:
    """Build and install the wheel in a new environment; return its `bin` directory."""
    subprocess.run([sys.executable, "-m", "venv", folder], check=True)
    source = folder / "source"  # a build leaves files behind
    git(folder, "clone", "-q", str(Path(__file__).resolve().parents[1]), str(source))
    subprocess.run([folder / "bin/pip", "install", "--quiet", source], check=True)
    return folder / "bin"


def bare_git(data: Path, python: str) -> list[str]:
    """Return the least that any such tool does: fetch and list both versions, start Python."""
    commits = git(data / "up.git", "rev-parse", "v1", "v2").split()
    steps = [
        "git init -q --bare ../bare.git && cd ../bare.git",
        f'git fetch -q --depth=1 "$1" {" ".join(commits)}',
        *(f"git ls-tree -r {commit}:pkg" for commit in commits),
        'exec "$2" -c pass',
    ]
    return ["sh", "-c", " && ".join(steps), "sh", (data / "up.git").as_uri(), python]


def catalog_updates(catalogs: list[Path]) -> list[tuple[Path, str, list[str]]]:
    """List every pair of consecutive versions of every package, in a seeded random order."""
    updates = []
    for catalog in catalogs:
        for path in git(catalog, "ls-tree", "-r", "--name-only", "HEAD").splitlines():
            if path.endswith("/Kptfile"):
                package = path.removesuffix("/Kptfile")
                commits = git(catalog, "rev-list", "--first-parent", "HEAD", "--", package).split()
                updates += ((catalog, package, [old, new]) for new, old in pairwise(commits))
    random.Random(0).shuffle(updates)
    return updates


def real_runs(folder: Path, catalogs: list[Path], update: list[str]) -> Iterator[list[Series]]:
    """Time the catalog updates that kpt completes offline."""
    for number, case in enumerate(catalog_updates(catalogs)):
        (data := folder / f"real{number}").mkdir()
        try:
            real_packages.make(data, *case)
            theirs = interleaved(data, 1, KPT)
        except (subprocess.CalledProcessError, SystemExit):
            continue
        yield interleaved(data, 1, update) + theirs


def pooled(runs: tuple[Series, ...]) -> Series:
    return Series(*([run.median(name) for run in runs] for name in ("wall", "cpu", "memory")))


def row(work: str, reference: str, target: float, ours: Series, other: Series) -> None:
    wall, other_wall = ours.median("wall"), other.median("wall")
    print(
        f"| {work} | {wall:.2f} | {ours.median('memory'):.0f} | {reference} | {other_wall:.2f}"
        f" | {wall / other_wall:.3g} | {target} |",
        flush=True,
    )


def measure(folder: Path, options: argparse.Namespace) -> None:
    programs = options.bin or install(folder / "venv")
    python, program = str(programs / "python"), str(programs / "pkgupdate")
    update, runs, few = [program, "update", "pkg@v2"], options.runs, options.large_runs
    print(f"Python {platform.python_version()}, {git(folder, '--version')}, {os.cpu_count()} cores")
    print("\n| work | s | MiB | reference | s | ratio | target |\n" + "|---" * 7 + "|")

    make(small := folder / "small", Shape(10))
    row("10 resources, one edit on each side", "kpt", 0.75, *interleaved(small, runs, update, KPT))
    if options.release:
        pair = interleaved(small, runs, update, [options.release, *update[1:]])
        row("10 resources, the same", "the last release", 1, *pair)

    catalogs = [catalog.resolve() for catalog in options.catalogs]
    if real := list(islice(real_runs(folder, catalogs, update), REAL_UPDATES)):
        row(f"{len(real)} real catalog updates", "kpt", 0.85, *map(pooled, zip(*real, strict=True)))

    for name, edits in (("base", {}), ("ours", {"replicas": 5}), ("theirs", {"tag": "1.21.0"})):
        (small / "use" / name).write_text(resource(0, edits))
    driver = [program, "merge-driver", "base", "ours", "theirs", "web.yaml"]
    pair = interleaved(small, runs, driver, [python, "-c", "import typer, yaml"])
    row("merge driver, one file", "`import typer, yaml`", 1.5, *pair)

    make(large := folder / "large", Shape(1000))
    ours, floor = interleaved(large, runs, update, bare_git(large, python))
    row("1,000 resources, one edit on each side", "bare Git work", 2, ours, floor)
    if not few:
        return
    make(huge := folder / "huge", Shape(10_000))
    row("10,000 resources, the same", "1,000 resources", 10, *interleaved(huge, few, update), ours)

    make(edited := folder / "edited", Shape(1000, 1, 1.0, 1.0))
    pair = interleaved(edited, few, update, KPT)
    row("1,000 resources, all edited on both sides", "kpt", 0.025, *pair)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("catalogs", nargs="*", type=Path)
    parser.add_argument("--runs", type=int, default=15)
    parser.add_argument("--large-runs", type=int, default=3, help="0 skips the slowest rows")
    parser.add_argument("--bin", type=Path, help="measure this environment instead of HEAD's wheel")
    parser.add_argument("--release", help="the `pkgupdate` command of the last release")
    with tempfile.TemporaryDirectory() as folder:
        measure(Path(folder), parser.parse_args())


if __name__ == "__main__":
    main()
