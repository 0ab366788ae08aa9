"""Check the dependencies of the charts that an update changes, and those on these charts."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from pkgupdate.builds.usage import outermost_charts
from pkgupdate.package.checks.helm_values import DEPENDENCY_FILES
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.planning.forks.dependencies import subchart_notes
from pkgupdate.planning.forks.final_charts import FinalCharts
from pkgupdate.planning.forks.parent_notes import ChangedChart, parent_notes
from pkgupdate.planning.forks.release_version import is_read_by_helm, version_in
from pkgupdate.references.files import relative_path
from pkgupdate.util.file_names import CHART_FILE

if TYPE_CHECKING:
    from pkgupdate.builds.findings import BuildReport
    from pkgupdate.merge.sides import Sides
    from pkgupdate.package.tree import Tree
    from pkgupdate.planning.tracking.package import Package
    from pkgupdate.verdict.notes import NamedNote


def dependency_notes(
    package: Package,
    sides: Sides[Tree],
    after: Tree,
    changed: Sequence[str],
    builds: BuildReport | None,
) -> Iterator[NamedNote]:
    """sides: upstream's releases, and the package before the update. changed: in the package."""
    before, root = sides.local, package.site.folder
    charts = FinalCharts(package, before, after)

    def is_deployed(chart: str) -> bool:
        """Upstream's examples, and a chart that comes with manifests, may be unused."""
        if not is_below(f"{chart}/", root):
            return True
        folder = chart.removeprefix(root).strip("/")
        if not folder or path_in(folder, CHART_FILE) not in sides.upstream.entries:
            return True
        return bool(builds and any(use.user.kind for use in builds.chart_uses(chart)))

    written = {path_in(root, path) for path in changed}
    for folder in outermost_charts(after.entries):
        inner = [relative_path(path, folder) for path in changed if is_below(path, folder)]
        if not any(map(is_read_by_helm, inner)):
            continue
        chart = path_in(root, folder).rstrip("/")
        versions = version_in(before, folder), version_in(after, folder)
        yield from parent_notes(charts, ChangedChart(chart, *versions), written, is_deployed)
        if is_deployed(chart):
            listings = (path for path in inner if posixpath.basename(path) in DEPENDENCY_FILES)
            for subchart in sorted({"", *map(posixpath.dirname, listings)}):
                place = path_in(folder, subchart).rstrip("/")
                yield from subchart_notes(charts, before, after, sides.upstream, place)
