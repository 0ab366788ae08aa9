"""Access the files of a package without following symlinks.

Every path is walked component by component from the package's root with directory descriptors, so
a link planted in a parent (before or during the run) leads to an error, never out of the package.
"""

import errno
import os
import stat
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

from pkgupdate.journal import system_calls
from pkgupdate.package.tree import FileKind
from pkgupdate.util.package_site import site_on_disk

_OPEN_DIRECTORY = os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW
_NEW_FILE = 0o666
_NEW_DIRECTORY = 0o777
_NEW_PROGRAM = 0o777
_NOT_THERE = (errno.ENOENT, errno.ENOTDIR, errno.ELOOP)
_MAX_SEQUENTIAL_SYNCS = 8
"""Up to this many staged files are synced sequentially."""
_SYNC_THREADS = 16
_CASE_CLASH = "a name that differs only in case exists, and this file system ignores case"
_NOT_PRUNED = (*_NOT_THERE, errno.ENOTEMPTY, errno.EEXIST)


class Found(NamedTuple):
    """The actual or intended state of a file or symlink.

    kind: None for a special file, such as a socket.
    mode: permission bits; None leaves them to the umask (a new file).
    owner: user and group id; None leaves them to the system.
    """

    kind: FileKind | None
    content: bytes
    mode: int | None = None
    owner: tuple[int, int] | None = None

    def has_same_content(self, other: Found | None) -> bool:
        """Return whether the file type and content are equal."""
        return other is not None and (self.kind, self.content) == (other.kind, other.content)


def replacement_file_mode(kind: FileKind, replaced: Found | None) -> int | None:
    """Return the replaced file's permissions, adjusted for `kind`; None means the default."""
    if replaced is None or replaced.mode is None or FileKind.LINK in (kind, replaced.kind):
        return None
    return replaced.mode if kind is replaced.kind else kind.permissions(replaced.mode)


@contextmanager
def open_directory(directory: Path) -> Iterator[int]:
    """Open a directory and yield its descriptor. Raises OSError."""
    fd = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
    try:
        yield fd
    finally:
        os.close(fd)


class Folder:
    """A package directory held open; a context manager.

    Paths are relative with ``/``. Methods raise OSError as the system does; a link or a file where
    a directory is needed counts as "not there" for reading and is an OSError for writing.
    """

    def __init__(self, root: Path) -> None:
        self.root = root
        self._site = site_on_disk(root)
        self._fd = os.open(self._site.folder, os.O_RDONLY | os.O_DIRECTORY)
        self._touched: set[str] = set()
        self._unsynced: dict[str, None] = {}

    def __enter__(self) -> Folder:
        return self

    def __exit__(self, *_: object) -> None:
        os.close(self._fd)

    def read_file(self, path: str) -> Found | None:
        """Read the file or symlink at `path`; return None if it is missing or a directory."""
        directory, name = os.path.split(self._site.stored_name(path))
        try:
            with self._open_subdirectory(directory) as fd:
                return None if _differs_in_case(name, fd) else _read_file_or_link(name, fd)
        except OSError as e:
            if e.errno in _NOT_THERE:
                return None
            raise

    def directory_mode(self, path: str) -> int | None:
        """Return the permission bits of the directory at `path`; None if it is not there."""
        try:
            with self._open_subdirectory(path) as fd:
                return stat.S_IMODE(os.fstat(fd).st_mode)
        except OSError as e:
            if e.errno in _NOT_THERE:
                return None
            raise

    def stage_file(self, path: str, new: Found, temporary: str) -> None:
        """Write `new` beside `path` under the name `temporary`; make missing directories.

        The next `commit_staged_file` syncs it to disk.
        """
        directory = os.path.dirname(path)  # noqa: PTH120
        with self._open_subdirectory(directory, make=True) as fd:
            self._touched.add(directory)
            _create_file_or_link(temporary, fd, new)
        if new.kind is not FileKind.LINK:
            self._unsynced[os.path.join(directory, temporary)] = None  # noqa: PTH118

    def commit_staged_file(self, path: str, temporary: str, *, expected: Found | None) -> None:
        """Rename the staged file to `path`. Raises ChangedError unless `expected` is there."""
        self._sync_staged_files()
        directory, name = os.path.split(self._site.stored_name(path))
        with self._open_subdirectory(directory) as fd:
            self._touched.add(directory)
            if expected is None and _differs_in_case(name, fd):
                raise FileExistsError(errno.EEXIST, _CASE_CLASH)
            _check_expected_state(path, _read_file_or_link(name, fd), expected)
            system_calls.rename(temporary, name, fd)

    def write_file(self, path: str, new: Found, *, expected: Found | None, temporary: str) -> None:
        """Stage and commit a file. A failure leaves no temporary file."""
        try:
            self.stage_file(path, new, temporary)
            self.commit_staged_file(path, temporary, expected=expected)
        except BaseException:
            with suppress(OSError):
                self.discard_temporary_file(os.path.join(os.path.dirname(path), temporary))  # noqa: PTH118, PTH120
            raise

    def remove(self, path: str, *, expected: Found | None) -> None:
        """Delete the file or link at `path`, which has to be `expected`, else ChangedError."""
        directory, name = os.path.split(self._site.stored_name(path))
        with self._open_subdirectory(directory) as fd:
            self._touched.add(directory)
            _check_expected_state(path, _read_file_or_link(name, fd), expected)
            system_calls.unlink(name, fd)

    def discard_temporary_file(self, path: str) -> None:
        """Delete a temporary file if it is there."""
        self._unsynced.pop(path, None)
        directory, name = os.path.split(path)
        with (
            suppress(FileNotFoundError, NotADirectoryError),
            self._open_subdirectory(directory) as fd,
        ):
            system_calls.unlink(name, fd)

    def make_directory(self, path: str, mode: int) -> None:
        """Make the directory `path` (its parent exists) with these permission bits."""
        parent, name = os.path.split(path)
        with self._open_subdirectory(parent) as fd:
            self._touched.add(parent)
            system_calls.mkdir(name, fd, mode)
        with self._open_subdirectory(path) as fd:
            system_calls.chmod(fd, mode)

    def remove_empty_directory(self, path: str) -> None:
        """Remove the directory `path` if it is there and empty."""
        parent, name = os.path.split(path)
        try:
            with self._open_subdirectory(parent) as fd:
                system_calls.rmdir(name, fd)
        except OSError as e:
            if e.errno not in _NOT_PRUNED:
                raise
        else:
            self._touched.add(parent)

    def flush(self) -> None:
        """Sync every modified directory to disk."""
        for directory in sorted(self._touched):
            with (
                suppress(FileNotFoundError, NotADirectoryError),
                self._open_subdirectory(directory) as fd,
            ):
                system_calls.fsync(fd)
        self._touched.clear()

    def _sync_staged_files(self) -> None:
        """Sync all staged files, concurrently so that the file system can batch the writes."""
        staged = list(self._unsynced)
        self._unsynced.clear()
        if len(staged) <= _MAX_SEQUENTIAL_SYNCS:
            for path in staged:
                self._sync_file(path)
            return
        from concurrent.futures import ThreadPoolExecutor

        with ThreadPoolExecutor(_SYNC_THREADS) as pool:
            for _ in pool.map(self._sync_file, staged):
                pass  # raises what a thread raised

    def _sync_file(self, path: str) -> None:
        directory, name = os.path.split(path)
        with self._open_subdirectory(directory) as fd:
            file = os.open(name, os.O_RDONLY | os.O_NOFOLLOW, dir_fd=fd)
            try:
                system_calls.fsync(file)
            finally:
                os.close(file)

    @contextmanager
    def _open_subdirectory(self, path: str, make: bool = False) -> Iterator[int]:
        """Open the directory at `path`; no component may be a symlink."""
        parts = path.split("/") if path else []
        fd = os.dup(self._fd)
        parent = ""
        try:
            for part in parts:
                if _differs_in_case(part, fd):
                    raise OSError(errno.EEXIST if make else errno.ENOENT, _CASE_CLASH)
                try:
                    below = os.open(part, _OPEN_DIRECTORY, dir_fd=fd)
                except FileNotFoundError:
                    if not make:
                        raise
                    system_calls.mkdir(part, fd, _NEW_DIRECTORY)
                    self._touched.add(parent)
                    below = os.open(part, _OPEN_DIRECTORY, dir_fd=fd)
                os.close(fd)
                fd = below
                parent = f"{parent}/{part}" if parent else part
            yield fd
        finally:
            os.close(fd)


