"""Find the folder of a package whose items a function has received.

A function is not given the path of its package, so the folder is recognized by its Kptfile.
In a container, nothing is found.
"""

import os
from collections.abc import Hashable
from contextlib import suppress
from functools import cached_property
from pathlib import Path
from typing import Final

from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.repository.process import Git
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import Kptfile, read_kptfile
from pkgupdate.package.model import krmignore
from pkgupdate.util.limits import read_limited
from pkgupdate.util.locks import open_file
from pkgupdate.util.repository import find_repository

_MAX_DEPTH: Final = 3


class PackagesOnDisk:
    """The readable packages near the working directory. They are listed on first use."""

    def is_found(self, kptfile: Kptfile) -> bool:
        """Return whether a folder has this package."""
        return _package_identity(kptfile) in self._folders

    def has_file(self, kptfile: Kptfile, name: str) -> bool:
        """Return whether the package has a file. Of several equal copies, one suffices."""
        folders = self._folders.get(_package_identity(kptfile), [])
        return any(os.path.lexists(folder / name) for folder in folders)

    def hides_file(self, kptfile: Kptfile, name: str) -> bool:
        """Return whether the package has a file that is not among its items.

        Staging and production can have equal Kptfiles. If only one has the file, the items are
        the other's, unless a `.krmignore` may explain its absence.
        """
        folders = self._folders.get(_package_identity(kptfile), [])
        with_file = [folder for folder in folders if os.path.lexists(folder / name)]
        # Its patterns are not read, since kpt hides more files than `krmignore.Ignore` matches.
        if any((folder / krmignore.NAME).exists() for folder in with_file):
            return True
        return bool(folders) and with_file == folders

    @cached_property
    def _folders(self) -> dict[Hashable, list[Path]]:
        folders: dict[Hashable, list[Path]] = {}
        for path in _nearby_kptfiles():
            with suppress(OSError, PkgUpdateError), open_file(path) as file:
                kptfile = read_kptfile(read_limited(file, str(path)))
                folders.setdefault(_package_identity(kptfile), []).append(path.parent)
        return folders


def _nearby_kptfiles() -> list[Path]:
    """List the Kptfiles of the current repository, or else those near the working directory."""
    if found := find_repository(Path.cwd()):
        listing = Git(found[0]).run(
            "ls-files", "-z", "--cached", "--others", f":(glob)**/{KPTFILE}"
        )
        return [found[0] / name for name in listing.output_names]
    return [path for depth in range(_MAX_DEPTH) for path in Path().glob("*/" * depth + KPTFILE)]


def _package_identity(kptfile: Kptfile) -> Hashable:
    return kptfile.name, frozenset(kptfile.tracking.items()), kptfile.lock
