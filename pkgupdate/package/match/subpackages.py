"""Subpackages whose directory was renamed: changes of both sides meet in one place, edits and all.

The merge sees all versions as if the directory had always had the name that it has in the end; what
it gives is then turned into a move.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Hashable, Iterable, Iterator, Mapping, Set
from dataclasses import replace
from glob import escape
from typing import TypeAlias

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.merge.decisions import Kind, Place, Rule, Subject
from pkgupdate.merge.judge import UNRESTRICTED, Case, Verdict, judge, restriction_at
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import decide
from pkgupdate.package.changes import FileChange, PackageMerge
from pkgupdate.package.load.file_types import Route, route_of
from pkgupdate.package.load.identity import identity_of_part
from pkgupdate.package.load.sources import ancestors, files_of, new_path
from pkgupdate.package.load.subpackages import kptfile_dirs, package_name
from pkgupdate.package.match.paths import ends
from pkgupdate.package.tree import Entries, FileEntry, FileState, Tree, state_in


def find_renamed(trees: Sides[Tree]) -> list[Sides[str]]:
    """The directories of each subpackage that has not the same one in all versions.

    A package is the same one if its Kptfile has the same name, or if it has at least half of its
    objects for a cluster. What several new packages have tells nothing;
    of those with one name the ends of the paths tell which is which. Where more than one fits, or
    something else is in the new place, nothing is guessed.
    """
    dirs = trees.map(lambda tree: kptfile_dirs(tree.entries))
    if dirs.original <= dirs.upstream and dirs.original <= dirs.local:
        return []
    taken = trees.map(lambda tree: _parents(tree) | tree.entries.keys())
    upstream, local = (
        _renamed_in(tree, trees.original, present - taken.original, occupied)
        for tree, present, occupied in (
            (trees.upstream, dirs.upstream, taken.upstream),
            (trees.local, dirs.local, taken.local),
        )
    )
    found = []
    for old in sorted(upstream.keys() | local.keys()):
        places = Sides(old, upstream.get(old, old), local.get(old, old))
        is_there = places.upstream in dirs.upstream and places.local in dirs.local
        is_free = places.upstream == places.local or (
            places.upstream not in taken.local - {old}
            and places.local not in taken.upstream - {old}
        )
        if is_there and is_free:
            found.append(places)
    return found


def judge_renamed(
    moves: Iterable[Sides[str]], policy: Policy, local: Tree
) -> Iterator[tuple[Sides[str], Verdict]]:
    """Where each package of several places ends: in upstream's if that wins, else in the local one.

    One with a protected file does not move, say. moves: what `find_renamed` found.
    """
    moves = list(moves)
    contents = files_of({places.local for places in moves}, local.entries)
    for places in moves:
        outcome = decide(*places)
        assert outcome is not None
        if outcome.kind is Kind.COLLISION:
            outcome = outcome._replace(winner="local")
        files = sorted(contents[places.local])
        found = (restriction_at(policy, Place(path), (), is_leaf=True) for path in files)
        at = next((one for one in found if one is not UNRESTRICTED), UNRESTRICTED)
        case = Case(Place(places.local), subject=Subject.PACKAGE, values=Sides(*places))
        yield places, judge(outcome._replace(rule=Rule.MOVED), policy, case, at)


class RenamedTree:
    """A tree with some directories under other names."""

    def __init__(self, tree: Tree, renamed: Mapping[str, str]) -> None:
        """`renamed`: new names by the old ones."""
        self._tree = tree
        self._old = {new_path(path, renamed): path for path in tree.entries}
        self._entries = Entries(self._old, lambda path: tree.entries[self._old[path]])

    @property
    def entries(self) -> Mapping[str, FileEntry]:
        """All files by their new paths."""
        return self._entries

    def read(self, path: str) -> bytes:
        """The content of a file, or the target of a link."""
        return self._tree.read(self._old[path])


def with_new_paths(policy: Policy, paths: Iterable[str], renamed: Mapping[str, str]) -> Policy:
    """The policy, which holds for files in renamed folders by their old paths, too."""
    if not (policy.protected or policy.scope):
        return policy
    moves = [(path, new) for path in paths if (new := new_path(path, renamed)) != path]
    protected, scope = (
        tuple(
            target._replace(resource=escape(new), directory="")
            for target in targets
            for old, new in moves
            if target.names("", old) and not target.names("", new)
        )
        for targets in (policy.protected, policy.scope)
    )
    return replace(policy, protected=policy.protected + protected, scope=policy.scope + scope)


def as_moves(result: PackageMerge, local: Tree, renamed: Mapping[str, str]) -> PackageMerge:
    """The result of a merge of `RenamedTree`s, for the local tree as it is."""
    moved = {new_path(p, renamed): p for p in local.entries if new_path(p, renamed) != p}
    states: dict[str, FileState | None] = {new: state_in(local, old) for new, old in moved.items()}
    removals = [FileChange(moved[new], state, None) for new, state in states.items()]
    others = [change for change in result.changes if change.path not in moved]
    states |= {change.path: change.after for change in result.changes if change.path in moved}
    arrivals = [FileChange(path, None, state) for path, state in states.items() if state]
    changes = sorted([*removals, *others, *arrivals], key=lambda c: (c.after is not None, c.path))
    return replace(result, changes=changes)


def _parents(tree: Tree) -> set[str]:
    """All directories that hold a file at any depth."""
    found: set[str] = set()
    for path in tree.entries:
        found.update(ancestors(path))
    return found


def _outermost(directories: set[str]) -> list[str]:
    return sorted(d for d in directories if directories.isdisjoint(ancestors(d)))


def _renamed_in(tree: Tree, original: Tree, new: Set[str], occupied: Set[str]) -> dict[str, str]:
    """The new directory of each package that the tree has under another name, by the old one.

    new: where it could be. occupied: all places where the tree has something.
    """
    gone = _outermost(kptfile_dirs(original.entries) - occupied)
    found: dict[str, str] = {}
    for evidence in (_names, _things, _ends):
        left = [old for old in gone if old not in found]
        free = sorted(new - set(found.values()))
        if left and free:
            found |= _pairs(evidence(original, left), evidence(tree, free))
    return found


_Evidence: TypeAlias = Mapping[str, set[Hashable]]
"""What tells a package from others, by its directory."""


def _pairs(old: _Evidence, new: _Evidence) -> dict[str, str]:
    """Which of the old packages has at least half of what is its own in which one new package."""
    holders: dict[Hashable, list[str]] = defaultdict(list)
    for directory, marks in new.items():
        for mark in marks:
            holders[mark].append(directory)
    pairs = []
    for directory, marks in old.items():
        own = [mark for mark in marks if len(holders.get(mark, ())) < 2]
        common = Counter(holders[mark][0] for mark in own if mark in holders)
        pairs += [(directory, to) for to, count in common.items() if 2 * count >= len(own)]
    olds, news = Counter(a for a, _ in pairs), Counter(b for _, b in pairs)
    return {a: b for a, b in pairs if olds[a] == 1 and news[b] == 1}


def _names(tree: Tree, directories: list[str]) -> _Evidence:
    names = {directory: package_name(directory, tree) for directory in directories}
    return {directory: {name} if name else set() for directory, name in names.items()}


def _ends(tree: Tree, directories: list[str]) -> _Evidence:
    """The name with each end of the path: `dev/db` may be in `envs/dev/db` now."""
    return {
        directory: {(name, end) for name in names for end in ends(directory)}
        for directory, names in _names(tree, directories).items()
    }


def _things(tree: Tree, directories: list[str]) -> _Evidence:
    """Its objects for a cluster. Only of a package without any, the rest counts.

    Data for functions are much the same in all packages, and so are other files.
    """
    found: dict[str, set[Hashable]] = {}
    for directory, paths in files_of(directories, tree.entries).items():
        objects: set[Hashable] = set()
        others: set[Hashable] = set()
        for path in paths:
            name, route = path[len(directory) :], route_of(path)
            if route is Route.RESOURCES:
                for part in Stream(decode(tree.read(path)) or "").parts:
                    identity = identity_of_part(part)
                    is_object = identity is not None and identity.is_of_cluster
                    (objects if is_object else others).add((name, identity or tree.entries[path]))
            elif route is not Route.KPTFILE:
                others.add((name, tree.entries[path]))
        found[directory] = objects or others
    return found
