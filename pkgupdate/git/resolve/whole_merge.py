"""Merge a package as a whole, where Git's merge of single files is not enough.

That is so if a resource moved to a different file, and if both branches updated the package. The
new result replaces only files that the user has not resolved.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Set
from dataclasses import replace
from functools import cached_property, partial
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import DocumentError
from pkgupdate.git.driver.branch_merge import NotStructural, merge_file, merge_with_each_winner
from pkgupdate.git.driver.line_merge import has_same_documents, parse_documents
from pkgupdate.git.repository.file_texts import is_yaml, read_text, text_of, with_text
from pkgupdate.git.repository.trees import GitTree, differing_paths
from pkgupdate.git.resolve.linked_paths import with_linked
from pkgupdate.git.resolve.readings import Readings
from pkgupdate.git.resolve.two_updates import BaseChanges, TwoUpdates, find_two_updates
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff3 import merge_lines
from pkgupdate.merge.warnings import MOVED_VALUE, MergeWarning, rules_enabling_only
from pkgupdate.package.load.normalize import count_comments
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.model.kustomization import Kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.sources import FilteredTree, is_below, path_in
from pkgupdate.package.model.subpackages import package_dirs, without_directories
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import FileKind, FileState, Tree, read_file_state
from pkgupdate.package.write_check import check_write
from pkgupdate.planning.tracking.definitions import definitions_in_tree, may_define_resources
from pkgupdate.util.package_site import site_among

type Files = Mapping[str, FileState | None]
_GUESS: Final = "heuristic-match"
_RETURNS: Final = "deleted-returns"
_SUCCESSORS: Final = (_RETURNS, "possible-rename")
_DECIDE_GUESS: Final = "If they are not the same, do not take that change along."


class WholeMerge:
    """The merge of one package. All trees and paths are those of the repository.

    current: the result so far. inner: the folders of its subpackages.
    winner: `ours` or `theirs`, if that side wins collisions.
    former_folder: the folder from which one branch moved it.
    is_rendered_next: a render follows, which needs the changes of both branches' renders.
    """

    def __init__(
        self,
        root: Path,
        package: str,
        inner: Set[str],
        sides: Sides[GitTree],
        current: Readings,
        policy: Policy,
        winner: str = "",
        *,
        former_folder: str = "",
        is_rendered_next: bool = False,
        is_stash: bool = False,
    ) -> None:
        self._is_stash = is_stash
        self._former_folder, self._is_rendered_next = former_folder, is_rendered_next
        self._root, self._package, self._inner = root, package, inner
        self._sides, self._current, self._policy, self._winner = sides, current, policy, winner
        self._site = site_among(package, sides.local.entries)
        self.doubts: list[MergeWarning] = []  # why `result` leaves some conflicts of Git open

    @cached_property
    def updates(self) -> TwoUpdates | None:
        """Raises UncheckedMerge and UnsettledLock."""
        if self._is_rendered_next:
            return None
        packages: Sides[Tree] = self._sides.map(lambda tree: tree.subtree(self._package))
        current: list[Tree] = [tree.subtree(self._package) for tree in self._current]
        # Git did not follow the Kptfile's move, so nobody has chosen the lock at its new place.
        if (
            self._former_folder
            and self._former_path(self._site.path(KPTFILE)) in self._current.open_paths
        ):
            current = [*packages[1:]]
        return find_two_updates(self._root / self._package, packages, current)

    @cached_property
    def separate_subpackages(self) -> Set[str]:
        """An update also changes the subpackages that have no upstream of their own."""
        if not self.updates:
            return self._inner
        trees = (tree.subtree(self._package) for tree in self._sides)
        folders = (
            folder for tree in trees for folder, is_own in package_dirs(tree).items() if is_own
        )
        return {path_in(self._site.folder, folder) for folder in folders}

    @cached_property
    def base(self) -> GitTree:
        """The merge base, as if the update whose lock lost had come before the branches."""
        return self._with_files(self._sides.original, self._base_changes.common)

    @cached_property
    def _bases(self) -> Readings:
        """The base of each reading. They differ if only one update overwrote an earlier edit."""
        common, for_theirs, for_ours = self._base_changes
        if common == for_theirs == for_ours:
            return Readings(self.base, self.base)
        original = self._sides.original
        return Readings(
            self._with_files(original, for_theirs), self._with_files(original, for_ours)
        )

    @cached_property
    def _base_changes(self) -> BaseChanges:
        return self.updates.changes_to_base() if self.updates else BaseChanges({}, {}, {})

    @property
    def paths_decided_differently(self) -> set[str]:
        """The files with an edit that only one update overwrote. Git sees no conflict in that."""
        return self._bases.open_paths

    def result(self, resolved: Set[str], broken: Set[str] = frozenset()) -> Readings:
        """Return the new readings. Raises as `updates`.

        resolved: see `resolved_paths`. broken: the files that have findings.
        """
        # Against the new base, a file that the stash lacks would look like a deletion.
        theirs = self._sides.upstream.with_files_of(self.base, self.untracked_in_stash)
        branches = Readings(theirs, self._sides.local)
        wanted = self._changed_paths if self._needs_all_files else self._paths_in_doubt(broken)
        paths = self._with_linked_files(wanted) - self._with_linked_files(resolved)
        if self._paths_of_moved_resources:  # Git may have merged the file, but not its entry
            paths |= set(filter(is_kustomization, self._changed_paths)) - resolved
        if_settled = self._open_yaml_paths - self._with_linked_files(resolved) - paths
        readings = self._merge_files(self._bases, branches, paths, self._current, if_settled)
        if self._former_folder:  # Git leaves a file there if it does not recognize its move
            moved = dict.fromkeys({*map(self._former_path, paths)} - resolved)
            readings = Readings(*(tree.with_files(moved) for tree in readings))
        if not self.updates:
            return readings
        readings = self._with_lock(readings, self.updates)
        # The new base also decides the open blocks of a file in which the user resolved others.
        # That needs fields: a line merge may add the text that both readings share twice.
        for path in readings.open_paths & self._changed_paths - paths:
            bases, partly_resolved = self._bases.only(path), readings.only(path)
            if all(_has_fields(tree, path) for tree in (*bases, *partly_resolved)):
                readings = self._merge_files(bases, partly_resolved, {path}, readings)
        return Readings(*(self._without_leftovers(tree, self.updates) for tree in readings))

    @property
    def preferred_side(self) -> str:
        """The side that wins without a question, if any. A policy may need those questions."""
        return "" if self._policy.protected or self._policy.rules else self._winner

    def names_to_keep(self, resolved: Set[str]) -> set[str]:
        """Return the package's files that no new merge may replace. resolved: as for `result`."""
        paths = self._with_linked_files(resolved)
        names = _file_names(map(self._own_files, (*self._sides, *self._current)))
        return {name for name in names if self._site.path(name) in paths}

    def merge_instead(self, packages: Sides[Tree]) -> tuple[Files, Files]:
        """Merge other versions of the package, with their side winning collisions, and with ours.

        A file that only the real sides have is deleted in both results.
        """
        inner = [folder.removeprefix(self._site.path("")) for folder in self._inner]
        own = packages.map(lambda package: without_directories(package, inner))
        theirs, ours, _ = _merge_both_ways(own, self._policy)
        deleted = dict.fromkeys(_file_names(map(self._own_files, self._sides)))
        return {**deleted, **theirs}, {**deleted, **ours}

    def current_path(self, path: str) -> str:
        """Return where a file belongs, which differs if it is in the package's former folder."""
        if self._former_folder and is_below(path, self._former_folder):
            return self._site.folder + path.removeprefix(self._former_folder)
        return path

    @property
    def _needs_all_files(self) -> bool:
        """Whether Git merged from the wrong base, so that none of its results can stay."""
        return bool(self.updates or self._former_folder or self._is_rendered_next)

    @property
    def untracked_in_stash(self) -> set[str]:
        """The files that both updates added, but that were not staged before `git stash`."""
        original, theirs, ours = self._sides
        if not self._is_stash:
            return set()
        added = self.base.entries.keys() - original.entries.keys() - theirs.entries.keys()
        return added & ours.entries.keys()

    def _files_of_doubt(self, warning: MergeWarning) -> set[str]:
        """Return the files of the resource that was guessed, or that a value moved from."""
        by_file, own_file = self._resources_by_file, self._site.path(warning.file)
        if warning.check == _GUESS:
            return self._with_linked_files({own_file})
        if warning.related:
            files = {path for path in by_file if warning.related in map(str, by_file[path])}
            return files | self._kustomizations_dropping(files)
        # The warning is at the old location, or the value came from a file without resources.
        return {own_file, *(path for path in self._changed_paths if not by_file.get(path))}

    @property
    def _from_new_base(self) -> Sides[GitTree]:
        return self._sides._replace(original=self.base)

    @cached_property
    def _entries_dropped_by_both(self) -> Mapping[str, set[str]]:
        """The paths that both branches removed from each kustomization that has a conflict."""
        entries = {}
        for path in filter(is_kustomization, self._current.open_paths & self._changed_paths):
            original, theirs, ours = (_listed_in(tree, path) for tree in self._from_new_base)
            if dropped := original - theirs - ours:
                entries[path] = dropped
        return entries

    def _kustomizations_dropping(self, files: Set[str]) -> set[str]:
        """Git merges the deletion of a file by both, so only its entry is left to ask about."""
        kustomizations = set()
        for path, entries in self._entries_dropped_by_both.items():
            for entry in entries:
                if entry in files or any(is_below(file, entry) for file in files):
                    kustomizations.add(path)
        return kustomizations

    def _with_their_doubts(self, doubts: list[MergeWarning]) -> list[MergeWarning]:
        """The checks look for files that only local unlisted, but either branch may have."""
        if not self._entries_dropped_by_both:
            return doubts
        original, theirs, ours = self._from_new_base.map(self._own_files)
        swapped = _merge_both_ways(Sides(original, ours, theirs), self._policy).doubts
        reported = {warning.related for warning in doubts}
        returning = (warning for warning in swapped if warning.check == _RETURNS)
        return [*doubts, *(warning for warning in returning if warning.related not in reported)]

    def _former_path(self, path: str) -> str:
        return self._former_folder + path.removeprefix(self._site.folder)

    def _with_lock(self, readings: Readings, updates: TwoUpdates) -> Readings:
        changes = (updates.changes_to_lock(tree.subtree(self._package)) for tree in readings)
        return Readings(*map(self._with_files, readings, changes, strict=True))

    def _without_leftovers(self, tree: GitTree, updates: TwoUpdates) -> GitTree:
        changes = updates.leftover_changes(tree.subtree(self._package))
        return self._with_files(tree, {change.path: change.after for change in changes})

    def _paths_in_doubt(self, broken: Set[str]) -> set[str]:
        """Return the files that a merge of the entire package may merge better than Git did."""
        paths = (self._current.open_paths | broken) & self._changed_paths
        # A path that the base lacks may be a rename, which Git follows even without resources.
        in_place = paths & self._sides.original.entries.keys()
        with_resources = {
            path for path in in_place if path in broken or self._resources_by_file[path]
        }
        deleted_and_moved = {
            path
            for base, theirs, ours in self._moved_resources
            if not (theirs and ours)
            for path in base | theirs | ours
        }
        return with_resources | (paths & self._paths_of_moved_resources) | deleted_and_moved

    @property
    def _open_yaml_paths(self) -> set[str]:
        """The conflicts that the driver may have left, because it sees only one file."""
        paths = filter(is_yaml, self._current.open_paths & self._changed_paths)
        return {path for path in paths if all(_has_fields(tree, path) for tree in self._sides)}

    @cached_property
    def _changed_paths(self) -> set[str]:
        """The package's files that are not the same in all versions."""
        trees = (self._sides.original, self.base, *self._sides[1:], *self._current)
        own = {self._site.path(name) for tree in trees for name in self._own_files(tree).entries}
        return {path for tree in trees[1:] for path in differing_paths(trees[0], tree)} & own

    @cached_property
    def _places(self) -> Mapping[Identity, list[set[str]]]:
        """The changed files that have a resource: in the base, theirs, ours and each reading."""
        trees = (self.base, *self._sides[1:], *self._current)
        manifests = [path for path in self._changed_paths if may_define_resources(path)]
        places: dict[Identity, list[set[str]]] = defaultdict(lambda: [set() for _ in trees])
        for number, tree in enumerate(trees):
            for resource in definitions_in_tree(tree.only(manifests), manifests):
                places[resource.identity][number].add(resource.file)
        return places

    @cached_property
    def _resources_by_file(self) -> Mapping[str, set[Identity]]:
        resources: dict[str, set[Identity]] = defaultdict(set)
        for identity, places in self._places.items():
            for path in set().union(*places):
                resources[path].add(identity)
        return resources

    @cached_property
    def _moved_resources(self) -> list[Sides[set[str]]]:
        """The files of each resource that a branch moved."""
        versions = (Sides(*places[:3]) for places in self._places.values())
        return [
            files
            for files in versions
            if any(files.original - side and side - files.original for side in files[1:])
        ]

    @cached_property
    def _paths_of_moved_resources(self) -> set[str]:
        return {path for files in self._moved_resources for side in files for path in side}

    def _with_linked_files(self, paths: Set[str]) -> set[str]:
        """Add the files that exchanged a resource with these. Replacing only some could lose it."""
        links = [
            set().union(*places)
            for places in self._places.values()
            if len({frozenset(files) for files in places if files}) > 1
        ]
        # The merge may match a resource that a branch removed with one that it added.
        versions = [Sides(*places[:3]) for places in self._places.values()]
        for side in ("upstream", "local"):
            removed = [v.original for v in versions if v.original and not getattr(v, side)]
            added = [getattr(v, side) for v in versions if getattr(v, side) and not v.original]
            if removed and added:
                links.append(set().union(*removed, *added))
        return with_linked(paths, links)

    def _merge_files(
        self,
        bases: Readings,
        branches: Readings,
        paths: Set[str],
        current: Readings,
        if_settled: Set[str] = frozenset(),
    ) -> Readings:
        """Merge the package, and take these files from the result.

        if_settled: further files to take, unless they have a collision.
        """
        if not (paths or if_settled):
            return current
        theirs, ours, doubts = self._merge_from_each(bases, branches, self._policy)
        settled = {self._site.path(name) for name in ours if theirs[name] == ours[name]}
        paths |= if_settled & settled
        guesses = [warning for warning in doubts if warning.check == _GUESS]
        guessed = set[str]().union(*map(self._files_of_doubt, guesses))
        doubted: set[str] = set()  # files whose collisions may not show what is in doubt
        if self.preferred_side:
            theirs = ours = theirs if self.preferred_side == "theirs" else ours
            guessed.clear()
        elif self.updates or not self._needs_all_files:
            # Git's conflict is all that is left of a change which this merge may lose or misplace.
            for warning in self._with_their_doubts(doubts):
                conflicts = self._files_of_doubt(warning) & current.open_paths
                if not conflicts:
                    continue
                hint = _DECIDE_GUESS if warning.check == _GUESS else warning.hint
                self.doubts.append(warning._replace(hint=hint))
                if warning.check != _GUESS:
                    doubted |= conflicts - settled
                if self.updates:  # Git merged from the wrong base, so its conflict is second best
                    by_lines = self._line_conflicts(conflicts & settled, ours)
                    theirs, ours = {**theirs, **by_lines.theirs}, {**ours, **by_lines.ours}
                    conflicts -= set(map(self._site.path, by_lines.ours))
                    guessed -= self._with_linked_files(set(map(self._site.path, by_lines.ours)))
                paths -= self._with_linked_files(conflicts & settled)
        if guessed & paths and not self._is_rendered_next:
            # No conflict of Git asks about these guesses, so the changes that follow them collide.
            exact = self._merge_from_each(bases, branches, replace(self._policy, matching="exact"))
            asked = [name for name in exact.ours if self._site.path(name) in guessed]
            theirs = {**theirs, **{name: exact.theirs[name] for name in asked}}
            ours = {**ours, **{name: exact.ours[name] for name in asked}}
        doubted &= paths | if_settled
        wider = self._wider_conflicts(doubted, Sides(bases.ours, *branches), theirs, ours)
        theirs, ours = {**theirs, **wider.theirs}, {**ours, **wider.ours}
        paths |= set(map(self._site.path, wider.ours))
        before = [tree.only(paths) for tree in current]
        names = [
            name
            for name in {*theirs, *ours}
            if (path := self._site.path(name)) in paths
            # Git's lines keep the formatting of both branches.
            if not _is_same_clean_result(
                path, [read_file_state(tree, path) for tree in before], [theirs[name], ours[name]]
            )
        ]
        changes = ({name: files[name] for name in names} for files in (theirs, ours))
        return Readings(*map(self._with_files, current, changes, strict=True))

    def _line_conflicts(self, paths: Set[str], merged: Files) -> _BothWays:
        """Return those of some files whose lines conflict from the new base too."""
        theirs, ours = {}, {}
        for name, state in merged.items():
            path = self._site.path(name)
            if not state or path not in paths:
                continue
            if not all(path in tree.entries for tree in self._from_new_base):
                continue
            texts = self._from_new_base.map(partial(read_text, path=path))
            by_lines = merge_lines(*texts, on_conflict=OnConflict.LOCAL)
            if by_lines.collisions:
                their_text = merge_lines(*texts, on_conflict=OnConflict.UPSTREAM).text
                theirs[name] = with_text(state, their_text)
                ours[name] = with_text(state, by_lines.text)
        return _BothWays(theirs, ours, [])

    def _wider_conflicts(
        self, paths: Set[str], sides: Sides[GitTree], theirs: Files, ours: Files
    ) -> _BothWays:
        """Merge by line those of some files whose lines ask about their collisions and more.

        By field, an item that one branch deleted and the other renamed is simply added. A user who
        answers a different collision would stage it unasked.
        """
        their_files, our_files = {}, {}
        for name, our_state in ours.items():
            path, their_state = self._site.path(name), theirs[name]
            if not (path in paths and their_state and our_state):
                continue
            # Lines could keep a resource that has also arrived in its new file.
            if path in self._paths_of_moved_resources:
                continue
            if not all(_has_fields(tree, path) for tree in sides):
                continue
            texts = sides.map(partial(read_text, path=path))
            their_text = merge_lines(*texts, on_conflict=OnConflict.UPSTREAM).text
            our_text = merge_lines(*texts, on_conflict=OnConflict.LOCAL).text
            if _asks_more((their_text, our_text), (text_of(their_state), text_of(our_state))):
                their_files[name] = with_text(their_state, their_text)
                our_files[name] = with_text(our_state, our_text)
        return _BothWays(their_files, our_files, [])

    def _merge_from_each(self, bases: Readings, branches: Readings, policy: Policy) -> _BothWays:
        def merge_from(base: GitTree) -> _BothWays:
            return _merge_both_ways(Sides(base, *branches).map(self._own_files), policy)

        merged = merge_from(bases.ours)
        if not bases.open_paths:
            return merged
        theirs = merge_from(bases.theirs).theirs
        deleted = dict.fromkeys((*theirs, *merged.ours))
        return merged._replace(theirs={**deleted, **theirs}, ours={**deleted, **merged.ours})

    def _own_files(self, tree: GitTree) -> Tree:
        return tree.own_files(self._package, self.separate_subpackages)

    def _with_files(self, tree: GitTree, files: Files) -> GitTree:
        for name, state in files.items():
            check_write(name, state)
        return tree.with_files({self._site.path(name): state for name, state in files.items()})


