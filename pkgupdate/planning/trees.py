"""The trees of an update: upstream commits, and the local package with its planned changes."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from functools import cached_property
from itertools import pairwise
from typing import TYPE_CHECKING

from pkgupdate.document.encoding import decode_lenient, encode_like_previous
from pkgupdate.errors import UpstreamError
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.kptfile import Kptfile, read_kptfile
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.tree import (
    BLOB_ID_LENGTH,
    Entries,
    FileEntry,
    FileKind,
    FileState,
    Tree,
    blob_id,
    read_file_state,
)
from pkgupdate.package.upstream_paths import check_upstream_paths
from pkgupdate.package.write_check import check_write
from pkgupdate.planning.upstream_directory import whole_directory
from pkgupdate.upstream.address import normalize_directory

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.upstream.objects import TreeEntry
    from pkgupdate.upstream.repository import Upstream


_READ_AHEAD = 60


def prefetch_changed_files(one: CommitTree, other: CommitTree) -> None:
    """Enable read-ahead for the files that differ between two versions."""
    changed = changed_paths(one, other)
    one.prefetch_files(changed)
    other.prefetch_files(changed)


def changed_paths(one: Tree, other: Tree) -> list[str]:
    """Return the files that differ between two versions."""
    paths = one.entries.keys() | other.entries.keys()
    return sorted(path for path in paths if one.entries.get(path) != other.entries.get(path))


def changes_between(before: Tree, after: Tree) -> list[FileChange]:
    """Return the changes that turn one version into another."""
    paths = changed_paths(before, after)
    return [FileChange(p, read_file_state(before, p), read_file_state(after, p)) for p in paths]


def fetched_trees(
    repositories: Repositories, locks: Iterable[LockSection]
) -> Mapping[LockSection, Tree]:
    """Return the tree of each lock that is still available.

    Each repository is fetched once, or once per version if some commits are gone. Files that
    changed between consecutive versions are read ahead.
    """
    by_repo: dict[str, list[LockSection]] = {}
    for lock in locks:
        by_repo.setdefault(lock.repo, []).append(lock)
    found: dict[LockSection, CommitTree] = {}
    for repo, versions in by_repo.items():
        places = [(lock.commit, normalize_directory(lock.directory)) for lock in versions]
        with suppress(UpstreamError):
            repositories.open(repo).ensure_all(places)
        for lock in versions:
            with suppress(UpstreamError):
                upstream = repositories.open(repo)
                directory = normalize_directory(whole_directory(upstream, lock))
                upstream.cache_commits([lock.commit], directory)
                tree = CommitTree(upstream, lock.commit, directory)
                if tree.entries is not None:  # raises where the commit has no such directory
                    found[lock] = tree
    for (lock, one), (next_lock, other) in pairwise(found.items()):
        if (lock.repo, lock.directory) == (next_lock.repo, next_lock.directory):
            other.prefetch_files(changed_paths(one, other))
    return found


class CommitTree:
    """A directory of a cached upstream commit.

    All trees use the ids of `blob_id`, so listing a SHA-256 repository reads and rehashes its
    files.
    """

    def __init__(self, upstream: Upstream, commit: str, directory: str) -> None:
        self._upstream = upstream
        self._commit = commit
        self.directory = directory
        self._expected: list[str] = []
        self._positions: dict[str, int] = {}
        self._ahead: dict[str, bytes] = {}

    @cached_property
    def entries(self) -> Mapping[str, FileEntry]:
        """All files by path.

        Raises PackageError `unsafe-path` and what `Upstream.tree` raises.
        """
        check_upstream_paths(frozenset(self._tree_entries))
        kinds = {kind.value: kind for kind in FileKind}  # faster than calling FileKind per file
        entries = {path: FileEntry(kinds[e.kind], e.oid) for path, e in self._tree_entries.items()}
        foreign = [path for path, e in entries.items() if len(e.oid) != BLOB_ID_LENGTH]
        files = [path for path in foreign if self._has_content(path)]
        blobs = self._upstream.read(self._tree_entries[path].oid for path in files)
        for path, (_, content) in zip(files, blobs, strict=True):
            entries[path] = entries[path]._replace(oid=blob_id(content))
        return entries

    @cached_property
    def _tree_entries(self) -> Mapping[str, TreeEntry]:
        return self._upstream.tree(self._commit, self.directory)

    def read(self, path: str) -> bytes:
        """The content of a file, or the target of a link."""
        if path not in self._ahead:
            place = self._positions.get(path)
            batch = [path] if place is None else self._expected[place : place + _READ_AHEAD]
            blobs = self._upstream.read(self._tree_entries[each].oid for each in batch)
            self._ahead.update((each, blob) for each, (_, blob) in zip(batch, blobs, strict=True))
        return self._ahead.pop(path)

    @property
    def is_file(self) -> bool:
        """Whether `directory` is a file, which is then the only entry."""
        return self._upstream.is_file(self._commit, self.directory)

    def follow_link(self, path: str) -> CommitTree | None:
        """Fetch the file or folder of the same commit that a link leads to, if there is one."""
        from pkgupdate.upstream.links import real_path

        target = real_path(self._upstream, self._commit, f"{self.directory}/{path}")
        if target is None or f"{self.directory}/".startswith(f"{target.rstrip('/')}/"):
            return None  # a folder above this one would contain itself
        self._upstream.cache_commits([self._commit], target)
        return CommitTree(self._upstream, self._commit, target)

    def prefetch_files(self, paths: Iterable[str]) -> None:
        """Announce the files to be read, in approximate order, so that reads can be batched."""
        self._expected = [path for path in paths if self._has_content(path)]
        self._positions = {path: place for place, path in enumerate(self._expected)}

    def _has_content(self, path: str) -> bool:
        return (
            path in self._tree_entries and self._tree_entries[path].kind != FileKind.SUBMODULE.value
        )


class Workspace:
    """The local package in memory, overlaid with the changes planned so far.

    A file is read from the package at most once, so that every step, and the plan's `before`, sees
    the same content.
    """

    def __init__(self, base: Tree) -> None:
        self._base = base
        self._planned: dict[str, FileState | None] = {}
        self._contents: dict[str, bytes] = {}

    def __contains__(self, path: str) -> bool:
        if path in self._planned:
            return self._planned[path] is not None
        return path in self._base.entries

    def __iter__(self) -> Iterator[str]:
        """All paths."""
        yield from (path for path in self._base.entries if path not in self._planned)
        yield from (path for path, state in self._planned.items() if state is not None)

    def kptfile(self, directory: str) -> Kptfile:
        """Read the planned Kptfile in a directory. Raises PackageError `kptfile-broken`."""
        path = path_in(directory, KPTFILE)
        return read_kptfile(self.read(path), path)

    @cached_property
    def on_disk(self) -> Tree:
        """The package before any planned change."""
        return self._view("", {})

    def read_from_disk(self, path: str) -> bytes | None:
        """Return a file's content before any planned change; None if it did not exist."""
        return self._read_base(path) if path in self._base.entries else None

    def entry(self, path: str) -> FileEntry:
        """Return the entry of an existing file."""
        state = self._planned.get(path)
        if state is None:
            return self._base.entries[path]
        return FileEntry(state.kind, blob_id(state.content))

    def read(self, path: str) -> bytes:
        """Return an existing file's content, or a symlink's target.

        Planned content is verified here because a later merge may copy it unchecked. Raises
        WriteCheckError `write-check`.
        """
        state = self._planned.get(path)
        if state is None:
            return self._read_base(path)
        check_write(path, state)
        return state.content

    def set_file(self, path: str, state: FileState | None) -> None:
        """Set a file's planned content; None deletes it."""
        self._planned[path] = state

    def add_changes(self, directory: str, changes: Iterable[FileChange]) -> None:
        """Record the merge result of the package in a directory.

        Raises PackageError `paths-clash` if a new path conflicts with any other path.
        """
        here = set(self)
        for change in changes:
            self.set_file(path_in(directory, change.path), change.after)
        if added := (present := set(self)) - here:
            from pkgupdate.package.assemble.path_clashes import refuse_clashes

            refuse_clashes(present, added)

    def rewrite_file(self, path: str, content: bytes) -> None:
        """Replace the text of an existing file, keeping its mode and encoding."""
        content = encode_like_previous(self.read(path), content)
        self.set_file(path, FileState.whole(self.entry(path).kind, content))

    def tree(self, directory: str) -> Tree:
        """Return the files in a directory as planned so far; an empty name means the root."""
        return self._view(directory, dict(self._planned))

    def _view(self, directory: str, planned: dict[str, FileState | None]) -> Tree:
        snapshot = Workspace(self._base)
        snapshot._planned, snapshot._contents = planned, self._contents
        return _Subtree(snapshot, f"{directory}/" if directory else "")

    def changes(self) -> list[FileChange]:
        """Return the differences from disk: deletions first, Kptfiles last."""
        found = []
        for path, after in self._planned.items():
            before = None
            if path in self._base.entries:
                entry = self._base.entries[path]
                before = FileState(entry.kind, self._read_base(path), entry.oid)
            if before != after:
                found.append(FileChange(path, before, after))
        return sorted(found, key=_change_sort_key)

    def _read_base(self, path: str) -> bytes:
        if path not in self._contents:
            self._contents[path] = self._base.read(path)
        return self._contents[path]


