"""Follow a package's history to determine the origin of each value.

A commit that moves an `upstreamLock` is a fetch or an update. A value in it came from upstream if
upstream changed it to that value. Every other change is local, or derived if a setter or function
wrote it. Moved and renamed resources and list items are followed by the merge's matching rules.

    a commit changes `replicas` to 3, and                      its origin
    moves the lock to a version that changed it to 3           upstream
    moves the lock to a version that did not                   local: someone edited it too
    leaves the lock alone                                      local
    a setter with the value 3 marks the field                  derived
    its message mentions `kpt fn render`                       derived
    is not committed yet, and is no update                     uncommitted

*Marks* mirror a document's structure, and hold the index of each value's origin. Parsing every
version is slow, so while only scalars change, the changed lines are noted and resolved later.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from functools import cached_property, partial
from typing import Final, NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.values import MISSING, Missing, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.functions.invocation import function_names
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.kptfile import LockSection
from pkgupdate.merge.origin import Origin, ValueSource
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.rules.setter_patterns import MARK
from pkgupdate.merge.rules.setters import Setters, is_setter_output
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, root_slot, slot_value
from pkgupdate.package.changes import Stats
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.load.setters import PackageSetters
from pkgupdate.package.match.resources import match_resource_versions
from pkgupdate.package.match.surroundings import NoFinder
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.model.sources import PackageVersion as Files
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.tree import (
    EMPTY_TREE,
    Entries,
    FileEntry,
    FileKind,
    MemoryTree,
    Tree,
    has_blob,
)
from pkgupdate.provenance.line_changes import (
    AmbiguousLines,
    LineChange,
    apply_line_changes,
    changed_values,
)
from pkgupdate.provenance.marks import Marks, ValueVersions, child_origins, updated_origins
from pkgupdate.provenance.steps import Blob, CommitStep, work_tree_as_commit
from pkgupdate.provenance.trace_state import Trace, TracedFile
from pkgupdate.provenance.updates import (
    Fetched,
    Read,
    lock_changes_in_commit,
    owning_package_directory,
    read_locks,
)
from pkgupdate.schema import Schema, SchemaSet
from pkgupdate.util.regex import regex

_RENDERED: Final = regex(r"\bkpt fn (?:render|eval)\b|\bpkgupdate (?:fn|render)\b")
"""Heuristic: a commit whose message mentions these commands was written by functions."""
_SCHEMAS: Final = SchemaSet()


class Tracer:
    """Advances a trace from commit to commit."""

    def __init__(self, trace: Trace, read: Read, fetched: Fetched) -> None:
        self.trace = trace
        self._read = read
        self._fetched = fetched
        self._uncommitted: dict[str, bytes] = {}
        self._lines: dict[str, tuple[str, list[str]]] = {}

    def apply_commits(self, steps: Sequence[CommitStep]) -> None:
        """Apply these commits, oldest first."""
        locks = read_locks(steps, self.read_blobs)
        wanted = dict.fromkeys(filter(None, (*self.trace.locks.values(), *locks.values())))
        trees = dict(self._fetched(wanted)) if any(locks.values()) else {}
        for step in steps:
            updates = list(self._package_updates_in_commit(step, locks, trees))
            _CommitTracer(self, step.files, updates, partial(_make_origin, step)).trace_commit()
            self.trace.commit = step.commit.commit or self.trace.commit

    def apply_uncommitted_changes(self, files: Mapping[str, bytes | None]) -> None:
        """Apply the working tree's changes, which may include an update. None is a deletion."""
        step, self._uncommitted = work_tree_as_commit(files)
        self.apply_commits([step])

    def read_blobs(self, oids: Sequence[str]) -> list[bytes]:
        """Return the contents of blobs, in order."""
        committed = [oid for oid in oids if oid not in self._uncommitted]
        found = self._uncommitted | dict(zip(committed, self._read(committed), strict=True))
        return [found[oid] for oid in oids]

    def read_blob_lines(self, versions: Mapping[str, str]) -> dict[str, list[str]]:
        """Return the lines of each path's blob, caching one version per path."""
        nothing: tuple[str, list[str]] = "", []
        new = {p: oid for p, oid in versions.items() if self._lines.get(p, nothing)[0] != oid}
        for (path, oid), content in zip(new.items(), self.read_blobs([*new.values()]), strict=True):
            self._lines[path] = oid, _split_lines(content)
        return {path: self._lines[path][1] for path in versions}

    def upstream_lines(self, tree: Tree, directory: str, place: str) -> list[str]:
        """Return the cached lines of an upstream file of the package in `directory`."""
        key, oid = f"{directory}//{place}", tree.entries[place].oid
        if self._lines.get(key, ("",))[0] != oid:
            self._lines[key] = oid, _split_lines(tree.read(place))
        return self._lines[key][1]

    def load_documents(self, paths: Collection[str], files: Mapping[str, TracedFile]) -> None:
        """Read the documents of these files, and bring their marks up to date."""
        self.split_into_documents(paths, files)
        for path in paths:
            file = files[path]
            if file.later and file.documents is not None:
                file.marks = self._apply_deferred_changes(path, file, file.documents)
                file.later = []

    def split_into_documents(self, paths: Iterable[str], files: Mapping[str, TracedFile]) -> None:
        """Split these files into documents without parsing them."""
        wanted = [p for p in paths if files[p].documents is None and _has_documents(p, files[p])]
        contents = self.read_blobs([files[path].blob.oid for path in wanted])
        source = Files(MemoryTree(dict(zip(wanted, contents, strict=True))), Stats())
        for path in wanted:
            files[path].documents = file_documents(source, path)

    def _apply_deferred_changes(
        self, path: str, file: TracedFile, documents: list[Resource]
    ) -> Marks:
        """Apply a file's deferred line changes to its marks."""
        origins = {line: change.origin for change in file.later for line in change.lines}
        try:
            return [
                apply_line_changes(
                    d.part.document, child_origins(file.marks, d.index), document_schema(d), origins
                )
                for d in documents
            ] or file.later[-1].origin
        except AmbiguousLines, DocumentError:
            return self._replay_deferred_changes(path, file)

    def _replay_deferred_changes(self, path: str, file: TracedFile) -> Marks:
        """Parse and compare each version after all, since a line is not exactly one value."""
        marks = file.marks
        versions = [*(change.before for change in file.later), file.blob.oid]
        contents = self.read_blobs(versions)
        texts = [file_documents(Files(MemoryTree({path: c}), Stats()), path) for c in contents]
        for change, before, after in zip(file.later, texts, texts[1:], strict=False):
            pairs = zip(before, after, strict=True)
            marks = [
                _assign_single_origin(a, child_origins(marks, a.index), b, change.origin)
                for a, b in pairs
            ]
        return marks

    def _package_updates_in_commit(
        self,
        step: CommitStep,
        locks: Mapping[str, LockSection | None],
        trees: Mapping[LockSection, Tree],
    ) -> Iterable[_Update]:
        """Yield the packages that a commit fetched or updated."""
        for directory, before, after in list(lock_changes_in_commit(step, locks, self.trace.locks)):
            if after is None:  # the package was deleted, or detached
                continue
            self.trace.versions[after.commit] = after
            if missing := [lock for lock in (before, after) if lock and lock not in trees]:
                self.trace.unknown += (lock.ref or lock.commit for lock in missing)
                continue
            old = trees[before] if before else EMPTY_TREE
            yield _Update(directory, after, old, trees[after])


