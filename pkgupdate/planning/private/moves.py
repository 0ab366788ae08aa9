"""Find the tracked files whose content an update moves into files that stay out of Git.

A commit would have only the deletion, and the deployer would prune the resources.
"""

from collections.abc import Collection, Iterable, Mapping
from posixpath import basename
from typing import Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.merge.decisions import Decision
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import FileState
from pkgupdate.util.regex import regex

Move = tuple[str, str]
"""The file that loses something, and the one that gets it."""
_Key = tuple[str, str]
_STATEMENT: Final = regex(r"(?!\s*#).*\w\W+\w")
"""A line with two words that is no comment. Unrelated files share `---`, `done` or a licence."""


def moves_of(decisions: Iterable[Decision]) -> list[Move]:
    """Return the moves that a merge followed, also of renamed resources and of plain files."""
    return [(decision.file, decision.new_path) for decision in decisions if decision.new_path]


def find_moves(
    sources: Mapping[str, FileChange],
    destinations: Mapping[str, FileChange],
    known: Collection[Move],
) -> set[Move]:
    """Return the known moves between two sets of changed files, and those that the files show.

    A function, or a strategy that replaces files, moves a resource without a decision. So does a
    merge with a file that upstream renames and edits, unless you edited it too.
    """
    moves = {(old, new) for old, new in known if old in sources and new in destinations}
    added = {key: name for name, change in destinations.items() for key in _added(change)}
    if added:
        for name, change in sources.items():
            moves |= {(name, added[key]) for key in _removed(change) if key in added}
    return moves


def _added(change: FileChange) -> set[_Key]:
    return _content(change.path, change.after) - _content(change.path, change.before)


def _removed(change: FileChange) -> set[_Key]:
    return _content(change.path, change.before) - _content(change.path, change.after)


def _content(name: str, state: FileState | None) -> set[_Key]:
    """Return a file's name, and its resources or else its lines. A namespace may change too."""
    if state is None:
        return set()
    text = decode_lenient(state.content)
    manifests = split_manifests(name, text) if file_type(name) is Route.RESOURCES else ()
    resources = {(m.kind, m.name) for m in manifests if m.kind and m.name}
    lines = {("line", line.strip()) for line in text.split("\n") if _STATEMENT.match(line)}
    return {("file", basename(name)), *(resources or lines)}
