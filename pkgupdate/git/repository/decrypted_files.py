"""Keep what someone decrypted or rendered during a merge out of the index and Git's objects."""

import os
from collections.abc import Iterable, Set
from functools import partial
from pathlib import Path

from pkgupdate.advice import command
from pkgupdate.errors import PackageError
from pkgupdate.git.repository.filters import is_untouched
from pkgupdate.git.repository.merge_commits import Operation, merge_in_progress
from pkgupdate.git.repository.process import Git
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names

_VERSIONS = (":0", ":2", ":3")
"""The staged file, and both sides of a conflict."""
_STASHED = (":3", "AUTO_MERGE")
"""The stash's side of a conflict, and Git's result, which outlasts the conflict."""


def require_not_decrypted(git: Git, unstaged: Set[str]) -> None:
    """Call this before reading the user's edits into Git. Raises PackageError `secret-in-commit`.

    git: runs at the top of the work tree.
    """
    if decrypted := decrypted_among(git, unstaged):
        raise PackageError(
            "secret-in-commit",
            "finishing the merge would put secrets into Git",
            why=f"Git has {abbreviate_names(decrypted)} encrypted, but would now store plain text",
            hint=f"encrypt the file again, and run `{command('resolve')}`; "
            "if it has no secret, stage it yourself first",
        )
    if copies := _with_copied_secrets(git, unstaged):
        from pkgupdate.planning.private.messages import protect_uncommitted

        raise PackageError(
            "secret-in-commit",
            "finishing the merge would put secrets into Git",
            why=f"your changes to {abbreviate_names(copies)} repeat a secret of a private file",
            hint=f"{protect_uncommitted(copies)}. Then run `{command('resolve')}`. "
            "If the value is no secret, stage the file yourself first",
        )


def _with_copied_secrets(git: Git, paths: Set[str]) -> list[str]:
    if not paths:
        return []
    from pkgupdate.planning.private.uncommitted import files_with_copied_secrets, find_in_packages

    top = Path(git.directory or "")
    copies = find_in_packages(top, paths, files_with_copied_secrets)
    if not copies or _ends_in_commit(git):
        return copies
    # Git's objects have a stashed secret already, and `stage_resolved` keeps it out of the index.
    stashed = git.read_blobs(f"{version}:{path}" for path in paths for version in _STASHED)
    find = partial(files_with_copied_secrets, stored=list(stashed.values()))
    return find_in_packages(top, paths, find)


def stage_resolved(git: Git, paths: Iterable[str]) -> set[str]:
    """End the conflicts of these files, and return those that stay unstaged.

    An applied stash needs no commit, so a file that repeats a secret is uncommitted work again.
    """
    paths, private = set(paths), set[str]()
    if paths and not _ends_in_commit(git):
        from pkgupdate.planning.private.uncommitted import (
            files_with_copied_secrets,
            paths_in_packages,
        )

        private.update(
            paths_in_packages(Path(git.directory or ""), paths, files_with_copied_secrets)
        )
    git.stage(paths - private)
    if private:
        git.run_checked("--literal-pathspecs", "reset", "-q", "--", *sorted(private))
    return private


def _ends_in_commit(git: Git) -> bool:
    commits = merge_in_progress(git)
    return commits is not None and commits.operation is not Operation.STASH


def decrypted_among(git: Git, paths: Set[str]) -> list[str]:
    """Name the files that the index has encrypted, and that `git add` would take in plain text."""
    files = {path: Path(git.directory or "", path) for path in sorted(paths)}
    files = {path: file for path, file in files.items() if file.is_file()}
    if not files:
        return []
    from pkgupdate.planning.checkout import Checkout
    from pkgupdate.planning.private.filters import Filters
    from pkgupdate.planning.private.storage import is_decrypted

    stored = git.read_blobs(f"{version}:{path}" for path in files for version in _VERSIONS)
    checkout = Checkout(Path(git.directory or ""))
    filters, decrypted = Filters(checkout), []
    for path, file in files.items():
        names = [f"{version}:{path}" for version in _VERSIONS]
        content = file.read_bytes()
        if not any(is_decrypted(stored.get(name), content) for name in names):
            continue
        is_protected = bool(filters.protecting({checkout.top / path: content}))
        if not is_protected and not _is_committed_version(git, path):
            decrypted.append(printable(os.path.relpath(file)))
    return decrypted


def _is_committed_version(git: Git, path: str) -> bool:
    """If only one branch encrypted a file, the other's is public. A stash is no such branch."""
    commits = merge_in_progress(git)
    is_stash = commits is not None and commits.operation is Operation.STASH
    versions = [f":2:{path}"] if is_stash else [f":2:{path}", f":3:{path}"]
    return is_untouched(git, path, versions)
