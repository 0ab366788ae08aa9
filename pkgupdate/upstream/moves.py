"""Follow a file or folder that upstream renamed, one commit at a time.

The commit that removed the path decides. Across a whole release, a renamed file has often changed
too much to be recognized, and an unrelated new one may look like it.
"""

from collections.abc import Iterable, Mapping, Sequence
from pathlib import PurePosixPath
from typing import Final, NamedTuple

from pkgupdate.advice import PKG, REF, command
from pkgupdate.errors import UpstreamError
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.successors import (
    MIN_FOLLOWED,
    MIN_SHARED,
    History,
    Successor,
    find_successors,
    resources_at,
    share_of,
    shared_words,
)
from pkgupdate.util.file_names import YAML_SUFFIXES

MAX_MOVES: Final = 10
_SHOWN = 5


class AmbiguousMove(UpstreamError):
    """A path is gone, and no candidate is clearly its successor."""

    def __init__(self, path: str, commit: str, candidates: Sequence[Successor]) -> None:
        lines = map(_describe_candidate, candidates[:_SHOWN])
        super().__init__(
            "directory-missing",
            f"there is no {printable(path)} at {commit[:12]}, and its successor is unclear",
            why="\n".join(["the candidates are:", *lines]),
            hint=f"choose one with: {move_command([(path, 'CANDIDATE')])}",
        )
        self.path, self.candidates = path, candidates


def move_command(moves: Iterable[tuple[str, str]]) -> str:
    """Return the command that repeats an update, given the old and the new upstream paths."""
    options = (word for old, new in moves for word in ("--moved", f"{old}={new}"))
    return command("update", PKG, *options, ref=REF)


def removed_files_error(moves: Sequence[AmbiguousMove], commit: str) -> UpstreamError:
    """Report all tracked files without a clear successor, so that one command can settle them."""
    lines = []
    for move in moves:
        lines.append(f"{printable(move.path)}; the candidates are:")
        lines += (f"  {_describe_candidate(each)}" for each in move.candidates[:_SHOWN])
    removals = move_command((move.path, "") for move in moves)
    error = moves[0]
    if len(moves) > 1:
        error.what = (
            f"{len(moves)} tracked files are gone at {commit[:12]}, with unclear successors"
        )
        error.why = "\n".join(lines)
        error.hint = f"choose a successor with: {move_command([('FILE', 'CANDIDATE')])}"
    them = "it" if len(moves) == 1 else "them"
    error.hint += f"\nif upstream deleted {them}, delete {them} here too: {removals}"
    return error


def _describe_candidate(candidate: Successor) -> str:
    facts = [f"{candidate.similarity:.0f}% similar"] if candidate.similarity else []
    if candidate.shared is not None:
        facts.append(f"has {candidate.shared:.0%} of its resources")
    if candidate.is_partial:
        facts.append("others are in other files")
    return f"{printable(candidate.path)} ({', '.join(facts)})"


class _Step(NamedTuple):
    """A commit that has a path, and its child or parent that does not."""

    having: str
    lacking: str


