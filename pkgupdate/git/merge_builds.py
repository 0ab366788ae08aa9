"""Build the kustomizations that a Git merge affects, before and after it."""

from __future__ import annotations

from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.builds.gitops_search import Users, with_gitops_users
from pkgupdate.builds.usage import (
    Reader,
    RepositoryFile,
    disk_reader,
    kustomizations_using_package,
    reader_with_tree,
)
from pkgupdate.git.merge_state import GitTree, MergeState
from pkgupdate.git.process import Git
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import FileKind, blob_id
from pkgupdate.settings.config import Config
from pkgupdate.util.package_site import site_among

if TYPE_CHECKING:
    from pkgupdate.builds.check import BuildReport


def check_merged_builds(
    root: Path, state: MergeState, package: str, config: Config, known: list[MergeWarning]
) -> BuildReport | None:
    """Compare the builds of HEAD and of the index. Return None if nothing uses the package."""
    disk = disk_reader(root)
    entries = {**state.ours.entries, **state.index.entries}
    site = site_among(package, entries)
    owner = Ownership.of(find_kptfile(state.index.subtree(package)), site)
    package = site.folder

    def make_reader(tree: GitTree) -> Reader:
        """Prefer the work tree, since every blob costs a process. Only it has ignored files."""

        @cache
        def read_merged_file(path: str) -> RepositoryFile | None:
            entry, file = tree.entries.get(path), disk(path)
            if entry is None or entry.kind is FileKind.SUBMODULE:
                return None if path in entries else file
            if file and blob_id(file.content, len(entry.oid)) == entry.oid:
                return file
            content = Git(root).read_blobs([entry.oid])[entry.oid]
            return RepositoryFile(content, entry.kind is FileKind.LINK)

        return read_merged_file

    before, after = make_reader(state.ours), make_reader(state.index)
    paths = (
        p for p, entry in entries.items() if is_kustomization(p) or entry.kind is FileKind.LINK
    )
    users = Users(kustomizations_using_package(package, paths, (before, after)), before, after)
    users = with_gitops_users(
        users, owner, entries, lambda *arguments: Git(root).run(*arguments).stdout
    )
    files = state.ours.subtree(package)
    merged = state.index.subtree(package).entries
    changed = [path for path, entry in merged.items() if files.entries.get(path) != entry]
    if not users.need_checking(package, changed, known):
        return None
    from pkgupdate.builds.check import RepositoryUpdate, check_builds

    original = reader_with_tree(users.before, package, state.base.subtree(package))
    # The merge may also have changed the files beside an adopted one, and so their builds.
    owner = owner.including(map(site.stored_name, changed))
    update = RepositoryUpdate(owner, original, users.before, users.after, files, changed)
    return check_builds(
        update,
        users,
        config.policy(),
        known,
        is_enabled=config["build"],
        builds_all=config["build_all"],
    )
