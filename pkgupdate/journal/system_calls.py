"""The calls that change the file system during an update, one thin function each.

Everything an update writes, in the package and in its journal, goes through these functions, so
that one short page shows what can happen to a disk. Names are relative to an open directory
(`dir_fd`) and the last component is never followed if it is a link.
"""

import fcntl
import os
from contextlib import suppress


def create(name: str, dir_fd: int, mode: int) -> int:
    """Create a file and return a writable descriptor; fail if it exists."""
    flags = os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW
    return os.open(name, flags, mode, dir_fd=dir_fd)


def write(fd: int, data: bytes) -> None:
    """Write all of `data`."""
    rest = memoryview(data)
    while rest:
        rest = rest[os.write(fd, rest) :]


def fsync(fd: int) -> None:
    """Sync a file or directory to disk."""
    if full_sync := getattr(fcntl, "F_FULLFSYNC", None):  # macOS: also flush the drive's cache
        with suppress(OSError):  # not every file system supports it
            fcntl.fcntl(fd, full_sync)
            return
    os.fsync(fd)


def rename(old: str, new: str, dir_fd: int) -> None:
    """Rename an entry within a directory, replacing any existing `new`."""
    os.rename(old, new, src_dir_fd=dir_fd, dst_dir_fd=dir_fd)


def unlink(name: str, dir_fd: int) -> None:
    """Remove a file or link."""
    os.unlink(name, dir_fd=dir_fd)


def symlink(target: bytes, name: str, dir_fd: int) -> None:
    """Create a symlink."""
    os.symlink(target, os.fsencode(name), dir_fd=dir_fd)


def mkdir(name: str, dir_fd: int, mode: int) -> None:
    """Create a directory."""
    os.mkdir(name, mode, dir_fd=dir_fd)


def rmdir(name: str, dir_fd: int) -> None:
    """Remove an empty directory."""
    os.rmdir(name, dir_fd=dir_fd)


def chmod(fd: int, mode: int) -> None:
    """Set the permission bits of an open file or directory."""
    os.fchmod(fd, mode)


def chown(fd: int, uid: int, gid: int) -> None:
    """Set the owner of an open file."""
    os.fchown(fd, uid, gid)