def _asks_more(by_lines: tuple[str, str], by_fields: tuple[str, str]) -> bool:
    """Compare the two readings of two merges. Lines can hide a collision, such as a duplicate."""
    if by_lines[0] == by_lines[1] or all(map(has_same_documents, by_lines, by_fields, strict=True)):
        return False
    for lines, own, other in zip(by_lines, by_fields, reversed(by_fields), strict=True):
        with_own_answers = merge_lines(other, own, lines)
        if with_own_answers.collisions or with_own_answers.text != lines:
            return False
    return True


def _has_fields(tree: GitTree, path: str) -> bool:
    """A Helm template is named like YAML, but merges by line."""
    if path not in tree.entries or not is_yaml(path):
        return False
    try:
        parse_documents(read_text(tree, path))
    except DocumentError:
        return False
    return True


def _is_same_clean_result(
    path: str, before: list[FileState | None], after: list[FileState | None]
) -> bool:
    old, new = before[0], after[0]
    if not (old and new and before[1] == old and after[1] == new and old.kind is new.kind):
        return False
    old_text, new_text = decode_lenient(old.content), decode_lenient(new.content)
    if not (is_yaml(path) and has_same_documents(old_text, new_text, parses_strings=True)):
        return False
    return old_text == new_text or _comments(old_text) == _comments(new_text)


