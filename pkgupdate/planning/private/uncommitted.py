"""Find the uncommitted files that nobody should be advised to commit or stash."""

import os
from collections.abc import Callable, Collection, Iterable, Sequence
from contextlib import suppress
from pathlib import Path

from pkgupdate.errors import PkgUpdateError
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.local_masks import stored_snapshot
from pkgupdate.planning.private.inputs import PrivateInputs, Work
from pkgupdate.planning.private.staging import StagingDecision
from pkgupdate.planning.private.storage import WorkTree
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.trees import fetched_trees
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.secrets.printable import printable
from pkgupdate.util.package_site import is_package


def files_with_secrets(checkout: Checkout, uncommitted: Collection[str]) -> list[str]:
    """Return those of the files that an earlier command held back, or would."""
    files = checkout.files
    work = Work(files, (), snapshot=stored_snapshot(files), repeat=lambda *_: (), added=uncommitted)

    def held_back(work: Work) -> list[str]:
        left_out = StagingDecision(WorkTree(checkout), work).staging.left_out
        return [name for name in left_out if name in uncommitted]

    names = held_back(work)
    # An uncommitted update may have brought upstream's new placeholder for a password.
    if names and not work.snapshot and (public := _files_of_locked_version(files, names)):
        return held_back(work._replace(earlier=public))
    return names


def _files_of_locked_version(files: Tree, names: Iterable[str]) -> list[bytes]:
    """Return upstream's version of some files, as far as the cache has it."""
    with suppress(PkgUpdateError):
        kptfile = find_kptfile(files)
        locks = [kptfile.lock] if kptfile and kptfile.lock else []
        with Repositories(RunOptions.load()._replace(offline=True)) as repositories:
            for tree in fetched_trees(repositories, locks).values():
                return [tree.read(name) for name in names if name in tree.entries]
    return []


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
