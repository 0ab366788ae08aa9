"""Heuristics that compare paths to find renamed files and directories."""

from __future__ import annotations

import posixpath
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from itertools import product

from pkgupdate.package.load.file_types import is_kustomization
from pkgupdate.package.load.sources import (
    Source,
    below,
    folders_of,
)
from pkgupdate.package.tree import FileEntry
from pkgupdate.regex import regex

_WORD = regex(r"(?<![^\W_])(?!v?[0-9]+(?![^\W_]))[^\W_]+")
"""In the name of a file, but for numbers and versions."""
_PART = regex(r"[^\W_]+")
_SHORT = 5
"""Words of so many letters may be two that differ in one: `prod` and `prd`, `east` and `est`."""


def ends(path: str) -> Iterator[str]:
    """The ends of the path, from the whole one down to the last name."""
    yield path
    while "/" in path:
        path = path.partition("/")[2]
        yield path


def in_moved_folders(before: Collection[str], after: Collection[str]) -> Iterator[tuple[str, str]]:
    """Pairs of which one is the end of the other, with its folder: `dev/a` and `envs/dev/a`."""
    for paths, others, is_back in ((before, after, False), (after, before, True)):
        for path in others:
            for end in ends(path):
                if end in paths and end != path and "/" in end:
                    yield (path, end) if is_back else (end, path)


def in_renamed_folders(before: Iterable[str], after: Iterable[str]) -> set[tuple[str, str]]:
    """Pairs of paths that differ in the names of outer folders, if it can be told which is which.

    No other has the same folder in it (`overlays/dev/a` and `envs/dev/a`), or one name begins with
    the other (`dev/a` and `development/a`).
    """
    places: dict[tuple[str, str], tuple[dict[str, str], dict[str, str]]]
    places = defaultdict(lambda: ({}, {}))
    for side, paths in enumerate((before, after)):
        for path in paths:
            names = path.split("/")
            for i, name in enumerate(names[:-1]):
                rest = "/".join(names[i + 1 :])
                places["/".join(names[:i]), rest][side][name] = path
                places["*", rest][side]["/".join(names[: i + 1])] = path
    pairs = set()
    for (_, rest), (olds, news) in places.items():
        if "/" in rest and len(olds) == len(news) == 1:
            pairs |= set(zip(olds.values(), news.values(), strict=True))
        pairs |= {(path, news[at]) for name, path in olds.items() for at in _starts(name, news)}
        pairs |= {(olds[at], path) for name, path in news.items() for at in _starts(name, olds)}
    return {(path, new_path) for path, new_path in pairs if path != new_path}


def words_of(path: str) -> frozenset[str]:
    """All words and numbers in a path, without the ending of the file."""
    return frozenset(_PART.findall(posixpath.splitext(path)[0]))


def pairs_by_words(before: Iterable[str], after: Iterable[str]) -> Mapping[str, str]:
    """The paths after a renaming that have all words of one from before, or none but these.

    Only those of which no other path could be meant.
    """
    words, new_words = ({path: words_of(path) for path in side} for side in (before, after))
    return clear_pairs(
        (path, new)
        for (path, old), (new, now) in product(words.items(), new_words.items())
        if old <= now or now <= old
    )


def clear_pairs(pairs: Iterable[tuple[str, str]]) -> Mapping[str, str]:
    """Those of the pairs of paths of which neither is in another pair."""
    pairs = list(pairs)
    times, new_times = map(Counter, zip(*pairs, strict=True)) if pairs else ({}, {})
    return {path: new for path, new in pairs if times[path] == new_times[new] == 1}


def are_variants(path: str, other: str, *versions: Source) -> bool:
    """Do the paths name two variants of one thing?

    As `values-prod.yaml` and `values-stage.yaml` do, or `prod/values.yaml` and `stage/values.yaml`,
    unless the one folder became the other one with all that was in it.

    versions: the ones that have the paths; without them, only the names tell.
    """
    names, others = path.split("/"), other.split("/")
    differing = [pair for pair in zip(names, others, strict=False) if pair[0] != pair[1]]
    if len(names) != len(others) or len(differing) != 1:
        return False
    old, new = ({name} for name in differing[0])
    if names[-1] != others[-1]:
        old, new = ({*_WORD.findall(name.rpartition(".")[0])} for name in differing[0])
        if old.isdisjoint(new):
            return False
    own = [*product(old - new, new - old)]
    if not own or any(_is_one_word(*pair) or _is_one_word(*pair[::-1]) for pair in own):
        return False
    return not versions or not _went_with_folder(path, other, *versions)


def _went_with_folder(path: str, other: str, before: Source, after: Source) -> bool:
    """Did the folder around a file get another name, as at least half of its other files tell?

    They do if they are the same there. What is in further folders, too, tells nothing, nor does a
    kustomization: variants have both in common.
    """
    end = next((end for end in ends(path) if other.endswith(f"/{end}")), "")
    old, new = (name.removesuffix(f"/{end}") for name in (path, other))
    if not end or old in folders_of(after.paths) or new in folders_of(before.paths):
        return False

    def own_files(side: Source, folder: str) -> set[tuple[str, FileEntry | None]]:
        times = Counter(map(side.entry, side.paths))
        inside = (p for p in side.paths if below(p, folder) and p not in (path, other))
        files = ((p.removeprefix(folder), side.entry(p)) for p in inside if not is_kustomization(p))
        return {(name, entry) for name, entry in files if times[entry] == 1}

    gone = own_files(before, old)
    return 0 < len(gone) <= 2 * len(gone & own_files(after, new))


def _is_one_word(word: str, other: str) -> bool:
    """Does the word begin with the other one, or is that the same one with a typing error?"""
    return word.startswith(other) or other in _mistyped(word)


def _mistyped(word: str) -> Iterator[str]:
    """A long word without one of its letters, and with two of them in the wrong order."""
    for i in range(len(word) if len(word) > _SHORT and word.isalpha() else 0):
        yield word[:i] + word[i + 1 :]
        yield word[:i] + word[i + 1 : i + 2] + word[i] + word[i + 2 :]


def _starts(name: str, others: Collection[str]) -> Iterator[str]:
    """Which of the others does the name begin with, as `development` with `dev`?"""
    return (name[:i] for i in range(2, len(name)) if name[i:].isalpha() and name[:i] in others)
