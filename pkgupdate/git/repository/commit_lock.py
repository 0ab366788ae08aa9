"""Let the runs that commit in one work tree take turns.

They share its index and HEAD, and the checks of one must see the commit of the other. So a run
takes this lock before it plans, and before the lock of any package.
"""

from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Final

from pkgupdate.errors import PackageError
from pkgupdate.util.limits import LOCAL_SECONDS
from pkgupdate.util.locks import locked_file
from pkgupdate.util.repository import find_repository

_LOCK_FILE: Final = "pkgupdate-commit"
_READ_AND_WRITE: Final = 0o666


@contextmanager
def turn_to_commit(
    roots: Iterable[Path], show_note: Callable[[str], None], seconds: float = LOCAL_SECONDS
) -> Iterator[None]:
    """Lock the work trees of some packages. Reentrant. Raises PackageError `commit-impossible`."""
    repositories = filter(None, (find_repository(root.resolve()) for root in roots))
    git_directories = {git_directory for _, git_directory in repositories}
    with ExitStack() as locks:
        for git_directory in sorted(git_directories):  # one order for all runs, so none deadlocks
            lock = git_directory / _LOCK_FILE
            try:
                try:
                    locks.enter_context(locked_file(lock, 0))
                except TimeoutError:
                    show_note("note: waiting for another run that is committing in this work tree")
                    locks.enter_context(locked_file(lock, seconds))
            except OSError as error:
                is_busy = isinstance(error, TimeoutError)
                raise PackageError(
                    "commit-impossible",
                    "the update could not be committed, so nothing was written",
                    why="another run is committing in this work tree" if is_busy else error,
                    hint="wait for it to finish" if is_busy else f"check the permissions of {lock}",
                ) from error
            # Whoever may commit here needs the lock too. Only its owner can, and has, set that.
            with suppress(PermissionError):
                lock.chmod(git_directory.stat().st_mode & _READ_AND_WRITE)
        yield
