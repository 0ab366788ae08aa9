"""List a package's files once, for all that `check` looks at."""

import os
from collections.abc import Set
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.model.ownership import without_neighbours
from pkgupdate.package.model.sources import FilteredTree, is_below
from pkgupdate.package.tree import DiskTree, Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.packages import convert_read_errors
from pkgupdate.planning.refusals import require_readable_folder


class CheckedPackage(NamedTuple):
    """A package on disk, without the files that Git ignores.

    whole: with the subpackages, on which its pipeline runs too. own: without them.
    directory: its path in messages.
    """

    root: Path
    whole: Tree
    own: Tree
    directory: str


def open_checked_package(root: Path, start: Path) -> CheckedPackage:
    """List a package, whose path in messages is from `start`. Raises PackageError `unreadable`."""
    require_readable_folder(root)
    with convert_read_errors(root):
        ignored: Set[str] = set()
        with suppress(PkgUpdateError):  # without Git, check all files
            ignored = Checkout(root).ignored_files
        whole = FilteredTree(without_neighbours(DiskTree(root)), lambda path: path not in ignored)
        inner = [path.rpartition("/")[0] for path in whole.entries if path.endswith(f"/{KPTFILE}")]

    def is_own(path: str) -> bool:
        return not any(is_below(path, folder) for folder in inner)

    own = FilteredTree(whole, is_own) if inner else whole
    directory = Path(os.path.relpath(root, start)).as_posix()
    return CheckedPackage(root, whole, own, "" if directory == "." else directory)