class ChangedError(Exception):
    """A file changed since the update was planned; the argument is its path."""


def _check_expected_state(path: str, found: Found | None, expected: Found | None) -> None:
    if found is None and expected is None:
        return
    if found is None or not found.has_same_content(expected):
        raise ChangedError(path)


def _differs_in_case(name: str, dir_fd: int) -> bool:
    """Return whether `name` resolves only because the file system ignores case."""
    try:
        for spelling in (name.swapcase(), name):  # avoids the listing where case matters
            os.stat(spelling, dir_fd=dir_fd, follow_symlinks=False)
    except OSError:
        return False
    names = os.listdir(dir_fd)
    return name not in names and name.lower() in map(str.lower, names)


def _read_file_or_link(name: str, dir_fd: int) -> Found | None:
    """Read a file or symlink in an open directory; None if it is missing or a directory."""
    try:
        status = os.stat(name, dir_fd=dir_fd, follow_symlinks=False)
    except FileNotFoundError:
        return None
    if stat.S_ISDIR(status.st_mode):
        return None
    mode, owner = stat.S_IMODE(status.st_mode), (status.st_uid, status.st_gid)
    if stat.S_ISLNK(status.st_mode):
        target = os.fsencode(os.readlink(name, dir_fd=dir_fd))
        return Found(FileKind.LINK, target, None, owner)
    if not stat.S_ISREG(status.st_mode):
        return Found(None, b"", mode, owner)
    fd = os.open(name, os.O_RDONLY | os.O_NOFOLLOW, dir_fd=dir_fd)
    with os.fdopen(fd, "rb") as file:
        kind = FileKind.EXEC if mode & stat.S_IXUSR else FileKind.FILE
        return Found(kind, file.read(), mode, owner)


def _create_file_or_link(name: str, dir_fd: int, new: Found) -> None:
    """Make the new file or link `name` in an open directory."""
    if new.kind is FileKind.LINK:
        system_calls.symlink(new.content, name, dir_fd)
        return
    usual = _NEW_PROGRAM if new.kind is FileKind.EXEC else _NEW_FILE
    fd = system_calls.create(name, dir_fd, usual if new.mode is None else new.mode)
    try:
        system_calls.write(fd, new.content)
        if new.owner is not None and new.owner != _owner_ids(fd):
            with suppress(PermissionError):  # only the superuser can give files away
                system_calls.chown(fd, *new.owner)
        if new.mode is not None:
            system_calls.chmod(fd, new.mode)
    finally:
        os.close(fd)


def _owner_ids(fd: int) -> tuple[int, int]:
    status = os.fstat(fd)
    return status.st_uid, status.st_gid
