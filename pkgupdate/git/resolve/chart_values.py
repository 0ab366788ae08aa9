"""Read a chart's values as the merge will commit them, without uncommitted edits."""

from __future__ import annotations

import os
from collections.abc import Set
from pathlib import Path

from pkgupdate.git.repository.process import Git
from pkgupdate.planning.source_adapters import read_recorded_values
from pkgupdate.util.package_site import package_folder


class ValuesInConflict(Exception):
    """A values file has an open conflict. The argument is its path in the repository."""


def read_merged_values(git: Git, root: Path, open_paths: Set[str], name: str) -> bytes:
    """Read a values file of the package at `root`. Raises PackageError `unreadable`.

    An untracked file, and one whose conflict was resolved but not staged, is read from the disk.
    """
    folder = package_folder(root)
    path = os.path.relpath((folder / name).resolve(), Path(git.directory or "").resolve())
    if path in open_paths:
        raise ValuesInConflict(path)
    staged = git.run("cat-file", "--filters", f":0:{path}")
    return read_recorded_values(folder, name) if staged.status else staged.stdout
