"""Find the uncommitted files that nobody should be advised to commit or stash."""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Iterable, Sequence
from pathlib import Path

from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.local_masks import stored_snapshot
from pkgupdate.planning.private.inputs import PrivateInputs, Work
from pkgupdate.planning.private.staging import StagingDecision
from pkgupdate.planning.private.storage import WorkTree
from pkgupdate.secrets.printable import printable
from pkgupdate.util.package_site import is_package


def files_with_secrets(checkout: Checkout, uncommitted: Collection[str]) -> list[str]:
    """Return those of the files that an earlier command held back, or would."""
    files = checkout.files
    work = Work(files, (), snapshot=stored_snapshot(files), repeat=lambda *_: (), added=uncommitted)
    left_out = StagingDecision(WorkTree(checkout), work).staging.left_out
    return [name for name in left_out if name in uncommitted]


def files_with_copied_secrets(
    checkout: Checkout, uncommitted: Collection[str], stored: Sequence[bytes] = ()
) -> list[str]:
    """Return those of the files whose edits repeat a different file's secret, as after a render.

    stored: further files whose values do not count as secrets.
    """
    files = checkout.files
    work = Work(files, (), snapshot=stored_snapshot(files), added=uncommitted, earlier=stored)
    inputs = PrivateInputs(WorkTree(checkout), work)
    return [
        name
        for name, privacy in inputs.files.items()
        if name in uncommitted and privacy.is_meant_for_git
        if any(text.is_secret and name not in text.sources for text in inputs.texts_of(name))
    ]


def find_in_packages(
    top: Path, paths: Iterable[str], find: Callable[[Checkout, Collection[str]], list[str]]
) -> list[str]:
    """Ask each package around some paths of a work tree, and name its answers for the user."""
    paths = paths_in_packages(top, paths, find)
    return [printable(os.path.relpath(top.resolve() / path)) for path in paths]


def paths_in_packages(
    top: Path, paths: Iterable[str], find: Callable[[Checkout, Collection[str]], list[str]]
) -> list[str]:
    """Like `find_in_packages`, but return paths from the top of the work tree."""
    top = top.resolve()
    names: dict[Path, list[str]] = {}
    for path in sorted(paths):
        file = top / path
        folders = (folder for folder in file.parents if folder.is_relative_to(top))
        for package in filter(is_package, folders):
            names.setdefault(package, []).append(file.relative_to(package).as_posix())
    files: set[Path] = set()
    for package, in_package in names.items():
        files.update(package / name for name in find(Checkout(package), in_package))
    return [file.relative_to(top).as_posix() for file in sorted(files)]
