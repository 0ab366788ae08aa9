"""The input and the output of a check."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, cached_property
from re import Pattern
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.merge.decisions import Decision, Place
from pkgupdate.package.load.file_types import Route, is_kustomization, route_of
from pkgupdate.package.load.identity import identity_of_part
from pkgupdate.paths import Path
from pkgupdate.references.index import Manifest, ReferenceIndex

if TYPE_CHECKING:
    from pkgupdate.merge.policy import Policy
    from pkgupdate.package.changes import FileChange
    from pkgupdate.package.combine.resources import Merged
    from pkgupdate.package.load.resource_index import LocalFinder
    from pkgupdate.package.load.setters import PackageSetters
    from pkgupdate.package.load.sources import Sources
    from pkgupdate.package.match.directories import Successors
    from pkgupdate.package.tree import FileState


class Finding(NamedTuple):
    """A problem that a check found. `decision` is an existing decision that it explains."""

    place: Place
    message: str
    path: Path = ()
    decision: Decision | None = None
    hint: str = ""


@dataclass
class CheckContext:
    """A finished merge. Checks only read it.

    results: the final state of each file that the merge touched; None for a deleted file.
    merged: the resources that were merged individually, rather than as part of an entire file.
    renamed_folders: the local names of folders that were renamed locally.
    local_successors: finds the local paths of the original's files.
    is_ignored: whether `.krmignore` covers a path.
    is_complete: false if the merge only made decisions, so that `results` lacks some edits.
    reported: the check and the file of each earlier finding.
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
    is_ignored: Callable[[str], bool]
    is_complete: bool = True
    reported: set[tuple[str, str]] = field(default_factory=set)

    def __post_init__(self) -> None:
        shared = cache(split)  # most files are the same in several versions
        self.original, self.upstream, self.local = (
            ReferenceIndex(source.paths, source.text, shared) for source in self.sources
        )
        paths = {p for p in self.local.paths | self.results.keys() if self.results.get(p, True)}
        self.result = ReferenceIndex(paths, cache(self._result_text), shared)

    def _result_text(self, path: str) -> str | None:
        if path not in self.results:
            return self.local.text(path)
        return decode(state.content) if (state := self.results[path]) else None

    @cached_property
    def changed(self) -> Sequence[str]:
        """The text files that the update adds, edits or deletes."""
        return [p for p in sorted(self.results) if self.local.text(p) != self.result.text(p)]

    @cached_property
    def combined(self) -> Sequence[str]:
        """The changed files whose result also differs from upstream's version."""
        return [p for p in self.changed if self.result.text(p) not in ("", self.upstream.text(p))]

    def removes(self, pattern: Pattern[str], paths: Iterable[str]) -> bool:
        """Return whether the update removes a match of the pattern from one of the files."""
        return any(
            Counter(pattern.findall(self.local.text(path)))
            - Counter(pattern.findall(self.result.text(path)))
            for path in paths
        )


def split(path: str, text: str) -> Sequence[Manifest]:
    """Return the documents of a YAML file."""
    if route_of(path) is not Route.RESOURCES and not is_kustomization(path):
        return ()
    return [Manifest(part, identity_of_part(part)) for part in Stream(text, name=path).parts]


def kustomizations(index: ReferenceIndex) -> ReferenceIndex:
    """Restrict an index to kustomization files."""
    return index.only(filter(is_kustomization, index.paths))


def place_of(manifest: Manifest) -> Place:
    """Return a document's location for a finding."""
    return Place(manifest.file, manifest.id)
