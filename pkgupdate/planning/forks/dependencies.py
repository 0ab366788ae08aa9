"""Report the dependencies of charts that an update breaks. Helm mentions none while it renders.

after the update                                              the remedy
`Chart.yaml` wants cache 1.0.1; `charts/` has cache-1.0.0.tgz   `helm dependency update`
it no longer lists cache, whose archive is still rendered       the same
`Chart.lock` fits neither side's dependencies                   the same
the team's chart `mail` wants the fork's previous version       edit `mail/Chart.yaml`
"""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING, Any, Final

from pkgupdate.advice import shell_line
from pkgupdate.errors import UpstreamError
from pkgupdate.package.checks.helm_values import DEPENDENCY_FILES
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.tree import Tree
from pkgupdate.planning.field_edits import field_text
from pkgupdate.references.fields import field_values
from pkgupdate.references.files import join_path
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.helm_chart import load_values
from pkgupdate.upstream.versions import parse_constraint, parse_version
from pkgupdate.util.file_names import CHART_FILE
from pkgupdate.util.regex import regex
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.planning.tracking.package import Package

LOCK_FILES: Final = ("Chart.lock", "requirements.lock")
_ARCHIVE: Final = regex(r"(?P<name>.+?)-(?P<version>v?\d+\.\d.*)\.tgz")
_HAS_PRERELEASE: Final = regex(r"\d-\w")
_LOCAL_REPOSITORY: Final = "file://"


def dependencies_in(content: bytes) -> list[dict[str, Any]]:
    """Return the entries of a `Chart.yaml` or a lock."""
    entries = field_values(load_values(content), "dependencies.*")
    return [_without_empty_fields(entry) for entry in entries if isinstance(entry, dict)]


def _without_empty_fields(entry: dict[str, Any]) -> dict[str, Any]:
    """`helm package` adds `repository: ""`, which changes neither an entry nor a lock's digest."""
    return {key: value for key, value in entry.items() if value}


def listed_dependencies(tree: Tree, folder: str) -> list[dict[str, Any]]:
    """Return the dependencies of the chart in a folder."""
    paths = (path_in(folder, name) for name in DEPENDENCY_FILES)
    return [e for path in paths if _is_file(tree, path) for e in dependencies_in(tree.read(path))]


def satisfies(version: str, constraint: object) -> bool:
    """Return whether Helm accepts a version. What cannot be read here is not reported."""
    parsed, text = parse_version(version), str(constraint or "")
    if parsed is None or text in ("", version):
        return True
    try:
        # To Helm, a prerelease in the constraint admits those of any version.
        allowed = parse_constraint(text, prereleases=bool(_HAS_PRERELEASE.search(text)))
    except UpstreamError:
        return True
    return allowed.allows(parsed)


def subchart_notes(
    package: Package, before: Tree, after: Tree, upstream: Tree, folder: str
) -> Iterator[NamedNote]:
    """Name what no longer fits the dependencies of the chart in a folder of the package."""
    old, new = listed_dependencies(before, folder), listed_dependencies(after, folder)
    if not (old or new):
        return
    place = package.path_for_command(package.site.path(folder)) or "."
    mend = f"run `{shell_line('helm', 'dependency', 'update', place)}`, and commit the result"
    known = _misfits(before, folder, old, old)
    misfits = _misfits(after, folder, new, old)
    ignored = package.ignored_files(misfits)
    listing = path_in(folder, CHART_FILE)
    for path, problem in misfits.items():
        if path not in known and path not in ignored:
            remedy = mend if path.endswith(".tgz") else "change one of the two versions"
            text = f"{path} no longer fits {listing}, which {problem}; {remedy}"
            yield NamedNote(Note.DEPENDENCY_IS_STALE, printable(text))
    if new not in (old, listed_dependencies(upstream, folder)):
        for lock in (path_in(folder, name) for name in LOCK_FILES):
            if lock in after.entries and not package.ignored_files([lock]):
                text = f"you and upstream both changed the dependencies, so {lock} is outdated"
                yield NamedNote(Note.DEPENDENCY_IS_STALE, printable(f"{text}; {mend}"))


def _misfits(
    tree: Tree, folder: str, wanted: list[dict[str, Any]], earlier: list[dict[str, Any]]
) -> dict[str, str]:
    """Map the files of subcharts to what the list of dependencies says against them."""
    subcharts = list(_subcharts(tree, folder))
    earlier_names = {entry.get("name") for entry in earlier}
    misfits = {}
    for path, name, version in subcharts:
        constraints = [entry.get("version") for entry in wanted if entry.get("name") == name]
        if not constraints and name in earlier_names and path.endswith(".tgz"):
            misfits[path] = f"no longer lists {name}, although Helm still deploys it"
        # Under aliases, a chart may depend on several versions of one chart.
        versions = [other for _, other_name, other in subcharts if other_name == name]
        for constraint in constraints:
            if not any(satisfies(other, constraint) for other in versions):
                misfits[path] = f"asks for {name} {constraint} instead of {version}"
    return misfits


def _subcharts(tree: Tree, folder: str) -> Iterator[tuple[str, str, str]]:
    """Yield the file, the name and the version of each chart in `charts/`."""
    charts = path_in(folder, "charts")
    for path in sorted(tree.entries):
        parent, name = posixpath.split(path)
        if parent == charts and (archive := _ARCHIVE.fullmatch(name)):
            yield path, archive["name"], archive["version"]
        elif name == CHART_FILE and posixpath.dirname(parent) == charts and _is_file(tree, path):
            content = tree.read(path)
            yield path, field_text(content, ("name",)), field_text(content, ("version",))


def dependent_chart_notes(package: Package, name: str, old: str, new: str) -> Iterator[NamedNote]:
    """Name the repository's other charts that accepted a fork's old version, but not its new."""
    repository, fork = package.repository, package.site.folder
    if repository is None:
        return
    for path in sorted(p for p in repository.paths if posixpath.basename(p) in DEPENDENCY_FILES):
        for entry in _entries_for(fork, name, path, repository.read):
            constraint = entry.get("version")
            if satisfies(old, constraint) and not satisfies(new, constraint):
                text = (
                    f"{path} depends on {name} {constraint}, but that chart is now {new}; "
                    "change the dependency's version"
                )
                yield NamedNote(Note.DEPENDENCY_IS_STALE, printable(text))


def _entries_for(
    fork: str, name: str, listing: str, read: Callable[[str], bytes | None]
) -> Iterator[dict[str, Any]]:
    """Yield the entries of a file that mean the chart in the folder `fork`."""
    folder = posixpath.dirname(listing)
    is_parent = posixpath.dirname(fork) == path_in(folder, "charts")
    for entry in dependencies_in(read(listing) or b""):
        source = str(entry.get("repository") or "")
        if source.startswith(_LOCAL_REPOSITORY):
            if join_path(folder, source.removeprefix(_LOCAL_REPOSITORY)) == fork:
                yield entry
        elif is_parent and entry.get("name") == name:
            yield entry


def _is_file(tree: Tree, path: str) -> bool:
    return path in tree.entries and tree.entries[path].kind.is_file
