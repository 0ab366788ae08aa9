"""Files that were moved or renamed: those that are not split into resources.

A move matters only where the other side changed the file; the rest is a deletion and an addition.
What was added here to a folder that upstream renamed is moved, too, whatever it holds, and what
upstream adds to a folder that was renamed here arrives in that.
"""

from __future__ import annotations

import posixpath
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from functools import cached_property, partial
from itertools import chain, islice
from typing import Final, NamedTuple

from pkgupdate.document.encoding import decode
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import Case, Verdict, judge, remark
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import decide
from pkgupdate.package.load.file_types import is_kustomization
from pkgupdate.package.load.resource_index import resources_of, unnamed_in
from pkgupdate.package.load.sources import (
    Source,
    Sources,
    ancestors,
    files_of,
    folders_of,
    new_path,
    old_path,
)
from pkgupdate.package.match.paths import (
    are_variants,
    clear_pairs,
    in_moved_folders,
    in_renamed_folders,
    pairs_by_words,
)
from pkgupdate.package.match.resources import pairs_of
from pkgupdate.package.match.surroundings import Finder
from pkgupdate.package.similarity import MAX_CANDIDATES, Marks, line_marks, pair_similar
from pkgupdate.package.tree import FileKind
from pkgupdate.regex import regex

_WORD: Final = regex(r"[\w./-]+")


class Move(NamedTuple):
    """A file under the names that it has in the three versions, and its name afterwards."""

    paths: Sides[str]
    path: str


def stays_here(there: str) -> str:
    """The note on what each side moved to another place."""
    return f"upstream moved it to {there}; it stays where it is here"


def judge_move(paths: Sides[str], rule: Rule, policy: Policy) -> Verdict:
    """Whose name a file gets; the local one if both sides gave it another."""
    outcome = decide(*paths)
    assert outcome is not None
    if outcome.kind is Kind.COLLISION:
        outcome = outcome._replace(winner="local")
    case = Case(Place(paths.local), subject=Subject.FILE, values=Sides(*paths))
    return judge(outcome._replace(rule=rule), policy, case)


def find_moves(
    sources: Sources, is_plain: Callable[[str], bool]
) -> tuple[list[Move], list[Decision]]:
    """Moves by upstream, moves made here of files edited upstream, and those on both sides.

    is_plain: which paths are in question. Names that could be meant equally are reported, not
    guessed. What nobody edited is only looked for by its content.
    """
    original, upstream, local = sources
    gone_upstream = _plain((original.paths & local.paths) - upstream.paths, is_plain)
    edited = {path for path in gone_upstream if local.entry(path) != original.entry(path)}
    new_upstream = _plain(upstream.paths - original.paths - local.paths, is_plain)
    gone_here = [
        path
        for path in _plain((original.paths & upstream.paths) - local.paths, is_plain)
        if upstream.entry(path) != original.entry(path)
    ]
    new_here = _plain(local.paths - original.paths - upstream.paths, is_plain) if gone_here else []
    by_upstream, notes = _pair(original, gone_upstream, upstream, new_upstream, edited)
    by_local, more = _pair(original, gone_here, local, new_here)
    moves = [Move(Sides(old, new, old), new) for old, new in by_upstream]
    moves += (Move(Sides(old, old, new), new) for old, new in by_local)
    if gone := _plain(original.paths - upstream.paths - local.paths, is_plain):
        known = original.paths.union(*(move.paths for move in moves))
        there, here = (
            dict(_pair(original, gone, other, _plain(other.paths - known, is_plain))[0])
            for other in (upstream, local)
        )
        both = sorted(there.keys() & here.keys())
        moves += (Move(Sides(old, there[old], here[old]), here[old]) for old in both)
    return moves, notes + more


def find_left_behind(
    sources: Sources, finder: Finder, is_plain: Callable[[str], bool]
) -> list[Move]:
    """Where the files belong that were added here to folders which upstream renamed.

    In the root, these are only the ones that its other files name.
    """
    original, upstream, local = sources
    added = sorted(local.paths - original.paths - upstream.paths)
    renamed = _renamed_folders(sources, upstream, added, finder, is_plain) if added else {}
    if "" in renamed:
        in_root = (local.text(path) for path in _in_root(original, is_plain) & local.paths)
        named = {word.removeprefix("./") for text in in_root for word in _WORD.findall(text or "")}
        added = [path for path in added if not named.isdisjoint((path, *ancestors(path)))]
    moves = [(path, new_path(path, renamed)) for path in added]
    return [Move(Sides(old, new, old), new) for old, new in moves if old != new]


