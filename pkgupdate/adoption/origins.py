"""Heuristic: determine which files of an upstream folder a copy was made from.

    >>> from pkgupdate.adoption.features import FeatureReader
    >>> def pods(*names):
    ...     texts = (f"apiVersion: v1\\nkind: Pod\\nmetadata:\\n  name: {n}\\n" for n in names)
    ...     return FeatureReader().read_features("---\\n".join(texts).encode())
    >>> upstream = {"one.yaml": pods("web"), "ha.yaml": pods("web", "lb"), "db.yaml": pods("db")}
    >>> def sources(*names):
    ...     return [file.name for file in find_copied_files({"all.yaml": pods(*names)}, upstream)]

A file scores the lines that the copy has, less half of those that it lacks. So the smaller of two
variants wins, unless the copy has the rest too. Further files cover what is left:

    >>> sources("web")
    ['one.yaml']
    >>> sources("web", "lb", "db", "our-own")
    ['ha.yaml', 'db.yaml']
"""

import posixpath
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import partial
from heapq import heappop, heappush
from itertools import chain
from math import inf
from typing import Final, NamedTuple

from pkgupdate.adoption.features import Features, Key, is_manifest
from pkgupdate.adoption.scoring import Documents
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.util.prefixes import common_prefix_length

MIN_COPIED_SHARE: Final = 0.25
"""A file with another name counts as copied if the copy has this share of its lines."""
MIN_SHARED_LINES: Final = 0.5
"""A document with another name counts as copied if upstream has this share of its lines."""
# Upstreams ship variants such as install.yaml and ha/install.yaml. The larger one contains every
# line of the smaller, so without a penalty they would tie.
OMITTED_LINE_PENALTY: Final = 0.5
SAME_NAME_BONUS: Final = 3  # in lines: decides between near-equal variants, and no more
# kube-state-metrics has the same role in examples/standard and examples/autosharding. Only the
# copy's other files show which of them it follows.
SAME_FOLDER_BONUS: Final = 2


class CopiedFile(NamedTuple):
    """An upstream file that was copied.

    local: the files that hold its content, the main one first. fit: a score, in lines.
    """

    name: str
    local: tuple[str, ...]
    fit: float


class _LocalDocument(NamedTuple):
    file: str
    features: Features


class _Match(NamedTuple):
    """A local document, and how many lines it shares with one of upstream's."""

    local: _LocalDocument
    shared: int

    @property
    def explains_most_lines(self) -> bool:
        return self.shared >= MIN_SHARED_LINES * self.local.features.masked.total()


class _LocalIndex:
    """The copy's documents, by resource and by file name and kind."""

    def __init__(self, local: Documents) -> None:
        self._by_key: dict[Key, list[_LocalDocument]] = defaultdict(list)
        self._by_file: dict[tuple[str, str], list[_LocalDocument]] = defaultdict(list)
        for file, documents in local.items():
            if is_kustomization(file):
                continue
            for features in documents:
                kind, _ = features.key
                self._by_key[features.key].append(_LocalDocument(file, features))
                self._by_file[bare_file_name(file), kind].append(_LocalDocument(file, features))

    def candidates(self, name: str, theirs: Features) -> list[_Match]:
        """Return the local documents that may be copies of one in the upstream file `name`."""
        kind, _ = theirs.key
        namesakes = self._by_key.get(theirs.key, []) if all(theirs.key) else []
        matches = [
            _Match(ours, (ours.features.masked & theirs.masked).total())
            for ours in namesakes or self._by_file.get((bare_file_name(name), kind), [])
            if not _is_plain_beside_template(ours, name, theirs)
        ]
        return [match for match in matches if namesakes or match.explains_most_lines]


def _closest_matches(local: Documents, version: Documents) -> dict[str, list[_Match]]:
    """Return the closest local document for each document of each upstream file that has any.

    Variants such as `v1.19/rbac.yaml` and `v1.20/rbac.yaml` are nearly equal, and an edit can make
    a copy closer to the wrong one. So a document belongs to the file with its folder and name.
    """
    index = _LocalIndex(local)
    candidates = {
        name: [index.candidates(name, theirs) for theirs in documents]
        for name, documents in version.items()
    }
    best_depth: dict[_LocalDocument, int] = defaultdict(int)
    for name, by_document in candidates.items():
        for match in chain(*by_document):
            best_depth[match.local] = max(best_depth[match.local], _shared_folders(name, match))

    def rank(name: str, match: _Match) -> tuple[bool, int, bool, int]:
        depth = best_depth[match.local]
        belongs_here = 0 < depth == _shared_folders(name, match)
        has_same_name = bare_file_name(match.local.file) == bare_file_name(name)
        return belongs_here, match.shared, has_same_name, depth

    closest: dict[str, dict[_LocalDocument, _Match]] = {name: {} for name in candidates}
    for name, by_document in candidates.items():
        for matches in by_document:
            free = (match for match in matches if match.local not in closest[name])
            best = max(free, key=partial(rank, name), default=None)
            # The runner-up would be a second copy of the file to which the best one belongs.
            if best and _shared_folders(name, best) == best_depth[best.local]:
                closest[name][best.local] = best
    return {name: list(matches.values()) for name, matches in closest.items() if matches}


def _shared_folders(name: str, match: _Match) -> int:
    """Count the innermost folders that two files of the same name have in common.

    An overlay's patch may have the folder and name of a complete copy, but few of its lines.
    """
    if bare_file_name(name) != bare_file_name(match.local.file) or not match.explains_most_lines:
        return 0
    innermost_first = [path.split("/")[-2::-1] for path in (name, match.local.file)]
    return common_prefix_length(innermost_first)


