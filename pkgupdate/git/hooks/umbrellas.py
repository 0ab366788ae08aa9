"""Report the umbrella charts that Helm refuses to build with a fork, in `check` and in a merge."""

import posixpath
from collections.abc import Iterator
from itertools import product
from pathlib import Path

from pkgupdate.builds.search.chart_parents import dependencies_in, local_path
from pkgupdate.builds.usage import outermost_charts
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.git.hooks.findings import Code, PackageProblem
from pkgupdate.git.hooks.merged_repository import MergedRepository
from pkgupdate.git.repository.markers import (
    has_conflict_markers,
    read_conflicts,
    resolve_conflicts_with_side,
)
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.package.checks.helm_values import DEPENDENCY_FILES
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.package.tree import Tree
from pkgupdate.planning.forks.final_charts import FinalCharts
from pkgupdate.planning.forks.umbrella_fit import packages_fork, umbrella_misfits
from pkgupdate.planning.tracking.package import Package
from pkgupdate.references.files import join_path, relative_path
from pkgupdate.util.package_site import site_of_kptfile
from pkgupdate.util.repository import find_repository


def refused_umbrellas(package: Package, files: Tree) -> list[PackageProblem]:
    """Return the problems of the package's charts, with paths from the package."""
    charts, root = FinalCharts(package, files, files), package.site.folder
    problems: list[PackageProblem] = []
    for folder in outermost_charts(files.entries):
        problems += _conflicted_listings(charts, join_path(root, folder))
        for parent in charts.parents_of(join_path(root, folder)):
            # A chart inside the package may be an example of upstream's that nobody deploys.
            if is_below(parent.listing, root) or not packages_fork(charts, parent):
                continue
            for misfit in umbrella_misfits(charts, parent):
                file = relative_path(misfit.file, root)
                problems.append(
                    PackageProblem(Code.UMBRELLA, file, 0, misfit.problem, misfit.remedy)
                )
    return list(dict.fromkeys(problems))


def _conflicted_listings(charts: FinalCharts, fork: str) -> Iterator[PackageProblem]:
    """A listing with conflict markers does not parse, so `parents_of` misses its chart."""
    root = charts.package.site.folder
    for folder, name in product(charts.folders, DEPENDENCY_FILES):
        listing = path_in(folder, name)
        text = decode_lenient(charts.content(listing))
        if is_below(listing, root) or not has_conflict_markers(text):
            continue
        entries = dependencies_in(resolve_conflicts_with_side(text, "ours").encode())
        if any(local_path(folder, entry) == fork for entry in entries):
            line = next(read_conflicts(text)).start + 1
            yield PackageProblem(
                Code.MARKERS, relative_path(listing, root), line, "conflict markers"
            )


def umbrellas_refused_after_merge(
    root: Path, state: MergeState
) -> Iterator[tuple[str, list[PackageProblem]]]:
    """Yield each fork with its problems, if the merge touches it or its umbrella chart.

    One branch may update the fork while the other adds an umbrella chart for its old version.
    """
    place = find_repository(root.resolve())
    assert place
    repository = MergedRepository(*place, state.index, state.ours)
    touched_packages = state.touched_packages()
    touched_folders = set(map(posixpath.dirname, state.touched_paths()))
    for site in filter(None, map(site_of_kptfile, sorted(state.index.entries))):
        files = state.index.subtree(site.address)
        if site.file or not outermost_charts(files.entries):
            continue
        package = Package(site, lambda: state.index, lambda: repository, root.resolve())
        problems = refused_umbrellas(package.with_files(files), files)
        if site.address not in touched_packages:
            problems = [
                p for p in problems if posixpath.dirname(site.path(p.file)) in touched_folders
            ]
        yield site.address, problems
