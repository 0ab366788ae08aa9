"""Detect renamed directories, so that files which the other side added to them can follow."""

import posixpath
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from functools import cached_property
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.kptfile import KPTFILE
from pkgupdate.matching.engine import Matcher, Pairs, Pass
from pkgupdate.matching.thresholds import MAJORITY
from pkgupdate.merge.decisions import MatchedBy
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.resource_index import file_documents, unnamed_kinds
from pkgupdate.package.load.stage import Loaded
from pkgupdate.package.match.files import (
    NO_RENAMES,
    Move,
    RenamedFiles,
    describe_heuristic_match,
    match_plain_files,
)
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.sources import (
    PackageVersion,
    ancestors,
    files_by_directory,
    is_below,
    new_path,
    old_path,
    parent_folders,
)
from pkgupdate.util.regex import regex

_WORD: Final = regex(r"[\w./-]+")


class Pairings:
    """The one pairing of the original's files with each side's, which all stages share."""

    def __init__(self, loaded: Loaded) -> None:
        self.loaded = loaded
        self._successors: dict[tuple[int, bool], PathPairing] = {}
        self._text_files = set(loaded.as_text)

    def of_side(self, side: int, *, guesses: bool = True) -> PathPairing:
        """Return where the original's files are upstream or locally."""
        if self._text_files != self.loaded.as_text.keys():  # these now pair by their lines
            self._text_files = set(self.loaded.as_text)
            self._successors.clear()
        if (side, guesses) not in self._successors:
            version = self.loaded.sources[side]
            self._successors[side, guesses] = PathPairing(self.loaded, version, guesses=guesses)
        return self._successors[side, guesses]


def find_additions_to_move(pairings: Pairings) -> list[Move]:
    """Move local additions along with upstream's renames."""
    loaded = pairings.loaded
    original, upstream, local = loaded.sources
    added = sorted(local.paths - original.paths - upstream.paths)
    side = pairings.of_side(UPSTREAM)
    renamed = side.renamed_ancestors(added) if added else {}
    if "" in renamed:
        following = _paths_following_root(loaded, renamed)
        added = [path for path in added if not following.isdisjoint((path, *ancestors(path)))]
    moves = []
    for old in added:
        new = new_path(old, renamed)
        guess = enclosing_directory_match(new, side.guesses)
        if new != old and not (guess and new in upstream.paths):
            moves.append(Move(Sides(old, new, old), new, guess))
    return moves


def _paths_following_root(loaded: Loaded, renamed: Mapping[str, str]) -> set[str]:
    """Return the folders that moved with the root, and the paths that its files may read.

    Anything else stays, since an overlay beside those files has relative paths of its own.
    """
    original, upstream, local = loaded.sources
    new_folders = parent_folders(upstream.paths)
    vacated = parent_folders(original.paths) - new_folders
    paths = {folder for folder in vacated if new_path(folder, renamed) in new_folders}
    readers = _root_yaml_files(original, loaded.is_plain_file) & local.paths
    if "Chart.yaml" in readers:
        paths.update(profiles.names("file_references", "chart_folder"))
        templates = (local.text(path) for path in local.paths if is_below(path, "templates"))
        reading_files = (text for text in templates if text and ".Files" in text)
        # A template may read a glob, such as `files/*.conf`.
        paths.update(word.partition("/")[0] for word in _words(reading_files))
    return (paths | _words(map(local.text, readers))) - {""}


def _words(texts: Iterable[str | None]) -> set[str]:
    return {word.removeprefix("./") for text in texts for word in _WORD.findall(text or "")}


def enclosing_directory_match(path: str, guesses: Mapping[str, MatchedBy]) -> MatchedBy | None:
    """Return the heuristic match of the innermost directory around a path that has one."""
    return next((guesses[d] for d in ancestors(path) if d in guesses), None)


class LocalRenames(NamedTuple):
    """The local names of directories, and the guesses among them.

    certain_files: the files in them that an exact match finds at the same place.
    """

    folders: dict[str, str]
    guesses: dict[str, MatchedBy]
    certain_files: frozenset[str] = frozenset()


def find_local_renames(pairings: Pairings) -> LocalRenames:
    """Find the local renames of directories that upstream changed."""
    original, upstream, local = pairings.loaded.sources
    changed = [p for p in upstream.paths - local.paths if upstream.entry(p) != original.entry(p)]
    side = pairings.of_side(LOCAL)
    renamed = side.renamed_ancestors(changed) if changed else {}
    for path in upstream.paths - original.paths:
        if _pairs_two_additions(path, renamed, side):
            renamed[path] = path
    for paths in (original.paths, upstream.paths):
        if len({new_path(path, renamed) for path in paths}) < len(paths):
            return LocalRenames({}, {})  # two files would get the same path
    return LocalRenames(renamed, dict(side.guesses), frozenset(side.certain_files))


