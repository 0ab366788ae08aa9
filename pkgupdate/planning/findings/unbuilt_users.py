"""Search the team's YAML for what an update takes from users of the package that no build shows.

    the update                            the finding
    removes or moves a folder or file     `dangling-reference`, for a value that has its path
    stops reading a value of a chart      `stale-override`, where the chart is given that value
    the same, and no user is found        `values-not-checked`, with the keys

Every update runs this module, so each search loads only if something is removed.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence, Set
from functools import cache
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.document.encoding import file_text
from pkgupdate.field_paths import format_path
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.manifests import index_of_tree, kinds_and_names
from pkgupdate.package.model.sources import is_below, parent_folders, path_in
from pkgupdate.planning.trees import Workspace
from pkgupdate.references.files import join_path, relative_path
from pkgupdate.secrets.printable import printable
from pkgupdate.util.file_names import CHART_FILE
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.builds.search.team_files import TeamFiles
    from pkgupdate.merge.sides import Sides
    from pkgupdate.package.changes import FileChange
    from pkgupdate.package.checks.helm_values import DroppedValues
    from pkgupdate.package.tree import Tree

_MAX_NAMED_KEYS: Final = 12


class PackageChange(NamedTuple):
    """The package before and after an update. merges: each merge's versions, by directory."""

    before: Tree
    after: Tree
    files: Sequence[FileChange]
    merges: Mapping[str, Sides[Tree]]


class UnbuiltFindings(NamedTuple):
    """The results of the searches. Paths start at the package."""

    warnings: list[MergeWarning]
    notes: list[NamedNote]


def search_unbuilt_users(
    change: PackageChange,
    known: Sequence[MergeWarning],
    open_files: Callable[[], TeamFiles],
    followed: Callable[[], Set[tuple[str, str]]],
) -> UnbuiltFindings:
    """Return the notes, and the warnings that are not `known`.

    followed: see `removed_path_warnings`.
    """
    files = cache(open_files)
    warnings: list[MergeWarning] = []
    charts = _changed_charts(change)
    if any(_may_remove_path(file, charts) for file in change.files):
        from pkgupdate.builds.search.removed_paths import removed_path_warnings

        warnings += removed_path_warnings(files(), followed())
    notes: list[NamedNote] = []
    for chart in charts:
        if dropped := _dropped_values(change, chart):
            warnings += _unread_value_warnings(files(), chart, dropped, known)
            notes += _unknown_user_notes(files(), chart, dropped)
    warnings = [w._replace(file=relative_path(w.file, files().update.package)) for w in warnings]
    return UnbuiltFindings(warnings, notes)


def _may_remove_path(file: FileChange, charts: Sequence[str]) -> bool:
    """A resource that leaves a file may leave its folder too."""
    if file.before is None or file.after is None:
        return file.after is None
    # Helm deploys a resource from any of its templates, and parsing them would take long.
    if any(is_below(file.path, path_in(chart, "templates")) for chart in charts):
        return False
    before = kinds_and_names(file.path, file_text(file.before))
    after = kinds_and_names(file.path, file_text(file.after))
    return not before <= after


def _changed_charts(change: PackageChange) -> list[str]:
    folders = parent_folders(file.path for file in change.files)
    return sorted(f for f in folders if path_in(f, CHART_FILE) in change.after.entries)


def _dropped_values(change: PackageChange, chart: str) -> DroppedValues | None:
    """Compare the versions of the innermost package around a chart."""
    from pkgupdate.package.checks.helm_values import dropped_values

    around = [directory for directory in change.merges if is_below(f"{chart}/", directory)]
    if not around:
        return None
    directory = max(around, key=len)
    sides, inner = change.merges[directory], join_path("", relative_path(chart, directory))
    local, result = (Workspace(tree).tree(directory) for tree in (change.before, change.after))
    changed = {relative_path(file.path, directory) for file in change.files}
    versions = map(index_of_tree, (sides.original, sides.upstream, local, result))
    return dropped_values(inner, changed, *versions)


def _unread_value_warnings(
    files: TeamFiles, chart: str, dropped: DroppedValues, known: Sequence[MergeWarning]
) -> Iterator[MergeWarning]:
    """A warning has only upstream's part of a key, since the team's part may be private."""
    from pkgupdate.builds.charts.values import ChartValues

    package = files.update.package
    folder = _folder_of(files, chart)
    stale = (warning for warning in known if warning.check == "stale-override")
    reported = {(path_in(package, warning.file), warning.path[-1:]) for warning in stale}
    first_lines: dict[tuple[str, tuple[str, ...]], int] = {}
    for keys, place in ChartValues(files).given_to(folder):
        # The merge has checked upstream's files, and the local files named like values files.
        is_checked = files.is_from_upstream(place.file) or (place.file, keys[-1:]) in reported
        if not is_checked and (removed := dropped.removed_part(keys)):
            first_lines.setdefault((place.file, removed), place.line)
    for (file, removed), line in first_lines.items():
        message = (
            f"line {line} has no effect: the chart `{folder or '.'}` no longer reads this value"
        )
        yield MergeWarning("stale-override", file, "", removed, message)


def _folder_of(files: TeamFiles, chart: str) -> str:
    """Return the path of a chart in the package, from the top of the repository."""
    return path_in(files.update.package, chart).rstrip("/")


def _unknown_user_notes(
    files: TeamFiles, chart: str, dropped: DroppedValues
) -> Iterator[NamedNote]:
    """The values may come from a tool such as helmfile, or from a different repository."""
    from pkgupdate.builds.charts.values import ChartValues

    folder = _folder_of(files, chart)
    keys = [f"`{format_path(key)}`" for key in dropped.unread]
    if keys and not ChartValues(files).has_user(folder):
        named = abbreviate_names(keys, most=_MAX_NAMED_KEYS)
        text = (
            f"the chart `{folder or '.'}` no longer reads {named}; check the values that you "
            "give it, since no HelmRelease, Application or `helmCharts` entry for it was found"
        )
        yield NamedNote(Note.VALUES_NOT_CHECKED, printable(text))
