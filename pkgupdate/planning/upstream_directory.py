"""Find a package's upstream directory in its locked commit.

Porch omits the folder with which a repository is registered, and the leading slash. If the tag does
not supply that folder (see `complete_porch_directory`), the commit does. For `directory: web`:

    the locked commit has                   the package is in
    web/                                    /web
    apps/web/Kptfile                        /apps/web
    apps/web/Kptfile and docs/web/a.md      /apps/web
    apps/web/Kptfile and old/web/Kptfile    an error that lists both
    none of these                           an error

A directory with a leading slash is never completed, and so costs no fetch.
"""

from collections.abc import Callable
from contextlib import suppress
from posixpath import dirname
from typing import TYPE_CHECKING, Final

from pkgupdate.advice import PKG, command
from pkgupdate.errors import UpstreamError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import (
    Kptfile,
    LockSection,
    complete_porch_directory,
)
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.remote import parse_remote
from pkgupdate.util.listing import abbreviate_names

if TYPE_CHECKING:
    from pkgupdate.upstream.repository import Upstream

_UNAVAILABLE: Final = ("commit-gone", "offline-miss", "ref-unknown")
_MAX_CANDIDATES: Final = 10


def is_relative(directory: str) -> bool:
    """Return whether a directory may lack its beginning."""
    return not directory.startswith("/") and normalize_directory(directory) != "/"


def may_be_same_directory(one: str, other: str) -> bool:
    """Compare two directories without asking upstream.

    >>> may_be_same_directory("web", "/apps/web"), may_be_same_directory("/web", "/apps/web")
    (True, False)
    """
    shorter, longer = sorted((one, other), key=len)
    ending, whole = normalize_directory(shorter), normalize_directory(longer)
    return whole.endswith(ending) if is_relative(shorter) else whole == ending


def has_same_upstream(
    one: Kptfile, other: Kptfile, open_upstream: Callable[[str], Upstream]
) -> bool:
    """Return whether two packages follow one directory of one repository.

    Upstream is asked only if a short directory may be the other's. Raises as `whole_directory`.
    """
    first, second = one.require_upstream(), other.require_upstream()
    is_same_repository = parse_remote(first.repo).key == parse_remote(second.repo).key
    if not is_same_repository:
        return False
    if normalize_directory(first.directory) == normalize_directory(second.directory):
        return True
    if not may_be_same_directory(first.directory, second.directory):
        return False
    first = located_kptfile(one, open_upstream).require_upstream()
    second = located_kptfile(other, open_upstream).require_upstream()
    return normalize_directory(first.directory) == normalize_directory(second.directory)


def located_kptfile(
    kptfile: Kptfile, open_upstream: Callable[[str], Upstream], base: LockSection | None = None
) -> Kptfile:
    """Return a Kptfile whose `upstream` and `lock` have the whole directory. Its text is the same.

    base: replaces the lock. Raises as `whole_directory`.
    """
    lock = base or kptfile.lock
    if not (lock and kptfile.upstream) or kptfile.source_type or not is_relative(lock.directory):
        return kptfile
    whole = whole_directory(open_upstream(kptfile.upstream.repo), lock)
    return Kptfile(kptfile.document, kptfile.file, {lock.directory: whole})


def whole_directory(upstream: Upstream, lock: LockSection) -> str:
    """Complete a lock's directory, if it needs that. Raises UpstreamError `directory-missing`."""
    if not is_relative(lock.directory):
        return lock.directory
    try:
        upstream.fetch_trees([lock.commit])
    except UpstreamError as error:
        if error.code not in _UNAVAILABLE:
            raise
        return lock.directory  # whoever needs the commit reports it, with the ways to repair it
    missing = _missing_error(upstream, lock)
    if missing is None:
        return lock.directory
    candidates = _candidates(upstream, lock)
    if len(candidates) != 1:
        raise _with_advice(missing, candidates)
    return candidates[0]


def path_in_locked_commit(upstream: Upstream, lock: LockSection, target: str) -> str:
    """Return where a cached commit has the package. Raises UpstreamError `directory-missing`.

    With `--original`, or after an edit, the lock may have a name that is as new as `target`.
    """
    path = normalize_directory(lock.directory)
    if not upstream.content_id(lock.commit, path):
        path = upstream.path_at_commit(lock.commit, path, target)
        if missing := _missing_error(upstream, lock._replace(directory=path)):
            raise _with_advice(missing, _candidates(upstream, lock))
    return path


def directory_to_record(upstream: Upstream, written: str, lock: LockSection) -> str:
    """Keep a relative directory, which Porch reads too, if it still leads to the new lock's."""
    if not is_relative(written):
        return lock.directory
    wanted = normalize_directory(lock.directory)
    as_read = lock._replace(directory=complete_porch_directory(written, lock.ref))
    with suppress(UpstreamError):
        if normalize_directory(whole_directory(upstream, as_read)) == wanted:
            return written
    return wanted


def _candidates(upstream: Upstream, lock: LockSection) -> list[str]:
    ending = f"{normalize_directory(lock.directory)}/{KPTFILE}"
    try:
        files = upstream.tree(lock.commit, "/")
    except UpstreamError as error:
        if error.code != "too-large":
            raise
        return []
    return sorted(f"/{dirname(path)}" for path in files if path.endswith(ending))


def _missing_error(upstream: Upstream, lock: LockSection) -> UpstreamError | None:
    """Unlike `content_id`, this does not take a damaged cache for a missing directory."""
    try:
        upstream.tree(lock.commit, lock.directory)
    except UpstreamError as error:
        if error.code != "directory-missing":
            raise
        return error
    return None


def _with_advice(error: UpstreamError, candidates: list[str]) -> UpstreamError:
    error.why = "that commit is the package's merge base"
    if candidates:
        names = abbreviate_names([*map(printable, candidates)], most=_MAX_CANDIDATES)
        error.why += f"; its packages with that name are: {names}"
        error.hint = (
            "write the package's whole path as `directory` in `upstream` and `upstreamLock`"
        )
    else:
        error.hint += "\nif the path is wrong, correct it wherever the Kptfile has it"
    error.hint += (
        f", and commit that\nif the commit is wrong: {command('update', PKG, '--original', 'TAG')}"
    )
    return error
