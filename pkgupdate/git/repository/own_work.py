"""Keep uncommitted work that Git is not merging out of a merge.

Git starts a merge only if the files that it changes have no uncommitted edits. So an unstaged edit
of such a file was made since, and is part of the resolution. Any other may be older than the merge:
staging it would commit it, or let `git merge --abort` destroy it.
"""

import os
from collections.abc import Iterable, Set
from pathlib import Path

from pkgupdate.advice import command, shell_line
from pkgupdate.errors import PackageError
from pkgupdate.git.repository.decrypted_files import require_not_decrypted
from pkgupdate.git.repository.git_state import index_stages
from pkgupdate.git.repository.merge_commits import MergeCommits, Operation
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.replay_check import GitResult
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names

_SAFE_TO_ABORT = {
    Operation.MERGE: "git reset --merge",  # as `git merge --abort`, but also after `--squash`
    Operation.CHERRY_PICK: "git cherry-pick --abort",
    Operation.REVERT: "git revert --abort",
}
"""Commands that keep unstaged edits. `git rebase --abort` does not."""
_MOVE_AWAY = "save them elsewhere, and take them out of the work tree"


def unstaged_paths(git: Git) -> set[str]:
    """Return the tracked files that differ from the index, or are unmerged."""
    options = ("--name-only", "--no-renames", "--ignore-submodules", "-z")
    return set(git.run_checked("diff", *options).output_names)


def unstaged_among(git: Git, paths: Iterable[str]) -> set[str]:
    """Return those of the files that have no conflict, and whose content the index lacks."""
    paths = set(paths)
    tracked = git.run_checked("ls-files", "-z").output_names
    on_disk = {path for path in paths if os.path.lexists(Path(git.directory or "", path))}
    unstaged = (paths & unstaged_paths(git)) | on_disk.difference(tracked)
    return unstaged - index_stages(git, "--unmerged").keys()


def require_no_own_work(git: Git, commits: MergeCommits, unstaged: Set[str]) -> None:
    """Verify that Git is merging these files.

    Raises PackageError `uncommitted-work` or `secret-in-commit`.
    """
    require_not_decrypted(git, unstaged)
    merged: set[str] = set()
    if unstaged and not commits.is_committed:
        result = GitResult.in_progress(git)
        merged = {*result.changes, *result.conflicts}
    if own := unstaged - merged:
        raise uncommitted_work_error(git, own, _how_to_set_aside(commits))


def uncommitted_work_error(git: Git, files: Set[str], remedy: str = _MOVE_AWAY) -> PackageError:
    """Name the files whose changes are in the way. remedy: how to keep them out of the merge."""
    paths = [Path(os.path.relpath(Path(git.directory or "", path))) for path in sorted(files)]
    names = abbreviate_names([printable(str(path)) for path in paths])
    if secret := _files_with_secrets(git, files):
        from pkgupdate.planning.private.messages import protect_uncommitted

        hint = (
            f"do not stage or stash these changes. {protect_uncommitted(secret)}. "
            f"Then run `{command('resolve')}`"
        )
    else:
        add = shell_line("git", "add", "--", *paths)
        hint = f"if they belong to the merge: {add} && {command('resolve')}\notherwise, {remedy}"
    return PackageError(
        "uncommitted-work",
        "the merge cannot be finished without files that have your uncommitted changes",
        why=f"Git is not merging your changes to {names}",
        hint=hint,
    )


def _files_with_secrets(git: Git, files: Set[str]) -> list[str]:
    """An earlier update may have held these back."""
    from pkgupdate.planning.private.uncommitted import files_with_secrets, find_in_packages

    return find_in_packages(Path(git.directory or ""), files, files_with_secrets)


def _how_to_set_aside(commits: MergeCommits) -> str:
    if commits.is_committed:
        return f"run `git stash`, then `{command('resolve')}`; commit, and run `git stash pop`"
    if abort := _SAFE_TO_ABORT.get(commits.operation):
        return f"run `{abort}`, which keeps them; commit or stash them, and start again"
    return _MOVE_AWAY
