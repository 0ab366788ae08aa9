"""The commits that changed a package, oldest first, with the files that each of them changed."""

import os
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.errors import PackageError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.tree import blob_id
from pkgupdate.secrets.printable import sanitize_program_output
from pkgupdate.upstream.cache import CacheDamaged
from pkgupdate.upstream.commits import FORMAT, Commit, parse_commit
from pkgupdate.upstream.gateway import Gateway, GitFailure
from pkgupdate.util.package_site import PackageSite, package_folder, site_of_kptfile, site_on_disk
from pkgupdate.util.repository import common_git_directory, find_repository

_ABSENT_MODE: Final = "000000"
"""Git's mode for an absent file."""
_LINKED: Final = ("120000", "160000")
"""The modes of links and submodules."""


_SMALL_COMMIT: Final = 20
"""A commit with at most this many files is traced in full, in case resources moved."""
_FIRST_PARENTS: Final = ("--first-parent", "--diff-merges=first-parent", "--no-show-signature")
"""Treat a merge commit as its diff against the first parent."""


class Blob(NamedTuple):
    """A version of a file. is_file: False for a symlink or submodule."""

    oid: str
    is_file: bool = True


class CommitStep(NamedTuple):
    """One commit's changes to a package.

    files: the new blob of each changed path, or None if deleted.
    is_oldest: the commit is the boundary of a shallow clone.
    """

    commit: Commit
    files: dict[str, Blob | None]
    is_oldest: bool = False


def work_tree_as_commit(files: Mapping[str, bytes | None]) -> tuple[CommitStep, dict[str, bytes]]:
    """Represent the working tree's changes as a commit without an ID, and return their blobs."""
    blobs = {path: None if c is None else Blob(blob_id(c)) for path, c in files.items()}
    contents = {blob.oid: files[path] or b"" for path, blob in blobs.items() if blob}
    return CommitStep(Commit("", "", "", "", "", ""), blobs), contents


@contextmanager
def open_history(root: Path) -> Iterator[tuple[Gateway, PackageSite]]:
    """Yield a Git gateway and where the package is in its repository.

    Raises PackageError `not-a-repository`, or `history-unreadable` if Git fails in the block.
    """
    repository = find_repository(root)
    if repository is None:
        raise PackageError(
            "not-a-repository",
            f"{root} is not in a Git repository",
            why="the origin of a value is read from the Git history",
            hint="git init && git add . && git commit",
        )
    top, git_directory = repository
    below = package_folder(root).resolve().relative_to(top).as_posix()
    try:
        yield (
            Gateway(git_directory),
            PackageSite("" if below == "." else below, site_on_disk(root).file),
        )
    except (GitFailure, CacheDamaged) as error:
        raise PackageError(
            "history-unreadable",
            f"git cannot read the history of {root}",
            why=sanitize_program_output(
                getattr(error, "stderr", "") or str(error), shows_object_ids=True
            ),
            hint="in a partial clone, fetch what is missing: git fetch --refetch --no-filter",
        ) from error


def last_commit(gateway: Gateway, site: PackageSite) -> str:
    """Return the last commit that changed a package's folder; empty if there is none."""
    which = (*_FIRST_PARENTS, "-1", "--format=%H", "HEAD", "--", site.folder or ".")
    try:
        return gateway.run("--literal-pathspecs", "log", *which).stdout.decode().strip()
    except GitFailure:
        if _has_commits(gateway):
            raise
        return ""


def package_history(gateway: Gateway, site: PackageSite, start: str = "HEAD") -> list[CommitStep]:
    """Return the history of a package directory, following renames. Raises GitFailure."""
    oldest = _shallow_boundary(gateway.git_dir)
    found: list[CommitStep] = []
    at: PackageSite | None = site
    while at is not None:
        site, at = at, None
        try:
            part = list(_read_log(gateway, start, site))
        except GitFailure:
            if start == "HEAD" and not _has_commits(gateway):
                return []
            raise
        for commit, files, adds_kptfile in part:
            is_oldest = commit.commit in oldest
            found.append(CommitStep(commit, files, is_oldest))
            if adds_kptfile and not is_oldest:
                at = _previous_site(gateway, commit.commit, site)
            if at is not None:
                start = f"{commit.commit}^"
                found[-1] = found[-1]._replace(
                    files=_changes_besides_rename(gateway, start, at, files)
                )
                break
    return found[::-1]


def steps_affecting_files(steps: Sequence[CommitStep], files: Collection[str]) -> list[CommitStep]:
    """Narrow a history to the changes that affect these files.

    Heuristic: resources may have moved from other files of the same commit, so those are included
    if the commit is small or deletes files.
    """
    wanted = set(files)
    found: list[CommitStep] = []
    for step in reversed(steps):
        if wanted.isdisjoint(step.files):
            continue
        if len(step.files) <= _SMALL_COMMIT or None in step.files.values():
            wanted.update(step.files)
        changed = {path: blob for path, blob in step.files.items() if path in wanted}
        found.append(step._replace(files=changed))
    return found[::-1]


def _changes_besides_rename(
    gateway: Gateway, before: str, site: PackageSite, files: dict[str, Blob | None]
) -> dict[str, Blob | None]:
    """Return a commit's changes apart from moving the package directory."""
    old = {site.stored_name(p): b for p, b in _list_blobs(gateway, before, site.folder).items()}
    changed = {path: blob for path, blob in files.items() if old.get(path) != blob}
    return changed | dict.fromkeys(old.keys() - files.keys())


def _read_log(
    gateway: Gateway, start: str, site: PackageSite
) -> Iterator[tuple[Commit, dict[str, Blob | None], bool]]:
    """Yield each commit, its changed files, and whether it added the Kptfile."""
    directory = site.folder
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
        adds_kptfile = False
        while place < len(fields) and (change := fields[place].lstrip(b"\n")).startswith(b":"):
            before, mode, _, oid, _ = change[1:].decode("ascii").split()
            path = os.fsdecode(fields[place + 1])
            path = path.rpartition("/")[2] if path == directory else path.removeprefix(prefix)
            path = site.stored_name(path)
            files[path] = None if mode == _ABSENT_MODE else Blob(oid, mode not in _LINKED)
            adds_kptfile |= path == KPTFILE and before == _ABSENT_MODE
            place += 2
        yield parse_commit(head), files, adds_kptfile


def _previous_site(gateway: Gateway, commit: str, site: PackageSite) -> PackageSite | None:
    """Return the place that a commit moved the package from, if any."""
    output = gateway.run(
        *("diff-tree", "-r", "-z", "--find-renames", "--diff-filter=R", "--no-relative"),
        *("--name-status", "--no-commit-id", f"{commit}^!"),
    ).stdout
    fields = [os.fsdecode(field) for field in output.split(b"\0")]
    kptfile = site.path(KPTFILE)
    for before, after in zip(fields[1::3], fields[2::3], strict=False):
        if after == kptfile:
            return site_of_kptfile(before)
    return None


def _list_blobs(gateway: Gateway, commit: str, directory: str) -> dict[str, Blob]:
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


def _shallow_boundary(git_directory: Path) -> frozenset[str]:
    """Return the boundary commits of a shallow clone."""
    shallow = common_git_directory(git_directory) / "shallow"
    return frozenset(shallow.read_text().split()) if shallow.is_file() else frozenset()
