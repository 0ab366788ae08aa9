"""Compare the CPU time for some copies in production and staging with that for ten times as many.

    python benchmarks/many_stage_copies.py [--runs 5] [--later 6] [--earlier 4]

Staging has taken a release that production lacks. Each copy is deployed by an overlay.
"""

from __future__ import annotations

import argparse
import shutil
import sys
import tempfile
from pathlib import Path

from timing import Series, caches, timed

from tests.support.copies import deployment
from tests.support.upstream_repo import Repo

_POLICY = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nminimumReleaseAge: 1s\n"
_PROGRAM = str(Path(sys.executable).with_name("pkgupdate"))


def make_team(folder: Path, later: int, earlier: int) -> Path:
    """Make a repository in which only production is behind."""
    folder.mkdir()
    upstream, team = Repo(folder / "up"), Repo(folder / "team")
    for version in ("v1.0.0", "v1.0.1"):
        upstream.commit({"deploy/gate.yaml": deployment(version[1:])}, version)
        words = ["get", f"file://{upstream.path}/.git/deploy@{version}", version]
        timed([_PROGRAM, *words], folder, caches(folder), Series())
    staging = [f"staging/c{number}" for number in range(earlier)]
    clusters = [*staging, *(f"prod/c{number}" for number in range(later))]
    for cluster in clusters:
        shutil.copytree(folder / "v1.0.0", team.path / cluster / "gate")
    overlays = {f"{c}/kustomization.yaml": "resources: [gate/gate.yaml]\n" for c in clusters}
    team.commit(overlays | {"prod/pkgupdate.policy": f"{_POLICY}follows: ../staging\n"})
    for cluster in staging:
        shutil.copytree(folder / "v1.0.1", team.path / cluster / "gate", dirs_exist_ok=True)
    team.commit({})
    return team.path


def main() -> None:
    """Print the ratio of the medians, for each command."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    for name, default in (("runs", 5), ("later", 6), ("earlier", 4)):
        parser.add_argument(f"--{name}", type=int, default=default)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        few, many = (
            make_team(folder / str(factor), options.later * factor, options.earlier * factor)
            for factor in (1, 10)
        )
        for command in ("outdated", "bot"):
            series = {few: Series(), many: Series()}
            for _ in range(options.runs):
                for place, own in series.items():
                    empty = caches(Path(tempfile.mkdtemp(dir=folder)))
                    timed([_PROGRAM, command], place, empty, own)
            print(f"{command}: {series[many].median('cpu') / series[few].median('cpu'):.1f}")


if __name__ == "__main__":
    main()
