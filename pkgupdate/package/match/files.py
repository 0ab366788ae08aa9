"""Detect moves and renames of files. `resource_files.py` extends this to files of resources."""

import posixpath
from collections.abc import Mapping, Set
from functools import cached_property
from itertools import chain, islice
from types import MappingProxyType
from typing import Final, NamedTuple

from pkgupdate.document.encoding import decode
from pkgupdate.matching.engine import Evidence, Matcher, Pairs, Pass, unambiguous_pairs
from pkgupdate.matching.scores import Features, match_by_score
from pkgupdate.matching.thresholds import MAX_CANDIDATES, SIMILAR_LINES
from pkgupdate.merge.decisions import Decision, Kind, MatchedBy, Place, Rule, Subject
from pkgupdate.merge.judge import Case, Verdict, note_decision, pick_winner
from pkgupdate.merge.match.guesses import describe_match, note_refused_match
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import decide_three_way, forced_collision
from pkgupdate.package.load.stage import Loaded
from pkgupdate.package.match.paths import (
    are_environment_variants,
    pairs_by_words,
    pairs_in_moved_folders,
    pairs_in_renamed_folders,
)
from pkgupdate.package.model.file_types import file_type
from pkgupdate.package.model.sources import (
    PackageVersion,
    has_same_lines,
    with_unix_line_ends,
)
from pkgupdate.package.similarity import line_features
from pkgupdate.package.tree import FileKind, blob_id


class Move(NamedTuple):
    """A file's path in each version and after the merge, and the guess behind it, if any."""

    paths: Sides[str]
    path: str
    guess: MatchedBy | None = None


class RenamedFiles(NamedTuple):
    """One side's new path of each YAML file that it renamed, and the guesses among them."""

    paths: Mapping[str, str] = MappingProxyType({})
    guesses: Mapping[str, Evidence] = MappingProxyType({})

    @property
    def original_paths(self) -> dict[str, str]:
        """The reverse of `paths`."""
        return {new: old for old, new in self.paths.items()}

    def without(self, old_paths: Set[str]) -> RenamedFiles:
        """Return the other renames."""
        return RenamedFiles(
            {old: new for old, new in self.paths.items() if old not in old_paths},
            {old: guess for old, guess in self.guesses.items() if old not in old_paths},
        )


NO_RENAMES: Final = RenamedFiles()


def unfollowed_move_note(upstream_path: str) -> str:
    """Return the note for something that the two sides moved to different paths."""
    return f"upstream moved it to {upstream_path}; it keeps its local path"


def judge_move(paths: Sides[str], rule: Rule, policy: Policy) -> Verdict:
    """Decide a moved file's path. Local wins if both sides moved it."""
    outcome = decide_three_way(*paths)
    assert outcome is not None
    if outcome.kind is Kind.COLLISION:
        outcome = outcome._replace(winner="local")
    case = Case(Place(paths.local), subject=Subject.FILE, values=Sides(*paths))
    return pick_winner(outcome._replace(rule=rule), policy, case)


def find_moves(loaded: Loaded) -> tuple[list[Move], list[Decision]]:
    """Find the plain files that upstream moved, or that local moved and upstream changed.

    Of the files that local moved and upstream deleted, only templates are found.
    """
    original, upstream, local = loaded.sources
    is_plain = loaded.merges_by_lines

    def edited_paths(side: PackageVersion, paths: Set[str]) -> set[str]:
        return {p for p in paths if is_plain(p) and not has_same_lines(original, side, p)}

    def make_file_matcher(
        side: PackageVersion, old: Set[str], known: Set[str], edits: Set[str] | None = None
    ) -> FileMatcher:
        olds = sorted(filter(is_plain, old))
        news = sorted(filter(is_plain, side.paths - original.paths - known)) if olds else []
        matcher = match_plain_files(original, olds, side, news, edits)
        if not matcher.edited.isdisjoint(matcher.removed_items()):
            _match_to_yaml_files(matcher, loaded, side.paths - original.paths - known)
        return matcher

    removed = (original.paths & local.paths) - upstream.paths
    theirs = make_file_matcher(upstream, removed, local.paths, edited_paths(local, removed))
    removed = (original.paths & upstream.paths) - local.paths
    ours = make_file_matcher(local, edited_paths(upstream, removed), upstream.paths)
    moves = [
        Move(Sides(old, new, old), new, theirs.heuristic_match(old, UPSTREAM))
        for old, new in theirs.pairs.items()
    ]
    moves += (
        Move(Sides(old, old, new), new, ours.heuristic_match(old, LOCAL))
        for old, new in ours.pairs.items()
    )
    removed = original.paths - upstream.paths - local.paths
    a, b = (
        make_file_matcher(side, removed, theirs.taken | ours.taken) for side in (upstream, local)
    )
    for old in sorted(a.pairs.keys() & b.pairs.keys()):
        guess = a.heuristic_match(old, UPSTREAM) or b.heuristic_match(old, LOCAL)
        moves.append(Move(Sides(old, a.pairs[old], b.pairs[old]), b.pairs[old], guess))
    # Upstream's deletion of a manifest finds its resources in any file. A template needs its path.
    for old in sorted(b.pairs.keys() - a.pairs.keys()):
        if old in loaded.as_text:
            new = b.pairs[old]
            moves.append(Move(Sides(old, old, new), new, b.heuristic_match(old, LOCAL)))
    notes = theirs.unfollowed_move_notes() + ours.unfollowed_move_notes()
    notes += (note for note in b.unfollowed_move_notes() if note.file in loaded.as_text)
    return moves, notes


