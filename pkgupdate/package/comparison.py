"""Compare two versions of a package by resource and field.

This reuses the merge: when local equals the original, the decisions list upstream's changes.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Literal

from pkgupdate.document.encoding import decode, decode_lenient
from pkgupdate.document.values import MISSING, NULL, MaybeValue
from pkgupdate.merge.decisions import Decision, DecisionKey, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import Case, pick_winner
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import decide_three_way
from pkgupdate.merge.warnings import rules_enabling_only
from pkgupdate.package.changes import FileChange
from pkgupdate.package.load.kpt_comments import is_where_kpt_annotates
from pkgupdate.package.load.links import without_uncreated_links
from pkgupdate.package.load.normalize import (
    IDENTIFIER,
    drop_comments_lost_by_kpt,
    kptfile_with_quotes_of,
    strip_fetch_annotations,
)
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import MemoryTree, Tree

_MOVED = (Rule.MOVED, Rule.FILE_MOVED)

Change = Literal["added", "deleted", "changed", "moved"]


@dataclass(frozen=True, slots=True)
class Difference:
    """One difference, located by `place`. Values of whole files and resources are hashes."""

    place: Decision
    before: MaybeValue
    after: MaybeValue

    @property
    def change_type(self) -> Change:
        """The kind of change."""
        if self.place.rule in _MOVED:
            return "moved"
        if self.before is MISSING:
            return "added"
        return "deleted" if self.after is MISSING else "changed"

    @property
    def changes_data(self) -> bool:
        """Whether a value, resource or file is added, changed or removed."""
        is_data = self.place.subject in (Subject.VALUE, Subject.RESOURCE, Subject.FILE)
        return is_data and self.change_type != "moved"

    @property
    def key(self) -> DecisionKey:
        """The location, as a dictionary key."""
        return self.place.key


def diff_trees(before: Tree, after: Tree) -> list[Difference]:
    """List the changes between two versions, sorted by file and resource.

    The effects of fetching are ignored: the Kptfile's name, `upstream` and `upstreamLock`, fetch
    marks, and omitted links that leave the package. Raises PackageError `unsafe-path`.
    """
    before = fetched = _AsFetched(without_uncreated_links(before, after), after)
    merge = merge_trees(Sides(before, after, before), policy=Policy(in_detail=True), writes=False)
    found = [
        difference
        for decision in merge.decisions
        for difference in _decision_differences(decision)
        if not (_is_comment_lost_by_fetch(difference) and fetched.is_written_by_kpt(decision.file))
        if not (_is_dropped_null(difference) and fetched.has_kpt_identifiers(decision.file))
    ]
    found += _mode_differences(before, after)
    return sorted(found, key=lambda d: (d.place.file, d.place.resource))


def diff_changes(changes: Iterable[FileChange]) -> list[Difference]:
    """Like `diff_trees`, for the two versions of some changed files."""
    stored = [change.as_stored for change in changes]
    before = MemoryTree({change.path: change.before for change in stored if change.before})
    after = MemoryTree({change.path: change.after for change in stored if change.after})
    return diff_trees(before, after) if stored else []


def has_all_changes(sides: Sides[Tree], policy: Policy) -> bool:
    """Return whether a merge would bring local nothing but comments, and would not collide."""
    unchecked = Policy(
        protected=policy.protected,
        scope=policy.scope,
        prefer_newer=policy.prefer_newer,
        in_detail=True,
        warning_rules=rules_enabling_only(),
    )
    decisions = merge_trees(sides, policy=unchecked, writes=False).decisions
    of_content = (d for d in decisions if not d.subject.value.startswith("comment"))
    return not any(map(_brings_change, of_content))


def _brings_change(decision: Decision) -> bool:
    if decision.kind is Kind.COLLISION:
        return decision.is_unsettled or decision.result != decision.local
    return decision.kind is Kind.APPLIED


class _AsFetched:
    """The earlier version, with the comments and quotes that kpt left when it wrote the later."""

    def __init__(self, before: Tree, after: Tree) -> None:
        self._before = before
        self._after = after
        self.entries = before.entries

    def read(self, path: str) -> bytes:
        """Return a file's content or a link's target."""
        content = self._before.read(path)
        if file_type(path) is Route.KPTFILE and path in self._after.entries:
            return kptfile_with_quotes_of(self._after.read(path), content)
        if not self.is_written_by_kpt(path):
            return content
        return drop_comments_lost_by_kpt(decode_lenient(content)).encode()

    def is_written_by_kpt(self, path: str) -> bool:
        """Return whether only the later version of a file has kpt's identifiers."""
        entry, later = self.entries.get(path), self._after.entries.get(path)
        if file_type(path) is not Route.RESOURCES or not entry or not later or entry == later:
            return False
        before = decode(self._before.read(path))
        return self.has_kpt_identifiers(path) and IDENTIFIER not in (before or IDENTIFIER)

    def has_kpt_identifiers(self, path: str) -> bool:
        """Return whether the later version of a file has kpt's identifiers."""
        return path in self._after.entries and IDENTIFIER in (decode(self._after.read(path)) or "")


def _is_comment_lost_by_fetch(difference: Difference) -> bool:
    """Return whether a comment vanished from where kpt writes its annotations."""
    return difference.after is MISSING and is_where_kpt_annotates(difference.place)


def _is_dropped_null(difference: Difference) -> bool:
    """Return whether a null vanished, as happens in an update by kpt."""
    return difference.before == NULL and difference.after is MISSING


def _decision_differences(decision: Decision) -> Iterator[Difference]:
    before, after = (
        strip_fetch_annotations(v, decision.path) for v in (decision.original, decision.upstream)
    )
    if decision.subject is Subject.MODE:
        return  # `_mode_differences` reports these
    is_comment = decision.subject.value.startswith("comment")
    if is_comment and file_type(decision.file) is Route.KPTFILE:
        return  # each fetch by kpt writes the Kptfile without its comments
    if before != after or decision.rule in _MOVED:
        yield Difference(decision._replace(edits=()), before, after)


def _mode_differences(before: Tree, after: Tree) -> Iterator[Difference]:
    for path in before.entries.keys() & after.entries.keys():
        old, new = before.entries[path].kind.value, after.entries[path].kind.value
        if old != new:
            case = Case(Place(path), subject=Subject.MODE, values=Sides(old, new, old))
            outcome = decide_three_way(*case.values)
            assert outcome is not None
            yield Difference(pick_winner(outcome, Policy(), case).decision(), old, new)
