"""Confirm what Git merged, by replaying the part of the merge that needs no file's content.

Git's state names commits, but neither the base nor the strategy. A file that only one side changed
shows both:

    command                     a file that only theirs changed since the presumed base
    merge                       has their version
    merge -s ours               has our version, so the sides are not confirmed
    cherry-pick -m 2            has their version only if the second parent is taken as the base
"""

from collections.abc import Mapping, Set
from posixpath import basename
from typing import NamedTuple

from pkgupdate.git.repository.git_state import (
    BlobChange,
    changed_blobs,
    conflict_stages,
    resolve_ref,
)
from pkgupdate.git.repository.process import Git


class GitResult(NamedTuple):
    """What Git did to `ours`.

    is_recorded: `changes` are Git's own. Otherwise they are the index's, which a user may edit.
    """

    ours: str
    changes: Mapping[str, BlobChange]
    conflicts: Set[str] = frozenset()
    is_recorded: bool = True

    @classmethod
    def in_progress(cls, git: Git) -> GitResult:
        """Read the result of the merge that is about to be committed."""
        recorded = resolve_ref(git, "AUTO_MERGE")
        changes = changed_blobs(git, "HEAD", recorded)
        return cls("HEAD", changes, conflict_stages(git).keys(), bool(recorded))

    def has_changes_of(
        self, git: Git, base: str, theirs: str, *, except_for: Set[str] = frozenset()
    ) -> bool:
        """Return whether the result has each change that only their side made."""
        if not base:  # a root commit
            return True
        changed_by_us = changed_blobs(git, base, self.ours)
        names = set(map(basename, self.changes))
        for path, change in changed_blobs(git, base, theirs).items():
            if path in changed_by_us or path in self.conflicts or path in except_for:
                continue
            # Git gives a renamed file our edits, and moves a new one into a folder that we moved.
            is_added = not change.old and basename(path) in names
            if not (is_added or self.changes.get(path) == change):
                return False
        return True

    def has_only_changes_of(self, git: Git, base: str, theirs: str) -> bool:
        """Return whether their side accounts for all that the result has changed, and no more."""
        their_changes = changed_blobs(git, base, theirs)
        is_explained = self.changes.keys() <= their_changes.keys()
        return is_explained and self.has_changes_of(git, base, theirs)
