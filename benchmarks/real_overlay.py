"""Time the update of a real package that one local overlay uses, beside kpt and without builds.

    python benchmarks/real_overlay.py REPOSITORY DIRECTORY OLD NEW BASE [--mirror URL CLONE]

The package is made as in real_packages.py, but has no local edit. BASE is the kustomization in it
that the overlay starts from. Memory is that of the largest process, which may be kustomize.
Nothing uses the network, so `--mirror` must name a clone for the upstream of a subpackage.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
from pathlib import Path

from real_packages import make
from synthetic import GIT_ENVIRONMENT, git
from timing import interleaved


def add_overlay(use: Path, base: str) -> None:
    (use / "site").mkdir()
    (use / "site/kustomization.yaml").write_text(
        f"resources: [../pkg/{base}]\ncommonAnnotations: {{example.com/team: shop}}\n"
    )
    git(use, "add", "-A")
    git(use, "commit", "-qm", "overlay")


def read_from_clone(url: str, clone: Path) -> None:
    """Make all later Git commands fetch an address from a clone."""
    number = int(GIT_ENVIRONMENT["GIT_CONFIG_COUNT"])
    GIT_ENVIRONMENT[f"GIT_CONFIG_KEY_{number}"] = f"url.file://{clone.resolve()}.insteadOf"
    GIT_ENVIRONMENT[f"GIT_CONFIG_VALUE_{number}"] = url
    GIT_ENVIRONMENT["GIT_CONFIG_COUNT"] = str(number + 1)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("repository", type=Path)
    parser.add_argument("directory")
    parser.add_argument("versions", nargs=2, metavar="VERSION")
    parser.add_argument("base")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--mirror", nargs=2, action="append", default=[], metavar=("URL", "CLONE"))
    options = parser.parse_args()
    for url, clone in options.mirror:
        read_from_clone(url, Path(clone))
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
