"""Trace a resource back through the team's commits, to see whether it came from a package.

A resource moved if one commit took it out of one file and put it into another. Git's own rename
detection cannot show that, because it compares entire files.
"""

from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from itertools import takewhile
from typing import Final, NamedTuple

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.model.identity import EXPRESSION
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.planning.tracking.definitions import (
    Definition,
    definitions_in,
    match_definitions,
    may_define_resources,
)
from pkgupdate.planning.tracking.surroundings import Surroundings
from pkgupdate.planning.tracking.team_repository import NOW, Revision, TeamRepository
from pkgupdate.util.lines import to_lf
from pkgupdate.util.package_site import site_of_kptfile

SHALLOW: Final = "the clone is shallow"
_SEVERAL_SOURCES: Final = "one commit took it out of several files"
_MIN_BATCH: Final = 8
"""Fewer files are quicker to read one by one than to list a whole commit."""
_MAX_BATCH: Final = 2000


class Trace(NamedTuple):
    """Where a resource came from.

    files: those that it has been in, the present one first.
    uncertainty: why its origin is unknown, if it is.
    is_addition: it was never in the package's files, but joined resources that came from there.
    """

    files: tuple[str, ...]
    is_from_package: bool = False
    uncertainty: str | None = None
    is_addition: bool = False


