"""Attribute a package's values to local or upstream commits."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PackageError, UpstreamError
from pkgupdate.field_paths import Path as FieldPath
from pkgupdate.kptfile import ATTRIBUTES_FILE, BASE_FILE, GENERATED_BASE, KPTFILE
from pkgupdate.kptfile.kptfile import GIT_FILES, LockSection
from pkgupdate.merge.decisions import Decision, Place, Subject
from pkgupdate.merge.origin import Origin
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import (
    EMPTY_TREE,
    DiskTree,
    FileKind,
    FileState,
    MemoryTree,
    Tree,
    read_file_state,
)
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.tracking.linked_files import with_linked_files
from pkgupdate.planning.tracking.selected_files import locked_tree
from pkgupdate.planning.tracking.views import customized_view, upstream_view
from pkgupdate.planning.trees import fetched_trees
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.planning.upstream_directory import whole_directory
from pkgupdate.provenance.lookup import Line, Provenance, trace_package
from pkgupdate.provenance.steps import package_history
from pkgupdate.provenance.trace import Tracer
from pkgupdate.provenance.trace_state import Trace
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.util.package_site import PackageSite

if TYPE_CHECKING:
    from pkgupdate.merge.policy import OriginOf

_TRACED = (Subject.VALUE, Subject.RESOURCE, Subject.FILE, Subject.PACKAGE)


class PackageOrigins:
    """The provenance of a package's values, in local and upstream history."""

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
        kptfile = find_kptfile(DiskTree(root, paths=[KPTFILE])) if repositories else None
        self._tracking = kptfile.tracking if kptfile else {}
        self._upstream: dict[str, Provenance | None] = {}
        self.local = trace_package(
            root, Checkout(root).uncommitted_files, self._fetch_locked_trees, files
        )

    def _fetch_locked_trees(self, locks: Iterable[LockSection]) -> Mapping[LockSection, Tree]:
        return locked_trees(self._root, self._repositories, locks) if self._repositories else {}

    def local_origin(self, place: Place, path: FieldPath) -> Origin | None:
        """Return the commit that set or removed a local value."""
        return self.local.field_origin(place.file, place.resource, path)

    def upstream_origin(self, line: Line) -> Origin | None:
        """Return the upstream commit that set a value, fetching upstream's history.

        Returns None for local values and for values at a different location upstream. Raises
        UpstreamError.
        """
        fetched = line.origin.upstream_commit
        if fetched not in self._upstream:
            lock = self.local.locks_by_commit.get(fetched)
            self._upstream[fetched] = self._trace_upstream(lock) if lock else None
        provenance = self._upstream[fetched]
        file = self._tracking.get("path", "").rpartition("/")[2] or line[0]
        return provenance.field_origin(file, *line[1:3]) if provenance else None

    def writing_functions(self, line: Line, upstream: Origin | None) -> str:
        """Name the functions that wrote a value. upstream: the result of `upstream_origin`."""
        if upstream and (provenance := self._upstream[line.origin.upstream_commit]):
            return provenance.writing_functions(upstream)
        return self.local.writing_functions(line.origin)

    def _trace_upstream(self, lock: LockSection) -> Provenance:
        assert self._repositories
        upstream = self._repositories.open(lock.repo)
        directory = normalize_directory(whole_directory(upstream, lock))
        upstream.cache_history([lock.commit])
        steps = package_history(upstream.git, PackageSite(directory.strip("/")), lock.commit)
        upstream.ensure_all((step.commit.commit, directory) for step in steps)
        read = lambda oids: (blob for _, blob in upstream.read(oids))  # noqa: E731
        tracer = Tracer(Trace(), read, lambda locks: {})
        tracer.apply_commits(steps)
        return Provenance(tracer, steps)


def locked_trees(
    root: Path, repositories: Repositories, locks: Iterable[LockSection]
) -> Mapping[LockSection, Tree]:
    """Return the upstream files of earlier locks, from Git or from the committed bases."""
    locks = list(locks)
    trees = dict(fetched_trees(repositories, locks))
    kptfile = find_kptfile(DiskTree(root, paths=[KPTFILE]))
    if kptfile is None or not kptfile.tracking:
        return trees
    if kptfile.stores_base:
        from pkgupdate.sources.base_file import parse_base
        from pkgupdate.sources.masking import Masker

        attributes = read_file_state(DiskTree(root, paths=[ATTRIBUTES_FILE]), ATTRIBUTES_FILE)
        is_generated = attributes and attributes.content.strip() == GENERATED_BASE.encode()
        written_by_get = {ATTRIBUTES_FILE: attributes} if attributes and is_generated else {}
        checkout = Checkout(root)
        pending = checkout.uncommitted_files.get(BASE_FILE)
        for content in filter(None, (pending, *checkout.committed_versions(BASE_FILE))):
            with suppress(PackageError):
                base = parse_base(decode_lenient(content))
                tree = MemoryTree(
                    written_by_get
                    | Masker(base.salt).restore_secrets(base.files, DiskTree(root))
                    | {BASE_FILE: FileState.whole(FileKind.FILE, content)}
                )
                trees |= dict.fromkeys(
                    (lock for lock in locks if lock.commit == base.content_hash),
                    customized_view(tree, kptfile),
                )
        return trees
    for lock in trees:
        with suppress(UpstreamError):
            if kptfile.source_type == GIT_FILES:
                trees[lock] = locked_tree(repositories.open(lock.repo), lock, kptfile)
            trees[lock], _ = with_linked_files(trees[lock], EMPTY_TREE, DiskTree(root))
    return {
        lock: customized_view(upstream_view(tree, kptfile.tracking), kptfile)
        for lock, tree in trees.items()
    }


def provenance_if_available(root: Path, files: Collection[str]) -> Provenance | None:
    """Return the provenance of these files; None if history is unavailable."""
    try:
        return PackageOrigins(root, None, files).local
    except PackageError:
        return None


def origins_if_available(
    root: Path, repositories: Repositories | None, files: Collection[str] | None = None
) -> OriginOf | None:
    """Return an origin lookup for the package at `root`; None if history is unavailable."""
    try:
        origins = PackageOrigins(root, repositories, files)
    except PackageError:
        return None
    origins.local.load_documents()
    return origins.local_origin


def attach_local_origin(decision: Decision, directory: str, origin_of: OriginOf) -> Decision:
    """Attach the local value's origin to a decision of the package in `directory`."""
    place = Place(path_in(directory, decision.file), decision.resource)
    return attach_origin(decision, origin_of(place, decision.path))


def attach_origin(decision: Decision, origin: Origin | None) -> Decision:
    """Attach an origin to a decision, if it reliably identifies the local change.

    Comments, order and file modes are not traced. The oldest commit of a shallow clone is not used
    either, because it appears to contain all earlier changes.
    """
    is_traced = decision.subject in _TRACED and origin is not None and not origin.is_oldest
    return decision._replace(origin=origin if is_traced else None)


@contextmanager
def open_origins(root: Path, run: RunOptions) -> Iterator[PackageOrigins]:
    """Open the origins of the package at `root` for the duration of the context."""
    with Repositories(run) as repositories:
        yield PackageOrigins(root, repositories)
