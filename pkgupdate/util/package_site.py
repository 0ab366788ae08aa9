"""Map a package's address to its folder, and to the names that its own files have there.

A package is usually a folder. One of several copies in a folder has a tracked file as its address,
and that file's name follows the names of its own files:

    kube-system/calico.yaml                      the address
    kube-system/Kptfile.calico-yaml              read and written as `Kptfile`
    kube-system/pkgupdate.policy.calico-yaml     read and written as `pkgupdate.policy`

The dot before `yaml` becomes a dash, so that no deployer takes them for manifests. Trees, the
journal and Git's paths translate through this module; the planner and the merge see plain names.
"""

import os
import posixpath
from collections.abc import Container
from pathlib import Path
from typing import Final, NamedTuple

_KPTFILE: Final = "Kptfile"
OWN_FILES: Final = (
    _KPTFILE,
    ".pkgupdate-base",
    "pkgupdate.policy",
    "pkgupdate.yaml",
    "pkgupdate.yml",
)
_EXTENSIONS: Final = ("yaml", "yml", "json")


class PackageSite(NamedTuple):
    """Where a package is. file: its address within the folder, if it shares the folder."""

    folder: str
    file: str = ""

    @classmethod
    def at(cls, address: str, *, shares_folder: bool) -> PackageSite:
        """Locate a package whose address is known to be a file, or a folder."""
        return cls(*posixpath.split(address)) if shares_folder else cls(address)

    @property
    def address(self) -> str:
        """What commands, reports and branches call the package."""
        return posixpath.join(self.folder, self.file) if self.file else self.folder

    def stored_name(self, name: str) -> str:
        """Translate a name in the package to the one in its folder, or back.

        The two names are swapped, so a `Kptfile` of the folder appears as that of a neighbour.
        """
        if not self.file:
            return name
        stem, _, extension = self.file.rpartition(".")
        suffix = f".{stem}-{extension}"
        if name in OWN_FILES:
            return name + suffix
        plain = name.removesuffix(suffix)
        return plain if plain in OWN_FILES else name

    def path(self, name: str) -> str:
        """Return the path of one of the package's files, from where `folder` starts."""
        path = posixpath.join(self.folder, self.stored_name(name))
        return posixpath.normpath(path) if is_follow_up(name) else path


def is_follow_up(name: str) -> bool:
    """Return whether a change is to a parent chart. Only such a path leads out of the package."""
    return name.startswith("../")


def can_be_address(name: str) -> bool:
    """Return whether a file of this name can be the address of a package."""
    stem, _, extension = name.rpartition(".")
    return bool(stem) and extension.lower() in _EXTENSIONS


def split_own_file(path: str) -> tuple[PackageSite, str] | None:
    """Return the package and the plain name of a Kptfile, base or policy; None for other files."""
    folder, _, name = path.rpartition("/")
    if name in OWN_FILES:
        return PackageSite(folder), name
    if not name.startswith(OWN_FILES):
        return None
    plain = next(own for own in OWN_FILES if name.startswith(own))
    stem, _, extension = name.removeprefix(plain).rpartition("-")
    file = f"{stem[1:]}.{extension}"
    is_named = stem.startswith(".") and extension.lower() in _EXTENSIONS and can_be_address(file)
    return (PackageSite(folder, file), plain) if is_named else None


def plain_name(path: str) -> str:
    """Return a file's name, without the suffix that ties it to one of several packages."""
    own = split_own_file(path)
    return own[1] if own else path.rpartition("/")[2]


def site_of_kptfile(path: str) -> PackageSite | None:
    """Return the package that a path is the Kptfile of, if it is one."""
    own = split_own_file(path) if _KPTFILE in path else None
    return own[0] if own and own[1] == _KPTFILE else None


def site_among(address: str, paths: Container[str]) -> PackageSite:
    """Locate a package among the files of a commit."""
    site = PackageSite(*posixpath.split(address))
    is_file = can_be_address(site.file) and (address in paths or site.path(_KPTFILE) in paths)
    return site if is_file else PackageSite(address)


def site_on_disk(root: Path) -> PackageSite:
    """Locate a package on disk. It outlives the file that is its address."""
    if can_be_address(root.name) and not root.is_dir():
        site = PackageSite(os.fspath(root.parent), root.name)
        if root.is_file() or os.path.lexists(site.path(_KPTFILE)):
            return site
    return PackageSite(os.fspath(root))


def package_folder(root: Path) -> Path:
    """Return the folder that has a package's files."""
    return root.parent if site_on_disk(root).file else root


def package_path(root: Path, name: str) -> Path:
    """Return where one of a package's files is on disk."""
    site = site_on_disk(root)
    if not is_follow_up(name):
        return Path(site.folder, site.stored_name(name))
    # The way up starts at the real folder, also if a symlink leads there.
    file = os.path.normpath(Path(site.folder).resolve() / name)
    return Path(file if root.is_absolute() else os.path.relpath(file))


def is_package(root: Path) -> bool:
    """Return whether a folder or file is the address of a package."""
    return package_path(root, _KPTFILE).is_file()


def packages_sharing(folder: Path) -> list[Path]:
    """Return the addresses of the packages in a folder that have a file as their address."""
    sites = (site_of_kptfile(kptfile.name) for kptfile in folder.glob(f"{_KPTFILE}.*"))
    return sorted(folder / site.file for site in sites if site)
