"""Name the files of other charts that keep an update of a chart from being deployed.

The chart `relay` goes from 1.4.0 to 1.4.1:

    `mail`, which contains it, has committed     what would happen
    a dependency on 1.4.0                        Helm refuses to build `mail`
    a `Chart.lock` with 1.4.0                    the same, also if the dependency is on 1.x
    charts/relay-1.4.0.tgz                       Helm deploys that, and never reads the folder
    nothing, but `site` has mail-0.1.0.tgz       the same for `site`
    nothing, but Git ignores such an archive     the same in this work tree, so it is only a note

If `mail` packages the chart in each build, `umbrella_fit.py` judges it as it stands. Otherwise only
what this update breaks counts.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from typing import NamedTuple

from pkgupdate.advice import shell_line
from pkgupdate.builds.search.chart_parents import SUBCHARTS, Parent
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.planning.forks.dependencies import satisfies
from pkgupdate.planning.forks.final_charts import FinalCharts
from pkgupdate.planning.forks.umbrella_fit import (
    Misfit,
    archives_in,
    is_archive_of,
    packages_fork,
    umbrella_misfits,
    unfit_listing,
    unfit_lock,
)
from pkgupdate.references.files import relative_path
from pkgupdate.secrets.printable import printable
from pkgupdate.util.chart_metadata import archived_chart
from pkgupdate.util.todo import Todo
from pkgupdate.verdict.notes import NamedNote, Note


class ChangedChart(NamedTuple):
    """A chart of an updated package. old, new: its version."""

    folder: str
    old: str
    new: str


def parent_notes(
    charts: FinalCharts,
    chart: ChangedChart,
    written: Collection[str],
    is_deployed: Callable[[str], bool],
    *,
    has_new_files: bool,
) -> Iterator[NamedNote]:
    """written: the paths that the update writes. is_deployed: false for upstream's examples.

    has_new_files: the update changes a file that Helm reads, and so outdates the chart's archives.
    """
    misfits: list[Misfit] = []
    on_disk: list[NamedNote] = []
    for chain in charts.chains_above(chart.folder):
        parent = chain[-1]
        if not is_deployed(parent.folder):
            continue
        if len(chain) == 1 and parent.entry:
            misfits += _unfit_parent(charts, chart, parent)
        if has_new_files:
            misfits += _old_archives(charts, chart, chain, written)
            on_disk += _ignored_archives(charts, chart, chain)
    for misfit in dict.fromkeys(misfits):
        yield _as_note(charts, chart, misfit)
    yield from dict.fromkeys(on_disk)


def _as_note(charts: FinalCharts, chart: ChangedChart, misfit: Misfit) -> NamedNote:
    # A follow-up settles the notes that list its file.
    file = relative_path(misfit.file, charts.package.site.folder)
    files = (file,) if misfit.is_about_fork else ()
    text = printable(f"{misfit.file} {misfit.problem}; {misfit.remedy}")
    umbrella = misfit.umbrella or "the umbrella chart"
    problem = printable(f"{umbrella} does not deploy {charts.name_of(chart.folder)} {chart.new}")
    action = printable(f"{misfit.problem}; {misfit.remedy}")
    todo = Todo(problem, action, misfit.file, folder=misfit.umbrella)
    return NamedNote(Note.DEPENDENCY_IS_STALE, text, files=files, todo=todo)


def _unfit_parent(charts: FinalCharts, chart: ChangedChart, parent: Parent) -> Iterator[Misfit]:
    if packages_fork(charts, parent):
        yield from umbrella_misfits(charts, parent)
        return
    if chart.new == chart.old:
        return
    # `subchart_notes` judges the package's own lists.
    is_own = parent.is_in_place and is_below(parent.listing, charts.package.site.folder)
    if not is_own and satisfies(chart.old, parent.entry.get("version")):
        yield from unfit_listing(parent, chart.new)
    yield from unfit_lock(charts, parent, chart.new)


def _old_archives(
    charts: FinalCharts, chart: ChangedChart, chain: Sequence[Parent], written: Collection[str]
) -> Iterator[Misfit]:
    problem = f"has the old {chain[0].name}, and Helm deploys that"
    for path in charts.checked(archives_in(charts, chain[-1])):
        if path not in written:
            yield Misfit(chain[-1].folder, path, problem, _archive_remedy(charts, chart, chain))


def _archive_remedy(charts: FinalCharts, chart: ChangedChart, chain: Sequence[Parent]) -> str:
    if chain[-1].is_in_place:
        return "delete it, since it competes with the folder beside it"
    if advice := charts.refresh_advice(*_packaging_charts(chain)):
        return advice
    return f"delete it, run `{_package_command(charts, chart, chain)}`, and commit the result"


def _ignored_archives(
    charts: FinalCharts, chart: ChangedChart, chain: Sequence[Parent]
) -> Iterator[NamedNote]:
    parent, top = chain[-1], charts.package.top
    if top is None or archives_in(charts, parent):  # the remedy for those replaces all
        return
    subcharts = path_in(parent.folder, SUBCHARTS)
    for file in sorted((top / subcharts).glob("*.tgz")):
        path = path_in(subcharts, file.name)
        if not is_archive_of(charts, parent, path):
            continue
        if chart.new != chart.old and archived_chart(path) == (chain[0].name, chart.new):
            continue  # packed again already, as during a merge
        if parent.is_in_place:
            remedy = "delete it"
        elif command := charts.dependency_command("build", *_packaging_charts(chain)):
            remedy = f"run `{command}`"
        else:
            remedy = f"delete it, and run `{_package_command(charts, chart, chain)}`"
        text = (
            f"{path}, which Git ignores, has the old {chain[0].name}; "
            f"before you deploy from this work tree, {remedy}"
        )
        yield NamedNote(Note.IGNORED_ARCHIVE_IS_OLD, printable(text))


def _packaging_charts(chain: Sequence[Parent]) -> list[str]:
    """An archive has the subcharts of its chart, so the inner ones come first."""
    return [link.folder for link in chain if not link.is_in_place]


def _package_command(charts: FinalCharts, chart: ChangedChart, chain: Sequence[Parent]) -> str:
    packed = chain[-2].folder if len(chain) > 1 else chart.folder
    source, target = map(charts.path_for_command, (packed, path_in(chain[-1].folder, SUBCHARTS)))
    return shell_line("helm", "package", source, "--destination", target)
