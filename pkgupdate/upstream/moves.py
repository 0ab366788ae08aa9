"""Follow a file or folder that upstream renamed, with Git's rename detection.

Only the commit that removed or introduced the path is examined: across a whole release, a renamed
file has often changed too much to be recognized. The thresholds are heuristics.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from pathlib import PurePosixPath
from shlex import quote
from typing import Final, Protocol

from pkgupdate.errors import UpstreamError
from pkgupdate.printable import printable
from pkgupdate.upstream.objects import TreeEntry

MIN_LISTED: Final = 30
MIN_FOLLOWED: Final = 50
"""The similarity in percent from which a path is a candidate, and from which it is followed."""
MIN_LEAD: Final = 10
"""The points by which a successor must lead, unless it alone is identical or has the same name."""
MAX_MOVES: Final = 10
MAX_COMPARED: Final = 300
"""Compare at most this many files per side; those that keep their name come first."""
_SHOWN = 5
_YAML = (".yaml", ".yml")


class _History(Protocol):
    """The methods of `Upstream` that following a path needs."""

    def content_id(self, commit: str, path: str) -> str: ...
    def is_file(self, commit: str, path: str) -> bool: ...
    def tree(self, commit: str, directory: str) -> Mapping[str, TreeEntry]: ...
    def parents(self, ids: Sequence[str]) -> dict[str, list[str]]: ...
    def run_query(self, *args: str) -> str: ...
    def ensure_all(self, places: Iterable[tuple[str, str]]) -> None: ...
    def cache_history_trees(self, commits: Iterable[str]) -> None: ...


class AmbiguousMove(UpstreamError):
    """A path is gone, and no candidate is clearly its successor."""

    def __init__(self, path: str, commit: str, scores: Mapping[str, float]) -> None:
        best = sorted(scores, key=scores.__getitem__, reverse=True)[:_SHOWN]
        lines = (f"{printable(each)} ({scores[each]:.0f}% similar)" for each in best)
        super().__init__(
            "directory-missing",
            f"there is no {printable(path)} at {commit[:12]}, and its successor is unclear",
            why="\n".join(["the candidates are:", *lines]),
            hint=f"choose one with: update --moved {printable(quote(path))}=CANDIDATE",
        )


def path_history(
    upstream: _History, path: str, known: str, target: str, chosen: Mapping[str, str] | None = None
) -> list[str]:
    """List the names of a path from the commit `known` to `target`, which may be the older one.

    The last name is missing at `target` if the path has no successor. Both commits must be cached;
    history is fetched only if the path is gone. chosen: the user's successor for a name, empty if
    it has none. Raises AmbiguousMove.
    """
    names, chosen = [path], chosen or {}
    while len(names) <= MAX_MOVES:
        if path in chosen:
            path = chosen[path]
        elif path != "/" and _is_path_gone(upstream, path, known, target):
            upstream.cache_history_trees([known, target])
            path, known = _next_path_name(upstream, path, known, target)
        else:
            break
        if not path or path in names:
            break
        names.append(path)
    return names


def previous_path_name(upstream: _History, path: str, commit: str) -> str:
    """Return the name that a path had before the commit that introduced it; empty if unknown."""
    parents = upstream.parents([commit]).get(commit)
    if not parents or upstream.content_id(parents[0], path):
        return ""
    return _choose_successor(path, _score_candidates(upstream, path, commit, parents[0]))


def _is_path_gone(upstream: _History, path: str, known: str, target: str) -> bool:
    """Return whether a path is missing, or is a folder that lost all its YAML, as to a README."""
    if not (content := upstream.content_id(target, path)):
        return True
    if upstream.content_id(known, path) in ("", content):
        return False
    before, after = (
        any(name.endswith(_YAML) for name in upstream.tree(commit, path))
        for commit in (known, target)
    )
    return before and not after


def _next_path_name(upstream: _History, path: str, known: str, target: str) -> tuple[str, str]:
    """Return the path's next name towards `target`, and a commit that has this name."""
    listed: dict[str, float] = {}
    for old, new in _commits_removing_path(upstream, path, known, target):
        scores = _score_candidates(upstream, path, old, new)
        if name := _choose_successor(path, scores):
            return name, new
        listed = scores | listed
    if listed:
        raise AmbiguousMove(path, target, listed)
    return "", known