def find_renamed_here(
    sources: Sources, finder: Finder, is_plain: Callable[[str], bool]
) -> dict[str, str]:
    """The new names of folders that were renamed here, and in which upstream changed something.

    None of them where a file of upstream's would get the path of another one.
    """
    original, upstream, local = sources
    missing = upstream.paths - local.paths
    changed = [path for path in missing if upstream.entry(path) != original.entry(path)]
    renamed = _renamed_folders(sources, local, changed, finder, is_plain) if changed else {}
    for paths in (original.paths, upstream.paths):
        if len({new_path(path, renamed) for path in paths}) < len(paths):
            return {}
    return renamed


class Successors:
    """Where the files and folders of the original are in another version."""

    def __init__(
        self, sources: Sources, other: Source, finder: Finder, is_plain: Callable[[str], bool]
    ) -> None:
        """`is_plain` tells the files without resources; `other` is one of the sources."""
        self._sources = sources
        self.other = other
        self._options = finder, is_plain

    @cached_property
    def folders(self) -> Mapping[str, str]:
        """The new names of folders that were renamed."""
        paths = self._sources.original.paths
        return _renamed_folders(self._sources, self.other, paths, *self._options)

    @cached_property
    def files(self) -> Mapping[str, Set[str]]:
        """The new files that have what was in one that is gone."""
        found: Mapping[str, set[str]] = defaultdict(set)
        original = self._sources.original
        gone = sorted(original.paths - self.other.paths)
        for old, new in _successors(original, gone, self.other, *self._options):
            found[old].add(new)
        return found

    def now(self, path: str) -> str:
        """The one place of a file or folder of the original; the old one if that is not told."""
        if self.has(path) or path not in self._fetched:
            return path
        places = (found[0] for found in self.places(path) if len(found) == 1)
        return next(filter(self.has, places), path)

    def has(self, path: str) -> bool:
        """Is there such a file or folder?"""
        return path in self._present

    @cached_property
    def _present(self) -> Set[str]:
        return self.other.paths | folders_of(self.other.paths)

    @cached_property
    def _fetched(self) -> Set[str]:
        return self._sources.original.paths | folders_of(self._sources.original.paths)

    def origins(self, path: str) -> Iterator[str]:
        """Where a file or folder of that version may be in the original: the likeliest first."""
        for old, new in self.files.items():
            if path in new:
                yield old
            elif is_kustomization(old) and path in map(posixpath.dirname, new):
                yield posixpath.dirname(old)
        yield old_path(path, self.folders)

    def places(self, path: str) -> Iterator[Sequence[str]]:
        """Where a file or folder of the original may be: the likeliest first.

        Several at once if it was split. A folder is where its kustomization is.
        """
        yield sorted(self.files.get(path, ()))
        for old, new in self.files.items():
            if is_kustomization(old) and posixpath.dirname(old) == path:
                yield sorted(map(posixpath.dirname, new))
        yield [new_path(path, self.folders)]


def _in_root(original: Source, is_plain: Callable[[str], bool]) -> Set[str]:
    """The files in the root that hold resources, or data."""
    return {p for p in original.paths if "/" not in p and p != KPTFILE and not is_plain(p)}


def _renamed_folders(
    sources: Sources,
    other: Source,
    paths: Iterable[str],
    finder: Finder,
    is_plain: Callable[[str], bool],
) -> dict[str, str]:
    """The new names that one version has for folders around these paths.

    A folder was renamed if that version has nothing in it any more, and more than half of its files
    are in one other folder now, under the same names. The root (an empty name) was if that holds
    for its resources; the Kptfile, hidden files and what has its place there keep their names.
    """
    original, upstream, local = sources
    present = {directory for path in other.paths for directory in ancestors(path)}
    empty = {directory for path in paths for directory in ancestors(path)} - present
    contents: dict[str, Set[str]] = {**files_of(empty, original.paths)}
    in_root = _in_root(original, is_plain)
    kept = in_root & (local if other is upstream else upstream).paths
    if kept and in_root.isdisjoint(other.paths):
        contents[""] = in_root
    gone = sorted(set().union(*contents.values()))
    if not gone:
        return {}
    told = _successors(original, gone, other, finder, is_plain)
    renamed: dict[str, str] = {}
    for directory, paths in contents.items():
        names = {path: "/" + path.removeprefix(f"{directory}/") for path in paths}
        places = Counter(
            successor.removesuffix(names[path])
            for path, successor in told
            if path in names and successor.endswith(names[path])
        )
        for place, count in places.items():
            for path in paths:  # what has no name goes with the others
                successor = place + names[path]
                if not is_plain(path) and (path, successor) not in told:
                    count += not unnamed_in(original, path).isdisjoint(unnamed_in(other, successor))
            if 2 * count > len(paths) or _is_built_in(place, directory, told):
                renamed[directory] = place
    if "" in renamed:
        here = {path.partition("/")[0] for path in other.paths}
        hidden = {p.partition("/")[0] for side in sources for p in side.paths if p.startswith(".")}
        renamed = {name: name for name in here | hidden | {KPTFILE}} | renamed
    return renamed


