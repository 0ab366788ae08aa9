"""Find the files or folders that may replace a path, between two commits.

Git's rename detection measures similarity, but boilerplate makes any two Deployments similar. So a
successor must also define the path's resources. The thresholds are heuristics.
"""

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterable, Mapping, Sequence, Set
from pathlib import PurePosixPath
from typing import Final, NamedTuple, Protocol

from pkgupdate import profiles
from pkgupdate.upstream.objects import TreeEntry
from pkgupdate.util.file_names import YAML_SUFFIXES
from pkgupdate.util.regex import regex

MIN_LISTED: Final = 30
MIN_FOLLOWED: Final = 50
"""The similarity in percent from which a path is a candidate, and from which it is followed."""
MIN_SHARED: Final = 0.5
"""The share of a path's resources that its successor must define."""
MAX_COMPARED: Final = 300
"""Compare at most this many files per side; those that keep their name come first."""
_WORD: Final = regex(r"[a-z0-9]+")
_RELEASE: Final = regex(r"\d+\.\d+\.\d+")


class _History(Protocol):
    """The methods of `Upstream` that following a path needs."""

    def content_id(self, commit: str, path: str) -> str: ...
    def is_file(self, commit: str, path: str) -> bool: ...
    def tree(self, commit: str, directory: str) -> Mapping[str, TreeEntry]: ...
    def parents(self, ids: Sequence[str]) -> dict[str, list[str]]: ...
    def run_query(self, *args: str) -> str: ...
    def ensure_all(self, places: Iterable[tuple[str, str]]) -> None: ...
    def cache_history_trees(self, commits: Iterable[str]) -> None: ...
    def resources_in_blob(self, oid: str) -> Set[Hashable]: ...


type History = _History


class Successor(NamedTuple):
    """A candidate.

    similarity: in percent. shared: the share of the resources that it has; None if there are none.
    is_retired: it is in a folder for tests or discontinued files, and the old path was not.
    is_partial: other new files have resources that it lacks, so following it would drop those.
    """

    path: str
    similarity: float
    shared: float | None
    is_retired: bool
    is_partial: bool = False

    @property
    def shares_resources(self) -> bool:
        """Whether it defines the old path's resources. Helm values, for example, have none."""
        return self.shared is None or self.shared >= MIN_SHARED

    @property
    def is_plausible(self) -> bool:
        """Whether a user might have to follow it."""
        return self.similarity >= MIN_LISTED and self.shares_resources and not self.is_retired


class _Changes(NamedTuple):
    """The files that were added and removed between two commits."""

    added: list[str]
    removed: list[str]


def find_successors(upstream: History, path: str, old: str, new: str) -> list[Successor]:
    """Compare a path of the commit `old` with the files that are new in `new`, best first."""
    sources = _identifying_files(upstream, old, path)
    added = _possible_copies(_changes_between(upstream, old, new), sources)
    if not added:
        return []
    upstream.ensure_all([*((old, f"/{s}") for s in sources), *((new, f"/{a}") for a in added)])
    scores = _mean_similarities(sources, _similarities(upstream, old, new, sources, added))
    scores.pop(path, None)
    resources = resources_at(upstream, old, path)
    surviving: set[Hashable] = set()
    if resources and upstream.is_file(old, path):
        for name in (f"/{name}" for name in added):
            kept = resources & resources_at(upstream, new, name)
            if not _is_retired(path, name):
                surviving |= kept
            # Git does not find a file similar that was rewritten, or merged into a larger one.
            if len(kept) >= MIN_SHARED * len(resources):
                scores.setdefault(name, 0)
    successors = []
    for name, score in scores.items():
        own = resources_at(upstream, new, name)
        is_retired, is_partial = _is_retired(path, name), not surviving <= own
        successors.append(Successor(name, score, share_of(resources, own), is_retired, is_partial))
    return sorted(successors, key=lambda s: (not s.is_plausible, -s.similarity, s.path))


def resources_at(upstream: History, commit: str, path: str) -> set[Hashable]:
    """Return the kinds and names of the resources in a file or folder."""
    entries = upstream.tree(commit, path).values()
    manifests = [e for e in entries if e.kind in ("file", "exec") and _is_yaml(e.path)]
    manifests = manifests[:MAX_COMPARED]
    is_file = upstream.is_file(commit, path)
    upstream.ensure_all((commit, path if is_file else f"{path}/{e.path}") for e in manifests)
    resources: set[Hashable] = set()
    for entry in manifests:
        resources |= upstream.resources_in_blob(entry.oid)
    return resources


def share_of(resources: Set[Hashable], others: Set[Hashable]) -> float | None:
    """Return the share of some resources that are among the others; None if there are none."""
    return len(resources & others) / len(resources) if resources else None


def _is_yaml(name: str) -> bool:
    return name.endswith(YAML_SUFFIXES)


