"""Find the resources that upstream replaced while the edited one stays, and what follows from it.

The collision, the dangling references and the leftovers of such a resource have one remedy.
"""

from collections import defaultdict
from collections.abc import Iterable

from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.report.report import Report


class Replacements:
    """warnings: those that tell the reader to move edits to a new resource and delete the old."""

    def __init__(self, report: Report) -> None:
        collisions = (item.decision for item in report.items_of_kind(Kind.COLLISION))
        kept = {d.resource for d in collisions if _is_deleted_upstream(d) and d.result == d.local}
        self._all_warnings = report.warnings
        self.warnings = [
            w for w in report.warnings if w.check == "possible-rename" and w.related in kept - {""}
        ]
        self._old = {warning.related for warning in self.warnings}
        self._new = {warning.resource for warning in self.warnings}

    def explains_collision(self, decision: Decision) -> bool:
        """Return whether a collision only says that the old resource stays."""
        return _is_deleted_upstream(decision) and decision.resource in self._old

    def other_warnings(self) -> Iterable[MergeWarning]:
        """Yield the warnings that remain once the old resources are deleted."""
        for warning in self._all_warnings:
            is_of_old = warning.check == "dangling-reference" and warning.resource in self._old
            is_against_new = warning.check == "deleted-returns" and warning.resource in self._new
            if not (is_of_old or is_against_new or warning in self.warnings):
                yield warning

    def leftovers(self) -> set[tuple[str, str]]:
        """Return the kind and name of each removed object that only the old resources reference."""
        users = defaultdict(set)
        for warning in self._all_warnings:
            if warning.check == "dangling-reference" and warning.related:
                target = parse_resource_id(warning.related)
                users[target.kind, target.name].add(warning.resource)
        return {target for target, its_users in users.items() if its_users <= self._old}


def _is_deleted_upstream(decision: Decision) -> bool:
    return decision.is_whole and decision.rule is Rule.DELETE_EDIT
