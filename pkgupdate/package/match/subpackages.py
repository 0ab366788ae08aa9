"""Detect subpackages whose directory was renamed.

The merge sees every version under the final directory name; its result is then turned into a move.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Set
from dataclasses import replace
from functools import partial
from glob import escape
from typing import Final

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.matching.engine import Matcher, Pairs, Pass
from pkgupdate.matching.thresholds import MAJORITY
from pkgupdate.merge.decisions import Kind, MatchedBy, Place, Rule, Subject
from pkgupdate.merge.judge import UNRESTRICTED, Case, Verdict, pick_winner, restriction_at
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import decide_three_way
from pkgupdate.package.changes import FileChange, PackageMerge
from pkgupdate.package.match.files import describe_heuristic_match
from pkgupdate.package.match.paths import path_suffixes
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.model.sources import ancestors, files_by_directory, new_path, parent_folders
from pkgupdate.package.model.subpackages import kptfile_dirs, package_name
from pkgupdate.package.tree import Entries, FileEntry, FileState, Tree, read_file_state


def find_renamed_subpackages(trees: Sides[Tree]) -> dict[Sides[str], MatchedBy | None]:
    """Return the directories of each renamed subpackage whose new path is free, with any guess."""
    dirs = trees.map(lambda tree: kptfile_dirs(tree.entries))
    if dirs.original <= dirs.upstream and dirs.original <= dirs.local:
        return {}
    taken = trees.map(lambda tree: parent_folders(tree.entries) - {""} | tree.entries.keys())
    theirs, ours = (
        PackageMatcher(
            trees.original, tree, dirs.original - occupied, present - taken.original
        ).run_passes(PACKAGE_PASSES)
        for tree, present, occupied in zip(trees[1:], dirs[1:], taken[1:], strict=True)
    )
    upstream, local = theirs.pairs, ours.pairs
    found = {}
    for old in sorted(upstream.keys() | local.keys()):
        places = Sides(old, upstream.get(old, old), local.get(old, old))
        exists = places.upstream in dirs.upstream and places.local in dirs.local
        is_free = places.upstream == places.local or (
            places.upstream not in taken.local - {old}
            and places.local not in taken.upstream - {old}
        )
        if exists and is_free:
            guess = describe_heuristic_match(theirs, old, UPSTREAM) or describe_heuristic_match(
                ours, old, LOCAL
            )
            carries_edits = guess and len({*map(_directory_contents, trees, places)}) == len(trees)
            found[places] = guess if carries_edits else None
    return found


def _directory_contents(tree: Tree, directory: str) -> frozenset[tuple[str, FileEntry]]:
    paths = files_by_directory([directory], tree.entries)[directory]
    return frozenset((path.removeprefix(directory), tree.entries[path]) for path in paths)


def decide_subpackage_renames(
    moves: Iterable[Sides[str]], policy: Policy, local: Tree
) -> Iterator[tuple[Sides[str], Verdict]]:
    """Decide each renamed subpackage's directory. A protected file keeps it from moving."""
    moves = list(moves)
    contents = files_by_directory({places.local for places in moves}, local.entries)
    for places in moves:
        outcome = decide_three_way(*places)
        assert outcome is not None
        if outcome.kind is Kind.COLLISION:
            outcome = outcome._replace(winner="local")
        files = sorted(contents[places.local])
        found = (restriction_at(policy, Place(path), (), is_leaf=True) for path in files)
        at = next((one for one in found if one is not UNRESTRICTED), UNRESTRICTED)
        case = Case(Place(places.local), subject=Subject.PACKAGE, values=Sides(*places))
        yield places, pick_winner(outcome._replace(rule=Rule.MOVED), policy, case, at)


class RenamedTree:
    """A view of a tree with some directories renamed."""

    def __init__(self, tree: Tree, renamed: Mapping[str, str]) -> None:
        self._tree = tree
        self._old = {new_path(path, renamed): path for path in tree.entries}
        self._entries = Entries(self._old, lambda path: tree.entries[self._old[path]])

    @property
    def entries(self) -> Mapping[str, FileEntry]:
        """All files by their new paths."""
        return self._entries

    def read(self, path: str) -> bytes:
        """Return the content of a file, or the target of a link."""
        return self._tree.read(self._old[path])