def _is_built_in(place: str, directory: str, told: Set[tuple[str, str]]) -> bool:
    """Did the kustomization of a directory go to this place?"""
    return any(
        is_kustomization(old)
        and (posixpath.dirname(old), posixpath.dirname(new)) == (directory, place)
        for old, new in told
    )


def _successors(
    original: Source,
    gone: Iterable[str],
    other: Source,
    finder: Finder,
    is_plain: Callable[[str], bool],
) -> set[tuple[str, str]]:
    """Which new files of the other version have what was in which of those that are gone."""
    new = sorted(other.paths - original.paths)
    pairs, _ = _pair(original, _plain(gone, is_plain), other, _plain(new, is_plain))
    ones = [r for path in gone if not is_plain(path) for r in resources_of(original, path)]
    others = [r for path in new if not is_plain(path) for r in resources_of(other, path)]
    found = pairs_of(ones, others, finder, original, other)
    pairs += ((one.path, successor.path) for one, successor in found)
    return set(pairs)


def _plain(paths: Iterable[str], is_plain: Callable[[str], bool]) -> list[str]:
    return sorted(path for path in paths if is_plain(path))


def _pair(
    original: Source, gone: list[str], other: Source, new: list[str], edited: Set[str] | None = None
) -> tuple[list[tuple[str, str]], list[Decision]]:
    """Pairs with the same content, then those of text that are clearly alike.

    Of several candidates, the one that still is in a folder of the same path is taken.
    edited: which of those that are gone may be alike; all by default.
    """
    if not gone or not new:
        return [], []
    by_oid: dict[str, tuple[list[str], list[str]]] = defaultdict(lambda: ([], []))
    for side, (source, paths) in enumerate(((original, gone), (other, new))):
        for path in paths:
            if entry := source.entry(path):
                by_oid[entry.oid][side].append(path)
    near = clear_pairs([*in_moved_folders(gone, new), *in_renamed_folders(gone, new)])
    claimed = set(near.values())
    pairs: list[tuple[str, str]] = []
    for before, after in by_oid.values():
        pairs += ((path, near[path]) for path in before if near.get(path) in after)
        before = [path for path in before if near.get(path) not in after]
        after = [path for path in after if path not in claimed]
        if len(before) == len(after) == 1:
            pairs.append((before[0], after[0]))
        else:
            pairs += pairs_by_words(before, after).items()
    taken = {path for pair in pairs for path in pair}
    wanted = [path for path in gone if path not in taken and (edited is None or path in edited)]
    beside = chain(sorted({*gone} - {*wanted}), _beside(gone, original.paths & other.paths))
    marks = partial(_marks, original, other, frozenset(gone))
    alike, ambiguous = pair_similar(
        wanted,
        [path for path in new if path not in taken],
        marks,
        map(marks, islice(beside, MAX_CANDIDATES)),
    )
    variants = {pair for pair in alike if are_variants(*pair, original, other)}
    alike = [pair for pair in alike if pair not in variants]
    alike += ((path, near[path]) for path, names in ambiguous if near.get(path) in names)
    doubts = [(path, f"{new} may have taken its place") for path, new in sorted(variants)]
    doubts += (
        (path, "it may have been moved, but several are equally alike: " + ", ".join(names))
        for path, names in ambiguous
        if near.get(path) not in names
    )
    about = partial(Case, subject=Subject.FILE)
    notes = [remark(about(Place(path)), Rule.AMBIGUOUS, doubt) for path, doubt in doubts]
    return pairs + alike, notes


def _beside(gone: Iterable[str], kept: Iterable[str]) -> Iterator[str]:
    """Files of the same type in the same folders: what they hold, too, tells nothing."""

    def kind(path: str) -> tuple[str, str]:
        directory, _, name = path.rpartition("/")
        return directory, name.rpartition(".")[2]

    kinds = set(map(kind, gone))
    return (path for path in sorted(kept) if kind(path) in kinds)


def _marks(original: Source, other: Source, gone: frozenset[str], path: str) -> Marks:
    source = original if path in gone else other
    entry = source.entry(path)
    is_link = entry is None or entry.kind is FileKind.LINK
    text = None if is_link else decode(source.read(path))
    return line_marks(text) if text else line_marks(f"{entry}")
