"""Order the updates of forks that edited the same parent chart, so that they can be reverted.

`cache` and then `relay` each renewed `mail/Chart.lock`. That file is as `relay` left it, so `relay`
is reverted first. Then it is as `cache` left it.
"""

from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from pkgupdate.errors import ApplyError
from pkgupdate.journal.journal import undo_follow_ups
from pkgupdate.package.changes import FileChange
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.packages import find_updatable_packages
from pkgupdate.util.package_site import package_path

type _Reverts = dict[Path, FileChange]
"""By the file on disk."""


def in_order_of_undo(packages: Sequence[Path], *, whole_walk: bool) -> list[Path]:
    """Of packages that share a parent, put the latest first."""
    if len(packages) == 1:
        return list(packages)
    ordered = _revertible({package: _reverts(package, whole_walk) for package in packages})
    return ordered + [package for package in packages if package not in ordered]


def later_siblings(package: Path, *, whole_walk: bool) -> list[Path]:
    """Return the packages whose updates must be reverted before this one's, if there are such."""
    own = _reverts(package, whole_walk)
    if not own:
        return []
    sharing = {package: own}
    for other in find_updatable_packages(Checkout(package).top):
        reverts = _reverts(other, whole_walk)
        if other.resolve() != package.resolve() and reverts.keys() & own.keys():
            sharing[other] = reverts
    ordered = _revertible(sharing)
    return ordered[: ordered.index(package)] if package in ordered else []


def _reverts(package: Path, whole_walk: bool) -> _Reverts:
    with suppress(ApplyError):  # `undo` reports that
        changes = undo_follow_ups(package, whole_walk=whole_walk)
        return {package_path(package.resolve(), change.path): change for change in changes}
    return {}


def _revertible(packages: dict[Path, _Reverts]) -> list[Path]:
    """Revert the parents' files in memory, for as long as they are as some update left them."""
    files = {file for reverts in packages.values() for file in reverts}
    contents = {file: file.read_bytes() for file in files if file.is_file()}

    def is_latest(package: Path) -> bool:
        changes = packages[package].items()
        return all(c.before and c.before.content == contents.get(file) for file, c in changes)

    waiting, ordered = list(packages), []
    while latest := next(filter(is_latest, waiting), None):
        waiting.remove(latest)
        ordered.append(latest)
        contents |= {file: c.after.content for file, c in packages[latest].items() if c.after}
    return ordered
