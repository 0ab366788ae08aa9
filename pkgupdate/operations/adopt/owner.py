"""Decide which package gets a copy: its folder's, or one of several that share the folder."""

from contextlib import suppress
from enum import Enum, auto
from pathlib import Path

from pkgupdate.adoption.features import is_manifest
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile.kptfile import GIT_TYPES, Kptfile, read_package_kptfile
from pkgupdate.operations.adopt.copy import is_free_address
from pkgupdate.package.model.ownership import sharing_package_of
from pkgupdate.sources.addresses import SourceAddress
from pkgupdate.upstream.address import parse_address
from pkgupdate.upstream.remote import same_repo
from pkgupdate.util.package_site import is_package, packages_sharing


class Sharing(Enum):
    """What a scan knows about the other copies in a folder."""

    DETECT = auto()
    SHARED = auto()
    """There are others, but a package of the same repository may take this one too."""
    SEPARATE = auto()
    """It needs a package of its own."""


def possible_owner(path: Path, source: str | SourceAddress | None, sharing: Sharing) -> Path | None:
    """Return the address of a package that shares the folder; None for the folder's own package."""
    if not path.is_dir() and (tracking := sharing_package_of(path)):
        return tracking
    folder = path.parent if path.is_file() else path
    kptfiles = _kptfiles_in(folder)
    if is_package(folder):
        listed = kptfiles[folder].listed_files if folder in kptfiles else []
        # Given the folder, `adopt` replaces the base of its package, or adds files to it.
        if not listed or not path.is_file() or path.name in listed:
            return None
    if isinstance(source, str) and path.is_file() and sharing is not Sharing.SEPARATE:
        for root, kptfile in kptfiles.items():
            if _follows(kptfile, source):
                return None if root == folder else root
    return new_address(path) if kptfiles or sharing is not Sharing.DETECT else None


def new_address(path: Path) -> Path | None:
    """Return an address for a new package. That of a folder's files is provisional."""
    files = [path] if path.is_file() else sorted(path.glob("*"))
    return next((f for f in files if is_manifest(f.name) and is_free_address(f)), None)


def _kptfiles_in(folder: Path) -> dict[Path, Kptfile]:
    kptfiles = {}
    for root in (folder, *packages_sharing(folder)):
        with suppress(PkgUpdateError, OSError):  # whoever opens that package reports it
            kptfiles[root] = read_package_kptfile(root)
    return kptfiles


def _follows(kptfile: Kptfile, address: str) -> bool:
    lock = kptfile.lock if kptfile.source_type in GIT_TYPES else None
    return bool(lock and same_repo(lock.repo, parse_address(address).repo))
