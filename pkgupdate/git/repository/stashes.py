"""Find the stash that Git applied. It names none, so each candidate must explain the result."""

from collections.abc import Iterator

from pkgupdate.errors import PackageError
from pkgupdate.git.repository.git_state import (
    BlobChange,
    changed_blobs,
    conflict_stages,
    uncommitted_result,
)
from pkgupdate.git.repository.process import Git

_STASHES_SEARCHED = 20
_SEARCH_SECONDS = 20


def conflicted_stash(git: Git) -> str | None:
    """Return the stash whose files are in a conflict. Git keeps it in the list."""
    conflicts = {
        BlobChange(stages.get(1, ""), stages.get(3, "")) for stages in conflict_stages(git).values()
    }
    if not conflicts:
        return None
    for stash in git.run("rev-list", "--walk-reflogs", "refs/stash", "--").text.split():
        if not conflicts.isdisjoint(changed_blobs(git, f"{stash}^", stash).values()):
            return stash
    return None


def cleanly_applied_stash(git: Git) -> str | None:
    """Return the stash that was applied without a conflict since the last commit.

    Git records only the result. `stash pop` also drops the stash, so all commits are searched.
    """
    if not (result := uncommitted_result(git)):
        return None
    applied = changed_blobs(git, "HEAD", result)
    for stash in _latest_stashes(git):
        stashed = changed_blobs(git, f"{stash}^", stash)
        changed_since = changed_blobs(git, f"{stash}^", "HEAD")
        uncontested = {path: stashed[path] for path in stashed.keys() - changed_since.keys()}
        if stashed.keys() & applied.keys() and uncontested.items() <= applied.items():
            return stash
    return None


def _latest_stashes(git: Git) -> Iterator[str]:
    listing = ("--batch-all-objects", "--unordered", "--batch-check=%(objectname) %(objecttype)")
    try:
        objects = git.run("cat-file", *listing, seconds=_SEARCH_SECONDS).stdout.split(b"\n")
    except PackageError:  # a huge repository must still be able to commit
        return
    commits = b"\n".join(line.split()[0] for line in objects if line.endswith(b" commit"))
    stashes = ("--merges", "--grep=^On .*: ", "--grep=^WIP on ", f"-{_STASHES_SEARCHED}")
    yield from git.run("rev-list", *stashes, "--no-walk", "--stdin", stdin=commits).text.split()
