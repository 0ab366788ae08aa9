"""Heuristics that compare paths to find renamed files and directories.

They only propose pairs; the caller decides by the files' content.

    >>> list(pairs_in_moved_folders(["dev/app.yaml"], ["envs/dev/app.yaml"]))
    [('dev/app.yaml', 'envs/dev/app.yaml')]
    >>> pairs_in_renamed_folders(["dev/app.yaml"], ["development/app.yaml", "prod/app.yaml"])
    {('dev/app.yaml', 'development/app.yaml')}

Files for two environments are similar, but one is not the other's new name:

    >>> are_environment_variants("values-prod.yaml", "values-stage.yaml")
    True
    >>> are_environment_variants("values-prod.yaml", "values-production.yaml")
    False
"""

import posixpath
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator
from itertools import product

from pkgupdate.matching.engine import Pairs
from pkgupdate.matching.thresholds import MAJORITY, MIN_ABBREVIATION, MIN_TYPO_LENGTH
from pkgupdate.merge.match.similarity import WORDS
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.sources import PackageVersion, is_below, parent_folders
from pkgupdate.package.tree import FileEntry
from pkgupdate.util.regex import regex

_WORD = regex(r"(?<![^\W_])(?!v?[0-9]+(?![^\W_]))[^\W_]+")
"""A word of a file name that is not a number or version."""


def path_suffixes(path: str) -> Iterator[str]:
    """Yield the path without 0, 1, 2… of its leading directories."""
    yield path
    while "/" in path:
        path = path.partition("/")[2]
        yield path


def pairs_in_moved_folders(
    before: Collection[str], after: Collection[str]
) -> Iterator[tuple[str, str]]:
    """Propose paths that gained or lost leading directories: `dev/a` and `envs/dev/a`."""
    for new in after:
        yield from ((old, new) for old in _shorter_forms(new, before))
    for old in before:
        yield from ((old, new) for new in _shorter_forms(old, after))


def _shorter_forms(path: str, others: Collection[str]) -> Iterator[str]:
    """A file name alone says too little, so the two must share a directory too."""
    return (end for end in path_suffixes(path) if end in others and end != path and "/" in end)


def pairs_in_renamed_folders(before: Iterable[str], after: Iterable[str]) -> set[tuple[str, str]]:
    """Propose paths that differ in the names of outer directories.

    Either the inner directory is unique (`overlays/dev/a` and `envs/dev/a`), or one name
    abbreviates the other (`dev/a` and `development/a`).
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
        pairs |= {
            (path, news[at]) for name, path in olds.items() for at in _abbreviations(name, news)
        }
        pairs |= {
            (olds[at], path) for name, path in news.items() for at in _abbreviations(name, olds)
        }
    return {(path, new_path) for path, new_path in pairs if path != new_path}


def path_words(path: str) -> frozenset[str]:
    """Return the words and numbers in a path, without the file extension."""
    return frozenset(WORDS.findall(posixpath.splitext(path)[0]))


def pairs_by_words(before: Iterable[str], after: Iterable[str]) -> Pairs[str]:
    """Propose pairs in which one path has all the words of the other."""
    old, new = ({path: path_words(path) for path in side} for side in (before, after))
    return ((a, b) for a, b in product(old, new) if old[a] <= new[b] or new[b] <= old[a])


def are_environment_variants(path: str, other: str, *versions: PackageVersion) -> bool:
    """Return whether two paths look like variants, such as `values-prod` and `values-stage`.

    `prod/values.yaml` and `stage/values.yaml` are variants too, unless the two `versions` of the
    package show that the entire directory was renamed.
    """
    names, others = path.split("/"), other.split("/")
    differing = [pair for pair in zip(names, others, strict=False) if pair[0] != pair[1]]
    if len(names) != len(others) or len(differing) != 1:
        return False
    [(name, other_name)] = differing
    is_directory = names[-1] == others[-1]
    if is_directory:
        words, other_words = {name}, {other_name}
    else:
        words, other_words = _file_name_words(name), _file_name_words(other_name)
        if words.isdisjoint(other_words):  # unrelated names, as in a real rename
            return False
    if not _replaces_a_word(words, other_words):
        return False
    return not versions or not _moved_with_directory(path, other, *versions)


def _file_name_words(name: str) -> set[str]:
    return set(_WORD.findall(name.rpartition(".")[0]))


def _replaces_a_word(old: set[str], new: set[str]) -> bool:
    """Adding a word, abbreviating one and fixing a typo all keep the meaning of a name."""
    exchanged = [*product(old - new, new - old)]
    is_respelled = any(_is_same_word(a, b) or _is_same_word(b, a) for a, b in exchanged)
    return bool(exchanged) and not is_respelled


def _moved_with_directory(
    path: str, other: str, before: PackageVersion, after: PackageVersion
) -> bool:
    """Return whether at least half of a file's neighbours moved with it, unchanged.

    Kustomizations and files with copies elsewhere do not count, because variants share them.
    """
    end = next((end for end in path_suffixes(path) if other.endswith(f"/{end}")), "")
    old, new = (name.removesuffix(f"/{end}") for name in (path, other))
    if not end or old in parent_folders(after.paths) or new in parent_folders(before.paths):
        return False

    def files_with_unique_content(
        side: PackageVersion, folder: str
    ) -> set[tuple[str, FileEntry | None]]:
        counts = Counter(map(side.entry, side.paths))
        inside = (p for p in side.paths if is_below(p, folder) and p not in (path, other))
        files = ((p.removeprefix(folder), side.entry(p)) for p in inside if not is_kustomization(p))
        return {(name, entry) for name, entry in files if counts[entry] == 1}

    removed = files_with_unique_content(before, old)
    return 0 < MAJORITY * len(removed) <= len(removed & files_with_unique_content(after, new))


def _is_same_word(word: str, other: str) -> bool:
    """Return whether `other` abbreviates the word, drops one letter or swaps two."""
    if word.startswith(other):
        return True
    can_have_typo = len(word) >= MIN_TYPO_LENGTH and word.isalpha()
    return can_have_typo and other in _typos(word)


def _typos(word: str) -> Iterator[str]:
    for i in range(len(word)):
        yield word[:i] + word[i + 1 :]
        yield word[:i] + word[i : i + 2][::-1] + word[i + 2 :]


def _abbreviations(name: str, others: Collection[str]) -> Iterator[str]:
    """Yield the other names that abbreviate this one, such as `dev` for `development`."""
    lengths = range(MIN_ABBREVIATION, len(name))
    return (name[:i] for i in lengths if name[i:].isalpha() and name[:i] in others)
