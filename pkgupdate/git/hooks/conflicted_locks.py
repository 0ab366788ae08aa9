"""Warn if two updates met in a merge whose commits Git does not record.

After `git am` or `git cherry-pick --no-commit`, the package cannot be merged again. So a file that
only the losing version has would stay under the other version's lock.
"""

from collections.abc import Mapping
from pathlib import Path
from typing import Final

from pkgupdate.advice import PKG, command
from pkgupdate.git.driver.locked_versions import locked_commit
from pkgupdate.git.hooks.checks import unchecked_merge
from pkgupdate.git.repository.git_state import (
    conflict_stages,
    has_mail_conflicted,
    is_applying_mail,
)
from pkgupdate.git.repository.merge_commits import MergeCommits, Operation
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.git.repository.process import Git
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import MemoryTree
from pkgupdate.util.package_site import site_among

_PROBLEM: Final = (
    "both sides changed the lock, and Git keeps no record of what it merged, "
    "so the package may have files of both versions"
)
_HINT: Final = (
    f"After the commit, run `{command('check', PKG, '--fix')}`, "
    f"and check that `{command('diff', PKG)}` lists only your own edits."
)


def conflicted_lock_warnings(root: Path, commits: MergeCommits) -> list[MergeWarning]:
    """Return a warning for each package whose lock conflicted, unless it is as it was before."""
    git = Git(root)
    if commits.operation is not Operation.UNKNOWN:
        return []
    if is_applying_mail(git) and not has_mail_conflicted(git):
        return []
    state, conflicts = MergeState.read(git, commits), conflict_stages(git)
    warnings = []
    for package in state.touched_packages():
        kptfile = site_among(package, state.index.entries).path(KPTFILE)
        if kptfile in conflicts and _has_two_new_locks(git, conflicts[kptfile]):
            warnings += unchecked_merge(root / package, package, _PROBLEM, hint=_HINT)
    return warnings


def _has_two_new_locks(git: Git, stages: Mapping[int, str]) -> bool:
    blobs = git.read_blobs(stages.values())
    locks = {
        stage: locked_commit(find_kptfile(MemoryTree({KPTFILE: blobs.get(oid, b"")})))
        for stage, oid in stages.items()
    }
    base, ours, theirs = map(locks.get, (1, 2, 3))
    return len({ours, theirs} - {base, None}) == 2
