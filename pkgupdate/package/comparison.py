"""What differs between two versions of a package: resource by resource, path by path.

There is no second engine for this. A merge whose local side is the original takes every change of
upstream, so its decisions say what changed from the one to the other.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from pkgupdate.document.encoding import decode, lenient_text
from pkgupdate.document.values import MISSING, NULL, MaybeValue
from pkgupdate.merge.decisions import Decision, DecisionKey, Place, Rule, Subject
from pkgupdate.merge.judge import Case, judge
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import decide
from pkgupdate.package.load.file_types import Route, route_of
from pkgupdate.package.load.links import as_made
from pkgupdate.package.load.normalize import IDENTIFIER, as_kpt_writes, unmarked
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import Tree

_MOVED = (Rule.MOVED, Rule.FILE_MOVED)

Change = Literal["added", "deleted", "changed", "moved"]


@dataclass(frozen=True, slots=True)
class Difference:
    """One place that differs. `place`: a decision that says where; `before`, `after`: the values.

    For whole files and resources the values are fingerprints.
    """

    place: Decision
    before: MaybeValue
    after: MaybeValue

    @property
    def change(self) -> Change:
        """What became of the place."""
        if self.place.rule in _MOVED:
            return "moved"
        if self.before is MISSING:
            return "added"
        return "deleted" if self.after is MISSING else "changed"

    @property
    def key(self) -> DecisionKey:
        """Equal for two differences at one place."""
        return self.place.key


def differences(before: Tree, after: Tree) -> list[Difference]:
    """What changed from one version of a package to another, by file and resource.

    Left out is what fetching a package writes into it: name, `upstream` and `upstreamLock` of its
    Kptfile, merge comments and the annotations of `kpt pkg get`; and links that lead out of the
    package, which a fetch does not make. Raises PackageError `unsafe-path`.
    """
    before = fetched = _AsFetched(as_made(before, after), after)
    merge = merge_trees(Sides(before, after, before), policy=Policy(in_detail=True), writes=False)
    found = [
        difference
        for decision in merge.decisions
        for difference in _difference(decision)
        if not (_is_beside_marks(difference) and fetched.is_written_by_kpt(decision.file))
        if not (_is_dropped_null(difference) and fetched.has_identifiers(decision.file))
    ]
    found += _modes(before, after)
    return sorted(found, key=lambda d: (d.place.file, d.place.resource))


class _AsFetched:
    """An earlier version, where kpt wrote the files of the later one: as it writes them."""

    def __init__(self, before: Tree, after: Tree) -> None:
        self._before = before
        self._after = after
        self.entries = before.entries

    def read(self, path: str) -> bytes:
        """The content of a file, or the target of a link."""
        content = self._before.read(path)
        if not self.is_written_by_kpt(path):
            return content
        return as_kpt_writes(lenient_text(content)).encode()

    def is_written_by_kpt(self, path: str) -> bool:
        """Has the later version of the file identifiers by kpt, and this one none?"""
        entry, later = self.entries.get(path), self._after.entries.get(path)
        if route_of(path) is not Route.RESOURCES or not entry or not later or entry == later:
            return False
        before = decode(self._before.read(path))
        return self.has_identifiers(path) and IDENTIFIER not in (before or IDENTIFIER)

    def has_identifiers(self, path: str) -> bool:
        """Has the later version of a file identifiers by kpt?"""
        return path in self._after.entries and IDENTIFIER in (decode(self._after.read(path)) or "")


def _is_beside_marks(difference: Difference) -> bool:
    """Is it a comment that stood where kpt writes its annotations when it fetches?"""
    place = difference.place
    at_end = (("metadata",), Subject.COMMENT_FOOT)
    beside = (("metadata", "annotations"), Subject.COMMENT_LINE)
    return difference.after is MISSING and (place.path, place.subject) in (at_end, beside)


def _is_dropped_null(difference: Difference) -> bool:
    """Is it a null that is gone? An update by kpt leaves none in what it merges."""
    return difference.before == NULL and difference.after is MISSING


def _difference(decision: Decision) -> Iterator[Difference]:
    before, after = (unmarked(v, decision.path) for v in (decision.original, decision.upstream))
    if decision.subject is Subject.MODE:
        return  # told by `_modes`, for every kind of file
    is_comment = decision.subject.value.startswith("comment")
    if is_comment and route_of(decision.file) is Route.KPTFILE:
        return  # each fetch by kpt writes the Kptfile without its comments
    if before != after or decision.rule in _MOVED:
        yield Difference(decision._replace(edits=()), before, after)


def _modes(before: Tree, after: Tree) -> Iterator[Difference]:
    for path in before.entries.keys() & after.entries.keys():
        old, new = before.entries[path].kind.value, after.entries[path].kind.value
        if old != new:
            case = Case(Place(path), subject=Subject.MODE, values=Sides(old, new, old))
            outcome = decide(*case.values)
            assert outcome is not None
            yield Difference(judge(outcome, Policy(), case).decision(), old, new)