class ResourceHistory:
    """The history of a repository's resources. Each version of a file is read once.

    follows_renames: any resource of the same kind may be a predecessor, which proves less.
    """

    def __init__(
        self, repository: TeamRepository, present: Surroundings, *, follows_renames: bool = False
    ) -> None:
        self._follows_renames = follows_renames
        self._repository, self._present = repository, present
        self._known: dict[tuple[str, str], Sequence[Definition]] = {}
        self._matches = cache(self._match_versions)
        self._kptfile = cache(self._read_kptfile)
        self._changed_with_kind = cache(self._read_changed_files)
        self._trace = cache(self._trace_from)

    def trace(self, resource: Definition, owner: Ownership) -> Trace:
        """Find out whether a resource of the present files came from one that `owner` owns."""
        try:
            trace = self._trace(resource, NOW, owner)
            if trace.uncertainty == SHALLOW and self._repository.deepen():
                self._trace.cache_clear()
                trace = self._trace(resource, NOW, owner)
        except PkgUpdateError, OSError:
            return Trace((resource.file,), uncertainty="Git cannot read the history")
        return trace

    def former_definitions(self, paths: Sequence[str]) -> Iterator[tuple[str, Definition]]:
        """Yield the resources that some files had before each change, with that commit."""
        head = self._repository.head
        changes = self._repository.changes_to(paths, head)
        parents = (parent for change in changes for parent in change.parents)
        for commit in filter(None, (head, *parents)):
            for path in paths:
                yield from ((commit, resource) for resource in self._definitions(commit, path))

    def last_commit_with(self, resource: Definition, paths: Sequence[str]) -> str:
        """Return the last commit in which one of some files had a resource; empty if none did."""
        former = self.former_definitions(paths)
        return next((commit for commit, old in former if old.keys & resource.keys), "")

    def had(self, commit: str, paths: Iterable[str], resource: Definition) -> bool:
        """Return whether one of some files had a resource in a commit."""
        olds = (old for path in paths for old in self._definitions(commit, path))
        return any(old.keys & resource.keys for old in olds)

    def _trace_from(self, resource: Definition, start: str, owner: Ownership) -> Trace:
        resource, revision = self._addition(resource, start)
        here = (resource.file,)
        if self._kptfile(revision.id, owner) is None:  # there was no package to move it out of
            return Trace(here)
        if not revision.parents:
            return Trace(
                here, uncertainty=SHALLOW if self._repository.is_cut_off(revision) else None
            )
        former_owner = self._before_move(owner, revision)
        sources = self._sources(resource, revision, former_owner, owner)
        if not sources:
            return Trace(here, self._joins_the_copy(resource, revision, owner), is_addition=True)
        if all(former_owner.owns_path(source.file) for source in sources):
            return Trace(here, is_from_package=True)
        if len(sources) > 1:
            return Trace(here, uncertainty=_SEVERAL_SOURCES)
        earlier = self._trace(sources[0], revision.parents[0], former_owner)
        return earlier._replace(files=(*here, *earlier.files))

    def _addition(self, resource: Definition, start: str) -> tuple[Definition, Revision]:
        """Return a resource as it was added to its file, and the revision that added it."""
        path, head = resource.file, self._repository.head
        while True:
            if start == NOW:
                revision = Revision(NOW, (head,) if head else ())
            else:
                [revision] = self._repository.changes_to([path], start, most=1)
            for parent in revision.parents:
                if earlier := self._matches(path, start, parent).get(resource):
                    resource, start = earlier, parent
                    break
            else:
                return resource, revision

    def _sources(
        self, resource: Definition, revision: Revision, former_owner: Ownership, owner: Ownership
    ) -> list[Definition]:
        """Return the likeliest of the namesakes that a revision removed.

        One commit often rearranges the copies of all clusters in the same way.
        """
        removed = self._removed_like(resource, revision)
        sources = [old for old in removed if old.keys & resource.keys]
        if self._follows_renames and not sources:
            sources = [old for old in removed if old.identity.kind == resource.identity.kind]
        sources = [old for old in sources if old.text_hash == resource.text_hash] or sources
        path = resource.file.split("/")

        def nearness(source: Definition) -> int:
            name = former_owner.name_of(source.file)
            return _common_length((owner.site.path(name) if name else source.file).split("/"), path)

        best = max(map(nearness, sources), default=0)
        nearest = [source for source in sources if nearness(source) == best]
        # A file of the same name elsewhere is as likely as a near one with another name.
        same_name = [source for source in sources if source.file.split("/")[-1] == path[-1]]
        return nearest + same_name if set(nearest).isdisjoint(same_name) else nearest

    def _removed_like(self, resource: Definition, revision: Revision) -> list[Definition]:
        """Return what a revision removed from the files that mention a resource's kind and name.

        A reorganisation changes thousands of files, so the others are not parsed.
        """
        parent, removed = revision.parents[0], list[Definition]()
        names = [name for _, _, name in resource.keys]
        files = {
            path: content
            for path, content in self._changed_with_kind(revision, resource.identity.kind).items()
            if self._follows_renames or any(_mentions(content, name) for name in names)
        }
        self._remember(parent, files.items())
        if revision.id != NOW:
            unread = [path for path in files if (revision.id, path) not in self._known]
            self._remember(revision.id, self._read_files(revision.id, unread))
        for path in files:
            kept = self._matches(path, parent, revision.id)
            removed += (old for old in self._definitions(parent, path) if old not in kept)
        return removed

    def _read_changed_files(self, revision: Revision, kind: str) -> dict[str, bytes]:
        paths = list(filter(may_define_resources, self._repository.changed_paths(revision)))
        files = self._read_files(revision.parents[0], paths)
        return {path: content for path, content in files if _mentions(content, kind)}

    def _read_files(self, commit: str, paths: Sequence[str]) -> Iterator[tuple[str, bytes]]:
        """Yield the content of each file; empty if the commit lacks it."""
        if len(paths) < _MIN_BATCH:
            yield from ((path, self._repository.read(path, commit) or b"") for path in paths)
            return
        blobs = {path: blob for path, (_, blob) in self._repository.list_files(commit).items()}
        for start in range(0, len(paths), _MAX_BATCH):
            batch = paths[start : start + _MAX_BATCH]
            wanted = {blobs[path]: path for path in batch if path in blobs}
            contents = dict(zip(wanted, self._repository.read_blobs(commit, wanted), strict=True))
            yield from ((path, contents.get(blobs.get(path, ""), b"")) for path in batch)

    def _remember(self, commit: str, files: Iterable[tuple[str, bytes]]) -> None:
        for path, content in files:
            if (commit, path) not in self._known:
                definitions = definitions_in(path, content)
                self._known[commit, path] = [resource.without_text() for resource in definitions]

    def _joins_the_copy(self, resource: Definition, revision: Revision, owner: Ownership) -> bool:
        """A renamed file also gets new resources by hand; a shared one only from an update."""
        parent = revision.parents[0]
        is_update = self._kptfile(parent, owner) not in (None, self._kptfile(revision.id, owner))
        beside = self._definitions(parent, resource.file)
        are_own = (self._trace(other, parent, owner).is_from_package for other in beside)
        return any(are_own) if is_update else bool(beside) and all(are_own)

    def _before_move(self, owner: Ownership, revision: Revision) -> Ownership:
        """Return the package where it was before a revision, which may have moved its Kptfile."""
        parent = revision.parents[0]
        if self._kptfile(parent, owner) is not None:
            return owner
        sites = filter(None, map(site_of_kptfile, self._repository.changed_paths(revision)))
        changed = (owner._replace(site=site) for site in sites)
        deleted = (former for former in changed if self._kptfile(revision.id, former) is None)

        def likelihood(former: Ownership) -> tuple[bool, int]:
            is_same = self._kptfile(parent, former) == self._kptfile(revision.id, owner)
            old, new = (side.site.address.split("/")[::-1] for side in (former, owner))
            return is_same, _common_length(old, new)

        return max(deleted, key=likelihood, default=owner)

    def _read_kptfile(self, revision: str, owner: Ownership) -> bytes | None:
        path = owner.site.path(KPTFILE)
        is_present = revision == NOW
        content = self._present.read(path) if is_present else self._repository.read(path, revision)
        return content and to_lf(content)

    def _definitions(self, revision: str, path: str) -> Sequence[Definition]:
        if (revision, path) not in self._known:
            if revision == NOW:
                self._known[NOW, path] = self._present.definitions(path)
            else:
                self._remember(revision, self._read_files(revision, [path]))
        return self._known[revision, path]

    def _match_versions(self, path: str, one: str, other: str) -> dict[Definition, Definition]:
        olds, news = self._definitions(one, path), self._definitions(other, path)
        return match_definitions(olds, news, by_kind=self._follows_renames)


def _mentions(content: bytes, word: str) -> bool:
    text = content.replace(b"\0", b"")  # the file may be UTF-16
    return all(part.encode() in text for part in word.split(EXPRESSION))


def _common_length(one: Sequence[str], other: Sequence[str]) -> int:
    pairs = zip(one, other, strict=False)
    return len(list(takewhile(lambda pair: pair[0] == pair[1], pairs)))
