"""Who changed which files of a package: the short form of `blame`, as text."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.inspect.packages import LocalPackage, open_package, readable
from pkgupdate.planning.checkout import IGNORED, Checkout
from pkgupdate.planning.origins import locked_trees
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.update_options import UpdateOptions
from pkgupdate.printable import printable
from pkgupdate.provenance.changed_files import ChangedFiles, find_changed_files
from pkgupdate.report.display import Style, count, plain

ID_LENGTH: Final = 7
"""So much of a commit's id is shown."""
_MOST: Final = 3
"""So many commits are named beside a file."""


@dataclass(frozen=True, slots=True)
class FileBlame:
    """What was changed in a package here. uncommitted: files that differ from the last commit."""

    package: LocalPackage
    changed: ChangedFiles
    uncommitted: list[str]


def blame_files(root: Path, options: UpdateOptions) -> FileBlame:
    """Find out who changed which files of the package at `root`.

    Raises PackageError (`kptfile-missing`, `not-a-repository`, `history-unreadable`, …).
    """
    package = open_package(root)
    with readable(root), Repositories(options) as repositories:
        changed = find_changed_files(root, partial(locked_trees, root, repositories))
    states = Checkout(root).states.items()
    return FileBlame(package, changed, [path for path, state in states if state != IGNORED])


def render_file_blame(blame: FileBlame, *, style: Style = plain) -> str:
    """Each file that was changed here, with its last commits; then what these commits are."""
    changed, rows = blame.changed, {path: ("uncommitted", "", path) for path in blame.uncommitted}
    names = {name: short_id(name, is_oldest=name == changed.oldest) for name in changed.commits}
    for path, change, by in changed.files:
        ids = [names[commit] for commit in by[:_MOST]]
        ids += [f"+{len(by) - _MOST}"] if len(by) > _MOST else []
        rows[path] = ("uncommitted" if path in rows else change, " ".join(ids), path)
    lock = blame.package.kptfile.lock
    since = f" since {printable(lock.ref or lock.commit[:ID_LENGTH])}" if lock else ""
    what = f"{count(len(rows), 'file') if rows else 'nothing'} changed here{since}"
    lines = [style(f"{printable(blame.package.name)}: {what}", "title")]
    widths = [max(map(len, column)) for column in zip(*rows.values(), strict=True)]
    for *cells, path in sorted(rows.values(), key=lambda row: row[2]):
        head = "  ".join(c.ljust(w) for c, w in zip(cells, widths, strict=False) if w)
        lines.append(f"  {style(head, 'local')}  {printable(path)}")
    commits = (
        Committed(names[each.commit], each.date, each.author, each.subject)
        for each in changed.commits.values()
    )
    lines += commit_lines("Commits", commits, style)
    notes = history_notes(changed.oldest, changed.unknown)
    lines += (line for note in notes for line in ("", f"note: {note}"))
    return "\n".join(lines) + "\n"


class Committed(NamedTuple):
    """What is said of a commit. name: its short id. time: ISO 8601."""

    name: str
    time: str
    author: str
    subject: str


def short_id(commit: str, *, is_oldest: bool) -> str:
    """The id of a commit, with the sign of `git blame` where the history ends."""
    return "^" * is_oldest + commit[:ID_LENGTH]


def commit_lines(title: str, commits: Iterable[Committed], style: Style) -> Iterator[str]:
    """A line for each commit, the newest first."""
    all_of_them = {each.name: each for each in commits}.values()
    found = sorted(all_of_them, key=lambda each: each.time, reverse=True)
    if found:
        width = max(len(printable(each.author)) for each in found)
        yield from ("", style(title, "title"))
    for each in found:
        author = printable(each.author).ljust(width)
        yield f"  {each.name}  {each.time[:10]}  {author}  {printable(each.subject)}"


def history_notes(oldest: str, unknown: Iterable[str]) -> Iterator[str]:
    """What the history cannot tell: where that of a shallow clone ends, which versions are gone."""
    if oldest:
        yield (
            f"the history of this clone ends at {oldest[:ID_LENGTH]}; what is marked with ^ "
            "may be older (git fetch --unshallow)"
        )
    for version in unknown:
        yield (
            f"upstream's {printable(version)} cannot be had any more; "
            "what came with it is told as local"
        )
