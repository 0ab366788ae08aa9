"""Local packages as the read-only commands see them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from pkgupdate.errors import Location, PackageError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import NEW_KPTFILE, Kptfile, LockSection, kptfile_of, read_kptfile
from pkgupdate.kptfile.rewrite import set_tracking
from pkgupdate.package.load.subpackages import package_dirs, without
from pkgupdate.package.tree import MemoryTree, Overlay, Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.refusals import check_package
from pkgupdate.planning.views import upstream_view
from pkgupdate.settings.policy_file import folders_with


class LocalPackage(NamedTuple):
    """A package on disk."""

    root: Path
    kptfile: Kptfile

    @property
    def name(self) -> str:
        """`metadata.name`, else the name of the folder."""
        return self.kptfile.name or self.root.resolve().name

    def require_lock(self) -> LockSection:
        """What was last fetched. Raises PackageError `upstream-missing`, `lock-missing`."""
        self.kptfile.require_upstream()
        return self.kptfile.require_lock()


def open_package(root: Path) -> LocalPackage:
    """Read the Kptfile of the package at `root`.

    Raises PackageError `package-missing`, `kptfile-missing`, `kptfile-broken`, `unreadable`.
    """
    check_package(root)
    with readable(root):
        read = kptfile_of(root)
    read.check()
    return LocalPackage(root, read)


def find_packages(paths: Sequence[Path]) -> list[Path]:
    """The folders at and below `paths` that hold a Kptfile, each once, without following links.

    Of several paths, one without a package is among them, so that whoever opens it hears of it; if
    there is one, it raises PackageError `package-missing` or `kptfile-missing`.
    """
    found: dict[Path, Path] = {}
    for path in paths:
        inside = list(folders_with((KPTFILE,), path)) if path.is_dir() else []
        if not inside and len(paths) == 1:
            check_package(path)
        for root in inside or [path]:
            found.setdefault(root.resolve(), root)
    return sorted(found.values())


def packages_in(folder: Path) -> list[Path]:
    """The packages at and below a folder that follow an upstream, but none inside of another one.

    One whose Kptfile cannot be read is among them, so that whoever opens it hears of it.
    """
    found: list[Path] = []
    for root in folders_with((KPTFILE,), folder):
        if any(parent in found for parent in root.parents):
            continue
        try:
            follows = open_package(root).kptfile.upstream is not None
        except PackageError:
            follows = True
        if follows:
            found.append(root)
    return found


def own_files(checkout: Checkout) -> tuple[Tree, list[str]]:
    """The files of a package without those of subpackages that follow another upstream.

    Also gives the directories of these subpackages.
    """
    tree = checkout.files
    independent = [path for path, is_independent in package_dirs(tree).items() if is_independent]
    return without(tree, independent), independent


def fetched_files(tree: Tree, left_out: Iterable[str], kptfile: Kptfile) -> Tree:
    """The files of an upstream directory as a fetch compares with those of a package.

    Without subpackages that follow another upstream, and with a Kptfile, which a fetch makes where
    there is none.
    """
    tree = upstream_view(without(tree, left_out), kptfile.tracking)
    if KPTFILE in tree.entries:
        return tree
    made = NEW_KPTFILE
    if kptfile.tracking:
        made = set_tracking(read_kptfile(made), kptfile.tracking)
    return Overlay(tree, MemoryTree({KPTFILE: made}))


@contextmanager
def readable(root: Path) -> Iterator[None]:
    """Turn what the system says about reading below `root` into PackageError `unreadable`."""
    try:
        yield
    except OSError as e:
        if e.filename is None:  # not about a file: a closed pipe, say
            raise
        raise PackageError(
            "unreadable",
            f"a file of {root} cannot be read",
            where=Location(ascii(str(e.filename))[1:-1]),
            why=e,
        ) from e
