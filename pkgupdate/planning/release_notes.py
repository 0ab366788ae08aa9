"""Read the release notes of an update from upstream's repository.

Only trees are needed to find the files, so they can be fetched together with the package's.
"""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, Final, NamedTuple
from weakref import WeakKeyDictionary

from pkgupdate.errors import PkgUpdateError
from pkgupdate.upstream.release_notes import (
    NotesStep,
    ReleaseNote,
    is_notes_file,
    needs_old_text,
    notes_step,
    reading_order,
    select_notes,
)

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.upstream.refs import ResolvedRef
    from pkgupdate.upstream.repository import Upstream

_MAX_FETCHED: Final = 12


class _File(NamedTuple):
    """A file with its blobs. old: empty if it is new, or is about the step as a whole."""

    path: str
    old: str
    new: str


class NotesFinder:
    """The notes for one step of one upstream directory."""

    def __init__(self, old: str, new: str, directory: str, step: NotesStep) -> None:
        self._old, self._new, self._directory, self._step = old, new, directory, step
        self._files: list[_File] | None = None
        self._notes: tuple[ReleaseNote, ...] | None = None

    def places(self, upstream: Upstream) -> list[tuple[str, str]]:
        """Return the commits and paths that `read` needs. The trees must be cached."""
        files = self._changed_files(upstream)
        places = [(self._new, file.path) for file in files]
        return places + [(self._old, file.path) for file in files if file.old]

    def read(self, upstream: Upstream) -> tuple[ReleaseNote, ...] | None:
        """Return the notes; None if they are unavailable, which must not stop an update."""

        def text_of(blob: str) -> str:
            return upstream.read_one(blob).decode("utf-8-sig", "replace") if blob else ""

        if self._notes is None:
            with suppress(PkgUpdateError):
                upstream.ensure_all(self.places(upstream))
                files = self._changed_files(upstream)
                texts = [(file.path, text_of(file.old), text_of(file.new)) for file in files]
                self._notes = select_notes(texts, self._step)
        return self._notes

    def _changed_files(self, upstream: Upstream) -> list[_File]:
        if self._files is None:

            def may_have_notes(folder: str) -> bool:
                return is_notes_file(f"{folder}/CHANGELOG.md", self._directory, self._step)

            files = [
                _File(path, old if needs_old_text(path, self._step) else "", new)
                for path, old, new in upstream.changed_files(self._old, self._new, may_have_notes)
                if is_notes_file(path, self._directory, self._step)
            ]
            self._files = sorted(files, key=lambda file: reading_order(file.path))[:_MAX_FETCHED]
        return self._files


_finders: WeakKeyDictionary[Upstream, dict[tuple[object, ...], NotesFinder]] = WeakKeyDictionary()
"""The forks of one package share a step, so a run searches only once for all of them."""


def notes_finder(
    upstream: Upstream, lock: LockSection, target: ResolvedRef, directory: str
) -> NotesFinder | None:
    """Return the finder for an update; None unless it leads up to a tagged version."""
    step = notes_step(lock.ref, target.ref) if target.kind == "tag" else None
    if step is None:
        return None
    key = (lock.commit, target.commit, directory, step)
    finder = NotesFinder(lock.commit, target.commit, directory, step)
    return _finders.setdefault(upstream, {}).setdefault(key, finder)


def places_of_notes(
    upstream: Upstream, lock: LockSection, target: ResolvedRef, directory: str
) -> list[tuple[str, str]]:
    """Return what to add to the fetch of a package's files. Raises UpstreamError."""
    finder = notes_finder(upstream, lock, target, directory)
    if finder:
        upstream.fetch_trees([target.commit, lock.commit])
        with suppress(PkgUpdateError):  # such as an invalid name outside the package
            return finder.places(upstream)
    return []
