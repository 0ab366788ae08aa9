"""Search a repository for the merge, rebase or squash that combined two updates of a package."""

import re
from collections.abc import Iterator
from functools import cached_property, partial
from itertools import chain, pairwise, product
from typing import Final

from pkgupdate.git.driver.locked_versions import both_branches_updated, locked_commit
from pkgupdate.git.repository.git_state import read_reflog
from pkgupdate.git.repository.merge_commits import MergeCommits
from pkgupdate.git.repository.moved_packages import follow_moves
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.trees import tree_of_commit
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import Kptfile
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import MemoryTree, Tree
from pkgupdate.util.package_site import PackageSite
from pkgupdate.util.repository import SQUASHED_COMMIT

MAX_MERGES: Final = 20
"""How many merge commits since the lock last changed are searched for two updates."""
_LOG: Final = ("--literal-pathspecs", "log", "--no-show-signature", "--no-follow")
_REFLOG_SEARCHED: Final = 200
_ADDED_TWICE: Final = (
    "both branches added the package, at different versions, so it may have files of both"
)
_UPDATE: Final = r"Update (?:\S*/)?(\S+) .*\(([0-9a-f]{7}) → ([0-9a-f]{7}), "
"""The line that `update --commit` writes for a package: its name, and the two locks."""


class UncheckedMerge(Exception):
    """Two updates may have been combined, but cannot be compared. The argument says why."""


