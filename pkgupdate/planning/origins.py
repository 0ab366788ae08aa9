"""Who set the values of a local package, with upstream at hand to tell what came from there."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.document.encoding import lenient_text
from pkgupdate.errors import PackageError
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import LockSection
from pkgupdate.merge.decisions import Decision, Place, Subject
from pkgupdate.merge.origin import Origin
from pkgupdate.package.load.sources import path_in
from pkgupdate.package.load.subpackages import kptfile_in
from pkgupdate.package.tree import DiskTree, FileKind, FileState, MemoryTree, Tree
from pkgupdate.paths import Path as FieldPath
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.trees import fetched_trees
from pkgupdate.planning.update_options import UpdateOptions
from pkgupdate.planning.views import upstream_view
from pkgupdate.provenance.lookup import Line, Provenance, trace_package
from pkgupdate.provenance.steps import steps_of
from pkgupdate.provenance.trace import Tracer
from pkgupdate.provenance.trace_state import Trace
from pkgupdate.upstream.address import normal_directory

if TYPE_CHECKING:
    from pkgupdate.merge.policy import OriginOf

_TRACED = (Subject.VALUE, Subject.RESOURCE, Subject.FILE, Subject.PACKAGE)


class PackageOrigins:
    """The provenance of a local package, and of what upstream made of it before."""

    def __init__(
        self,
        root: Path,
        repositories: Repositories | None,
        files: Collection[str] | None = None,
    ) -> None:
        """Trace the package at `root`.

        files: see `trace_package`; without them, repositories are needed. Raises PackageError as
        `trace_package` does, UpstreamError `git-missing`.
        """
        self._root, self._repositories = root, repositories
        kptfile = kptfile_in(DiskTree(root, paths=[KPTFILE])) if repositories else None
        self._tracking = kptfile.tracking if kptfile else {}
        self._upstream: dict[str, Provenance | None] = {}
        self.local = trace_package(root, Checkout(root).uncommitted, self._fetched, files)

    def _fetched(self, locks: Iterable[LockSection]) -> Mapping[LockSection, Tree]:
        return locked_trees(self._root, self._repositories, locks) if self._repositories else {}

    def of(self, place: Place, path: FieldPath) -> Origin | None:
        """Who set what is at a place of the local package, or took it away."""
        return self.local.origin(place.file, place.resource, path)

    def in_upstream(self, line: Line) -> Origin | None:
        """The commit of upstream that set a value which came from there.

        Fetches upstream's history. None for other values, and for those that upstream has at
        another place. Raises UpstreamError.
        """
        fetched = line.origin.upstream_commit
        if fetched not in self._upstream:
            lock = self.local.versions.get(fetched)
            self._upstream[fetched] = self._trace_upstream(lock) if lock else None
        provenance = self._upstream[fetched]
        file = self._tracking.get("path", "").rpartition("/")[2] or line[0]
        return provenance.origin(file, *line[1:3]) if provenance else None

    def function(self, line: Line, upstream: Origin | None) -> str:
        """Name the functions that wrote a value. upstream: the result of `in_upstream`."""
        if upstream and (provenance := self._upstream[line.origin.upstream_commit]):
            return provenance.function(upstream)
        return self.local.function(line.origin)

    def _trace_upstream(self, lock: LockSection) -> Provenance:
        assert self._repositories
        upstream, directory = self._repositories.open(lock.repo), normal_directory(lock.directory)
        upstream.ensure_history([lock.commit])
        steps = steps_of(upstream.git, directory.strip("/"), lock.commit)
        upstream.ensure_all((step.commit.commit, directory) for step in steps)
        read = lambda oids: (blob for _, blob in upstream.read(oids))  # noqa: E731
        tracer = Tracer(Trace(), read, lambda locks: {})
        tracer.follow(steps)
        return Provenance(tracer, steps)


def locked_trees(
    root: Path, repositories: Repositories, locks: Iterable[LockSection]
) -> Mapping[LockSection, Tree]:
    """Return the upstream files of earlier locks, from Git or from the committed bases."""
    locks = list(locks)
    trees = dict(fetched_trees(repositories, locks))
    kptfile = kptfile_in(DiskTree(root, paths=[KPTFILE]))
    if kptfile is None or not kptfile.tracking:
        return trees
    if kptfile.stores_base:
        from pkgupdate.sources.base_file import parse_base
        from pkgupdate.sources.masking import Masker

        checkout = Checkout(root)
        pending = checkout.uncommitted.get(BASE_FILE)
        for content in filter(None, (pending, *checkout.committed_versions(BASE_FILE))):
            with suppress(PackageError):
                base = parse_base(lenient_text(content))
                tree = MemoryTree(
                    Masker(base.salt).restore(base.files, DiskTree(root))
                    | {BASE_FILE: FileState.whole(FileKind.FILE, content)}
                )
                trees |= dict.fromkeys((lock for lock in locks if lock.commit == base.id), tree)
        return trees
    return {lock: upstream_view(tree, kptfile.tracking) for lock, tree in trees.items()}


def try_provenance(root: Path, files: Collection[str]) -> Provenance | None:
    """Who set the local values in these files; None where no history can tell."""
    try:
        return PackageOrigins(root, None, files).local
    except PackageError:
        return None


def try_origins(
    root: Path, repositories: Repositories | None, files: Collection[str] | None = None
) -> OriginOf | None:
    """What tells origins in the package at `root`; None where no history can."""
    try:
        origins = PackageOrigins(root, repositories, files)
    except PackageError:
        return None
    origins.local.load()
    return origins.of


def with_origin(decision: Decision, directory: str, origin_of: OriginOf) -> Decision:
    """The decision about a package in a directory, with who set the local value."""
    place = Place(path_in(directory, decision.file), decision.resource)
    return set_by(decision, origin_of(place, decision.path))


def set_by(decision: Decision, origin: Origin | None) -> Decision:
    """The decision with who set its place, if that is who made the local change.

    Nobody is named for comments, orders and modes, of which history tells nothing, nor where that
    of a shallow clone ends: there one commit has all that was ever changed.
    """
    is_traced = decision.subject in _TRACED and origin is not None and not origin.is_oldest
    return decision._replace(origin=origin if is_traced else None)


@contextmanager
def open_origins(root: Path, options: UpdateOptions) -> Iterator[PackageOrigins]:
    """The origins of the package at `root`, to be asked while this context is open."""
    with Repositories(options) as repositories:
        yield PackageOrigins(root, repositories)