class _Update(NamedTuple):
    """A package whose lock moved, and upstream's version of it before and after."""

    directory: str
    lock: LockSection
    before: Tree
    after: Tree

    def relative_path(self, path: str) -> str:
        """Return a file's path relative to this package."""
        return path.removeprefix(f"{self.directory}/") if self.directory else path


class _UpstreamChange(NamedTuple):
    """An upstream document before and after an update."""

    update: _Update
    before: Resource | None
    after: Resource


class _CommitTracer:
    """Applies one commit to the trace. origin: builds the origin for a source and lock."""

    def __init__(
        self,
        tracer: Tracer,
        files: Mapping[str, Blob | None],
        updates: Sequence[_Update],
        origin: Callable[[ValueSource, LockSection | None], Origin],
    ) -> None:
        self._tracer = tracer
        self._files = tracer.trace.files
        self._names = tracer.trace.names
        self._old = {path: self._files.pop(path) for path in files if path in self._files}
        self._new = {path: TracedFile(blob) for path, blob in files.items() if blob}
        self._updates = {update.directory: update for update in updates}
        self._origin = origin
        self._numbers: dict[tuple[ValueSource, str], int] = {}
        self._settled: set[str] = set()

    def trace_commit(self) -> None:
        """Add the commit's files and their origins to the trace."""
        self._files.update(self._new)
        self._defer_scalar_changes()
        self._tracer.load_documents(self._old, self._old)
        split = self._record_file_origins()
        self._tracer.load_documents(split, self._new)
        self._record_document_origins(split)

    def _defer_scalar_changes(self) -> None:
        """Settle the files that need no parsing yet, because only scalars changed."""
        both = [path for path in self._new if path in self._old and self._can_defer_parsing(path)]
        old_lines, new_lines = (
            self._tracer.read_blob_lines({path: side[path].blob.oid for path in both})
            for side in (self._old, self._new)
        )
        self._settled = {
            path for path in both if self._defer_parsing(path, old_lines[path], new_lines[path])
        }

    def _record_file_origins(self) -> list[str]:
        """Mark the files that have one origin, and return those that need a mark per document."""
        split = []
        for path, file in self._new.items():
            if path in self._settled:
                continue
            update = self._update_of_owning_package(path)
            if update and self._is_new_from_upstream(path, file, update):
                file.marks = self._origin_index(ValueSource.UPSTREAM, update)
                self._settled.add(path)
            elif _has_documents(path, file):
                split.append(path)
            else:
                file.marks = self._plain_file_origin(path, file, update)
        return split

    def _record_document_origins(self, split: list[str]) -> None:
        """Match the documents of these files to the old ones, and carry their marks over."""
        before = {
            id(document): (document, child_origins(file.marks, place))
            for file in self._old.values()
            for place, document in enumerate(file.documents or ())
        }
        documents = [document for path in split for document in self._new[path].documents or ()]
        old = [document for document, _ in before.values()]
        former = {id(b): a for a, b in _match_documents(old, documents)}
        for document in documents:
            if was := former.get(id(document)):
                name = self._names.pop(resource_key(was), (was.path, was.identity))
                self._record_upstream_name(document, *name)
        theirs = self._upstream_changes(documents)
        new_marks: dict[int, Marks] = {}
        for document in documents:
            was, old_marks = before.get(id(former.get(id(document))), (None, 0))
            change = theirs.get(id(document))
            new_marks[id(document)] = self._compute_origins(was, old_marks, document, change)
        for path in split:
            file = self._new[path]
            marks = [new_marks[id(document)] for document in file.documents or ()]
            file.marks = marks or self._plain_file_origin(
                path, file, self._update_of_owning_package(path)
            )
        self._record_deletions(old, {id(document) for document in former.values()})

    def _record_deletions(self, old: list[Resource], kept: set[int]) -> None:
        """Record the commit that deleted each old resource whose `id` is not in `kept`."""
        for document in old:
            if id(document) not in kept and document.identity:
                self._tracer.trace.gone[resource_key(document)] = self._deletion_origin(
                    document.path
                )

    def _can_defer_parsing(self, path: str) -> bool:
        is_file = self._old[path].blob.is_file and self._new[path].blob.is_file
        return is_file and file_type(path) is Route.RESOURCES

    def _defer_parsing(self, path: str, before: list[str], after: list[str]) -> bool:
        """Defer parsing a file if only scalars changed and they share one source."""
        old, new = self._old[path], self._new[path]
        changed = changed_values(before, after)
        if not changed:  # the structure changed
            return False
        if any(MARK in line for line in changed.values()):  # a setter may have written it
            return False
        update = self._update_of_owning_package(path)
        source: ValueSource | None = ValueSource.LOCAL
        if update:
            source = self._source_of_changed_lines(path, after, changed, update)
        if source is None:
            return False
        origin = self._origin_index(source, update if source is ValueSource.UPSTREAM else None)
        new.marks = old.marks
        new.later = [*old.later, LineChange(old.blob.oid, list(changed), origin)]
        del self._old[path]
        return True

    def _source_of_changed_lines(
        self, path: str, lines: list[str], changed: Mapping[int, str], update: _Update
    ) -> ValueSource | None:
        """Return the common source of the changed lines; None if mixed or unknown."""
        place = update.relative_path(path)
        before, after = (tree.entries.get(place) for tree in (update.before, update.after))
        if before is None or after is None:
            return None
        if before.oid == after.oid:  # upstream left the file alone
            return ValueSource.LOCAL
        was_unedited = has_blob(update.before, place, self._old[path].blob.oid)
        if was_unedited and has_blob(update.after, place, self._new[path].blob.oid):
            return ValueSource.UPSTREAM
        original = self._tracer.upstream_lines(update.before, update.directory, place)
        upstream = self._tracer.upstream_lines(update.after, update.directory, place)
        upstream_edits = changed_values(original, upstream)
        local_edits = changed_values(upstream, lines)
        if upstream_edits is None or local_edits is None:  # the lines do not correspond
            return None
        from_upstream = [line in upstream_edits and line not in local_edits for line in changed]
        if all(from_upstream):
            return ValueSource.UPSTREAM
        if not any(from_upstream):
            return ValueSource.LOCAL
        return None

    def _update_of_owning_package(self, path: str) -> _Update | None:
        """Return this commit's update of the package that owns a file, if any."""
        if not self._updates:
            return None
        return self._updates.get(owning_package_directory(path, self._tracer.trace.locks))

    def _is_new_from_upstream(self, path: str, file: TracedFile, update: _Update) -> bool:
        """Return whether the file is new and identical to upstream's."""
        place = update.relative_path(path)
        is_new = path not in self._old and place not in update.before.entries
        return is_new and has_blob(update.after, place, file.blob.oid)

    def _plain_file_origin(self, path: str, file: TracedFile, update: _Update | None) -> Marks:
        """Return the mark of an unstructured file."""
        for renamed in self._old.values():
            if renamed.blob.oid == file.blob.oid:
                return renamed.marks
        if update:
            place = update.relative_path(path)
            old, new = (tree.entries.get(place) for tree in (update.before, update.after))
            if new != old and has_blob(update.after, place, file.blob.oid):
                return self._origin_index(ValueSource.UPSTREAM, update)
        return self._origin_index(ValueSource.LOCAL)

    def _deletion_origin(self, path: str) -> int:
        """Return the origin index of a resource's deletion."""
        update = self._update_of_owning_package(path)
        if update:
            place = update.relative_path(path)
            if place in update.before.entries and place not in update.after.entries:
                return self._origin_index(ValueSource.UPSTREAM, update)
        return self._origin_index(ValueSource.LOCAL)

    def _upstream_changes(self, documents: Sequence[Resource]) -> dict[int, _UpstreamChange]:
        """Match documents to those that upstream changed, keyed by `id`."""
        changes: dict[int, _UpstreamChange] = {}
        for update in self._updates.values():
            old, new = update.before.entries, update.after.entries
            settled = {
                update.relative_path(p)
                for p in self._settled
                if self._update_of_owning_package(p) is update
            }
            changed = sorted(
                p for p in old.keys() | new.keys() if old.get(p) != new.get(p) and p not in settled
            )
            before = _documents_in(update.before, changed)
            after = _documents_in(update.after, changed)
            former = {id(b): a for a, b in _match_documents(before, after)}
            names = {(one.path, one.identity): one for one in after}
            names |= {(a.path, a.identity): one for one in after if (a := former.get(id(one)))}
            ours = [d for d in documents if self._update_of_owning_package(d.path) is update]
            placed = [self._with_upstream_name(d, update, names) for d in ours]
            own = {id(place): document for place, document in zip(placed, ours, strict=True)}
            for one, other in _match_documents(after, placed):
                document = own[id(other)]
                changes[id(document)] = _UpstreamChange(update, former.get(id(one)), one)
                self._record_upstream_name(
                    document, path_in(update.directory, one.path), one.identity
                )
        return changes

    def _with_upstream_name(
        self,
        document: Resource,
        update: _Update,
        names: Mapping[tuple[str, Identity | None], Resource],
    ) -> Resource:
        """Return the document under its upstream path and identity, if known."""
        path, identity = self._names.get(resource_key(document), (document.path, document.identity))
        own = names.get((update.relative_path(document.path), document.identity))
        if theirs := own or names.get((update.relative_path(path), identity)):
            path, identity = path_in(update.directory, theirs.path), theirs.identity
        placed = Resource(update.relative_path(path), document.index, document.part)
        placed.identity = identity
        return placed

    def _record_upstream_name(
        self, document: Resource, path: str, identity: Identity | None
    ) -> None:
        """Record a resource's upstream path and identity if they differ from the local ones."""
        is_renamed = (path, identity) != (document.path, document.identity)
        if is_renamed and identity and document.identity:
            self._names[resource_key(document)] = path, identity
        else:
            self._names.pop(resource_key(document), None)

    def _compute_origins(
        self, before: Resource | None, marks: Marks, after: Resource, theirs: _UpstreamChange | None
    ) -> Marks:
        """Compute the marks of a changed document."""
        if before and before.bare_text == after.bare_text:
            return marks
        if theirs and _is_unedited_copy(before, after, theirs):
            return self._with_one_origin(before, marks, after, ValueSource.UPSTREAM, theirs.update)
        if theirs is None and MARK not in after.part.text:  # no update and no setter wrote to it
            return self._with_one_origin(before, marks, after, ValueSource.LOCAL)
        return self._origin_of_each_value(before, marks, after, theirs)

    def _with_one_origin(
        self,
        before: Resource | None,
        marks: Marks,
        after: Resource,
        source: ValueSource,
        update: _Update | None = None,
    ) -> Marks:
        number = self._origin_index(source, update)
        if before is None:
            return number
        return _assign_single_origin(before, marks, after, number)

    def _origin_of_each_value(
        self, before: Resource | None, marks: Marks, after: Resource, theirs: _UpstreamChange | None
    ) -> Marks:
        update, upstream_before, upstream_after = theirs or (None, None, None)
        documents = (before, after, upstream_before, upstream_after)
        try:
            roots = [root_slot(one.part.document) if one else MISSING for one in documents]
        except DocumentError:  # only its whole text can be compared
            if upstream_after and upstream_after.bare_text == after.bare_text:
                return self._origin_index(ValueSource.UPSTREAM)
            return self._origin_index(ValueSource.LOCAL)
        versions = ValueVersions(*roots)
        if not isinstance(versions.after, Slot):  # it has only comments
            return self._origin_index(ValueSource.LOCAL)
        runs: Sequence[Setters] = ()
        if MARK in after.part.text:
            setters = PackageSetters(self._package_sides, Policy(), is_root=True)
            runs = setters.enclosing_setters(after.path)
        origin = partial(self._value_origin, update, runs)
        schema = document_schema(after)
        new_marks = updated_origins(versions, marks, schema, origin, has_one_origin=False)
        # The update itself wrote the lock; it is neither upstream's nor a local edit.
        is_updated_kptfile = is_kptfile(after.path) and self._update_of_owning_package(after.path)
        if is_updated_kptfile and isinstance(new_marks, dict):
            new_marks["upstreamLock"] = self._origin_index(ValueSource.DERIVED)
        return new_marks

    def _value_origin(
        self, update: _Update | None, runs: Sequence[Setters], versions: ValueVersions
    ) -> int:
        """Return the origin index of a value that the commit set or deleted."""
        value, old, new = (slot_value(slot) for slot in versions[1:])
        if update and value == new and new != old:
            return self._origin_index(ValueSource.UPSTREAM, update)
        if isinstance(versions.after, Slot) and is_setter_output(
            versions.before, versions.after, runs
        ):
            return self._origin_index(ValueSource.DERIVED)
        return self._origin_index(ValueSource.LOCAL)

    @cached_property
    def _package_sides(self) -> Sides[Files]:
        """The package after the commit, with empty original and upstream sides."""
        nothing = Files(EMPTY_TREE, Stats())
        return Sides(nothing, nothing, Files(_Snapshot(self._tracer), Stats()))

    def _origin_index(self, source: ValueSource, update: _Update | None = None) -> int:
        key = source, update.directory if update else ""
        if key not in self._numbers:
            origins = self._tracer.trace.origins
            self._numbers[key] = len(origins)
            origins.append(self._origin(source, update.lock if update else None))
        return self._numbers[key]


