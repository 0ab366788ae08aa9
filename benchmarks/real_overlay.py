"""Time the update of a real package that one local overlay uses, beside kpt and without builds.

    python benchmarks/real_overlay.py REPOSITORY DIRECTORY OLD NEW BASE [--runs 3]

The package is made as in real_packages.py, but has no local edit. BASE is the kustomization in it
that the overlay starts from. Memory is that of the largest process, which may be kustomize.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
from pathlib import Path

from real_packages import make
from synthetic import git
from timing import interleaved


def add_overlay(use: Path, base: str) -> None:
    (use / "site").mkdir()
    (use / "site/kustomization.yaml").write_text(
        f"resources: [../pkg/{base}]\ncommonAnnotations: {{example.com/team: shop}}\n"
    )
    git(use, "add", "-A")
    git(use, "commit", "-qm", "overlay")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("repository", type=Path)
    parser.add_argument("directory")
    parser.add_argument("versions", nargs=2, metavar="VERSION")
    parser.add_argument("base")
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    update = [sys.executable, "-m", "pkgupdate", "update", "pkg@v2"]
    commands = {
        "kpt": ["kpt", "pkg", "update", "pkg@v2"],
        "with builds": update,
        "--no-build": [*update, "--no-build"],
    }
    with tempfile.TemporaryDirectory() as folder:
        data = Path(folder)
        make(data, options.repository.resolve(), options.directory, options.versions, edits=False)
        add_overlay(data / "use", options.base)
        series = dict(
            zip(commands, interleaved(data, options.runs, *commands.values()), strict=True)
        )
    print("| update | s | MiB | ratio to kpt |\n|---|---|---|---|")
    for name, runs in series.items():
        seconds = runs.median("wall")
        ratio = seconds / series["kpt"].median("wall")
        print(f"| {name} | {seconds:.1f} | {runs.median('memory'):.0f} | {ratio:.2f} |")


if __name__ == "__main__":
    main()
