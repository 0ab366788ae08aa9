"""The summary form of `blame`: locally changed files and their commits."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.planning.origins import locked_trees
from pkgupdate.planning.packages import convert_read_errors, open_package
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.tracking.own_view import view_without_upstream
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.provenance.changed_files import ChangedFiles, find_changed_files
from pkgupdate.report.display import Style, count, unstyled
from pkgupdate.secrets.printable import printable

ID_LENGTH: Final = 7
"""The length of an abbreviated commit ID."""
_MAX_COMMITS: Final = 3
"""The number of commits shown per file."""


@dataclass(frozen=True, slots=True)
class FileBlame:
    """A package's local changes. uncommitted: changed files that differ from the last commit."""

    package: LocalPackage
    changed: ChangedFiles
    uncommitted: list[str]


def blame_files(root: Path, run: RunOptions) -> FileBlame:
    """Find a package's locally changed files and the commits that changed them.

    Raises PackageError (`kptfile-missing`, `not-a-repository`, `history-unreadable`, …).
    """
    package = open_package(root)
    with convert_read_errors(root), Repositories(run) as repositories:
        uncommitted = package.checkout.uncommitted_files
        changed = find_changed_files(root, partial(locked_trees, root, repositories), uncommitted)
    if not package.ownership.has_whole_folder:
        owner = package.ownership.including(view_without_upstream(package).shared)
        files = [file for file in changed.files if owner.owns(file.path)]
        used = {commit for file in files for commit in file.commits}
        commits = {name: commit for name, commit in changed.commits.items() if name in used}
        changed = changed._replace(files=files, commits=commits)
    return FileBlame(package, changed, [f.path for f in changed.files if f.path in uncommitted])


def render_file_blame(blame: FileBlame, *, style: Style = unstyled) -> str:
    """List each locally changed file with its latest commits, then the commits' details."""
    changed, rows = blame.changed, {path: ("uncommitted", "", path) for path in blame.uncommitted}
    names = {
        name: short_commit_id(name, is_oldest=name == changed.oldest) for name in changed.commits
    }
    for path, change, by in changed.files:
        ids = [names[commit] for commit in by[:_MAX_COMMITS]]
        ids += [f"+{len(by) - _MAX_COMMITS}"] if len(by) > _MAX_COMMITS else []
        rows[path] = ("uncommitted" if path in rows else change, " ".join(ids), path)
    lock = blame.package.kptfile.lock
    since = f" since {printable(lock.ref or lock.commit[:ID_LENGTH])}" if lock else ""
    what = f"{count(len(rows), 'file') if rows else 'nothing'} changed locally{since}"
    lines = [style(f"{printable(blame.package.name)}: {what}", "title")]
    widths = [max(map(len, column)) for column in zip(*rows.values(), strict=True)]
    for *cells, path in sorted(rows.values(), key=lambda row: row[2]):
        head = "  ".join(c.ljust(w) for c, w in zip(cells, widths, strict=False) if w)
        lines.append(f"  {style(head, 'local')}  {printable(path)}")
    commits = (
        Committed(names[each.commit], each.date, each.author, each.subject)
        for each in changed.commits.values()
    )
    lines += format_commit_lines("Commits", commits, style)
    notes = history_notes(changed.oldest, changed.unknown)
    lines += (line for note in notes for line in ("", f"note: {note}"))
    return "\n".join(lines) + "\n"


class Committed(NamedTuple):
    """A commit for display. name: its abbreviated ID. time: ISO 8601."""

    name: str
    time: str
    author: str
    subject: str


def short_commit_id(commit: str, *, is_oldest: bool) -> str:
    """Abbreviate a commit ID. Like `git blame`, mark a shallow boundary with ^."""
    short_id = commit[:ID_LENGTH]
    return f"^{short_id}" if is_oldest else short_id


def format_commit_lines(title: str, commits: Iterable[Committed], style: Style) -> Iterator[str]:
    """Yield one line per commit, newest first."""
    unique = {each.name: each for each in commits}.values()
    found = sorted(unique, key=lambda each: each.time, reverse=True)
    if found:
        width = max(len(printable(each.author)) for each in found)
        yield from ("", style(title, "title"))
    for each in found:
        author = printable(each.author).ljust(width)
        yield f"  {each.name}  {each.time[:10]}  {author}  {printable(each.subject)}"


def history_notes(oldest: str, unknown: Iterable[str]) -> Iterator[str]:
    """Yield notes about a shallow clone and about unavailable upstream versions."""
    if oldest:
        yield (
            f"the history of this clone ends at {oldest[:ID_LENGTH]}; changes marked with ^ "
            "may be older (git fetch --unshallow)"
        )
    for version in unknown:
        yield (
            f"upstream's {printable(version)} can no longer be fetched; "
            "its values are reported as local"
        )