def _commits_removing_path(
    upstream: _History, path: str, known: str, target: str
) -> Iterator[tuple[str, str]]:
    """Yield pairs of a commit with the path and a commit without it, the closest pair first."""
    is_known = bool(upstream.content_id(known, path))
    files = list(_identifying_files(upstream, known, path)) if is_known else [path[1:]]
    if removal := upstream.run_query("rev-list", "-1", target, "--", *files).split():
        parents = upstream.parents(removal).get(removal[0], ())
        yield from ((each, removal[0]) for each in parents if upstream.content_id(each, path))
    elif is_known:
        first = upstream.run_query("rev-list", known, "--", path[1:]).split()[-1]
        yield from ((first, each) for each in upstream.parents([first]).get(first, ()))
    if is_known:  # the path may have been copied in one commit and removed in a later one
        yield known, target


def _identifying_files(upstream: _History, commit: str, path: str) -> dict[str, int]:
    """Map the files that identify a path to their depth below it. YAML takes precedence."""
    if upstream.is_file(commit, path):
        return {path[1:]: 0}
    names = [name for name, e in upstream.tree(commit, path).items() if e.kind in ("file", "exec")]
    names = [name for name in names if name.endswith(_YAML)] or names
    return {f"{path[1:]}/{name}": 1 + name.count("/") for name in names[:MAX_COMPARED]}


def _score_candidates(upstream: _History, path: str, old: str, new: str) -> dict[str, float]:
    """Score the paths of `new` that may replace a path of `old` by their mean similarity."""
    sources = _identifying_files(upstream, old, path)
    added = _added_files(upstream, old, new, sources)
    if not added:
        return {}
    upstream.ensure_all([*((old, f"/{s}") for s in sources), *((new, f"/{a}") for a in added)])
    # -C reports every similar file; -M would pick one of several equal ones.
    options = ("-r", "-z", "--name-status", "--diff-filter=CR", f"-C{MIN_LISTED}%", "-l0")
    fields = upstream.run_query("diff-tree", *options, old, new, "--", *sources, *added).split("\0")
    found: dict[str, dict[str, int]] = defaultdict(dict)
    for status, source, copy in zip(fields[::3], fields[1::3], fields[2::3], strict=False):
        parts = copy.split("/")
        if source in sources and len(parts) >= sources[source]:
            scores = found["/" + "/".join(parts[: len(parts) - sources[source]])]
            scores[source] = max(scores.get(source, 0), int(status[1:]))
    # A folder that was split has no single successor: files that went elsewhere count against it.
    moved = {source for each in found.values() for source, n in each.items() if n >= MIN_FOLLOWED}
    similar = {name: sum(each.values()) / len(sources) for name, each in found.items()}
    similar.pop(path, None)
    if (top := max(similar.values(), default=0)) < MIN_LISTED:
        return {}
    # The real successor may have fewer files than a variant, so it is listed even if it trails.
    return {
        name: max(min(MIN_LISTED, mean), mean - 100 * len(moved - set(found[name])) / len(sources))
        for name, mean in similar.items()
        if mean >= min(MIN_LISTED, top / 2)
    }


def _added_files(upstream: _History, old: str, new: str, sources: Collection[str]) -> list[str]:
    """List the new files that may come from the sources.

    A file with the name of a different removed file is that file's successor, however similar.
    """
    listing = upstream.run_query("diff-tree", "-r", "-z", "--name-status", "--no-renames", old, new)
    fields = listing.split("\0")
    changes = list(zip(fields[::2], map(PurePosixPath, fields[1::2]), strict=False))
    names = {PurePosixPath(source).name for source in sources}
    taken = {file.name for status, file in changes if status == "D"} - names
    suffixes = {PurePosixPath(source).suffix for source in sources}
    suffixes.update(_YAML if suffixes.intersection(_YAML) else ())
    added = [
        file
        for status, file in changes
        if status == "A" and file.suffix in suffixes and file.name not in taken
        if str(file).isprintable()
    ]
    added.sort(key=lambda file: file.name not in names)
    return [str(file) for file in added[: MAX_COMPARED + len(sources)]]


def _choose_successor(path: str, scores: Mapping[str, float]) -> str:
    """Return the clear successor among the candidates; empty if there is none."""
    top = max(scores.values(), default=0)
    close = [
        name for name, score in scores.items() if score >= MIN_LISTED and score > top - MIN_LEAD
    ]
    same_name = [name for name in close if PurePosixPath(name).name == PurePosixPath(path).name]
    identical = [name for name in same_name or close if scores[name] == 100]
    found = identical or same_name or (close if top >= MIN_FOLLOWED else [])
    return found[0] if len(found) == 1 else ""
