"""Determine which files belong to a package: those that its Kptfile lists, or else its folder."""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import Kptfile, read_kptfile, read_package_kptfile
from pkgupdate.package.model.sources import FilteredTree, is_below, path_in
from pkgupdate.package.tree import EMPTY_TREE, Tree
from pkgupdate.util.letter_case import spelled_as_on_disk
from pkgupdate.util.package_site import (
    OWN_FILES,
    PackageSite,
    packages_sharing,
    site_of_kptfile,
    site_on_disk,
)

IGNORE_ATTRIBUTE: Final = "pkgupdate-ignore"
"""The Git attribute of files that are neither offered for adoption nor updated."""
_TOP: Final = PackageSite("")


class Ownership(NamedTuple):
    """The files of a package. A name is as the package sees it; a path starts where `site` does.

    listed: the manifests that it is limited to; empty if it has its whole folder.
    excluded: the files in that folder that are someone else's.
    """

    site: PackageSite
    listed: frozenset[str] = frozenset()
    excluded: frozenset[str] = frozenset()

    @classmethod
    def of(
        cls, kptfile: Kptfile | None, site: PackageSite = _TOP, folder: Tree = EMPTY_TREE
    ) -> Ownership:
        """kptfile: None if it cannot be read. folder: shows the packages that share it."""
        listed = kptfile.listed_files if kptfile else []
        if listed or site.file:
            return cls(site, frozenset(listed or [site.file]))
        return cls(site, excluded=frozenset(files_of_neighbours(folder)))

    @property
    def has_whole_folder(self) -> bool:
        """Whether a new file or subpackage in the folder would belong to the package."""
        return not self.listed

    @property
    def shares_policy_file(self) -> bool:
        """Whether its policy is also that of its folder, in which others may adopt a copy."""
        return not (self.has_whole_folder or self.site.file)

    def owns(self, name: str) -> bool:
        """Return whether a file in the folder belongs to the package."""
        if self.has_whole_folder:
            return name not in self.excluded
        return name in self.listed or name in OWN_FILES

    def name_of(self, path: str) -> str | None:
        """Return the name of a path; None if it is outside the folder."""
        if not is_below(path, self.site.folder):
            return None
        return self.site.stored_name(path.removeprefix(path_in(self.site.folder, "")))

    def owns_path(self, path: str) -> bool:
        """Like `owns`, for a path."""
        name = self.name_of(path)
        return name is not None and self.owns(name)

    @property
    def paths(self) -> list[str]:
        """The folder, or the files that the package is limited to. Some may not exist."""
        if self.has_whole_folder:
            return [self.site.folder]
        return [self.site.path(name) for name in (*OWN_FILES, *sorted(self.listed))]

    def including(self, names: Iterable[str]) -> Ownership:
        """Return the ownership with further files."""
        if self.has_whole_folder:
            return self._replace(excluded=self.excluded.difference(names))
        return self._replace(listed=self.listed.union(names))

    def excluding(self, names: Iterable[str]) -> Ownership:
        """Return the ownership of a whole folder without some of its files."""
        return self._replace(excluded=self.excluded.union(names))

    def select(self, folder: Tree) -> Tree:
        """Return the package's files among those of its folder."""
        return FilteredTree(folder, self.owns) if self.listed or self.excluded else folder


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


def ownership_on_disk(root: Path) -> Ownership:
    """Return the ownership for a command that must also work while the Kptfile is broken."""
    site = site_on_disk(root)
    with suppress(PkgUpdateError, OSError):
        return Ownership.of(read_package_kptfile(root), site)
    return Ownership.of(None, site)


def sharing_package_of(file: Path) -> Path | None:
    """Return the package with a file as its address that owns this file, or is named by it."""
    for root in packages_sharing(file.parent):
        if file == root or file in map(Path, ownership_on_disk(root).paths):
            return root
    return None


def package_address(path: Path) -> Path:
    """Resolve a Kptfile or a tracked file to its package's address. Correct any path's case."""
    path = spelled_as_on_disk(path)
    if path.is_dir():
        return path
    if package := sharing_package_of(path):
        return package
    if not (path.parent / KPTFILE).is_file():
        return path
    if path.name == KPTFILE:
        return path.parent
    kptfile = read_package_kptfile(path.parent)
    return (
        path.parent if path.name in (*kptfile.listed_files, kptfile.tracking.get("file")) else path
    )


def ignored_paths(check_attr_output: str) -> set[str]:
    """Parse what `git check-attr -z` prints for the `IGNORE_ATTRIBUTE`."""
    fields = check_attr_output.split("\0")
    return {path for path, value in zip(fields[::3], fields[2::3], strict=False) if value == "set"}