def _pairs_two_additions(path: str, renamed: Mapping[str, str], side: PathPairing) -> bool:
    """Return whether a folder's rename is too weak a reason to merge two files that were added.

    A team that sorted upstream's manifests into subfolders wrote its own kustomization for each.
    """
    target = new_path(path, renamed)
    if target == path or target not in side.other.paths:
        return False
    is_top_kustomization = is_kustomization(path) and "/" not in path
    return is_top_kustomization or enclosing_directory_match(target, side.guesses) is not None


class PathPairing:
    """Pairs the original's files and directories with those of one side, by their renames.

    `FileSuccessors` needs matched resources, and so also follows files that were joined.
    """

    def __init__(self, loaded: Loaded, other: PackageVersion, *, guesses: bool = True) -> None:
        self._sources, self._finder, self._is_plain = (
            loaded.sources,
            loaded.finder,
            loaded.is_plain_file,
        )
        self._loaded, self._may_guess, self.other = loaded, guesses, other
        self.guesses: dict[str, MatchedBy] = {}
        """The heuristic directory matches found so far, by new name."""
        self.guessed_files: set[str] = set()
        self.certain_files: set[str] = set()
        """The new paths in renamed directories that do not depend on a guess."""

    @cached_property
    def renamed_files(self) -> RenamedFiles:
        """The new name of each renamed YAML file."""
        original, refinements = self._sources.original, self._loaded.policy.refinements
        has_candidates = original.paths - self.other.paths and self.other.paths - original.paths
        if not (has_candidates and refinements.follows_files):
            return NO_RENAMES
        from pkgupdate.package.match.resource_files import find_renamed_files

        renamed = find_renamed_files(self._loaded, self.other)
        return renamed if refinements.follows_contents else renamed.without(renamed.guesses.keys())

    @cached_property
    def renamed_folders(self) -> Mapping[str, str]:
        """The new name of each renamed directory."""
        return self.renamed_ancestors(self._sources.original.paths)

    @cached_property
    def successor_files(self) -> Mapping[str, Set[str]]:
        """The new files that hold the content of each removed file."""
        return self._candidate_new_paths_by_file(self._sources.original.paths - self.other.paths)

    def renamed_ancestors(self, paths: Iterable[str]) -> dict[str, str]:
        """Return the new names of the vacated directories that contain these paths.

        The root ('') counts as vacated if its resources left. The Kptfile, hidden files and
        entries that are still in the root then keep their paths.
        """
        original, upstream, local = self._sources
        vacated: dict[str, Set[str]] = {}
        vacated |= files_by_directory(
            parent_folders(paths) - parent_folders(self.other.paths), original.paths
        )
        in_root = _root_yaml_files(original, self._is_plain)
        opposite = local if self.other is upstream else upstream
        if in_root & opposite.paths and in_root.isdisjoint(self.other.paths):
            vacated[""] = in_root
        successors = self._candidate_new_paths_by_file(set().union(*vacated.values()))
        renamed: dict[str, str] = {}
        for directory, files in vacated.items():
            m = DirectoryMatcher(self, directory, files, successors).run_passes(DIRECTORY_PASSES)
            renamed |= m.matched_pairs(guesses=self._may_guess)
            if self._may_guess and (
                guess := describe_heuristic_match(m, directory, self._sources.index(self.other))
            ):
                self.guesses[guess.new] = guess
        if "" in renamed:
            hidden = (p for side in self._sources for p in side.paths if p.startswith("."))
            kept = {path.partition("/")[0] for path in (*self.other.paths, *hidden, KPTFILE)}
            renamed = {name: name for name in kept} | renamed
        for old, places in successors.items():
            if old not in self.guessed_files and places == {new_path(old, renamed)}:
                self.certain_files |= places
        return renamed

    def _candidate_new_paths_by_file(self, removed: Set[str]) -> Mapping[str, Set[str]]:
        original, other, is_plain = self._sources.original, self.other, self._is_plain
        old, new = sorted(removed), sorted(other.paths - original.paths if removed else ())
        plain = match_plain_files(
            original, [*filter(is_plain, old)], other, [*filter(is_plain, new)]
        )
        found = defaultdict(
            set,
            {path: {moved} for path, moved in plain.matched_pairs(guesses=self._may_guess).items()},
        )
        before = [r for path in old if not is_plain(path) for r in file_documents(original, path)]
        after = [r for path in new if not is_plain(path) for r in file_documents(other, path)]
        from pkgupdate.package.match.resources import match_two_versions

        renamed = self.renamed_files if before and after else NO_RENAMES
        matcher = match_two_versions(before, after, self._finder, (original, other), renamed)
        for resource, moved in matcher.matched_pairs(guesses=self._may_guess).items():
            found[resource.path].add(moved.path)
        for path in removed & renamed.paths.keys() - found.keys():
            if self._may_guess:  # only a guess matches a file and none of its documents
                found[path].add(renamed.paths[path])
                self.guessed_files.add(path)
        self.guessed_files.update(
            plain.heuristic_matches(), (r.path for r in matcher.heuristic_matches())
        )
        return dict(sorted(found.items()))

    def have_same_unnamed_kind(self, old: str, new: str) -> bool:
        """Return whether two files hold unnamed resources of the same kind."""
        return not self._is_plain(old) and bool(
            unnamed_kinds(self._sources.original, old) & unnamed_kinds(self.other, new)
        )

    def current_path(self, path: str) -> str:
        """Return the single new location of an original path, or else the path itself."""
        if self.has_path(path) or path not in self._original_paths:
            return path
        places = (found[0] for found in self.candidate_new_paths(path) if len(found) == 1)
        return next(filter(self.has_path, places), path)

    def has_path(self, path: str) -> bool:
        """Return whether the version has this file or directory."""
        return path in self._present_paths

    @cached_property
    def _present_paths(self) -> Set[str]:
        return self.other.paths | parent_folders(self.other.paths)

    @cached_property
    def _original_paths(self) -> Set[str]:
        return self._sources.original.paths | parent_folders(self._sources.original.paths)

    def candidate_old_paths(self, path: str) -> Iterator[str]:
        """Yield the possible original locations of a path, most likely first."""
        for old, new in self.successor_files.items():
            if path in new:
                yield old
            elif is_kustomization(old) and path in map(posixpath.dirname, new):
                yield posixpath.dirname(old)
        yield old_path(path, self.renamed_folders)

    def candidate_new_paths(self, path: str, user: str = "") -> Iterator[Sequence[str]]:
        """Yield the possible new locations of a path, best first; several if it was split.

        user: the file that references it. If that stayed behind in a renamed directory, the new
        directory may be a different application, so a file of the same name there proves nothing.
        """
        yield sorted(self.successor_files.get(path, ()))
        for old, new in self.successor_files.items():
            if is_kustomization(old) and posixpath.dirname(old) == path:
                yield sorted(map(posixpath.dirname, new))
        is_neighbour = posixpath.dirname(user) == posixpath.dirname(path)
        original, other = self._sources.original.paths, self.other.paths
        are_removed = all(name in original and name not in other for name in (user, path))
        if not (is_neighbour and are_removed):
            yield [new_path(path, self.renamed_folders)]


