"""Refuse a package whose policy is in a file that functions do not receive."""

from __future__ import annotations

import os
from collections.abc import Hashable
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Final

from pkgupdate.advice import PKG, command
from pkgupdate.errors import Location, PkgUpdateError, PolicyError
from pkgupdate.git.repository.process import Git
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.kptfile import Kptfile, read_kptfile
from pkgupdate.krm.item_package import ItemPackage
from pkgupdate.settings.policy_file import (
    UNDEPLOYED_POLICY,
    declares_policy,
    find_policy_file,
)
from pkgupdate.util.limits import read_limited
from pkgupdate.util.locks import open_file
from pkgupdate.util.repository import find_repository

_MAX_DEPTH: Final = 3


def check_policies_are_visible(package: ItemPackage) -> None:
    """Raise PolicyError `policy-unreadable` if a merge would ignore a package's own policy."""
    on_disk = cache(_nearby_packages)
    for path in filter(is_kptfile, package.files):
        content = package.read(path)
        is_visible = find_policy_file(package.files, path.rpartition("/")[0])
        if (
            declares_policy(content)
            and not is_visible
            and _may_have_policy(on_disk().get(_package_identity(read_kptfile(content, path)), []))
        ):
            raise PolicyError(
                "policy-unreadable",
                f"a function cannot read the package's {UNDEPLOYED_POLICY}",
                where=Location(path),
                why="functions receive only YAML files, so protections would be ignored",
                hint=f"run `{command('update', PKG)}`; if there is no such file, run the "
                "function in the package's repository, or remove the annotation "
                "pkgupdate.dev/policy-file",
            )


def _may_have_policy(folders: list[Path]) -> bool:
    """Return false only if the package is on disk and has no policy file.

    The annotation says where a policy would be; `adopt` writes it before there is one.
    """
    return not folders or any(os.path.lexists(folder / UNDEPLOYED_POLICY) for folder in folders)


def _nearby_kptfiles() -> list[Path]:
    """List the Kptfiles of the current repository, or else those near the working directory.

    A function is not given the path of its package. In a container, this finds nothing.
    """
    if found := find_repository(Path.cwd()):
        listing = Git(found[0]).run(
            "ls-files", "-z", "--cached", "--others", f":(glob)**/{KPTFILE}"
        )
        return [found[0] / name for name in listing.output_names]
    return [path for depth in range(_MAX_DEPTH) for path in Path().glob("*/" * depth + KPTFILE)]


def _nearby_packages() -> dict[Hashable, list[Path]]:
    """Return the folders of the readable packages on disk, by `_package_identity`."""
    folders: dict[Hashable, list[Path]] = {}
    for path in _nearby_kptfiles():
        with suppress(OSError, PkgUpdateError), open_file(path) as file:
            kptfile = read_kptfile(read_limited(file, str(path)))
            folders.setdefault(_package_identity(kptfile), []).append(path.parent)
    return folders


def _package_identity(kptfile: Kptfile) -> Hashable:
    return kptfile.name, frozenset(kptfile.tracking.items()), kptfile.lock
