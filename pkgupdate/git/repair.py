"""Detect and repair a package whose files, lock and stored base disagree after a Git merge."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from shlex import quote

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.findings import Code, PackageProblem
from pkgupdate.git.leftovers import (
    locked_commit,
    locked_upstream_trees,
    merge_versions,
    mixed_upstream_tree,
)
from pkgupdate.git.merge_search import MergeSearch, UncheckedMerge
from pkgupdate.git.merge_state import commits_being_merged
from pkgupdate.git.process import Git
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import DiskTree, FileKind, FileState, Tree, read_file_state
from pkgupdate.planning.policy.policy_guard import keep_local_policy
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.tracking.tracked_resources import TrackedResources
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.config import load_config
from pkgupdate.util.package_site import package_path
from pkgupdate.util.repository import find_repository, site_in_repository


def repair_command(package: str) -> str:
    """Return the command that repairs a package."""
    return f"pkgupdate check --fix {quote(printable(package) or '.')}"


def find_stale_version_files(
    root: Path, shown_as: str, staged: Tree | None = None
) -> Iterator[PackageProblem]:
    """Report the files that keep changes of a version that the lock does not record.

    Their paths are relative to the package. shown_as: its name in the hint.
    staged: a hook's files, which replace the work tree. A hook fetches nothing.
    Raises UncheckedMerge.
    """
    for change in _leftover_file_changes(root, staged):
        yield PackageProblem(
            Code.LEFTOVER,
            change.path,
            0,
            "two branches updated the package, and this file does not match the locked version",
            f"run: {repair_command(shown_as)}",
        )


def repair_package(root: Path) -> list[str]:
    """Restore the base that the Kptfile locks, remove leftovers, and return notes for the user."""
    from pkgupdate.journal.journal import apply_changes
    from pkgupdate.planning.plan import lock_and_recover

    changes = _restore_stored_base(root)
    with suppress(UncheckedMerge):  # the check that follows reports it
        changes += _leftover_file_changes(root)
    if not changes:
        return []
    with lock_and_recover(root):
        apply_changes(root, changes)
    notes = [f"repaired: {printable(os.path.relpath(package_path(root, c.path)))}" for c in changes]
    if (kptfile := find_kptfile(DiskTree(root))) and kptfile.source_type == "helm":
        package = quote(printable(os.path.relpath(root)))
        notes.append(f"next: pkgupdate update {package} --allow-dirty   # with the merged values")
    return notes


def _leftover_file_changes(root: Path, staged: Tree | None = None) -> list[FileChange]:
    package = LocalPackage(root)
    checkout = package.checkout
    local = staged or DiskTree(root)
    kptfile = find_kptfile(local)
    if not (kptfile and (lock := locked_commit(kptfile)) and (found := find_repository(root))):
        return []
    search = MergeSearch(Git(found[0]), package.site, lock)
    if not (packages := search.merged_updates(in_history=staged is None)):
        return []
    if not (versions := locked_upstream_trees(packages, [local, *packages], offline=bool(staged))):
        missing = "not cached" if staged and not kptfile.stores_base else "unavailable"
        raise UncheckedMerge(f"two branches updated the package, and one version is {missing}")
    # The dropped version wins, because a conflict that was resolved its way is a leftover too.
    if not (mixed := mixed_upstream_tree(*versions, OnConflict.UPSTREAM)):
        return []
    locked = versions.local
    tracked = TrackedResources(package.with_files(staged or checkout.files), mixed, locked)
    sides = tracked.sides()
    policy = Policy()
    with suppress(PkgUpdateError):  # a half-merged policy file has a finding of its own
        policy = load_config(root).policy()
    sides = sides if staged else checkout.sides_in_stored_form("", sides)
    merge = merge_versions(sides, policy, OnConflict.LOCAL)
    changes = tracked.view.changes_in_folder(
        keep_local_policy(merge, local, has_policy=True).changes
    )
    if kptfile.stores_base:
        from pkgupdate.sources.masking import find_placeholders

        changes = [c for c in changes if not (c.after and find_placeholders({c.path: c.after}))]
    return changes if staged else checkout.to_work_tree_form(changes)


def _restore_stored_base(root: Path) -> list[FileChange]:
    """Return the change that replaces a damaged base by the committed one that the lock names."""
    from pkgupdate.sources.base_file import parse_base

    local = DiskTree(root)
    kptfile, found = find_kptfile(local), find_repository(root)
    if not (kptfile and kptfile.stores_base and found):
        return []

    def matches_lock(content: bytes) -> bool:
        with suppress(PkgUpdateError):
            return parse_base(decode_lenient(content)).content_hash == locked_commit(kptfile)
        return False

    before = read_file_state(local, BASE_FILE)
    if before and matches_lock(before.content):
        return []
    git, path = Git(found[0]), site_in_repository(root).path(BASE_FILE)
    heads = [side for side in commits_being_merged(git) or ["HEAD"] if side]
    listing = git.run("--literal-pathspecs", "rev-list", "--full-history", *heads, "--", path)
    for commit in listing.text.split():
        if matches_lock(content := git.run("cat-file", "blob", f"{commit}:{path}").stdout):
            return [FileChange(BASE_FILE, before, FileState.whole(FileKind.FILE, content))]
    return []