class MergeSearch:
    """The search for one package. site: relative to the repository; lock: the current one."""

    def __init__(self, git: Git, site: PackageSite, lock: str) -> None:
        self._git, self._site, self._lock = git, site, lock
        self._path = site.path(KPTFILE)

    def merged_updates(
        self, current: MergeCommits | None, *, in_history: bool
    ) -> Sides[Tree] | None:
        """Return the package at the merge base, on the side whose lock lost, and on the other.

        Raises UncheckedMerge.
        """
        merges = []
        if current and current.base and current.has_known_sides:
            merges.append(Sides(current.base, current.theirs[0], current.ours))
        for merge in chain(merges, self._past_merges() if in_history else ()):
            kptfiles = Sides(*self._kptfiles_at_commits(*merge))
            if kptfiles.original is None:  # a branch may have moved the folder
                kptfiles = self._packages_in(merge).map(find_kptfile)
            locks = kptfiles.map(locked_commit)
            both_added_it = kptfiles.original is None and None not in locks[1:]
            if merge in merges and both_added_it and locks.upstream != locks.local:
                raise UncheckedMerge(_ADDED_TWICE)
            if both_branches_updated(kptfiles) and self._lock in locks[1:]:
                base, *sides = self._packages_in(merge)
                return Sides(base, *(sides if locks.local == self._lock else sides[::-1]))
        found = next(self._replayed_updates(), None) if in_history else None
        if in_history and not found and len(self._merge_parents) > MAX_MERGES:
            raise UncheckedMerge(f"only {MAX_MERGES} merges since the last update were searched")
        return found

    def _packages_in(self, merge: Sides[str]) -> Sides[Tree]:
        trees, _ = follow_moves(merge.map(partial(tree_of_commit, self._git)))
        return trees.map(lambda tree: tree.subtree(self._site.address))

    def _past_merges(self) -> Iterator[Sides[str]]:
        """Yield the merge commits since the lock changed, then squashes and rebases."""
        squashes = [
            [parent, head]
            for _, parent, message in self._single_parent_commits
            for head in SQUASHED_COMMIT.findall(message)[:1]
        ]
        for ours, theirs in self._merge_parents[:MAX_MERGES] + squashes:
            if base := self._git.run("merge-base", ours, theirs).text:
                yield Sides(base, theirs, ours)
        yield from _recent_rebases(self._git) if self._commit_that_set_lock else ()

    def _replayed_updates(self) -> Iterator[Sides[Tree]]:
        """Yield the updates whose message shows that they were made from an earlier lock.

        A host's squash, and a rebase in a different clone, keep the message but not the commit.
        """
        for commit, parent, message in self._single_parent_commits:
            [kptfile] = self._kptfiles_at_commits(parent)
            if not kptfile or not (before := locked_commit(kptfile)):
                continue
            names = kptfile.name, self._site.address.rpartition("/")[2]
            steps = {old: new for name, old, new in re.findall(_UPDATE, message) if name in names}
            if before[:7] in (*steps, *steps.values()):
                continue
            for old, new in product(steps.keys() - steps.values(), {*steps.values()} - {*steps}):
                if not (replaced := self._last_commit_changing_lock(old, parent)):
                    continue
                base, ours = (
                    self._package_at_commit(f"{replaced}^"),
                    self._package_at_commit(parent),
                )
                if self._lock.startswith(new):
                    # That commit's files are the mixture, so they say nothing about its branch.
                    files = self._package_at_commit(commit)
                    yield Sides(base, ours, FilteredTree(files, (KPTFILE, BASE_FILE).__contains__))
                elif self._lock == before:  # only the message has the lock that lost
                    text = kptfile.document.text.replace(before, new)
                    yield Sides(base, MemoryTree({KPTFILE: text.encode()}), ours)

    @cached_property
    def _merge_parents(self) -> list[list[str]]:
        options = ("--merges", "--full-history", "--reverse", "--format=%P")
        return [line.split()[:2] for line in self._log_since_lock(self._path, *options)]

    @cached_property
    def _single_parent_commits(self) -> list[list[str]]:
        """The id, parent and message of the package's squashes and updates."""
        options = ("--min-parents=1", "--no-merges", "--encoding=UTF-8", "--format=%H %P %B")
        found = self._log_since_lock(
            self._site.folder or ".", *options, "--grep=→", "--grep=^commit "
        )
        return [entry.split(" ", 2) for entry in found]

    def _log_since_lock(self, path: str, *options: str) -> list[str]:
        """List the commits to a path from the one that set the lock."""
        span = ("HEAD", "--not", f"{self._commit_that_set_lock}^@")
        return (
            self._git.run(*_LOG, "-z", *options, *span, "--", path).output_names
            if self._commit_that_set_lock
            else []
        )

    @cached_property
    def _commit_that_set_lock(self) -> str:
        if commit := self._last_commit_changing_lock(self._lock, "HEAD"):
            return commit
        # A merge may have brought the lock from the folder that the package had before.
        search = ("-1", "--format=%H", f"-S{self._lock}", "HEAD", "--", f"*/{KPTFILE}")
        is_committed = locked_commit(*self._kptfiles_at_commits("HEAD")) == self._lock
        return self._git.run(*_LOG[1:], *search).text if is_committed else ""

    def _last_commit_changing_lock(self, lock: str, head: str) -> str:
        """Return the latest commit that set or replaced a lock; empty if there is none."""
        return self._git.run(*_LOG, "-1", "--format=%H", f"-S{lock}", head, "--", self._path).text

    def _kptfiles_at_commits(self, *commits: str) -> list[Kptfile | None]:
        blobs = self._git.read_blobs(names := [f"{commit}:{self._path}" for commit in commits])
        return [find_kptfile(MemoryTree({KPTFILE: blobs.get(name, b"")})) for name in names]

    def _package_at_commit(self, commit: str) -> Tree:
        return tree_of_commit(self._git, commit).subtree(self._site.address)


def _recent_rebases(git: Git) -> Iterator[Sides[str]]:
    """Yield the recent rebases of this branch as merges. Only the reflog has their old commits."""
    for move, previous in pairwise(read_reflog(git)[:_REFLOG_SEARCHED]):
        onto, theirs = move.commit, previous.commit
        if move.rebase_step != "start" or git.run("merge-base", onto, "HEAD").text != onto:
            continue
        if base := git.run("merge-base", onto, theirs).text:
            yield Sides(base, theirs, onto)
