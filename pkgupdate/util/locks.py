"""File locks, atomic replacement and safe reading for files shared between processes.

The operating system releases a lock when its process dies.
"""

import errno
import fcntl
import os
import stat
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from threading import get_ident, local
from typing import BinaryIO

_POLL_SECONDS = 0.05
_thread_state = local()


def open_file(path: Path | str, flags: int = 0) -> BinaryIO:
    """Open a file to read it. Raises OSError, also for a pipe or device, which might never end."""
    descriptor = os.open(path, os.O_RDONLY | os.O_NONBLOCK | flags)
    try:
        file = os.fdopen(descriptor, "rb")
    except OSError:  # Python refuses a folder, but does not close it
        os.close(descriptor)
        raise
    if stat.S_ISREG(os.fstat(file.fileno()).st_mode):
        return file
    file.close()
    raise OSError(errno.EINVAL, "it is not a regular file", os.fspath(path))


@contextmanager
def locked_file(path: Path, seconds: float) -> Iterator[None]:
    """Lock a file, creating it if necessary. Reentrant within one thread.

    Anything at `path` that is not a regular file is replaced. Raises TimeoutError after waiting for
    `seconds`, and OSError.
    """
    held: set[Path] = _thread_state.__dict__.setdefault("held", set())
    if path in held:
        yield
        return
    lock = _acquire_lock(path, time.monotonic() + seconds)
    try:
        held.add(path)
        yield
    finally:
        held.discard(path)
        fcntl.flock(lock, fcntl.LOCK_UN)  # forked workers may share the descriptor
        os.close(lock)


@contextmanager
def atomic_replacement(path: Path) -> Iterator[Path]:
    """Yield a temporary path that atomically replaces `path` on exit.

    The temporary file is removed on failure. Raises OSError.
    """
    draft = path.with_name(f".replacing-{os.getpid()}-{get_ident()}")
    try:
        yield draft
        draft.replace(path)
    except BaseException:
        with suppress(OSError):
            draft.unlink()
        raise


def _acquire_lock(path: Path, end: float) -> int:
    """Open and lock the file, retrying if the previous holder removed it."""
    while True:
        if os.path.lexists(path) and not path.is_file():
            path.rmdir() if path.is_dir() and not path.is_symlink() else path.unlink()
        lock = os.open(path, os.O_RDWR | os.O_CREAT | os.O_NONBLOCK, 0o600)
        try:
            _wait_for_lock(lock, end)
            with suppress(FileNotFoundError):
                if os.path.samestat(os.fstat(lock), path.stat()):
                    return lock
        except BaseException:
            os.close(lock)
            raise
        os.close(lock)


def _wait_for_lock(lock: int, end: float) -> None:
    while True:
        try:
            return fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            if time.monotonic() >= end:
                raise TimeoutError("timed out waiting for the lock") from None
            time.sleep(_POLL_SECONDS)
