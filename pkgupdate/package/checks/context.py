"""The input of every check."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pkgupdate.merge.decisions import Decision
    from pkgupdate.merge.policy import Policy
    from pkgupdate.package.changes import FileChange
    from pkgupdate.package.combine.resources import Merged
    from pkgupdate.package.load.resource_index import LocalFinder
    from pkgupdate.package.load.setters import PackageSetters
    from pkgupdate.package.load.sources import Sources
    from pkgupdate.package.match.files import Successors
    from pkgupdate.package.tree import FileState


@dataclass
class CheckContext:
    """A finished merge. Checks only read it.

    results: the final state of each file that the merge touched; None for a deleted file.
    merged: the resources that were merged individually, rather than as part of an entire file.
    renamed_folders: the local names of folders that were renamed locally.
    local_successors: finds the local paths of the original's files.
    """

    sources: Sources
    policy: Policy
    results: Mapping[str, FileState | None]
    changes: Sequence[FileChange]
    decisions: Sequence[Decision]
    merged: Sequence[Merged]
    finder: LocalFinder
    renamed_folders: Mapping[str, str]
    setters: Callable[[], PackageSetters]
    local_successors: Callable[[], Successors]
