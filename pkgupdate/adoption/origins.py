"""Heuristic: determine which files of an upstream folder a copy was made from."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from heapq import heappop, heappush
from math import inf
from typing import Final, NamedTuple

from pkgupdate.adoption.features import Features, Key, is_manifest
from pkgupdate.adoption.scoring import Documents
from pkgupdate.package.model.file_types import is_kustomization

MIN_COPIED_SHARE: Final = 0.25
"""A file with another name counts as copied if the copy has this share of its lines."""
MIN_SHARED_LINES: Final = 0.5
"""A document with another name counts as copied if upstream has this share of its lines."""
OMITTED_LINE: Final = 0.5
SAME_NAME: Final = 3
"""The cost of an upstream line that the copy lacks, and the worth of an equal file name."""


class CopiedFile(NamedTuple):
    """An upstream file that was copied.

    local: the files that hold its content, the main one first. fit: a score, in lines.
    """

    name: str
    local: tuple[str, ...]
    fit: float


class _Pair(NamedTuple):
    file: str
    document: Features
    shared: int


def find_copied_files(local: Documents, version: Documents) -> list[CopiedFile]:
    """Cover the local documents with upstream files, taking the best fit first.

    A resource is covered once, which excludes kustomize patches and upstream's variants of a file.
    """
    by_key, by_stem = defaultdict(list), defaultdict(list)
    for file, documents in local.items():
        for document in () if is_kustomization(file) else documents:
            by_key[document.key].append((file, document))
            by_stem[bare_file_name(file), document.key[0]].append((file, document))
    pairs = {
        name: list(_closest_document_pairs(name, documents, by_key, by_stem))
        for name, documents in version.items()
    }
    found: list[CopiedFile] = []
    keys: set[Key] = set()
    taken: set[tuple[str, Features]] = set()
    queue = [(-inf, name) for name in sorted(pairs) if pairs[name]]
    while queue:  # a fit only falls, so only the first file needs to be scored again
        rank, name = heappop(queue)
        free = [
            pair
            for pair in pairs[name]
            if pair[:2] not in taken
            if pair.document.key not in keys or bare_file_name(pair.file) == bare_file_name(name)
        ]
        if not (free and (best := _score_copied_file(name, version[name], free))):
            continue
        if -best.fit > rank:
            heappush(queue, (-best.fit, name))
        else:
            found.append(best)
            keys.update(pair.document.key for pair in free if all(pair.document.key))
            taken.update(pair[:2] for pair in free)
    return found


def _closest_document_pairs(
    name: str,
    documents: Iterable[Features],
    by_key: dict[Key, list[tuple[str, Features]]],
    by_stem: dict[tuple[str, str], list[tuple[str, Features]]],
) -> Iterator[_Pair]:
    """Yield the closest local document for each of an upstream file's documents."""
    used = set()
    for theirs in documents:
        named = by_key.get(theirs.key, []) if all(theirs.key) else []
        pairs = [
            _Pair(file, ours, (ours.masked & theirs.masked).total())
            for file, ours in named or by_stem.get((bare_file_name(name), theirs.key[0]), [])
            if (file, ours) not in used
        ]
        best = max(
            pairs,
            key=lambda p: (p.shared, bare_file_name(p.file) == bare_file_name(name)),
            default=None,
        )
        if best and (named or best.shared >= MIN_SHARED_LINES * best.document.masked.total()):
            used.add(best[:2])
            yield best


def _score_copied_file(
    name: str, documents: Iterable[Features], pairs: Sequence[_Pair]
) -> CopiedFile | None:
    shares: dict[str, int] = defaultdict(int)
    for pair in pairs:
        shares[pair.file] += pair.shared
    shared, total = sum(shares.values()), sum(each.masked.total() for each in documents)
    is_same_name = bare_file_name(name) in map(bare_file_name, shares)
    if shared < MIN_COPIED_SHARE * total and not is_same_name:
        return None
    fit = shared - OMITTED_LINE * (total - shared) + SAME_NAME * is_same_name
    return CopiedFile(name, tuple(sorted(shares, key=shares.__getitem__, reverse=True)), fit)


def coverage_score(copied: Iterable[CopiedFile]) -> float:
    """Score a cover. Every file counts, even one that was mostly left out."""
    return sum(max(1, each.fit) for each in copied)


def is_small_part_of_folder(copied: Collection[CopiedFile], names: Iterable[str]) -> bool:
    """Return whether at most half of a folder's manifests were copied, and several were not."""
    taken = sum(is_manifest(each.name) for each in copied)
    return taken > 0 and sum(map(is_manifest, names)) - taken >= max(2, taken)


def common_folder(copied: Iterable[CopiedFile]) -> str:
    """Return the upstream folder that corresponds to the copy's, with a trailing slash if any."""
    folders = [
        f"/{each.name}".removesuffix(f"/{each.local[0]}").split("/")[1:]
        if f"/{each.name}".endswith(f"/{each.local[0]}")
        else each.name.split("/")[:-1]
        for each in copied
    ]
    shared = min(folders, key=len)
    while any(folder[: len(shared)] != shared for folder in folders):
        shared = shared[:-1]
    return "".join(f"{part}/" for part in shared)


def bare_file_name(path: str) -> str:
    """Return a file's name without folders and suffixes, so that `a.yml.j2` equals `a.yaml`."""
    name = path.rpartition("/")[2]
    return name.partition(".yml")[0].partition(".yaml")[0]
