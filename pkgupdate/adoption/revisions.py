"""List the distinct contents that an upstream path has had, under any of its names."""

import sys
from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import NamedTuple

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


class _Change(NamedTuple):
    time: int
    commit: str
    path: str


def list_path_revisions(
    upstream: Upstream, path: str, until: float = float("inf")
) -> list[Revision]:
    """List the distinct contents of a path on all branches and tags, oldest first.

    Renames are followed in both directions. Commits after `until` count only if all are.
    """
    times_by_name = {path: upstream.commit_times_for_path(path)}
    name = path
    while times_by_name[name] and name != "/" and len(times_by_name) <= MAX_MOVES:
        first_commit = next(iter(times_by_name[name]))
        name = previous_path_name(upstream, name, first_commit)
        if not name or name in times_by_name:
            break
        times_by_name[name] = upstream.commit_times_for_path(name)
    for name in _later_path_names(upstream, path, times_by_name[path], until):
        times_by_name[name] = times_by_name.get(name) or upstream.commit_times_for_path(name)

    changes = []
    for name, times in times_by_name.items():
        is_former_parent = path.startswith(f"{name.rstrip('/')}/") and name != path
        for commit, time in times.items():
            # Once the files have moved into the subfolder, its parent is a different package.
            if not (is_former_parent and upstream.content_id(commit, path)):
                changes.append(_Change(time, commit, name))
    if len(times_by_name) > 1:
        changes.sort(key=lambda change: change.time)
    in_time = [change for change in changes if change.time <= until]

    by_content: dict[str, Revision] = {}
    for time, commit, name in in_time or changes:
        content = upstream.content_id(commit, name)
        if content and content not in by_content:
            by_content[content] = read_revision(upstream, commit, name, time)
    return list(by_content.values())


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
    # Thousands of revisions may list the same paths.
    blobs = {sys.intern(e.path): e.oid for e in entries if e.kind in ("file", "exec")}
    return Revision(commit, time, blobs, path)


def distinct_revisions_of_files(
    revisions: Iterable[Revision], names: Collection[str]
) -> list[Revision]:
    """Reduce the revisions of a folder to the distinct contents of some of its files."""
    only = tuple(sorted(names))
    by_content: dict[tuple[str | None, ...], Revision] = {}
    for revision in revisions:
        blobs = {name: revision.blobs[name] for name in only if name in revision.blobs}
        if blobs:
            part = Revision(revision.commit, revision.time, blobs, revision.path, only)
            by_content.setdefault(tuple(map(blobs.get, only)), part)
    return list(by_content.values())


def sample_evenly[T](items: Sequence[T], count: int) -> Sequence[T]:
    """Return about `count` items at equal distances, starting with the last."""
    step = 1 + len(items) // count
    return items[::-step]