def path_history(
    upstream: History, path: str, known: str, target: str, chosen: Mapping[str, str] | None = None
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
        elif len(names) > 1 and (moved := _move_into_subfolder(upstream, path, known, target)):
            path, known = moved
        else:
            break
        if not path or path in names:
            break
        names.append(path)
    return names


def previous_path_name(upstream: History, path: str, commit: str) -> str:
    """Return the name that a path had before the commit that introduced it; empty if unknown."""
    parents = upstream.parents([commit]).get(commit)
    if not parents or upstream.content_id(parents[0], path):
        return ""
    candidates = _predecessors(upstream, path, _Step(commit, parents[0]))
    successor = _clear_successor(path, candidates)
    return successor.path if successor else ""


def _is_path_gone(upstream: History, path: str, known: str, target: str) -> bool:
    """Return whether a path is missing, or is a folder that lost all its YAML, as to a README."""
    content = upstream.content_id(target, path)
    if not content:
        return True
    if upstream.content_id(known, path) in ("", content):
        return False
    return _has_yaml(upstream, known, path) and not _has_yaml(upstream, target, path)


def _has_yaml(upstream: History, commit: str, path: str) -> bool:
    return any(name.endswith(YAML_SUFFIXES) for name in upstream.tree(commit, path))


def _next_path_name(upstream: History, path: str, known: str, target: str) -> tuple[str, str]:
    """Return the path's next name towards `target`, and a commit that has this name."""
    is_known = bool(upstream.content_id(known, path))
    candidates: list[Successor] = []
    step = _removal(upstream, path, known, target)
    if step:
        candidates = find_successors(upstream, path, step.having, step.lacking)
        if is_known:
            candidates = _judged_as_known(upstream, path, known, step, candidates)
    elif step := _introduction(upstream, path, known):
        candidates = _predecessors(upstream, path, step)
    if step and (successor := _clear_successor(path, candidates)):
        return successor.path, step.lacking
    if step and is_known and not any(candidate.is_plausible for candidate in candidates):
        # The path may have been copied in one commit and removed in a later one. But so may a
        # variant have been added, which is why the copy must keep the name.
        copies = find_successors(upstream, path, known, step.lacking)
        successor = _clear_successor(path, copies)
        if successor and _same_name(path, successor.path):
            return successor.path, step.lacking
    if is_known:  # anything that came after the removal is only a suggestion
        candidates += find_successors(upstream, path, known, target)
    if listed := _worth_listing(upstream, path, candidates, target):
        raise AmbiguousMove(path, target, listed)
    return "", known


def _move_into_subfolder(
    upstream: History, path: str, known: str, target: str
) -> tuple[str, str] | None:
    """Follow a folder whose manifests all moved into one subfolder, although it still exists.

    metrics-server went from `deploy/kubernetes` to `manifests`, and on to `manifests/base`. Nobody
    chose the name in the middle, which now holds test overlays too.
    """

    def has_own_yaml(commit: str) -> bool:
        names = upstream.tree(commit, path) if upstream.content_id(commit, path) else ()
        return any("/" not in name and name.endswith(YAML_SUFFIXES) for name in names)

    if not has_own_yaml(known) or has_own_yaml(target):
        return None
    for commit in upstream.run_query("rev-list", target, f"^{known}", "--", path[1:]).split():
        for parent in upstream.parents([commit]).get(commit, ()):
            if has_own_yaml(parent) and not has_own_yaml(commit):
                successor = _clear_successor(path, find_successors(upstream, path, parent, commit))
                return (successor.path, commit) if successor else None
    return None


def _removal(upstream: History, path: str, known: str, target: str) -> _Step | None:
    """Find the last commit on the way to `target` that removed the path."""
    span = (target, f"^{known}") if upstream.content_id(known, path) else (target,)
    commits = upstream.run_query("rev-list", *span, "--", path[1:]).split()
    for commit in commits:
        for parent in upstream.parents([commit]).get(commit, ()):
            if upstream.content_id(parent, path) and _is_path_gone(upstream, path, parent, commit):
                return _Step(parent, commit)
    return None


def _introduction(upstream: History, path: str, known: str) -> _Step | None:
    """Find the commit that added the path, which is the step to an older version."""
    if not upstream.content_id(known, path):
        return None
    first = upstream.run_query("rev-list", known, "--", path[1:]).split()[-1]
    parents = upstream.parents([first]).get(first)
    return _Step(first, parents[0]) if parents else None


def _predecessors(upstream: History, path: str, step: _Step) -> list[Successor]:
    """Find the candidates in the parent commit. A path may well come from a folder for tests."""
    candidates = find_successors(upstream, path, step.having, step.lacking)
    return [candidate._replace(is_retired=False) for candidate in candidates]


def _judged_as_known(
    upstream: History, path: str, known: str, step: _Step, candidates: list[Successor]
) -> list[Successor]:
    """If a folder was emptied file by file, judge by all its resources and not by the last ones."""
    if not candidates or upstream.is_file(known, path):
        return candidates
    resources = resources_at(upstream, known, path)
    if len(resources_at(upstream, step.having, path)) >= MIN_SHARED * len(resources):
        return candidates
    return [
        c._replace(shared=share_of(resources, resources_at(upstream, step.lacking, c.path)))
        for c in candidates
    ]


def _clear_successor(path: str, candidates: Iterable[Successor]) -> Successor | None:
    """Return the only plausible candidate, if it keeps the name or is similar enough."""
    plausible = [candidate for candidate in candidates if candidate.is_plausible]
    namesakes = [candidate for candidate in plausible if _same_name(path, candidate.path)]
    if len(namesakes) == 1:
        # A new `install-ha.yaml` beside the moved `install.yaml` is a variant, not a rival.
        folder = PurePosixPath(namesakes[0].path).parent
        rivals = [c for c in plausible if PurePosixPath(c.path).parent != folder]
        plausible = namesakes + rivals
    if len(plausible) != 1 or plausible[0].is_partial:
        return None
    return plausible[0] if namesakes or plausible[0].similarity >= MIN_FOLLOWED else None


def _same_name(one: str, other: str) -> bool:
    return PurePosixPath(one).stem == PurePosixPath(other).stem


def _worth_listing(
    upstream: History, path: str, candidates: Iterable[Successor], target: str
) -> list[Successor]:
    """Drop repeats, and what shares only boilerplate unless it is quite similar.

    The list is cut, so those come first that still exist, have the resources and keep the name.
    """
    by_path: dict[str, Successor] = {}
    for candidate in candidates:
        if candidate.shared != 0 or candidate.similarity >= MIN_FOLLOWED:
            by_path.setdefault(candidate.path, candidate)

    def rank(candidate: Successor) -> tuple[bool, bool, int]:
        is_gone = not upstream.content_id(target, candidate.path)
        return is_gone, not candidate.shares_resources, -shared_words(path, candidate.path)

    return sorted(by_path.values(), key=rank)
