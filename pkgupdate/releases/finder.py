"""Read the files with the release notes of a step from a repository.

Only trees are needed to find the files, so they can be fetched together with the package's.
"""

from collections.abc import Sequence
from contextlib import suppress
from posixpath import basename
from typing import TYPE_CHECKING, Final, NamedTuple
from weakref import WeakKeyDictionary

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.releases.documents import Excerpt, NotesDocument
from pkgupdate.releases.notes_files import (
    NotesScope,
    file_relation,
    is_guide,
    is_notes_file,
    name_words,
    reading_order,
)
from pkgupdate.releases.notes_step import NUMBERS, NotesStep, Relation, notes_step
from pkgupdate.releases.project import ProjectStep, Release
from pkgupdate.releases.project_tags import holds_charts, tags_of_step
from pkgupdate.releases.vocabulary import says
from pkgupdate.upstream.versions import parse_version
from pkgupdate.upstream.web_pages import file_url
from pkgupdate.util.text_cache import TextCache

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.upstream.refs import ResolvedRef
    from pkgupdate.upstream.repository import Upstream

_MAX_FETCHED: Final = 12
_CHART_DEPTH: Final = 4

_EXCERPTS: TextCache[list[Excerpt]] = TextCache()


class _File(NamedTuple):
    """A file with its blobs. old: empty if it is new, or is about the step as a whole.

    previous_path: if there is a file for each version, that of the old version.
    moved_from: where `old` was, if that is not `path`.
    """

    path: str
    old: str
    new: str
    previous_path: str = ""
    moved_from: str = ""


def find_excerpts(documents: Sequence[NotesDocument], step: NotesStep) -> list[Excerpt]:
    """Return what documents say about a step, once for all copies. Without any, no parser loads."""
    if not documents:
        return []
    from pkgupdate.releases.excerpts import select_excerpts

    size = sum(len(document.new) for document in documents)
    return _EXCERPTS.get((*documents, step), size, lambda: select_excerpts(documents, step))


class NotesFinder:
    """The notes for one step between two commits."""

    def __init__(self, old: str, new: str, scope: NotesScope, step: NotesStep) -> None:
        self._old, self._new, self._scope, self._step = old, new, scope, step
        self._files: list[_File] | None = None
        self._documents: list[NotesDocument] | None = None
        self._excerpts: dict[tuple[NotesDocument, ...], list[Excerpt]] = {}

    def places(self, upstream: Upstream) -> list[tuple[str, str]]:
        """Return the commits and paths that `read` needs. The trees must be cached."""
        files = self._changed_files(upstream)
        places = [(self._new, file.path) for file in files]
        places += [(self._new, file.previous_path) for file in files if file.previous_path]
        return places + [(self._old, file.moved_from or file.path) for file in files if file.old]

    def read(self, upstream: Upstream) -> list[NotesDocument]:
        """Return the files. Raises PkgUpdateError, which must not stop an update."""

        def text_of(blob: str) -> str:
            return decode_lenient(upstream.read_one(blob)) if blob else ""

        def read_file(file: _File) -> NotesDocument:
            path, old, new, previous_path, _ = file
            previous = text_of(previous_path and upstream.content_id(self._new, previous_path))
            url = file_url(upstream.repo, self._new, path)
            return NotesDocument(path, text_of(old), text_of(new), url, previous=previous)

        if self._documents is None:
            upstream.ensure_all(self.places(upstream))
            self._documents = [read_file(file) for file in self._changed_files(upstream)]
        return self._documents

    def excerpts(
        self, files: Sequence[NotesDocument], pages: Sequence[NotesDocument]
    ) -> list[Excerpt]:
        """Select the sections of the step once, even in files too long for a `TextCache`."""
        documents = (*files, *pages)
        if documents not in self._excerpts:
            self._excerpts[documents] = find_excerpts(documents, self._step)
        return self._excerpts[documents]

    def _changed_files(self, upstream: Upstream) -> list[_File]:
        if self._files is None:
            changed = upstream.changed_files(self._old, self._new, self._scope.may_enter)
            files = [
                _File(path, "" if file_relation(path, self._step) is Relation.IN_STEP else old, new)
                for path, old, new in changed
                if is_notes_file(path, self._scope, self._step)
            ]
            # A website has the same `upgrade-to-1.17.md` below `main` and below `v1.17`.
            distinct: dict[str, _File] = {}
            for file in sorted(files, key=lambda file: reading_order(file.path)):
                name = basename(file.path)
                distinct.setdefault(name if NUMBERS.search(name) else file.path, file)
            kept = list(distinct.values())[:_MAX_FETCHED]
            kept = [self._with_old_place(file, upstream) for file in kept]
            self._files = [self._with_previous_path(file, upstream) for file in kept]
        return self._files

    def _with_old_place(self, file: _File, upstream: Upstream) -> _File:
        """A file that only moved, or a guide that was renamed or split, says nothing new."""
        if file.old or file_relation(file.path, self._step) is Relation.IN_STEP:
            return file
        changed = upstream.changed_files(self._new, self._old, self._scope.may_enter)
        removed = {path: old for path, remaining, old in changed if not remaining}
        sources = [path for path in removed if basename(path) == basename(file.path)]
        if not sources and is_guide(file.path):
            guides = [p for p in removed if is_guide(p) and says("document_name", basename(p))]
            sources = guides if len(guides) == 1 else []
        return file._replace(old=removed[sources[0]], moved_from=sources[0]) if sources else file

    def _with_previous_path(self, file: _File, upstream: Upstream) -> _File:
        old = ".".join(map(str, self._step.old))
        folder, slash, name = file.path.rpartition("/")
        path = folder + slash + NUMBERS.sub(old, name)
        has_previous = path != file.path and upstream.is_file(self._new, path)
        return file._replace(previous_path=path) if has_previous else file


