"""The commits that changed a package, oldest first, with the files that each of them changed."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.errors import PackageError
from pkgupdate.journal.state import find_repository
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.load.sources import path_in
from pkgupdate.printable import clean
from pkgupdate.upstream.cache import CacheDamaged
from pkgupdate.upstream.commits import FORMAT, Commit, commit_of
from pkgupdate.upstream.gateway import Gateway, GitFailure

_NOTHING: Final = "000000"
"""The mode of a file that is not there."""
_LINKED: Final = ("120000", "160000")
"""The modes of links and submodules."""


_FEW: Final = 20
"""So many files are no large step."""
_FIRST_PARENTS: Final = ("--first-parent", "--diff-merges=first-parent", "--no-show-signature")
"""Of merges only what they brought to the branch counts."""


class Blob(NamedTuple):
    """A version of a file. is_file: it is no link and no submodule."""

    oid: str
    is_file: bool = True


class Step(NamedTuple):
    """What one commit did to a package.

    files: what became of each file that it changed, by path; None: it is gone.
    is_oldest: the clone is shallow, and what was before this commit is not known.
    """

    commit: Commit
    files: dict[str, Blob | None]
    is_oldest: bool = False


@contextmanager
def open_history(root: Path) -> Iterator[tuple[Gateway, str]]:
    """Git, and the directory of its repository in which the package at `root` is, `''` for the top.

    Raises PackageError `not-a-repository`, and `history-unreadable` where Git fails in between.
    """
    repository = find_repository(root)
    if repository is None:
        raise PackageError(
            "not-a-repository",
            f"{root} is in no Git repository",
            why="only a history can tell who set a value",
            hint="git init && git add . && git commit",
        )
    top, git_directory = repository
    below = root.resolve().relative_to(top).as_posix()
    try:
        yield Gateway(git_directory), "" if below == "." else below
    except (GitFailure, CacheDamaged) as error:
        raise PackageError(
            "history-unreadable",
            f"git cannot read the history of {root}",
            why=clean(getattr(error, "stderr", "") or str(error)),
            hint="in a partial clone, fetch what is missing: git fetch --refetch --no-filter",
        ) from error


def last_commit(gateway: Gateway, directory: str) -> str:
    """The last commit that changed something in a directory; empty before the first one."""
    which = (*_FIRST_PARENTS, "-1", "--format=%H", "HEAD", "--", directory or ".")
    try:
        return gateway.run("--literal-pathspecs", "log", *which).stdout.decode().strip()
    except GitFailure:
        if _has_commits(gateway):
            raise
        return ""


def steps_of(gateway: Gateway, directory: str, start: str = "HEAD") -> list[Step]:
    """The history of the package that is in a directory of a commit, `''` for the top.

    If the directory was renamed, its history goes on under its former name. Empty before the first
    commit. Raises GitFailure.
    """
    oldest = _oldest(gateway.git_dir)
    found: list[Step] = []
    at: str | None = directory
    while at is not None:
        directory, at = at, None
        try:
            part = list(_log(gateway, start, directory))
        except GitFailure:
            if start == "HEAD" and not _has_commits(gateway):
                return []
            raise
        for commit, files, has_arrived in part:
            is_oldest = commit.commit in oldest
            found.append(Step(commit, files, is_oldest))
            if has_arrived and not is_oldest:
                at = _former(gateway, commit.commit, directory)
            if at is not None:
                start = f"{commit.commit}^"
                found[-1] = found[-1]._replace(files=_without_renames(gateway, start, at, files))
                break
    return found[::-1]


def steps_about(steps: Sequence[Step], files: Collection[str]) -> list[Step]:
    """What matters of a history for these files of its end.

    Resources may have come from other files that one of the steps changed as well; of a large step
    that counts only if it took files away.
    """
    wanted = set(files)
    found: list[Step] = []
    for step in reversed(steps):
        if wanted.isdisjoint(step.files):
            continue
        if len(step.files) <= _FEW or None in step.files.values():
            wanted.update(step.files)
        changed = {path: blob for path, blob in step.files.items() if path in wanted}
        found.append(step._replace(files=changed))
    return found[::-1]


def _without_renames(
    gateway: Gateway, before: str, directory: str, files: dict[str, Blob | None]
) -> dict[str, Blob | None]:
    """What else changed in a commit that brought a package here from another directory."""
    old = _listing(gateway, before, directory)
    changed = {path: blob for path, blob in files.items() if old.get(path) != blob}
    return changed | dict.fromkeys(old.keys() - files.keys())


def _log(
    gateway: Gateway, start: str, directory: str
) -> Iterator[tuple[Commit, dict[str, Blob | None], bool]]:
    """Each commit with the files that it changed; is the Kptfile a new one?"""
    output = gateway.run(
        "--literal-pathspecs",
        "log",
        "-z",
        "--raw",
        "--no-abbrev",
        "--no-renames",
        "--no-relative",
        *_FIRST_PARENTS,
        "--no-color",
        "--encoding=UTF-8",
        f"--format={FORMAT}",
        start,
        "--",
        directory or ".",
    ).stdout
    fields = output.split(b"\0")
    prefix = f"{directory}/" if directory else ""
    place = 0
    while place + 5 <= len(fields):
        head = [field.decode("utf-8", "replace") for field in fields[place : place + 5]]
        place += 5
        files: dict[str, Blob | None] = {}
        has_arrived = False
        while place < len(fields) and (change := fields[place].lstrip(b"\n")).startswith(b":"):
            before, mode, _, oid, _ = change[1:].decode("ascii").split()
            path = os.fsdecode(fields[place + 1])
            path = path.rpartition("/")[2] if path == directory else path.removeprefix(prefix)
            files[path] = None if mode == _NOTHING else Blob(oid, mode not in _LINKED)
            has_arrived |= path == KPTFILE and before == _NOTHING
            place += 2
        yield commit_of(head), files, has_arrived


def _former(gateway: Gateway, commit: str, directory: str) -> str | None:
    """Where the package was before a commit that brought its Kptfile; None: nowhere."""
    output = gateway.run(
        *("diff-tree", "-r", "-z", "--find-renames", "--diff-filter=R", "--no-relative"),
        *("--name-status", "--no-commit-id", f"{commit}^!"),
    ).stdout
    fields = [os.fsdecode(field) for field in output.split(b"\0")]
    kptfile = path_in(directory, KPTFILE)
    for before, after in zip(fields[1::3], fields[2::3], strict=False):
        if after == kptfile and (before == KPTFILE or before.endswith(f"/{KPTFILE}")):
            return before.removesuffix(KPTFILE).rstrip("/")
    return None


def _listing(gateway: Gateway, commit: str, directory: str) -> dict[str, Blob]:
    place = f"{commit}:{directory}" if directory else f"{commit}^{{tree}}"
    found = {}
    for record in gateway.run("ls-tree", "-r", "-z", "--full-tree", place).stdout.split(b"\0"):
        if record:
            head, _, path = record.partition(b"\t")
            mode, _, oid = head.decode("ascii").split()
            found[os.fsdecode(path)] = Blob(oid, mode not in _LINKED)
    return found


def _has_commits(gateway: Gateway) -> bool:
    try:
        return bool(gateway.run("rev-parse", "--verify", "--quiet", "HEAD").stdout)
    except GitFailure:
        return False


def _oldest(git_directory: Path) -> frozenset[str]:
    """The commits whose parents a shallow clone lacks."""
    common = git_directory / "commondir"  # of a worktree
    if common.is_file():
        git_directory = git_directory / common.read_text().strip()
    shallow = git_directory / "shallow"
    return frozenset(shallow.read_text().split()) if shallow.is_file() else frozenset()
