"""Name the files of other charts that keep an update of a chart from being deployed.

The chart `relay` goes from 1.4.0 to 1.4.1:

    `mail`, which contains it, has committed     what would happen
    a dependency on 1.4.0                        Helm refuses to build `mail`
    a `Chart.lock` with 1.4.0                    the same, also if the dependency is on 1.x
    a lock with 1.4.1, but an outdated digest    Helm refuses to build `mail`
    charts/relay-1.4.0.tgz                       Helm deploys that, and never reads the folder
    nothing, but `site` has mail-0.1.0.tgz       the same for `site`
"""

import posixpath
from collections.abc import Callable, Collection, Iterator, Sequence
from typing import NamedTuple

from pkgupdate.advice import shell_line
from pkgupdate.builds.search.chart_parents import (
    SUBCHARTS,
    Parent,
    RepositoryCharts,
    dependencies_in,
)
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.planning.forks.chart_lock import ChartLock, Entry, lock_digest, lock_of
from pkgupdate.planning.forks.dependencies import WITHOUT_DOWNLOAD, satisfies
from pkgupdate.planning.forks.final_charts import FinalCharts
from pkgupdate.references.files import relative_path
from pkgupdate.secrets.printable import printable
from pkgupdate.util.chart_metadata import archived_chart
from pkgupdate.util.file_names import CHART_FILE
from pkgupdate.verdict.notes import NamedNote, Note


class ChangedChart(NamedTuple):
    """A chart whose files an update changes. old, new: its version."""

    folder: str
    old: str
    new: str


type _Problem = tuple[str, str]
"""A file, and the rest of a sentence about it."""


def parent_notes(
    charts: FinalCharts,
    chart: ChangedChart,
    written: Collection[str],
    is_deployed: Callable[[str], bool],
) -> Iterator[NamedNote]:
    """written: the paths that the update writes. is_deployed: false for upstream's examples."""
    problems: list[_Problem] = []
    for chain in charts.chains_above(chart.folder):
        parent = chain[-1]
        if not is_deployed(parent.folder):
            continue
        if len(chain) == 1 and parent.entry and chart.new != chart.old:
            problems += _unfit_listing(charts, chart, parent)
            problems += _unfit_lock(charts, chart, parent)
        problems += _old_archives(charts, chart, chain, written)
    for path, problem in dict.fromkeys(problems):
        file = relative_path(path, charts.package.site.folder)
        yield NamedNote(Note.DEPENDENCY_IS_STALE, printable(f"{path} {problem}"), files=(file,))


def _unfit_listing(charts: FinalCharts, chart: ChangedChart, parent: Parent) -> Iterator[_Problem]:
    if parent.is_in_place and is_below(parent.listing, charts.package.site.folder):
        return  # `subchart_notes` has it
    constraint = parent.entry.get("version")
    if satisfies(chart.old, constraint) and not satisfies(chart.new, constraint):
        problem = f"depends on {parent.name} {constraint}, but that chart is now {chart.new}"
        yield parent.listing, f"{problem}; change the dependency's version"


def _unfit_lock(charts: FinalCharts, chart: ChangedChart, parent: Parent) -> Iterator[_Problem]:
    """Helm and Flux build the very version in a lock."""
    for path in charts.checked([lock_of(parent.listing)]):
        lock = ChartLock.parse(charts.content(path))
        versions = lock.versions_of(parent.name)
        # A merge of two updates can have both new versions, but only one branch's digest.
        # Helm also accepts a `requirements.lock` with the digest of Helm 2.
        is_raised = chart.new in versions and posixpath.basename(parent.listing) == CHART_FILE
        if is_raised and lock.is_refused_for(dependencies_in(charts.content(parent.listing))):
            remedy = charts.refresh_advice(parent.folder) or WITHOUT_DOWNLOAD
            yield path, f"has an outdated `digest`, so Helm refuses it; {remedy}"
        if not versions or any(satisfies(chart.new, version) for version in versions):
            continue
        remedy = charts.refresh_advice(parent.folder) or _lock_edit(charts, chart, parent, lock)
        if not satisfies(chart.new, parent.entry.get("version")):
            remedy = f"once the dependency's version is {chart.new}, {remedy}"
        yield path, f"has {parent.name} {versions[0]}, but that chart is now {chart.new}; {remedy}"


def _lock_edit(charts: FinalCharts, chart: ChangedChart, parent: Parent, lock: ChartLock) -> str:
    """Describe what `helm dependency update` would write for this dependency."""

    def raised(entry: Entry) -> Entry:
        is_unfit = not satisfies(chart.new, entry.get("version"))
        return entry | {"version": chart.new} if is_unfit and entry.get("name") == name else entry

    name, edit = parent.name, f"set that version to {chart.new}"
    wanted = dependencies_in(charts.content(parent.listing))
    if not lock.was_made_for(wanted):
        return edit
    digest = lock_digest(list(map(raised, wanted)), list(map(raised, lock.entries)))
    return f"{edit}, and the lock's `digest` to {digest}"


def _old_archives(
    charts: FinalCharts, chart: ChangedChart, chain: Sequence[Parent], written: Collection[str]
) -> Iterator[_Problem]:
    for path in charts.checked(archives_in(charts, chain[-1])):
        if path not in written:
            remedy = _archive_remedy(charts, chart, chain)
            yield path, f"has the old {chain[0].name}, and Helm deploys that; {remedy}"


def archives_in(charts: RepositoryCharts, parent: Parent) -> list[str]:
    """Return the archives that a parent has of its subchart."""
    subcharts = path_in(parent.folder, SUBCHARTS)
    beside = (path for path in charts.paths if posixpath.dirname(path) == subcharts)
    archives = sorted(path for path in beside if archived_chart(path)[0] == parent.name)
    return [path for path in archives if not _serves_other_entry(charts, parent, path)]


def _serves_other_entry(charts: RepositoryCharts, parent: Parent, archive: str) -> bool:
    """Under an alias, a parent may also download a different version of the same chart."""
    _, version = archived_chart(archive)
    entries = (entry for _, entry in charts.dependencies_of(parent.folder))
    namesakes = (entry for entry in entries if entry.get("name") == parent.name)
    is_wanted = any(satisfies(version, entry.get("version")) for entry in namesakes)
    return is_wanted and not satisfies(version, parent.entry.get("version"))


def _archive_remedy(charts: FinalCharts, chart: ChangedChart, chain: Sequence[Parent]) -> str:
    parent = chain[-1]
    if parent.is_in_place:
        return "delete it, since it competes with the folder beside it"
    # An archive has the subcharts of its chart, so the inner ones come first.
    if advice := charts.refresh_advice(*(link.folder for link in chain if not link.is_in_place)):
        return advice
    packed = chain[-2].folder if len(chain) > 1 else chart.folder
    source, target = map(charts.path_for_command, (packed, path_in(parent.folder, SUBCHARTS)))
    command = shell_line("helm", "package", source, "--destination", target)
    return f"delete it, run `{command}`, and commit the result"
