"""File trees: entries by path, compared by Git blob id.

Paths are relative and use `/`. Names that are not UTF-8 keep their bytes through `surrogateescape`.
Links are never followed: a link's content is its target.
"""

import hashlib
import os
import stat
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cache
from pathlib import Path
from typing import Final, NamedTuple, Protocol

from pkgupdate.util.limits import check_size_limit, read_limited
from pkgupdate.util.locks import open_file
from pkgupdate.util.package_site import PackageSite, site_on_disk


class FileKind(StrEnum):
    """The type of a tree entry."""

    FILE = "file"
    EXEC = "exec"
    LINK = "link"
    SUBMODULE = "submodule"

    @property
    def is_file(self) -> bool:
        """Whether this is a regular file, executable or not."""
        return self in (FileKind.FILE, FileKind.EXEC)

    def permissions(self, mode: int) -> int:
        """Return `mode` with the execute bits set like the read bits (EXEC), or cleared."""
        return mode | (mode & 0o444) >> 2 if self is FileKind.EXEC else mode & ~0o111


class FileEntry(NamedTuple):
    """One file. `oid`: its Git blob id (link: of its target; submodule: a commit)."""

    kind: FileKind
    oid: str


@dataclass(frozen=True, slots=True)
class FileState:
    """A file with its content, or a link with its target.

    origin: what `check_write` verifies the content against: a blob id, or the documents that the
        file was assembled from.
    stored: the content after Git's filters, if different.
    """

    kind: FileKind
    content: bytes
    origin: str | tuple[str, ...] = field(compare=False, repr=False)
    stored: bytes | None = field(default=None, compare=False, repr=False)

    @classmethod
    def whole(cls, kind: FileKind, content: bytes) -> FileState:
        """Create a state for content that is already verified."""
        return cls(kind, content, blob_id(content))


class Tree(Protocol):
    """The files of one version of a package."""

    @property
    def entries(self) -> Mapping[str, FileEntry]:
        """All files by path. Looking one up may have to hash it; membership does not."""

    def read(self, path: str) -> bytes:
        """Return a file's content or a link's target."""


class Entries(Mapping[str, FileEntry]):
    """Entries with known paths, looked up on demand because that may hash the file."""

    def __init__(self, paths: Iterable[str], look_up: Callable[[str], FileEntry]) -> None:
        self._paths = dict.fromkeys(paths)
        self._look_up = look_up

    def __getitem__(self, path: str) -> FileEntry:
        if path not in self._paths:
            raise KeyError(path)
        return self._look_up(path)

    def __contains__(self, path: object) -> bool:
        return path in self._paths

    def __iter__(self) -> Iterator[str]:
        return iter(self._paths)

    def __len__(self) -> int:
        return len(self._paths)


def read_file_state(tree: Tree, path: str) -> FileState | None:
    """Return a file with its content, or None if it is absent."""
    entry = tree.entries.get(path)
    return FileState(entry.kind, tree.read(path), entry.oid) if entry else None


BLOB_ID_LENGTH: Final = 40


def blob_id(content: bytes, length: int = BLOB_ID_LENGTH) -> str:
    """Compute a Git blob id: SHA-1, or SHA-256 if `length` is 64."""
    data = b"blob %d\0" % len(content) + content
    if length != BLOB_ID_LENGTH:
        return hashlib.sha256(data).hexdigest()
    return hashlib.sha1(data, usedforsecurity=False).hexdigest()


def has_blob(tree: Tree, path: str, oid: str) -> bool:
    """Return whether a tree has a repository's blob at this path. `oid` may be of SHA-256."""
    entry = tree.entries.get(path)
    if entry is None or entry.kind is FileKind.SUBMODULE or len(entry.oid) == len(oid):
        return entry is not None and entry.oid == oid
    return blob_id(tree.read(path), len(oid)) == oid


def fingerprint(content: str | bytes) -> str:
    """Return the short hash that replaces a whole file or resource in a decision."""
    data = content if isinstance(content, bytes) else content.encode("utf-8", "surrogateescape")
    return blob_id(data)[:12]


class MemoryTree:
    """A tree in memory. Plain bytes represent a regular file."""

    def __init__(self, files: Mapping[str, FileState | bytes]) -> None:
        self._files = {
            path: FileState.whole(FileKind.FILE, file) if isinstance(file, bytes) else file
            for path, file in files.items()
        }
        self._entries = {
            path: FileEntry(file.kind, blob_id(file.content)) for path, file in self._files.items()
        }

    @property
    def entries(self) -> Mapping[str, FileEntry]:
        """All files by path."""
        return self._entries

    def read(self, path: str) -> bytes:
        """Return a file's content or a link's target."""
        return self._files[path].content


EMPTY_TREE = MemoryTree({})


class Overlay:
    """The files of `above` layered over those of `below`, minus the paths in `without`."""

    def __init__(self, below: Tree, above: Tree, *, without: Iterable[str] = ()) -> None:
        self._below = below
        self._above = above
        paths = (below.entries.keys() | above.entries.keys()).difference(without)
        self.entries = Entries(
            sorted(paths), lambda path: self._tree_containing(path).entries[path]
        )

    def read(self, path: str) -> bytes:
        """Return a file's content or a link's target."""
        return self._tree_containing(path).read(path)

    def _tree_containing(self, path: str) -> Tree:
        return self._above if path in self._above.entries else self._below


def translated_tree(tree: Tree, site: PackageSite) -> Tree:
    """Turn the tree of a package's folder into that of the package, or back."""
    return _TranslatedTree(tree, site) if site.file else tree