class _Snapshot:
    """The files of a trace as a tree."""

    def __init__(self, tracer: Tracer) -> None:
        self._tracer = tracer
        self._blobs = {path: file.blob for path, file in tracer.trace.files.items()}

    @property
    def entries(self) -> Mapping[str, FileEntry]:
        """All files by path."""
        return Entries(self._blobs, lambda path: FileEntry(FileKind.FILE, self._blobs[path].oid))

    def read(self, path: str) -> bytes:
        """The content of a file."""
        return self._tracer.read_blobs([self._blobs[path].oid])[0]


def resource_key(document: Resource) -> str:
    """Return a resource's key in `Trace.gone` and `Trace.names`."""
    return f"{document.path} {document.identity}"


def document_schema(document: Resource) -> Schema:
    """Return the schema of a valid document."""
    data = document.part.document.data
    fields = data if isinstance(data, dict) else {}
    return _SCHEMAS.for_resource(*(key_text(fields.get(key, "")) for key in ("apiVersion", "kind")))


def _is_unedited_copy(before: Resource | None, after: Resource, theirs: _UpstreamChange) -> bool:
    """Return whether a document equals upstream's both before and after an update."""
    if theirs.after.bare_text != after.bare_text:
        return False
    if before is None or theirs.before is None:
        return before is None and theirs.before is None
    return theirs.before.bare_text == before.bare_text