def _comments(text: str) -> Counter[str]:
    return sum(map(count_comments, parse_documents(text)), Counter())


def _listed_in(tree: Tree, path: str) -> set[str]:
    documents = split_manifests(path, read_text(tree, path))
    kustomizations = (Kustomization(path, document.data) for document in documents)
    return {entry for kustomization in kustomizations for entry in kustomization.listed_paths()}


class _BothWays(NamedTuple):
    """Every file of any side, with their side winning collisions, and with ours.

    doubts: the warnings about lost moves, guesses and successors.
    """

    theirs: Files
    ours: Files
    doubts: list[MergeWarning]


def _merge_both_ways(sides: Sides[Tree], policy: Policy) -> _BothWays:
    doubts: list[MergeWarning] = []
    locks = (KPTFILE, BASE_FILE)
    rest: Sides[Tree] = sides.map(lambda tree: FilteredTree(tree, lambda path: path not in locks))

    def merge_rest(policy: Policy) -> tuple[Files, list[Decision]]:
        policy = replace(
            policy, warning_rules=rules_enabling_only(MOVED_VALUE, _GUESS, *_SUCCESSORS)
        )
        merged = merge_trees(rest, policy=policy, is_root=False)
        for warning in merged.warnings:
            has_source = warning.related or warning.check not in _SUCCESSORS
            if has_source and warning not in doubts:
                doubts.append(warning)
        return {change.path: change.after for change in merged.changes}, merged.decisions

    their_changes, our_changes, _ = merge_with_each_winner(merge_rest, policy)
    names = {*their_changes, *our_changes, *_file_names(rest)}
    unchanged = {name: read_file_state(rest.local, name) for name in names}
    theirs, ours = {**unchanged, **their_changes}, {**unchanged, **our_changes}
    for name in locks:
        states = Sides(*(read_file_state(tree, name) for tree in sides))
        theirs[name], ours[name] = _merge_lock_file(name, states, policy)
    return _BothWays(theirs, ours, doubts)


def _file_names(trees: Iterable[Tree]) -> set[str]:
    entries = (item for tree in trees for item in tree.entries.items())
    return {name for name, entry in entries if entry.kind is not FileKind.SUBMODULE}


def _merge_lock_file(
    name: str, states: Sides[FileState | None], policy: Policy
) -> tuple[FileState | None, FileState | None]:
    original, theirs, ours = states
    if theirs in (original, ours):
        return ours, ours
    if ours == original:
        return theirs, theirs
    if theirs is None or ours is None:
        return theirs, ours
    try:
        merged = merge_file(states.map(text_of), name, policy=policy)
    except NotStructural:
        return theirs, ours
    return with_text(ours, merged.upstream), with_text(ours, merged.local)
