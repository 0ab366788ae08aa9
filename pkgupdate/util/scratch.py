"""Temporary folders for copies of a package, which must not outlive the run: they hold secrets.

A signal handler would miss SIGKILL, and could not stop the threads that write the copies. So a
small shell process waits for this one to end, and removes the folder. If both are killed, the
next run that needs a folder removes it.
"""

import fcntl
import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Final

_PREFIX: Final = "pkgupdate-scratch-"
_REMOVE_AT_END_OF_INPUT: Final = 'trap "" HUP INT TERM; read -r line; command -p rm -rf -- "$0"'


@contextmanager
def scratch_folder() -> Iterator[str]:
    """Yield the path of a new private folder."""
    _remove_abandoned_folders()
    with ExitStack() as cleanup:
        folder = tempfile.TemporaryDirectory(prefix=_PREFIX)
        descriptor = os.open(folder.name, os.O_RDONLY)
        cleanup.callback(os.close, descriptor)
        with suppress(OSError):  # where locks fail, no other run can take one either
            fcntl.flock(descriptor, fcntl.LOCK_EX)
        with suppress(OSError):  # a container may have no shell
            cleanup.callback(_stop_remover, _start_remover(folder.name))
        yield cleanup.enter_context(folder)


def _start_remover(folder: str) -> subprocess.Popen[bytes]:
    """Start it in a session of its own, where a signal to our process group does not reach it."""
    return subprocess.Popen(
        ["/bin/sh", "-c", _REMOVE_AT_END_OF_INPUT, folder],
        stdin=subprocess.PIPE,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        start_new_session=True,
    )


def _stop_remover(remover: subprocess.Popen[bytes]) -> None:
    # Closing its input is not enough: a forked worker may have inherited the pipe.
    with remover:
        remover.kill()


def _remove_abandoned_folders() -> None:
    """Remove this user's folders that no process has locked."""
    for folder in Path(tempfile.gettempdir()).glob(f"{_PREFIX}*"):
        with suppress(OSError), ExitStack() as cleanup:
            descriptor = os.open(folder, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
            cleanup.callback(os.close, descriptor)
            if os.fstat(descriptor).st_uid != os.getuid():
                continue
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            if any(folder.iterdir()):  # an empty one may be new, and about to be locked
                shutil.rmtree(folder)
