"""Find the applied changes behind the reason `not-routine`, so that a report says them once."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from typing import NamedTuple

from pkgupdate.field_paths import Keyed, Path, Segment
from pkgupdate.merge.decisions import DecisionKey
from pkgupdate.report.brief import resource_location
from pkgupdate.report.effects import Entry, Topic
from pkgupdate.report.report import Report
from pkgupdate.report.verdict import decide_verdict, shows_verdict
from pkgupdate.verdict.decide import Reason
from pkgupdate.verdict.reasons import ReasonName


class NotRoutine(NamedTuple):
    """The reasons that are about listed changes, and the decisions of those changes."""

    reasons: frozenset[Reason] = frozenset()
    decisions: frozenset[DecisionKey] = frozenset()


def match_not_routine(report: Report, entries: Iterable[Entry]) -> NotRoutine:
    """Match reasons and changes by their location. A reason may match none, as that of a build."""
    if not shows_verdict(report):
        return NotRoutine()
    by_resource = defaultdict(list)
    for entry in entries:
        # A removal has an action of its own, and routine changes are only counted.
        if entry.topic not in (Topic.REMOVED, Topic.ROUTINE):
            by_resource[entry.resource_id or entry.decision.file].append(entry)
    paths = {(f.file, f.resource, f.message): f.path for f in report.review_reasons}
    reasons, decisions = set(), set()
    for reason in decide_verdict(report).reasons:
        path = paths.get((reason.file, reason.resource, reason.message))
        if reason.name != ReasonName.NOT_ROUTINE or path is None:
            continue
        for entry in by_resource[reason.resource or reason.file]:
            if _is_at(entry, path):
                reasons.add(reason)
                decisions.add(entry.decision.key)
    return NotRoutine(frozenset(reasons), frozenset(decisions))


def _is_at(entry: Entry, path: Path) -> bool:
    own = resource_location(entry.decision)[2]
    if not (path and own):
        return not path and entry.topic is Topic.ADDED
    return all(map(_may_be_same, path, own))


def _may_be_same(one: Segment, other: Segment) -> bool:
    """The merge and the check address list items by different keys and positions."""
    if isinstance(one, str) or isinstance(other, str):
        return one == other
    if isinstance(one, Keyed) and isinstance(other, Keyed):
        values = dict(one.pairs)
        return all(values.get(key, value) == value for key, value in other.pairs)
    return True