def _assign_single_origin(before: Resource, marks: Marks, after: Resource, number: int) -> Marks:
    """Update the marks of a document whose changes share one origin."""
    try:
        versions = ValueVersions(root_slot(before.part.document), root_slot(after.part.document))
    except DocumentError:
        return number
    if isinstance(versions.after, Missing):
        return number
    return updated_origins(
        versions, marks, document_schema(after), lambda _: number, has_one_origin=True
    )


def _documents_in(tree: Tree, paths: Iterable[str]) -> list[Resource]:
    files = Files(tree, Stats())
    split = filter(_is_split_into_documents, paths)
    return [document for path in split for document in file_documents(files, path)]


def _split_lines(content: bytes) -> list[str]:
    return decode_lenient(content).split("\n")


def _match_documents(
    before: list[Resource], after: list[Resource]
) -> Iterable[tuple[Resource, Resource]]:
    """Match the documents of two versions."""
    known = {(one.path, one.identity): one for one in before}
    same = {(other.path, other.identity): other for other in after}
    if len(known) == len(before) and len(same) == len(after):  # fast path: unique identities
        yield from ((known[key], same[key]) for key in known.keys() & same.keys())
        before = [one for key, one in known.items() if key not in same]
        after = [other for key, other in same.items() if key not in known]
    if before and after:
        for one, other, _ in match_resource_versions(
            Sides(before, after, []), NoFinder(), renames="content"
        ).units:
            if one and other:
                yield one, other


def _make_origin(step: CommitStep, source: ValueSource, lock: LockSection | None) -> Origin:
    commit = step.commit
    if not commit.commit and source is not ValueSource.UPSTREAM:
        return Origin(ValueSource.UNCOMMITTED)
    if source is ValueSource.LOCAL and _was_written_by_functions(commit.subject, commit.body):
        source = ValueSource.DERIVED
    fetched = (lock.ref, lock.commit) if lock else ("", "")
    return Origin(source, *commit[:5], *fetched, step.is_oldest)


def _was_written_by_functions(subject: str, body: str) -> bool:
    return bool(_RENDERED.search(f"{subject}\n{body}") or function_names(body))


def _is_split_into_documents(path: str) -> bool:
    return file_type(path) is not Route.PLAIN


def _has_documents(path: str, file: TracedFile) -> bool:
    return file.blob.is_file and _is_split_into_documents(path)
