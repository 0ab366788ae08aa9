"""The walk through a package's history that finds out who set each value.

A commit that moved an `upstreamLock` is a fetch or an update: what it changed to upstream's new
value, where upstream had another one before, came from there. All else that it changed, and what
every other commit did, was set here: by somebody, or by a setter or a function. Resources are
followed through other files and names, and items of lists through other places, by the rules of the
merge.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from functools import cached_property, partial
from typing import Final, NamedTuple

from pkgupdate.document.encoding import lenient_text
from pkgupdate.document.values import MISSING, Missing, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.kptfile import LockSection
from pkgupdate.merge.origin import Origin, Source
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.rules.setter_patterns import MARK
from pkgupdate.merge.rules.setters import Setters, is_substituted
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, data_of, root_slot
from pkgupdate.package.changes import Stats
from pkgupdate.package.load.file_types import Route, route_of
from pkgupdate.package.load.identity import Identity
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.resource_index import resources_of
from pkgupdate.package.load.setters import PackageSetters
from pkgupdate.package.load.sources import Source as Files
from pkgupdate.package.load.sources import path_in
from pkgupdate.package.match.resources import match
from pkgupdate.package.match.surroundings import NoFinder
from pkgupdate.package.tree import (
    EMPTY_TREE,
    Entries,
    FileEntry,
    FileKind,
    MemoryTree,
    Tree,
    blob_id,
)
from pkgupdate.provenance.kept_traces import Trace, TracedFile
from pkgupdate.provenance.line_changes import (
    LineChange,
    NotTold,
    changed_values,
    with_changes,
)
from pkgupdate.provenance.marks import Marks, Versions, carried, part_of
from pkgupdate.provenance.steps import Blob, Step
from pkgupdate.provenance.updates import Fetched, Read, owner_of, read_locks, take_locks
from pkgupdate.regex import regex
from pkgupdate.schema import Schema, SchemaSet

_RENDERED: Final = regex(r"\bkpt fn (?:render|eval)\b|\bpkgupdate (?:fn|render)\b")
"""How the message of a commit says that functions wrote what it changes."""
_SCHEMAS: Final = SchemaSet()


class Tracer:
    """Takes a trace from commit to commit."""

    def __init__(self, trace: Trace, read: Read, fetched: Fetched) -> None:
        self.trace = trace
        self._read = read
        self._fetched = fetched
        self._uncommitted: dict[str, bytes] = {}
        self._lines: dict[str, tuple[str, list[str]]] = {}

    def follow(self, steps: Sequence[Step]) -> None:
        """Take these commits, the oldest first."""
        locks = read_locks(steps, self.contents)
        wanted = dict.fromkeys(filter(None, (*self.trace.locks.values(), *locks.values())))
        trees = dict(self._fetched(wanted)) if any(locks.values()) else {}
        for step in steps:
            updates = list(self._updates(step, locks, trees))
            _Taking(self, step.files, updates, partial(_origin, step)).run()
            self.trace.commit = step.commit.commit

    def take_uncommitted(self, files: Mapping[str, bytes | None]) -> None:
        """Take files that differ on disk from the last commit; None: it was deleted."""
        blobs = {path: None if c is None else Blob(blob_id(c)) for path, c in files.items()}
        self._uncommitted = {blob_id(c): c for c in files.values() if c is not None}
        _Taking(self, blobs, [], lambda source, lock: Origin(Source.UNCOMMITTED)).run()

    def contents(self, oids: Sequence[str]) -> list[bytes]:
        """The contents of blobs, in their order."""
        committed = [oid for oid in oids if oid not in self._uncommitted]
        found = self._uncommitted | dict(zip(committed, self._read(committed), strict=True))
        return [found[oid] for oid in oids]

    def lines(self, versions: Mapping[str, str]) -> dict[str, list[str]]:
        """The lines of files, by path, given the blob of each; they are remembered for the next."""
        nothing: tuple[str, list[str]] = "", []
        new = {p: oid for p, oid in versions.items() if self._lines.get(p, nothing)[0] != oid}
        for (path, oid), content in zip(new.items(), self.contents([*new.values()]), strict=True):
            self._lines[path] = oid, _lines_of(content)
        return {path: self._lines[path][1] for path in versions}

    def their_lines(self, tree: Tree, directory: str, place: str) -> list[str]:
        """The same for a file that upstream has at a place of the package in a directory."""
        key, oid = f"{directory}//{place}", tree.entries[place].oid
        if self._lines.get(key, ("",))[0] != oid:
            self._lines[key] = oid, _lines_of(tree.read(place))
        return self._lines[key][1]

    def load(self, paths: Collection[str], files: Mapping[str, TracedFile]) -> None:
        """Read the documents of these files, and bring their marks up to date."""
        self.split(paths, files)
        for path in paths:
            file = files[path]
            if file.later and file.documents is not None:
                file.marks, file.later = self._up_to_date(path, file, file.documents), []

    def split(self, paths: Iterable[str], files: Mapping[str, TracedFile]) -> None:
        """Read the documents of these files, without a look at what is in them."""
        wanted = [p for p in paths if files[p].documents is None and _has_documents(p, files[p])]
        contents = self.contents([files[path].blob.oid for path in wanted])
        source = Files(MemoryTree(dict(zip(wanted, contents, strict=True))), Stats())
        for path in wanted:
            files[path].documents = resources_of(source, path)

    def _up_to_date(self, path: str, file: TracedFile, documents: list[Resource]) -> Marks:
        """The marks of a file after the changes that were only noted."""
        origins = {line: change.origin for change in file.later for line in change.lines}
        try:
            return [
                with_changes(d.part.document, part_of(file.marks, d.index), schema_of(d), origins)
                for d in documents
            ] or file.later[-1].origin
        except (NotTold, DocumentError):
            pass
        marks = file.marks
        versions = [*(change.before for change in file.later), file.blob.oid]
        contents = self.contents(versions)
        texts = [resources_of(Files(MemoryTree({path: c}), Stats()), path) for c in contents]
        for change, before, after in zip(file.later, texts, texts[1:], strict=False):
            pairs = zip(before, after, strict=True)
            marks = [_carried(a, part_of(marks, a.index), b, change.origin) for a, b in pairs]
        return marks

    def _updates(
        self,
        step: Step,
        locks: Mapping[str, LockSection | None],
        trees: Mapping[LockSection, Tree],
    ) -> Iterable[_Update]:
        """The packages that the commit fetched or updated."""
        for directory, before, after in list(take_locks(step, locks, self.trace.locks)):
            if after is None:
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

    def place(self, path: str) -> str:
        """Where upstream has a file of the package."""
        return path.removeprefix(f"{self.directory}/") if self.directory else path


class _Theirs(NamedTuple):
    """A document as upstream had it before and after an update."""

    update: _Update
    before: Resource | None
    after: Resource


class _Taking:
    """One commit on its way into the trace. origin: what a value of it comes from."""

    def __init__(
        self,
        tracer: Tracer,
        files: Mapping[str, Blob | None],
        updates: Sequence[_Update],
        origin: Callable[[Source, LockSection | None], Origin],
    ) -> None:
        self._tracer = tracer
        self._files = tracer.trace.files
        self._names = tracer.trace.names
        self._old = {path: self._files.pop(path) for path in files if path in self._files}
        self._new = {path: TracedFile(blob) for path, blob in files.items() if blob}
        self._updates = {update.directory: update for update in updates}
        self._origin = origin
        self._numbers: dict[tuple[Source, str], int] = {}
        self._settled: set[str] = set()

    def run(self) -> None:
        """Put the new files into the trace, with their marks."""
        self._files.update(self._new)
        both = [path for path in self._new if path in self._old and self._may_be_noted(path)]
        old_lines, new_lines = (
            self._tracer.lines({path: side[path].blob.oid for path in both})
            for side in (self._old, self._new)
        )
        self._settled = {
            path for path in both if self._note(path, old_lines[path], new_lines[path])
        }
        self._tracer.load(self._old, self._old)
        split = []
        for path, file in self._new.items():
            if path in self._settled:
                continue
            update = self._update_of(path)
            if update and self._has_arrived(path, file, update):
                file.marks = self._number(Source.UPSTREAM, update)
                self._settled.add(path)
            elif _has_documents(path, file):
                split.append(path)
            else:
                file.marks = self._whole(path, file, update)
        self._tracer.load(split, self._new)
        before = {
            id(document): (document, part_of(file.marks, place))
            for file in self._old.values()
            for place, document in enumerate(file.documents or ())
        }
        documents = [document for path in split for document in self._new[path].documents or ()]
        old = [document for document, _ in before.values()]
        former = {id(b): a for a, b in _pairs(old, documents)}
        for document in documents:
            if was := former.get(id(document)):
                name = self._names.pop(gone_key(was), (was.path, was.identity))
                self._remember(document, *name)
        theirs = self._theirs(documents)
        found: dict[int, Marks] = {}
        for document in documents:
            was, mark = before.get(id(former.get(id(document))), (None, 0))
            found[id(document)] = self._marks(was, mark, document, theirs.get(id(document)))
        for path in split:
            file = self._new[path]
            marks = [found[id(document)] for document in file.documents or ()]
            file.marks = marks or self._whole(path, file, self._update_of(path))
        kept = {id(document) for document in former.values()}
        for document in old:
            if id(document) not in kept and document.identity:
                self._tracer.trace.gone[gone_key(document)] = self._who_deleted(document.path)

    def _may_be_noted(self, path: str) -> bool:
        is_file = self._old[path].blob.is_file and self._new[path].blob.is_file
        return is_file and route_of(path) is Route.RESOURCES

    def _note(self, path: str, before: list[str], after: list[str]) -> bool:
        """Only note what became of a file, if nothing but values changed and all came from one."""
        old, new = self._old[path], self._new[path]
        changed = changed_values(before, after)
        if not changed or any(MARK in line for line in changed.values()):
            return False
        update = self._update_of(path)
        source = self._source_of(path, after, changed, update) if update else Source.LOCAL
        if source is None:
            return False
        origin = self._number(source, update if source is Source.UPSTREAM else None)
        new.marks = old.marks
        new.later = [*old.later, LineChange(old.blob.oid, list(changed), origin)]
        del self._old[path]
        return True

    def _source_of(
        self, path: str, lines: list[str], changed: Mapping[int, str], update: _Update
    ) -> Source | None:
        """Where all changed lines of a file come from; None: they differ in that, or it is open."""
        place = update.place(path)
        before, after = (tree.entries.get(place) for tree in (update.before, update.after))
        if before is None or after is None:
            return None
        if before.oid == after.oid:
            return Source.LOCAL
        if (before.oid, after.oid) == (self._old[path].blob.oid, self._new[path].blob.oid):
            return Source.UPSTREAM
        known = self._tracer.their_lines(update.before, update.directory, place)
        theirs = self._tracer.their_lines(update.after, update.directory, place)
        news = changed_values(known, theirs)
        others = changed_values(theirs, lines)
        if news is None or others is None:
            return None
        arrived = [line in news and line not in others for line in changed]
        if any(arrived) != all(arrived):
            return None
        return Source.UPSTREAM if arrived[0] else Source.LOCAL

    def _update_of(self, path: str) -> _Update | None:
        """The update of the package that a file belongs to, if the commit is one."""
        if not self._updates:
            return None
        return self._updates.get(owner_of(path, self._tracer.trace.locks))

    def _has_arrived(self, path: str, file: TracedFile, update: _Update) -> bool:
        """Is it a new file just as upstream has it?"""
        place = update.place(path)
        entry = update.after.entries.get(place)
        is_new = path not in self._old and place not in update.before.entries
        return is_new and entry is not None and entry.oid == file.blob.oid

    def _whole(self, path: str, file: TracedFile, update: _Update | None) -> Marks:
        """The mark of a file that has no parts."""
        same = (old.marks for old in self._old.values() if old.blob.oid == file.blob.oid)
        if (marks := next(same, None)) is not None:
            return marks
        if update:
            place = update.place(path)
            old, new = (tree.entries.get(place) for tree in (update.before, update.after))
            if new and new.oid == file.blob.oid and new != old:
                return self._number(Source.UPSTREAM, update)
        return self._number(Source.LOCAL)

    def _who_deleted(self, path: str) -> int:
        """The origin of the absence of a resource."""
        update = self._update_of(path)
        if update and update.place(path) in update.before.entries.keys() - update.after.entries:
            return self._number(Source.UPSTREAM, update)
        return self._number(Source.LOCAL)

    def _theirs(self, documents: Sequence[Resource]) -> dict[int, _Theirs]:
        """What upstream changed of these documents, by their ids."""
        found: dict[int, _Theirs] = {}
        for update in self._updates.values():
            old, new = update.before.entries, update.after.entries
            settled = {update.place(p) for p in self._settled if self._update_of(p) is update}
            changed = sorted(
                p for p in old.keys() | new.keys() if old.get(p) != new.get(p) and p not in settled
            )
            before, after = (
                [r for path in changed if _is_split(path) for r in resources_of(files, path)]
                for files in (Files(update.before, Stats()), Files(update.after, Stats()))
            )
            former = {id(b): a for a, b in _pairs(before, after)}
            names = {(one.path, one.identity): one for one in after}
            names |= {(a.path, a.identity): one for one in after if (a := former.get(id(one)))}
            ours = [d for d in documents if self._update_of(d.path) is update]
            placed = [self._as_upstream_has_it(d, update, names) for d in ours]
            own = {id(place): document for place, document in zip(placed, ours, strict=True)}
            for one, other in _pairs(after, placed):
                document = own[id(other)]
                found[id(document)] = _Theirs(update, former.get(id(one)), one)
                self._remember(document, path_in(update.directory, one.path), one.identity)
        return found

    def _as_upstream_has_it(
        self,
        document: Resource,
        update: _Update,
        names: Mapping[tuple[str, Identity | None], Resource],
    ) -> Resource:
        """The document where upstream has it, as far as it was followed from there."""
        path, identity = self._names.get(gone_key(document), (document.path, document.identity))
        own = names.get((update.place(document.path), document.identity))
        if theirs := own or names.get((update.place(path), identity)):
            path, identity = path_in(update.directory, theirs.path), theirs.identity
        placed = Resource(update.place(path), document.index, document.part)
        placed.identity = identity
        return placed

    def _remember(self, document: Resource, path: str, identity: Identity | None) -> None:
        """Keep what upstream calls a resource, if that is not its name here."""
        if (
            identity
            and document.identity
            and (path, identity) != (document.path, document.identity)
        ):
            self._names[gone_key(document)] = path, identity
        else:
            self._names.pop(gone_key(document), None)

    def _marks(
        self, before: Resource | None, marks: Marks, after: Resource, theirs: _Theirs | None
    ) -> Marks:
        """The marks of a document of the commit."""
        if before and before.core == after.core:
            return marks
        is_theirs = theirs is not None and theirs.after.core == after.core
        if theirs and is_theirs and before is None and theirs.before is None:
            return self._number(Source.UPSTREAM, theirs.update)
        if theirs and is_theirs and before and theirs.before and theirs.before.core == before.core:
            return _carried(before, marks, after, self._number(Source.UPSTREAM, theirs.update))
        has_setters = MARK in after.part.text
        is_plain = theirs is None and not has_setters
        if is_plain:
            number = self._number(Source.LOCAL)
            return _carried(before, marks, after, number) if before else number
        pairs = (before, after, theirs.before if theirs else None, theirs.after if theirs else None)
        try:
            roots = [root_slot(each.part.document) if each else MISSING for each in pairs]
        except DocumentError:
            return self._number(Source.UPSTREAM if is_theirs else Source.LOCAL)
        if not isinstance(roots[1], Slot):
            return self._number(Source.LOCAL)
        runs: Sequence[Setters] = ()
        if has_setters:
            runs = PackageSetters(self._sources, Policy(), is_root=True).around(after.path)
        origin = partial(self._origin_of, theirs.update if theirs else None, runs)
        found = carried(Versions(*roots), marks, schema_of(after), origin, is_plain=False)
        if is_kptfile(after.path) and isinstance(found, dict) and self._update_of(after.path):
            found["upstreamLock"] = self._number(Source.DERIVED)
        return found

    def _origin_of(
        self, update: _Update | None, runs: Sequence[Setters], versions: Versions
    ) -> int:
        """The origin of one value that the commit set or took away."""
        value, old, new = (data_of(slot) for slot in versions[1:])
        if update and value == new != old:
            return self._number(Source.UPSTREAM, update)
        if isinstance(versions.after, Slot) and is_substituted(
            versions.before, versions.after, runs
        ):
            return self._number(Source.DERIVED)
        return self._number(Source.LOCAL)

    @cached_property
    def _sources(self) -> Sides[Files]:
        """The package as the commit left it, with nothing upstream."""
        nothing = Files(EMPTY_TREE, Stats())
        return Sides(nothing, nothing, Files(_Snapshot(self._tracer), Stats()))

    def _number(self, source: Source, update: _Update | None = None) -> int:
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
        return self._tracer.contents([self._blobs[path].oid])[0]


def gone_key(document: Resource) -> str:
    """What a resource is remembered by when it is gone."""
    return f"{document.path} {document.identity}"


def schema_of(document: Resource) -> Schema:
    """What is known of the type of a document that can be parsed."""
    data = document.part.document.data
    fields = data if isinstance(data, dict) else {}
    return _SCHEMAS.for_resource(*(key_text(fields.get(key, "")) for key in ("apiVersion", "kind")))


def _carried(before: Resource, marks: Marks, after: Resource, number: int) -> Marks:
    """The marks of a document of which all that changed has one origin."""
    try:
        versions = Versions(root_slot(before.part.document), root_slot(after.part.document))
    except DocumentError:
        return number
    if isinstance(versions.after, Missing):
        return number
    return carried(versions, marks, schema_of(after), lambda _: number, is_plain=True)


def _lines_of(content: bytes) -> list[str]:
    return lenient_text(content).split("\n")


def _pairs(before: list[Resource], after: list[Resource]) -> Iterable[tuple[Resource, Resource]]:
    """The documents that are in both versions."""
    known = {(one.path, one.identity): one for one in before}
    same = {(other.path, other.identity): other for other in after}
    if len(known) == len(before) and len(same) == len(after):  # the quick way for most of them
        yield from ((known[key], same[key]) for key in known.keys() & same.keys())
        before = [one for key, one in known.items() if key not in same]
        after = [other for key, other in same.items() if key not in known]
    if before and after:
        for one, other, _ in match(Sides(before, after, []), NoFinder(), any_name=True).units:
            if one and other:
                yield one, other


def _origin(step: Step, source: Source, lock: LockSection | None) -> Origin:
    commit = step.commit
    if source is Source.LOCAL and _RENDERED.search(f"{commit.subject}\n{commit.body}"):
        source = Source.DERIVED
    fetched = (lock.ref, lock.commit) if lock else ("", "")
    return Origin(source, *commit[:5], *fetched, step.is_oldest)


def _is_split(path: str) -> bool:
    return route_of(path) is not Route.PLAIN


def _has_documents(path: str, file: TracedFile) -> bool:
    return file.blob.is_file and _is_split(path)
