"""Compare a file of the work tree with the versions that Git stores, through its filters.

A filter such as git-crypt stores ciphertext and checks out plain text. Versions are compared as
they are checked out, because some filters encrypt the same text differently each time.
"""

import os
from collections.abc import Iterable
from pathlib import Path

from pkgupdate.git.repository.process import Git

_NO_FILTER = ("unspecified", "unset", "set")


def has_filter(git: Git, path: str) -> bool:
    """Return whether `.gitattributes` names a filter for a file."""
    return bool(paths_with_filter(git, [path]))


def paths_with_filter(git: Git, paths: Iterable[str]) -> list[str]:
    """Return those of the files for which `.gitattributes` names a filter."""
    listed = b"".join(os.fsencode(f"{path}\0") for path in paths)
    output = git.run_checked("check-attr", "-z", "--stdin", "filter", stdin=listed).stdout
    fields = os.fsdecode(output).split("\0")
    filters = zip(fields[::3], fields[2::3], strict=False)
    return [path for path, name in filters if name not in _NO_FILTER]


def as_checked_out(git: Git, path: str, name: str) -> bytes | None:
    """Return a blob as Git would write it to `path`; None if it is missing or a filter fails."""
    result = git.run("cat-file", "--filters", f"--path={path}", name)
    return None if result.status else result.stdout


def is_untouched(
    git: Git, path: str, versions: Iterable[str], *, if_unreadable: bool = False
) -> bool:
    """Return whether a file has the content of one of these blobs.

    git: runs at the top of the work tree. if_unreadable: the answer if the filter fails on one.
    """
    versions = list(versions)
    # The file may have been checked out before the filter or the line endings were set up.
    for options in (["--no-filters"], []):
        if git.run("hash-object", *options, "--", path).text in versions:
            return True
    content = Path(git.directory or "", path).read_bytes()
    checked_out = [as_checked_out(git, path, version) for version in versions]
    return content in checked_out or (if_unreadable and None in checked_out)