def _match_to_yaml_files(matcher: FileMatcher, loaded: Loaded, added: Set[str]) -> None:
    """Add the matches of templates whose new file would otherwise be read as resources."""
    from pkgupdate.package.match.template_files import (
        may_be_copy,
        may_hold_yaml,
        unexplained_yaml_files,
    )

    original, side = matcher.sources
    templates = set(filter(may_hold_yaml, matcher.removed_items())) & matcher.edited
    if not templates:
        return
    # A chart's templates resemble each other, so every removed one may claim its own successor.
    removed = sorted(filter(may_hold_yaml, original.paths - side.paths - matcher.pairs.keys()))
    candidates = unexplained_yaml_files(loaded, side, added)
    to_yaml = match_plain_files(original, removed, side, candidates, templates)
    matcher.ambiguous |= to_yaml.ambiguous
    for old in sorted(templates & to_yaml.pairs.keys()):
        if not may_be_copy(original, old, side, to_yaml.pairs[old]):
            continue
        matcher.pairs[old] = to_yaml.pairs[old]
        matcher.evidence[old] = to_yaml.evidence[old]
        matcher.taken.add(to_yaml.pairs[old])


def describe_heuristic_match(m: Matcher[str], old: str, side: int) -> MatchedBy | None:
    """Describe the match of a file or directory, if it has a heuristic one."""
    found = m.evidence.get(old)
    return (
        describe_match(found, side, old or ".", m.pairs[old])
        if found and found.basis == "heuristic"
        else None
    )


def refused_rename_collision(
    path: str, guess: MatchedBy, subject: Subject = Subject.FILE
) -> list[Decision]:
    """Return the collision for a rename that exact matching does not follow. It edits nothing."""
    paths = Sides(guess.old, guess.new if guess.side == "upstream" else guess.old, path)
    case = Case(Place(path), subject=subject, values=Sides(*paths))
    return note_refused_match(
        [pick_winner(forced_collision(Rule.AMBIGUOUS, "local"), Policy(), case).decision()], guess
    )


def match_plain_files(
    original: PackageVersion,
    old: list[str],
    other: PackageVersion,
    new: list[str],
    edited: Set[str] | None = None,
) -> FileMatcher:
    """Match removed to added files that are not split into resources."""
    return FileMatcher(original, old, other, new, edited).run_passes(FILE_PASSES if new else ())


class FileMatcher(Matcher[str]):
    """Matches removed paths to added ones. Only the `edited` ones (default: all) are scored."""

    def __init__(
        self,
        original: PackageVersion,
        old: list[str],
        other: PackageVersion,
        new: list[str],
        edited: Set[str] | None = None,
    ) -> None:
        super().__init__(old, new)
        self.sources = original, other
        self.edited = set(old) if edited is None else edited
        self.variants: list[tuple[str, str]] = []

    def version_with(self, path: str) -> PackageVersion:
        """Return the version that has a removed or an added path."""
        original, other = self.sources
        return original if path in original.paths else other

    @cached_property
    def related(self) -> dict[str, str]:
        """The likely new path of each file, judging by directory names alone."""
        sides = self.old, self.new
        return unambiguous_pairs(
            [*pairs_in_moved_folders(*sides), *pairs_in_renamed_folders(*sides)]
        )

    @cached_property
    def listed_instead(self) -> list[tuple[str, str]]:
        """The removed and added files that a kustomization lists one in place of the other."""
        from pkgupdate.package.match.listings import replaced_entries

        original, other = self.sources
        return sorted(set(replaced_entries(original, self.old, other, self.new)))

    def blob_id(self, path: str) -> str | None:
        """Return the object id of a file."""
        entry = self.version_with(path).entry(path)
        return entry.oid if entry else None

    def group_by_content(self) -> list[tuple[list[str], list[str]]]:
        """Group files by content, except new paths that are `related` to an old one."""
        reserved = set(self.related.values())
        return self.group_unmatched_items(
            self.blob_id, lambda p: None if p in reserved else self.blob_id(p)
        )

    def lines_id(self, path: str) -> str:
        """Return an id of a file's content that ignores its line ends."""
        source = self.version_with(path)
        return blob_id(with_unix_line_ends(source.read(path)))

    def file_features(self, path: str) -> Features:
        """Return the lines of a text file, or the tree entry of any other file."""
        source = self.version_with(path)
        entry = source.entry(path)
        is_link = entry is None or entry.kind is FileKind.LINK
        return line_features((None if is_link else decode(source.read(path))) or f"{entry}")

    def heuristic_match(self, old: str, side: int) -> MatchedBy | None:
        """Describe the match of a path if it is heuristic and carries edits."""
        return describe_heuristic_match(self, old, side) if old in self.edited else None

    def unfollowed_move_notes(self) -> list[Decision]:
        """Report the possible moves that were not followed."""
        doubts = [(old, f"{new} may have taken its place") for old, new in sorted(self.variants)]
        doubts += (
            (old, "it may have been moved, but several are equally similar: " + ", ".join(names))
            for old, names in self.ambiguous.items()
            if old not in self.pairs
        )
        return [
            note_decision(Case(Place(p), subject=Subject.FILE), Rule.AMBIGUOUS, n)
            for p, n in doubts
        ]