def extend_policy_to_new_paths(
    policy: Policy, paths: Iterable[str], renamed: Mapping[str, str]
) -> Policy:
    """Extend a policy so that targets given by old paths also cover the new paths."""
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


def add_subpackage_moves(
    result: PackageMerge, local: Tree, renamed: Mapping[str, str]
) -> PackageMerge:
    """Convert the result of merging `RenamedTree`s into changes to the actual local tree."""
    moved = {new_path(p, renamed): p for p in local.entries if new_path(p, renamed) != p}
    states: dict[str, FileState | None] = {
        new: read_file_state(local, old) for new, old in moved.items()
    }
    removals = [FileChange(moved[new], state, None) for new, state in states.items()]
    others = [change for change in result.changes if change.path not in moved]
    states |= {change.path: change.after for change in result.changes if change.path in moved}
    arrivals = [FileChange(path, None, state) for path, state in states.items() if state]
    changes = sorted([*removals, *others, *arrivals], key=lambda c: (c.after is not None, c.path))
    return replace(result, changes=changes)


class PackageMatcher(Matcher[str]):
    """Matches the outermost removed subpackages to new ones, by directory."""

    def __init__(self, original: Tree, tree: Tree, removed: Set[str], added: Set[str]) -> None:
        super().__init__(
            sorted(d for d in removed if removed.isdisjoint(ancestors(d))), sorted(added)
        )
        self.original, self.tree = original, tree


type _Features = Mapping[str, set[Hashable]]


def _match_by_shared_features(
    features: Callable[[Tree, list[str]], _Features], m: PackageMatcher
) -> Pairs[str]:
    """Propose the package with half of an old one's features, ignoring those that several have."""
    holders = defaultdict(list)
    for new, found in features(m.tree, m.added_items()).items():
        for feature in found:
            holders[feature].append(new)
    for old, found in features(m.original, m.removed_items() if holders else []).items():
        own = [feature for feature in found if len(holders[feature]) < 2]
        votes = Counter(new for feature in own for new in holders[feature])
        yield from ((old, new) for new, count in votes.items() if count >= MAJORITY * len(own))


def _name_features(tree: Tree, directories: list[str]) -> _Features:
    names = {directory: package_name(directory, tree) for directory in directories}
    return {directory: {name} if name else set() for directory, name in names.items()}


def _path_suffixes(tree: Tree, directories: list[str]) -> _Features:
    """Distinguish packages with one name by the end of their path: `dev/db` in `envs/dev/db`."""
    return {
        directory: {(name, end) for name in names for end in path_suffixes(directory)}
        for directory, names in _name_features(tree, directories).items()
    }


def _object_features(tree: Tree, directories: list[str]) -> _Features:
    """Return the cluster objects. Other files are mostly boilerplate, and only a fallback."""
    found: dict[str, set[Hashable]] = {}
    for directory, paths in files_by_directory(directories, tree.entries).items():
        objects: set[Hashable] = set()
        others: set[Hashable] = set()
        for path in paths:
            name, route = path[len(directory) :], file_type(path)
            if route is Route.RESOURCES:
                for part in Stream(decode(tree.read(path)) or "").parts:
                    identity = document_identity(part)
                    is_object = identity is not None and identity.is_cluster_object
                    (objects if is_object else others).add((name, identity or tree.entries[path]))
            elif route is not Route.KPTFILE:
                others.add((name, tree.entries[path]))
        found[directory] = objects or others
    return found


PACKAGE_PASSES: Final[tuple[Pass[PackageMatcher, str], ...]] = (
    Pass("package-name", "exact", partial(_match_by_shared_features, _name_features)),
    Pass("package-objects", "heuristic", partial(_match_by_shared_features, _object_features)),
    Pass("package-name", "exact", partial(_match_by_shared_features, _path_suffixes)),
)
