"""List the distinct contents that an upstream path has had, under any of its names."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from contextlib import suppress
from dataclasses import dataclass

from pkgupdate.errors import UpstreamError
from pkgupdate.upstream.moves import MAX_MOVES, path_history, previous_path_name
from pkgupdate.upstream.repository import Upstream


@dataclass(eq=False, slots=True)
class Revision:
    """One distinct content of the upstream path, with the first commit that had it.

    path: the name of the path in that commit. only: the files of a folder that count, if not all.
    """

    commit: str
    time: int
    blobs: dict[str, str]
    path: str
    only: tuple[str, ...] = ()


def list_path_revisions(
    upstream: Upstream, path: str, until: float = float("inf")
) -> list[Revision]:
    """List the distinct contents of a path on all branches and tags, oldest first.

    Renames are followed in both directions. Commits after `until` count only if all are.
    """
    changes = {path: upstream.commit_times_for_path(path)}
    name = path
    while changes[name] and name != "/" and len(changes) <= MAX_MOVES:
        name = previous_path_name(upstream, name, next(iter(changes[name])))
        if not name or name in changes:
            break
        changes[name] = upstream.commit_times_for_path(name)
    for name in _later_path_names(upstream, path, changes[path], until):
        changes[name] = changes.get(name) or upstream.commit_times_for_path(name)
    commits = [(time, c, name) for name, times in changes.items() for c, time in times.items()]
    if len(changes) > 1:
        commits.sort(key=lambda each: each[0])
    found: dict[str, Revision] = {}
    for time, commit, name in [each for each in commits if each[0] <= until] or commits:
        if (content := upstream.content_id(commit, name)) and content not in found:
            found[content] = read_revision(upstream, commit, name, time)
    return list(found.values())


def _later_path_names(
    upstream: Upstream, path: str, commits: Iterable[str], until: float
) -> list[str]:
    """List the names that the default branch gave a path up to a time, as far as they are clear."""
    with suppress(UpstreamError, StopIteration):
        known = next(commit for commit in commits if upstream.content_id(commit, path))
        if head := default_branch_commit_at_time(upstream, until):
            return path_history(upstream, path, known, head)[1:]
    return []


def default_branch_commit_at_time(upstream: Upstream, time: float) -> str:
    """Return the commit of the default branch at a time; empty if it is younger."""
    limit = [] if time == float("inf") else [f"--min-age={int(time)}"]
    head = upstream.resolve("", "/").commit
    return upstream.run_query("rev-list", "-1", "--first-parent", *limit, head).strip()


def read_revision(upstream: Upstream, commit: str, path: str, time: int = 0) -> Revision:
    """List the regular files of a path in a cached commit."""
    entries = upstream.tree(commit, path).values()
    blobs = {e.path: e.oid for e in entries if e.kind in ("file", "exec")}
    return Revision(commit, time, blobs, path)


def distinct_revisions_of_files(
    revisions: Iterable[Revision], names: Collection[str]
) -> list[Revision]:
    """Reduce the revisions of a folder to the distinct contents of some of its files."""
    only, found = tuple(sorted(names)), dict[tuple[str | None, ...], Revision]()
    for each in revisions:
        if blobs := {name: each.blobs[name] for name in only if name in each.blobs}:
            part = Revision(each.commit, each.time, blobs, each.path, only)
            found.setdefault(tuple(map(blobs.get, only)), part)
    return list(found.values())
