"""Determine which files belong to which of the packages that share a folder."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile, read_package_kptfile
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.tree import Tree
from pkgupdate.util.package_site import (
    OWN_FILES,
    PackageSite,
    package_path,
    packages_sharing,
    site_of_kptfile,
    site_on_disk,
)


def sharing_packages(tree: Tree) -> Iterator[tuple[PackageSite, set[str]]]:
    """Yield each package of a tree that has a file as its address, with the paths of its files."""
    for site in filter(None, map(site_of_kptfile, tree.entries)):
        if site.file:
            listed: list[str] = []
            with suppress(PkgUpdateError, OSError):  # whoever opens that package reports it
                listed = read_kptfile(tree.read(site.path(KPTFILE))).listed_files
            yield site, set(map(site.path, (*OWN_FILES, *listed)))


def files_of_neighbours(tree: Tree) -> set[str]:
    """Return the files in a package's tree that belong to the packages which share its folders."""
    return {path for _, paths in sharing_packages(tree) for path in paths}


def without_neighbours(tree: Tree) -> Tree:
    """Hide the `files_of_neighbours`."""
    hidden = files_of_neighbours(tree)
    return FilteredTree(tree, lambda path: path not in hidden) if hidden else tree


def owned_paths(root: Path) -> list[Path]:
    """Return a package's folder, or its files if it shares the folder. Some may not exist."""
    if not site_on_disk(root).file:
        return [root]
    return [package_path(root, name) for name in (*OWN_FILES, *_listed_files(root))]


def sharing_package_of(file: Path) -> Path | None:
    """Return the package with a file as its address that tracks this file, or is named by it."""
    for root in packages_sharing(file.parent):
        if file == root or file in owned_paths(root):
            return root
    return None


def _listed_files(root: Path) -> list[str]:
    with suppress(PkgUpdateError, OSError):
        return read_package_kptfile(root).listed_files
    return []
