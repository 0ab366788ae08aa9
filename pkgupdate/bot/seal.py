"""Recognize our own commits by their trailers.

    Pkgupdate-Package: apps/shop       the package's directory in its repository
    Pkgupdate-Base: main               the target branch
    Pkgupdate-Version: v1.1.0          the target version
    Pkgupdate-Plan: 1f0c…              a hash of the update's inputs; in a job, of its changes
    Pkgupdate-Seal: 93ab…              a hash of the rest of the commit: tree, parents, authors

Amending, rebasing or adding a commit breaks the seal. Only sealed branches are ever replaced or
deleted, regardless of their names and of who committed them.
"""

import hashlib
import json
import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from typing import Final, NamedTuple, Protocol

from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.repository.host_markup import acts_on_host
from pkgupdate.upstream.gateway import GitFailure
from pkgupdate.util.regex import regex

PURPOSE: Final = (
    r"Pkgupdate-Package: (?P<package>.*)\nPkgupdate-Base: (?P<base>.*)\n"
    r"Pkgupdate-Version: (?P<version>.*)\n"
)
_TRAILERS = regex(
    rf"{PURPOSE}Pkgupdate-Plan: (?P<plan>[0-9a-f]+)\n"
    r"(?P<last>Pkgupdate-Seal: (?P<seal>[0-9a-f]+)\n)\Z"
)
_SIGNATURE = regex(r"\ngpgsig(?:-sha256)? .*(?:\n .*)*")
_PARENT = regex(r"^parent (\w+)$", re.MULTILINE)
_MARKUP = regex(r'[#!@:\[\\"]|-(?=\d)')
_HASH_LENGTH: Final = 20


class Commits(Protocol):
    """A job's checkout, or a fleet's cache of a repository."""

    def read_commit_message(self, commit: str) -> tuple[str, str]:
        """Return a commit's raw headers and its message."""

    def merge_base(self, one: str, other: str) -> str:
        """Return the best common ancestor, after fetching history; empty if there is none."""

    def fetch_trees(self, commits: Iterable[str]) -> None:
        """Make the trees of commits readable."""

    def run_query(self, *args: str) -> str:
        """Return the output of a Git command. Paths are literal."""


class RequestPurpose(NamedTuple):
    """An update's package directory (`.` for the root), target branch and version."""

    package: str = ""
    base: str = ""
    version: str = ""

    @classmethod
    def from_trailers(cls, values: Iterable[str]) -> RequestPurpose:
        """Read the values that match `PURPOSE`."""
        return cls(*map(_unescaped, values))


class Seal(NamedTuple):
    """The trailers of a commit. is_intact: nothing has changed the commit since we made it."""

    purpose: RequestPurpose
    plan: str
    is_intact: bool


def with_trailers(message: str, purpose: RequestPurpose, plan: str) -> str:
    """Append all trailers except the seal to a message."""
    # Trailers must form one paragraph, including an existing Change-Id.
    text = f"{message.rstrip()}\n"
    if not re.search(r"\n\n(?:[\w-]+: .*\n)+\Z", text):
        text += "\n"
    values = purpose._asdict().items()
    about = "".join(f"Pkgupdate-{name.title()}: {_escaped(value)}\n" for name, value in values)
    return f"{text}{about}Pkgupdate-Plan: {plan}\n"


def _escaped(value: str) -> str:
    """Write a value such as `fixes #1`, on which a host would act, as an escaped JSON string."""
    if not acts_on_host(value):
        return value
    return '"' + _MARKUP.sub(lambda mark: f"\\u{ord(mark[0]):04x}", value) + '"'


def _unescaped(text: str) -> str:
    """Earlier releases wrote every value as it is, so only our own escaping is undone."""
    with suppress(ValueError):
        if isinstance(value := json.loads(text), str) and _escaped(value) == text:
            return value
    return text


def with_seal(headers: str, message: str) -> str:
    """Append the seal to a message, for a commit that will have these headers."""
    return f"{message}Pkgupdate-Seal: {_checksum(headers, message)}\n"


def read_seal(headers: str, message: str) -> Seal | None:
    """Return a commit's trailers; None if it has none."""
    trailers = _TRAILERS.search(message)
    if trailers is None:
        return None
    purpose = RequestPurpose.from_trailers(trailers.group("package", "base", "version"))
    checksum = _checksum(headers, message[: trailers.start("last")])
    return Seal(purpose, trailers["plan"], checksum == trailers["seal"])


def _checksum(headers: str, message: str) -> str:
    # A signature covers the seal, so the seal cannot cover the signature.
    return _hash(f"{_SIGNATURE.sub('', headers)}\n\n{message}")


def _hash(text: str) -> str:
    return hashlib.sha256(text.encode("utf-8", "surrogateescape")).hexdigest()[:_HASH_LENGTH]


def before_branch_updates(commits: Commits, tip: str, target: str) -> str:
    """Skip the merges that a host's "Update branch" made, which add nothing of their own."""
    while True:
        match _PARENT.findall(commits.read_commit_message(tip)[0]):
            case [own, merged] if _only_merges_target(commits, tip, own, merged, target):
                tip = own
            case _:
                return tip


def _only_merges_target(commits: Commits, merge: str, own: str, merged: str, target: str) -> bool:
    if commits.merge_base(merged, target) != merged:
        return False
    if makes_same_changes(commits, own, merge, merged):
        return True
    # Both sides changed one file, so only repeating the merge shows whether someone edited it.
    try:
        tree = commits.run_query("merge-tree", "--write-tree", own, merged)
    except PkgUpdateError, GitFailure:  # a conflict, files that are not cached, or Git < 2.38
        return False
    return commits.read_commit_message(merge)[0].startswith(f"tree {tree.strip()}\n")


def makes_same_changes(
    commits: Commits, pushed: str, wanted: str, target: str, paths: Sequence[str] = ()
) -> bool:
    """Return whether a branch does to an older base what `wanted` does to the target branch.

    Such a branch need not be pushed again, which would reset its approvals and checks.
    paths: must also be unchanged since that base.
    """
    base = commits.merge_base(target, pushed)
    if not base:
        return False
    commits.fetch_trees([base, pushed, wanted, target])
    if paths and _changes(commits, base, target, paths):
        return False
    return _changes(commits, base, pushed) == _changes(commits, target, wanted)


def blob_changes_id(commits: Commits, old: str, new: str) -> str:
    """Return the `Pkgupdate-Plan` of jobs up to 0.14, a hash of the changed files' blob ids."""
    return _hash(_changes(commits, old, new))


def _changes(commits: Commits, old: str, new: str, paths: Sequence[str] = ()) -> str:
    paths = ("--", *paths) if paths and all(paths) else ()  # the root has an empty path
    return commits.run_query("diff-tree", "-r", "-z", "--no-renames", old, new, *paths)
