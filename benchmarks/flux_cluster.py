"""Measure an update inside an invented Flux repository, against another release.

    python benchmarks/flux_cluster.py OTHER_PKGUPDATE [RUNS [APPS]]

Each app has its own Kustomization, and a parent adds `postBuild` to all. kustomize must be on PATH.
"""

import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from synthetic import Shape, git, make
from timing import interleaved

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from tests.support.flux_repositories import large_cluster, listing, write


def measure(data: Path, other: str, runs: int = 5, apps: int = 100) -> None:
    make(data, Shape(20, upstream=0.2, local=0.2))
    use = data / "use"
    files = sorted(str(path.relative_to(use / "pkg")) for path in (use / "pkg").rglob("*.yaml"))
    write(use, large_cluster("pkg", apps) | {"pkg/kustomization.yaml": listing(*files)})
    git(use, "add", "-A")
    git(use, "commit", "-qm", "cluster")
    programs = str(Path(sys.executable).with_name("pkgupdate")), other
    ours, theirs = interleaved(data, runs, *([program, "update", "pkg@v2"] for program in programs))
    cpu = ours.median("cpu")
    print(f"{apps} apps: {cpu:.2f} CPU seconds, ratio {cpu / theirs.median('cpu'):.2f}")


if __name__ == "__main__":
    with TemporaryDirectory() as scratch:
        measure(Path(scratch) / "data", sys.argv[1], *map(int, sys.argv[2:]))