def _is_plain_beside_template(ours: _LocalDocument, name: str, theirs: Features) -> bool:
    """A plain manifest is no copy of a chart's template: updates would write tags into it."""

    def is_in_chart(path: str) -> bool:
        return "templates" in path.split("/")[:-1]

    def has_tags(document: Features) -> bool:
        return any("{{" in line for line in document.lines)

    if not is_in_chart(name) or is_in_chart(ours.file):
        return False
    return has_tags(theirs) and not has_tags(ours.features)


def find_copied_files(
    local: Documents, version: Documents, own_folder: str = ""
) -> list[CopiedFile]:
    """Cover the local documents with upstream files, taking the best fit first.

    A resource is covered once, which excludes kustomize patches and upstream's variants of a file.
    own_folder: the name of the copy's folder. It only decides between nearly equal variants,
        since a team also calls a folder `manifests` or `aws` for reasons of its own.
    """
    matches = _closest_matches(local, version)
    home = _best_folder(matches, version)
    copied: list[CopiedFile] = []
    covered_keys: set[Key] = set()
    covered: set[_LocalDocument] = set()

    def is_free(document: _LocalDocument, name: str) -> bool:
        # Two local files may hold variants of one resource, each named after its upstream file.
        has_same_name = bare_file_name(document.file) == bare_file_name(name)
        is_repeat = document.features.key in covered_keys and not has_same_name
        return document not in covered and not is_repeat

    # The heap's first file has the lowest rank, which is the negated fit. A fit only falls as
    # others are covered, so only that file is scored again. `-inf` means not scored yet.
    # Without the suffix, `deployment.yaml` wins a tie with its variant `deployment-arm.yaml`.
    queue = sorted((-inf, posixpath.splitext(name)[0], name) for name in matches)
    while queue:
        earlier_rank, stem, name = heappop(queue)
        free = [match for match in matches[name] if is_free(match.local, name)]
        if not free:  # better files have covered all that it has
            continue
        file = _score_copied_file(name, version[name], free)
        if file is None:
            continue
        rank = -file.fit
        if posixpath.dirname(name) == home:
            rank -= SAME_FOLDER_BONUS
        if own_folder and name.split("/")[-2:-1] == [own_folder]:
            rank -= SAME_NAME_BONUS
        if rank > earlier_rank:  # its place in the heap was too good, so another may be the best
            heappush(queue, (rank, stem, name))
            continue
        copied.append(file)
        for match in free:
            covered.add(match.local)
            if all(match.local.features.key):
                covered_keys.add(match.local.features.key)
    return copied


def _best_folder(matches: Mapping[str, Sequence[_Match]], version: Documents) -> str | None:
    """Return the upstream folder whose own files explain most lines of the copy."""
    shared: dict[str, dict[_LocalDocument, int]] = defaultdict(dict)
    for name in sorted(matches):
        if _score_copied_file(name, version[name], matches[name]):
            lines = shared[posixpath.dirname(name)]
            for match in matches[name]:
                lines[match.local] = max(lines.get(match.local, 0), match.shared)
    totals = sorted((sum(lines.values()), folder) for folder, lines in shared.items())
    is_tie = len(totals) > 1 and totals[-1][0] == totals[-2][0]
    if not totals or is_tie:
        return None
    _, folder = totals[-1]
    return folder


def _score_copied_file(
    name: str, documents: Iterable[Features], matches: Sequence[_Match]
) -> CopiedFile | None:
    shared_by_file: dict[str, int] = defaultdict(int)
    for match in matches:
        shared_by_file[match.local.file] += match.shared
    shared = sum(shared_by_file.values())
    total = sum(document.masked.total() for document in documents)
    is_same_name = bare_file_name(name) in map(bare_file_name, shared_by_file)
    if shared < MIN_COPIED_SHARE * total and not is_same_name:
        return None
    fit = shared - OMITTED_LINE_PENALTY * (total - shared)
    if is_same_name:
        fit += SAME_NAME_BONUS
    files = sorted(shared_by_file, key=shared_by_file.__getitem__, reverse=True)
    return CopiedFile(name, tuple(files), fit)


def coverage_score(copied: Iterable[CopiedFile]) -> float:
    """Score a cover. Every file counts, even one that was mostly left out."""
    return sum(max(1, file.fit) for file in copied)


def is_small_part_of_folder(copied: Collection[CopiedFile], names: Iterable[str]) -> bool:
    """Return whether at most half of a folder's manifests were copied, and several were not."""
    taken = sum(is_manifest(file.name) for file in copied)
    omitted = sum(map(is_manifest, names)) - taken
    return taken > 0 and omitted >= max(2, taken)


def common_folder(copied: Iterable[CopiedFile]) -> str:
    """Return the upstream folder that corresponds to the copy's, with a trailing slash if any."""
    folders = list(map(_folder_parts, copied))
    shared = min(folders, key=len)
    while any(folder[: len(shared)] != shared for folder in folders):
        shared = shared[:-1]
    return "".join(f"{part}/" for part in shared)


def _folder_parts(file: CopiedFile) -> list[str]:
    """A copy of `deploy/crds/a.yaml` at `crds/a.yaml` means that `deploy` was copied."""
    upstream_parts = file.name.split("/")
    local_parts = file.local[0].split("/")
    if upstream_parts[-len(local_parts) :] == local_parts:
        return upstream_parts[: -len(local_parts)]
    return upstream_parts[:-1]


def bare_file_name(path: str) -> str:
    """Return a file's name without folders and suffixes, so that `a.yml.j2` equals `a.yaml`."""
    name = path.rpartition("/")[2]
    return name.partition(".yml")[0].partition(".yaml")[0]
