"""Merge a package that both branches updated, as if one update had followed the other.

    base 1.0 ─┬─▶ 1.1 and edits        base at 1.1 ─┬─▶ the same: only its edits are changes
              └─▶ 1.2 and edits                     └─▶ the same: 1.1 → 1.2, and its edits

With the base on the right, upstream's values never collide with each other.

Suppose that the base has an edit which one update overwrote, and the other kept. If the new base
has one branch's decision, the other's looks like a change, and wins unseen. So each reading gets
the base against which its own branch wins, and the user is asked where the readings differ.
"""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from pkgupdate.document.values import Value
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.driver.locked_versions import (
    both_branches_updated,
    changes_between_versions,
    decided_as,
    locked_commit,
    with_lock_of,
)
from pkgupdate.git.resolve.leftovers import leftover_changes, require_versions
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import Kptfile, git_section_fields
from pkgupdate.kptfile.lock import (
    side_with_newer_lock,
)
from pkgupdate.merge.policy import OnConflict
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Winner
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import is_lfs_pointer
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import FileState, Tree, read_file_state
from pkgupdate.planning.private.filters import is_ciphertext_file
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.trees import changed_paths, changed_tree
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.secrets.locked import is_locked


class UnsettledLock(Exception):
    """Neither lock is the later one, so the user has to choose."""


class BaseChanges(NamedTuple):
    """Three ways to update the merge base. They differ if the updates decided differently.

    common: keeps each edit that either update kept.
    for_theirs, for_ours: that side's decisions win against this base.
    """

    common: dict[str, FileState | None]
    for_theirs: dict[str, FileState | None]
    for_ours: dict[str, FileState | None]


@dataclass(frozen=True, slots=True)
class TwoUpdates:
    """The package at the merge base, on the branch whose lock lost, and on the other one.

    versions: the upstream files that each of them locks. kptfile: that of the winner.
    winner: its side in Git's merge, where `local` is ours.
    """

    package: LocalPackage
    packages: Sides[Tree]
    versions: Sides[Tree]
    kptfile: Kptfile
    winner: Winner

    def changes_to_base(self) -> BaseChanges:
        """Return the files that update the merge base to the version that lost."""
        base, loser, winner = self.packages
        package, (old, new, _) = self.package.with_files(base), self.versions
        with_edits, without_edits = (
            changed_tree(base, changes_between_versions(package, old, new, on_conflict))
            for on_conflict in (OnConflict.LOCAL, OnConflict.UPSTREAM)
        )
        # Decide each collision of that update as its branch did, so that it is no new edit.
        as_loser = decided_as(loser, default=with_edits, other=without_edits)
        common = decided_as(winner, default=as_loser, other=with_edits)
        as_winner = decided_as(winner, default=common, other=without_edits)

        def changes_to(target: Tree) -> dict[str, FileState | None]:
            files = {path: read_file_state(target, path) for path in changed_paths(base, target)}
            return files | with_lock_of(target, loser)

        by_side = (as_loser, as_winner) if self.winner == "upstream" else (as_winner, as_loser)
        return BaseChanges(changes_to(common), *map(changes_to, by_side))

    def changes_to_lock(self, files: Tree) -> dict[str, FileState | None]:
        """Return the Kptfile and the stored base of a result, with the lock that won."""
        changes = with_lock_of(files, self.packages.local)
        refs = [_followed_ref(tree) for tree in (files, *self.packages)]
        is_edited_by_hand = refs[0] not in refs[1:]
        if is_edited_by_hand and locked_commit(find_kptfile(files)) == locked_commit(self.kptfile):
            changes.pop(KPTFILE, None)
        return changes

    def outdated_unread_files(self, readings: Sequence[Tree]) -> dict[str, str]:
        """Return the files that stay at the losing version, and why no merge can read each."""
        _, loser, winner = self.packages
        _, losing, winning = self.versions
        outdated = {}
        for name in sorted({*changed_paths(losing, winning)} & {*changed_paths(loser, winner)}):
            own = read_file_state(loser, name)
            is_kept = all(read_file_state(reading, name) == own for reading in readings)
            if not (own and is_kept):
                continue
            if is_locked(name, own.content) or is_ciphertext_file(own.content):
                outdated[name] = "is encrypted"
            elif is_lfs_pointer(own.content):
                outdated[name] = "is in Git LFS"
        return outdated

    def leftover_changes(self, files: Tree) -> list[FileChange]:
        """Return the changes that remove the losing version's values from a result."""
        if find_kptfile(files) is None:
            return []
        return leftover_changes(self.package, files, self.versions, self.packages.local)


def find_two_updates(
    root: Path, packages: Sides[Tree], readings: Sequence[Tree]
) -> TwoUpdates | None:
    """Return the updates of a package, if both branches have one. This may fetch.

    readings: the result so far. If it has one side's lock, that lock wins.
    Raises UnsettledLock and UncheckedMerge.
    """
    base, theirs, ours = kptfiles = packages.map(find_kptfile)
    if not (base and theirs and ours):
        return None
    if not (both_branches_updated(kptfiles) or took_same_update(packages)):
        return None
    locks = {locked_commit(find_kptfile(tree)) for tree in readings}
    sides: dict[str | None, Winner] = {
        locked_commit(theirs): "upstream",
        locked_commit(ours): "local",
    }
    if locks.isdisjoint(sides):  # the package was updated again, or removed
        return None
    documents = Sides(base.document, theirs.document, ours.document)
    is_settled = len(locks) == 1
    winner = sides[locks.pop()] if is_settled else side_with_newer_lock(documents, _is_ancestor)
    if winner is None:
        raise UnsettledLock
    if winner == "upstream":
        packages = Sides(packages.original, packages.local, packages.upstream)
    kptfile = theirs if winner == "upstream" else ours
    versions = require_versions(packages, readings)
    return TwoUpdates(LocalPackage(root), packages, versions, kptfile, winner)


def took_same_update(packages: Sides[Tree]) -> bool:
    """Return whether both branches updated to one version, and their files differ.

    If one of them rejected a change, Git sees only that the other made it, and takes it.
    """
    old, theirs, ours = (locked_commit(find_kptfile(package)) for package in packages)
    if old is None or theirs != ours or ours in (old, None):
        return False
    return bool(changed_paths(packages.upstream, packages.local))


def _is_ancestor(repo: str, older: str, newer: str) -> bool:
    with suppress(PkgUpdateError), Repositories(RunOptions.load()) as repositories:
        upstream = repositories.open(repo)
        upstream.cache_history([older, newer])
        return upstream.descends_from(newer, older)
    return False


def _followed_ref(files: Tree) -> Value | None:
    kptfile = find_kptfile(files)
    return git_section_fields(kptfile.document.data, "upstream").get("ref") if kptfile else None