def _root_yaml_files(original: PackageVersion, is_plain: Callable[[str], bool]) -> Set[str]:
    """Return the YAML files in the package root."""
    return {p for p in original.paths if "/" not in p and p != KPTFILE and not is_plain(p)}


def _match_by_all_files_moved(m: DirectoryMatcher) -> Pairs[str]:
    """Propose the directory to which every file moved under its name, by an exact match."""
    is_exact = m.side.guessed_files.isdisjoint(m.names)
    return ((m.old[0], to) for to, moved in m.moved.items() if is_exact and moved == {*m.names})


def _match_by_file_names(m: DirectoryMatcher) -> Pairs[str]:
    """Propose the directories that hold most of the old one's files under the same names."""
    for place, moved in m.moved.items():
        unnamed = [
            path
            for path, name in m.names.items()
            if path not in moved and m.side.have_same_unnamed_kind(path, place + name)
        ]
        if len(moved) + len(unnamed) > MAJORITY * len(m.names):
            yield m.old[0], place


def _match_by_kustomization(m: DirectoryMatcher) -> Pairs[str]:
    own = (p for p in m.names if is_kustomization(p) and posixpath.dirname(p) == m.old[0])
    places = {posixpath.dirname(new) for path in own for new in m.successors.get(path, ())}
    return ((m.old[0], place) for place in places & m.moved.keys())


class DirectoryMatcher(Matcher[str]):
    """Matches one vacated directory. Each has its own matcher, since several may be combined."""

    def __init__(
        self, side: PathPairing, directory: str, files: Set[str], successors: Mapping[str, Set[str]]
    ) -> None:
        self.side, self.successors = side, successors
        self.names = {path: "/" + path.removeprefix(f"{directory}/") for path in files}
        self.moved: dict[str, set[str]] = defaultdict(set)
        """The files that each candidate directory received under their old names."""
        for path, name in self.names.items():
            for new in successors.get(path, ()):
                if new.endswith(name):
                    self.moved[new.removesuffix(name)].add(path)
        super().__init__([directory], self.moved)


DIRECTORY_PASSES: Final[tuple[Pass[DirectoryMatcher, str], ...]] = (
    Pass("directory-files", "exact", _match_by_all_files_moved),
    Pass("directory-kustomization", "heuristic", _match_by_kustomization),
    Pass("directory-majority", "heuristic", _match_by_file_names),
)