class _Subtree:
    """A view of the workspace files below a path prefix."""

    def __init__(self, workspace: Workspace, prefix: str) -> None:
        self._workspace = workspace
        self._prefix = prefix
        paths = (path.removeprefix(prefix) for path in workspace if path.startswith(prefix))
        self._entries = Entries(paths, lambda path: workspace.entry(prefix + path))

    @property
    def entries(self) -> Mapping[str, FileEntry]:
        """All files by path."""
        return self._entries

    def read(self, path: str) -> bytes:
        """The content of a file, or the target of a link."""
        return self._workspace.read(self._prefix + path)


def may_have_mutators(paths: Iterable[str], read: Callable[[str], bytes | None]) -> bool:
    """Return False if no Kptfile has mutators. A search suffices, since True only causes work."""
    return any("mutators" in decode_lenient(read(p) or b"") for p in paths if is_kptfile(p))


def changed_tree(tree: Tree, changes: Iterable[FileChange]) -> Tree:
    """Return a tree with these changes applied. Raises PackageError `paths-clash`."""
    workspace = Workspace(tree)
    workspace.add_changes("", changes)
    return workspace.tree("")


def _change_sort_key(change: FileChange) -> tuple[int, int, str]:
    if change.after is None:
        return 0, 0, change.path
    if is_kptfile(change.path):
        return 2, -change.path.count("/"), change.path
    return 1, 0, change.path