_finders: WeakKeyDictionary[Upstream, dict[tuple[object, ...], NotesFinder]] = WeakKeyDictionary()
"""The forks of one package share a step, so a run searches only once for all of them."""


def _shared_finder(
    upstream: Upstream, old: str, new: str, scope: NotesScope, step: NotesStep
) -> NotesFinder:
    scope = scope._replace(names=(*name_words(basename(upstream.repo)), *scope.names))
    finder = NotesFinder(old, new, scope, step)
    return _finders.setdefault(upstream, {}).setdefault((old, new, scope, step), finder)


def notes_finder(
    upstream: Upstream,
    lock: LockSection,
    target: ResolvedRef,
    directory: str,
    earlier_release: str = "",
) -> NotesFinder | None:
    """Return the finder for an update from Git; None unless it leads up to a tagged version.

    earlier_release: the notes after this one are news, if the lock names no version.
    """
    old = lock.ref
    if earlier_release and not parse_version(old):
        old = earlier_release
    step = notes_step(old, target.ref) if target.kind == "tag" else None
    if step is None:
        return None
    scope = NotesScope(directory, name_words(_family(target.ref)))
    return _shared_finder(upstream, lock.commit, target.commit, scope, step)


def finder_of_tags(
    upstream: Upstream, project: ProjectStep, release: Release, step: NotesStep
) -> NotesFinder | None:
    """Fetch the trees of a release asset's, a chart's or a program's tags. Raises UpstreamError."""
    tags = upstream.refs().tags
    old_tag = project.old or _tag_before(project.new, step, upstream)
    if not old_tag:
        return None
    old, new = tags[old_tag], tags[project.new]
    upstream.fetch_trees([new, old])
    family = _family(project.new)
    scope = NotesScope(names=name_words(f"{release.name} {family}"))
    is_chart = not (release.tag or release.is_program)
    if is_chart and (family or holds_charts(project.repo)):
        folder = _chart_folder(upstream, old, new, release.name)
        if folder is None:
            return None
        scope = scope._replace(directory=folder, is_only_inside=bool(family))
    elif family and upstream.content_id(new, f"/{family.strip('/-_@')}"):
        scope = scope._replace(directory=family.strip("/-_@"))  # one project among several
    return _shared_finder(upstream, old, new, scope, step)


def _family(tag: str) -> str:
    version = parse_version(tag)
    return version.family if version else ""


def _tag_before(new: str, step: NotesStep, upstream: Upstream) -> str:
    """Return the last tag before a step whose old version has none."""
    earlier = tags_of_step("0.0.0", new, upstream.refs().tags)
    return next((version.tag for version in earlier if version.numbers <= step.old), "")


def _chart_folder(upstream: Upstream, old: str, new: str, name: str) -> str | None:
    """Find a chart among those that changed, since its `Chart.yaml` has the new version."""
    changed = upstream.changed_files(old, new, lambda folder: folder.count("/") < _CHART_DEPTH)
    folders = [path.rpartition("/")[0] for path, _, _ in changed if basename(path) == "Chart.yaml"]
    named = [folder for folder in folders if basename(folder) == name]
    if named:
        return named[0]
    is_only_chart = len(folders) == 1 and basename(folders[0]) in ("", "chart", "helm")
    return folders[0] if is_only_chart else None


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
