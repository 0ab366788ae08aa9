"""Detect updates: commits that moved the `upstreamLock` of a package."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from pkgupdate.errors import DocumentError, PackageError
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.kptfile import LockSection, read_kptfile
from pkgupdate.package.model.sources import ancestors
from pkgupdate.package.tree import Tree
from pkgupdate.provenance.steps import CommitStep

type Read = Callable[[Sequence[str]], Iterable[bytes]]
"""Returns the contents of blobs, in order."""
type Fetched = Callable[[Iterable[LockSection]], Mapping[LockSection, Tree]]
"""Returns the upstream trees for those locks that can still be fetched."""
type Locks = dict[str, LockSection]
"""The current lock of each package, by directory."""


class LockChange(NamedTuple):
    """A change to the lock of the package in a directory."""

    directory: str
    before: LockSection | None
    after: LockSection | None


def read_locks(steps: Iterable[CommitStep], read: Read) -> dict[str, LockSection | None]:
    """Read the lock of every Kptfile version in a history, by blob ID."""
    kptfiles = {
        blob.oid: None
        for step in steps
        for path, blob in step.files.items()
        if blob and blob.is_file and is_kptfile(path)
    }
    return dict(zip(kptfiles, map(_parse_lock, read(list(kptfiles))), strict=True))


def lock_changes_in_commit(
    step: CommitStep, known: Mapping[str, LockSection | None], locks: Locks
) -> Iterator[LockChange]:
    """Advance `locks` past a commit, yielding those that changed."""
    for path, blob in step.files.items():
        directory, _, name = path.rpartition("/")
        if name != KPTFILE:
            continue
        before = locks.pop(directory, None)
        after = known.get(blob.oid) if blob else None
        if after:
            locks[directory] = after
        if before != after:
            yield LockChange(directory, before, after)


def owning_package_directory(path: str, locks: Locks) -> str:
    """Return the directory of the package that owns a file."""
    return next((directory for directory in ancestors(path) if directory in locks), "")


def _parse_lock(content: bytes) -> LockSection | None:
    try:
        return read_kptfile(content, KPTFILE).lock
    except PackageError, DocumentError:
        return None