def _identifying_files(upstream: History, commit: str, path: str) -> dict[str, int]:
    """Map the files that identify a path to their depth below it. YAML takes precedence."""
    if upstream.is_file(commit, path):
        return {path[1:]: 0}
    names = [name for name, e in upstream.tree(commit, path).items() if e.kind in ("file", "exec")]
    names = list(filter(_is_yaml, names)) or names
    return {f"{path[1:]}/{name}": 1 + name.count("/") for name in names[:MAX_COMPARED]}


def _changes_between(upstream: History, old: str, new: str) -> _Changes:
    fields = upstream.run_query("diff-tree", "-r", "-z", "--no-renames", old, new).split("\0")
    changes = _Changes([], [])
    for header, name in zip(fields[::2], fields[1::2], strict=False):
        _, new_mode, *_, status = header.split()
        is_new = status in ("A", "T")  # T: it was a link, as in NVIDIA's device plugin
        if is_new and new_mode.startswith("100") and name.isprintable():
            changes.added.append(name)
        elif status == "D":
            changes.removed.append(name)
    return changes


def _possible_copies(changes: _Changes, sources: Collection[str]) -> list[str]:
    """List the new files that may come from the sources.

    ingress-nginx moves the `deploy.yaml` of every provider at once, and they are nearly equal. So a
    file that has more of the path of another removed file is that file's successor.
    """
    own_ends = _path_ends(sources)
    other_ends = _path_ends(name for name in changes.removed if name not in sources)
    suffixes = {PurePosixPath(source).suffix for source in sources}
    if suffixes.intersection(YAML_SUFFIXES):
        suffixes.update(YAML_SUFFIXES)
    kept_length = {}
    for name in changes.added:
        if PurePosixPath(name).suffix in suffixes:
            ends = _path_ends([name])
            if len(ends & own_ends) >= len(ends & other_ends):
                kept_length[name] = len(ends & own_ends)
    names = sorted(kept_length, key=kept_length.__getitem__, reverse=True)
    return names[: MAX_COMPARED + len(sources)]


def _path_ends(names: Iterable[str]) -> set[tuple[str, ...]]:
    """Return the last component of each path, the last two, and so on."""
    ends: set[tuple[str, ...]] = set()
    for name in names:
        parts = tuple(name.split("/"))
        ends.update(parts[start:] for start in range(len(parts)))
    return ends


def _similarities(
    upstream: History, old: str, new: str, sources: Collection[str], added: Sequence[str]
) -> dict[tuple[str, str], int]:
    """Map each pair of a source and a similar new file to Git's score."""
    # -C reports every similar file; -M would pick one of several equal ones.
    # -B makes Git compare a file that was a link before.
    options = ("-r", "-z", "--name-status", "--diff-filter=CR", "-B", f"-C{MIN_LISTED}%", "-l0")
    fields = upstream.run_query("diff-tree", *options, old, new, "--", *sources, *added).split("\0")
    scores = {}
    for status, source, copy in zip(fields[::3], fields[1::3], fields[2::3], strict=False):
        if source in sources:
            scores[source, copy] = int(status[1:])
    return scores


def _mean_similarities(
    sources: Mapping[str, int], similarities: Mapping[tuple[str, str], int]
) -> dict[str, float]:
    """Score each file or folder that has the copies at the depth of their sources."""
    by_candidate: dict[str, dict[str, int]] = defaultdict(dict)
    for (source, copy), score in similarities.items():
        parts = copy.split("/")
        if len(parts) >= sources[source]:
            candidate = "/" + "/".join(parts[: len(parts) - sources[source]])
            by_candidate[candidate][source] = max(by_candidate[candidate].get(source, 0), score)
    moved = {source for (source, _), score in similarities.items() if score >= MIN_FOLLOWED}
    means = {name: sum(scores.values()) / len(sources) for name, scores in by_candidate.items()}
    top = max(means.values(), default=0)
    if top < MIN_LISTED:
        return {}
    result = {}
    for name, mean in means.items():
        # The real successor may have fewer files than a variant, so it is listed even if it trails.
        if mean >= min(MIN_LISTED, top / 2):
            # A folder that was split has no single successor: files elsewhere count against it.
            elsewhere = len(moved - by_candidate[name].keys()) / len(sources)
            result[name] = max(min(MIN_LISTED, mean), mean - 100 * elsewhere)
    return result


def shared_words(one: str, other: str) -> int:
    """Count the words that two paths have in common."""
    return len(_words(one) & _words(other))


def _words(path: str) -> set[str]:
    return set(_WORD.findall(path.lower()))


def _is_retired(old_path: str, new_path: str) -> bool:
    """Return whether a path gains a word such as `deprecated`, or dashboard's `test-resources`.

    A path that gains a release number is a snapshot, which later releases leave unchanged.
    """
    if _RELEASE.search(new_path) and not _RELEASE.search(old_path):
        return True
    new_words = _words(new_path) - _words(old_path)
    return not new_words.isdisjoint(profiles.names("file_references", "retired_folder"))