def _match_by_content_and_path(m: FileMatcher) -> Pairs[str]:
    return ((old, new) for old, new in m.related.items() if m.blob_id(old) == m.blob_id(new))


def _match_by_content(m: FileMatcher) -> Pairs[str]:
    return ((old[0], new[0]) for old, new in m.group_by_content() if len(old) == len(new) == 1)


def _match_by_lines(m: FileMatcher) -> Pairs[str]:
    """Match a moved file whose line ends changed. Reading is limited to files of the same type."""
    olds, news = set(m.removed_items()), set(m.added_items())
    suffixes = {*map(_suffix, olds)} & {*map(_suffix, news)}
    reserved = set(m.related.values())

    def key(path: str) -> str | None:
        return m.lines_id(path) if _suffix(path) in suffixes else None

    for old, new in m.related.items():
        if old in olds and new in news and has_same_lines(*m.sources, old, new):
            yield old, new
    for old_paths, new_paths in m.group_unmatched_items(key):
        is_unique = len(old_paths) == len(new_paths) == 1 and new_paths[0] not in reserved
        if is_unique and m.blob_id(old_paths[0]) != m.blob_id(new_paths[0]):
            yield old_paths[0], new_paths[0]


def _suffix(path: str) -> str:
    return posixpath.splitext(path)[1]


def _match_by_content_and_words(m: FileMatcher) -> Pairs[str]:
    return (pair for group in m.group_by_content() for pair in pairs_by_words(*group))


def _match_by_similar_lines(m: FileMatcher) -> Pairs[str]:
    """Match by lines, ignoring those shared with files of the same type and directory."""

    def directory_and_suffix(path: str) -> tuple[str, str]:
        return posixpath.dirname(path), posixpath.basename(path).rpartition(".")[2]

    olds, kinds = (
        [path for path in m.removed_items() if path in m.edited],
        set(map(directory_and_suffix, m.old)),
    )
    kept = (
        p
        for p in sorted(m.sources[0].paths & m.sources[1].paths)
        if directory_and_suffix(p) in kinds
    )
    siblings = islice(chain(sorted({*m.old} - {*olds}), kept), MAX_CANDIDATES)
    shared = map(m.file_features, siblings)
    pairs = [*match_by_score(m, olds, m.added_items(), m.file_features, shared, SIMILAR_LINES)]
    # `nfd-master.yaml.template` is no variant of `discovery-master.yaml`, but its source.
    of_one_type = ((old, new) for old, new in pairs if file_type(old) is file_type(new))
    variants = (pair for pair in of_one_type if are_environment_variants(*pair, *m.sources))
    m.variants = [pair for pair in variants if pair not in m.listed_instead]
    return (pair for pair in pairs if pair not in m.variants)


def _break_tie_by_related_path(m: FileMatcher) -> Pairs[str]:
    return ((old, new) for old, new in m.related.items() if new in m.ambiguous.get(old, ()))


FILE_PASSES: Final[tuple[Pass[FileMatcher, str], ...]] = (
    Pass("file-content", "exact", _match_by_content_and_path),
    Pass("file-content", "exact", _match_by_content),
    Pass("file-content", "exact", _match_by_lines),
    Pass("file-path-words", "heuristic", _match_by_content_and_words),
    Pass("file-similar", "heuristic", _match_by_similar_lines),
    Pass("file-similar", "heuristic", _break_tie_by_related_path),
)
