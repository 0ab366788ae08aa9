"""Read a chart's values as the merge will commit them, without uncommitted edits."""

import os
import posixpath
from collections.abc import Set
from contextlib import suppress
from pathlib import Path

from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.trees import differing_paths
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.kptfile.kptfile import INPUTS
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import Tree
from pkgupdate.planning.source_adapters import read_recorded_values
from pkgupdate.util.package_site import package_folder, split_own_file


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


def unrendered_values(state: MergeState) -> dict[str, str]:
    """Map each chart that only one branch rendered to a values file that the other one edited.

    A value that equals the old default changes no manifest, but may differ from the new default.
    """
    charts: dict[str, str] = {}
    if not (sides := state.sides):
        return charts
    for updated, other in ((sides.upstream, sides.local), (sides.local, sides.upstream)):
        only_updated = differing_paths(state.base, updated) - differing_paths(state.base, other)
        changed_since = differing_paths(updated, state.index)
        for site, name in filter(None, map(split_own_file, sorted(only_updated - changed_since))):
            if name != BASE_FILE:
                continue
            packages = updated.subtree(site.address), state.index.subtree(site.address)
            for file in _values_files_of_same_render(*packages):
                path = posixpath.normpath(posixpath.join(site.folder, file))
                former_folder = state.former_folders.get(site.address, site.folder)
                former_path = posixpath.normpath(posixpath.join(former_folder, file))
                rendered = updated.entries.get(path) or updated.entries.get(former_path)
                # A file that only moved together with the package is no edit.
                if path in changed_since and rendered != state.index.entries.get(path):
                    charts[site.address] = path
    return charts


def _values_files_of_same_render(branch: Tree, result: Tree) -> list[str]:
    """Return a branch's values files, unless the result has been rendered from other inputs."""
    from pkgupdate.sources.helm import recorded_values_files

    with suppress(PkgUpdateError):  # a broken Kptfile has a finding of its own
        before, after = find_kptfile(branch), find_kptfile(result)
        if before and after and before.tracking.get(INPUTS) == after.tracking.get(INPUTS):
            return recorded_values_files(before.tracking)
    return []
