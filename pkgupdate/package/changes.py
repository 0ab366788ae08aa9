"""The result of a package merge: file changes and the decisions that explain them."""

# Without this, `inspect.signature` fails on the public names that use type-only imports.
from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.package.tree import FileState
from pkgupdate.package.write_check import check_write

if TYPE_CHECKING:
    from pkgupdate.merge.decisions import Decision, Place
    from pkgupdate.merge.warnings import MergeWarning


class FileChange(NamedTuple):
    """One local file before and after the merge; None if absent."""

    path: str
    before: FileState | None
    after: FileState | None

    @property
    def as_stored(self) -> FileChange:
        """The change after Git's filters, as `git diff` shows it and `git apply` needs it."""
        return self._replace(before=_stored_state(self.before), after=_stored_state(self.after))


def _stored_state(state: FileState | None) -> FileState | None:
    if state is None or state.stored is None:
        return state
    return FileState.whole(state.kind, state.stored)


@dataclass(slots=True)
class Stats:
    """Work counts of a merge."""

    files_read: int = 0
    documents_parsed: int = 0


@dataclass(slots=True, eq=False)
class PackageMerge:
    """The outcome of a merge; nothing is written yet.

    changes: real changes only, deletions first, otherwise by path. No path occurs twice, and none
        lies below another that is a file afterwards.
    edited_neighbours: the local edits that have no decision, if they were asked for.
    """

    changes: list[FileChange]
    decisions: list[Decision]
    stats: Stats = field(default_factory=Stats)
    warnings: list[MergeWarning] = field(default_factory=list, kw_only=True)
    edited_neighbours: list[Place] = field(default_factory=list, kw_only=True)

    def result(self, path: str, before: FileState | None) -> FileState | None:
        """Return a file's verified state after the merge. Raises WriteCheckError."""
        for change in self.changes:
            if change.path == path:
                check_write(path, change.after)
                return change.after
        return before