class _TranslatedTree:
    def __init__(self, tree: Tree, site: PackageSite) -> None:
        self._tree, self._translate = tree, site.stored_name
        self.entries = Entries(
            map(self._translate, tree.entries), lambda path: tree.entries[self._translate(path)]
        )

    def read(self, path: str) -> bytes:
        return self._tree.read(self._translate(path))


class DiskTree:
    """The regular files and links of a folder or package, without `.git` and nested repositories.

    The directory is scanned on first use, and a file is hashed when its entry is looked up.
    """

    def __init__(
        self,
        root: Path,
        *,
        paths: Iterable[str] | None = None,
        oids: Mapping[str, str] | None = None,
    ) -> None:
        """Restrict the tree to `paths` if given; `oids` are blob ids known from Git's index."""
        self._site = site_on_disk(root)
        self._paths = paths
        self._oids = oids or {}
        self._entries: Entries | None = None

    @property
    def entries(self) -> Mapping[str, FileEntry]:
        """All files by path."""
        if self._entries is None:
            folder, translate = self._site.folder, self._site.stored_name
            if self._paths is None:
                found = _walk_directory(folder, "")
            else:
                found = _stat_paths(folder, map(translate, self._paths))
            kinds = {translate(path): kind for path, kind in found}

            @cache
            def look_up_entry(path: str) -> FileEntry:
                return FileEntry(kinds[path], self._oids.get(path) or self.compute_blob_id(path))

            self._entries = Entries(kinds, look_up_entry)
        return self._entries

    def read(self, path: str) -> bytes:
        """Return a file's content or a link's target. Raises OSError, and `too-large`."""
        full = self.full_path(path)
        if stat.S_ISLNK(os.lstat(full).st_mode):
            return os.fsencode(os.readlink(full))  # noqa: PTH115
        with open_file(full, os.O_NOFOLLOW) as file:
            return read_limited(file, path)

    def full_path(self, path: str) -> str:
        """Return a file's path on disk."""
        return self._site.path(path)

    def compute_blob_id(self, path: str) -> str:
        """Compute a file's blob id in chunks. Raises OSError, and `too-large`."""
        full = self.full_path(path)
        if stat.S_ISLNK(os.lstat(full).st_mode):
            return blob_id(os.fsencode(os.readlink(full)))  # noqa: PTH115
        with open_file(full, os.O_NOFOLLOW) as file:
            size = os.fstat(file.fileno()).st_size
            check_size_limit(size, path)
            digest = hashlib.sha1(b"blob %d\0" % size, usedforsecurity=False)
            while piece := file.read(1 << 20):
                digest.update(piece)
        return digest.hexdigest()


def _walk_directory(root: str, directory: str) -> Iterator[tuple[str, FileKind]]:
    pending = [directory]
    while pending:
        prefix = pending.pop()
        with os.scandir(os.path.join(root, prefix)) as items:  # noqa: PTH118
            found = sorted(items, key=lambda item: item.name)
            if prefix and any(item.name == ".git" for item in found):
                continue
            for item in found:
                path = f"{prefix}/{item.name}" if prefix else item.name
                if item.name == ".git":
                    continue
                if item.is_dir(follow_symlinks=False):
                    pending.append(path)
                elif kind := _kind_from_mode(item.stat(follow_symlinks=False).st_mode):
                    yield path, kind


def _stat_paths(root: str, paths: Iterable[str]) -> Iterator[tuple[str, FileKind]]:
    """Yield the kind of each existing path that is reached without following a link."""
    real: dict[str, bool] = {"": True}

    def is_real_directory(directory: str) -> bool:
        if directory not in real:
            parent, _, name = directory.rpartition("/")
            real[directory] = (
                name != ".git"
                and is_real_directory(parent)
                and stat.S_ISDIR(_lstat_mode(os.path.join(root, directory)))  # noqa: PTH118
                and not _lstat_mode(os.path.join(root, directory, ".git"))  # noqa: PTH118
            )
        return real[directory]

    for path in sorted(set(paths)):
        parent, _, name = path.rpartition("/")
        if name != ".git" and is_real_directory(parent):
            kind = _kind_from_mode(_lstat_mode(os.path.join(root, path)))  # noqa: PTH118
            if kind:
                yield path, kind


def _lstat_mode(full: str) -> int:
    try:
        return os.lstat(full).st_mode
    except FileNotFoundError, NotADirectoryError:
        return 0


def _kind_from_mode(mode: int) -> FileKind | None:
    if stat.S_ISLNK(mode):
        return FileKind.LINK
    if stat.S_ISREG(mode):
        return FileKind.EXEC if mode & stat.S_IXUSR else FileKind.FILE
    return None


def write_tree(tree: Tree, folder: Path) -> None:
    """Write the files of a tree, without submodules, into a new folder. Raises OSError."""
    folder.mkdir(parents=True)
    for path, entry in tree.entries.items():
        if entry.kind is FileKind.SUBMODULE:
            continue
        file = folder / path
        file.parent.mkdir(parents=True, exist_ok=True)
        content = tree.read(path)
        if entry.kind is FileKind.LINK:
            file.symlink_to(os.fsdecode(content))
            continue
        file.touch(exist_ok=False)  # so that nothing is written through a link
        file.write_bytes(content)
        if entry.kind is FileKind.EXEC:
            file.chmod(entry.kind.permissions(file.stat().st_mode))
