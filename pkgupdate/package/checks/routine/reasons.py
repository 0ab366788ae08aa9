"""Classify a list of changes as routine, structural or not routine. Reports print the result."""

from collections import defaultdict
from collections.abc import Collection, Iterator
from functools import partial
from itertools import islice
from typing import Final

from pkgupdate.field_paths import Keyed, Segment
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.checks.namespace_moves import with_moves_matched
from pkgupdate.package.checks.routine.change_list import ChangeList, Edit, not_routine
from pkgupdate.package.checks.routine.scope import Scope
from pkgupdate.package.checks.routine.table import is_routine, is_routine_addition
from pkgupdate.package.checks.routine.wording import describe_difference
from pkgupdate.package.checks.structure import structural_findings, with_versioned_jobs_matched
from pkgupdate.verdict.reasons import ReasonName

_MAX_REASONS: Final = 10
"""For the fields of one resource. One is enough for the verdict, and the report lists them all."""


def strict_findings(changes: ChangeList, scope: Scope) -> Iterator[MergeWarning]:
    """Yield the reasons that only a strict verdict asks about."""
    matched = with_versioned_jobs_matched(changes.resources)
    jobs = {(old.name, new.name) for old, new in matched.edited if old in changes.resources.removed}
    scope = scope._replace(renames={*scope.renames, *jobs})
    matched = with_moves_matched(matched)
    edits = [changes.edit(old, new) for old, new in (*matched.edited, *changes.documents)]
    outlines = [(edit.old, edit.new) for edit in edits[: len(matched.edited)]]
    structural = list(structural_findings(matched._replace(edited=outlines)))
    yield from (*structural, *changes.of_files)
    reasons = defaultdict(set)
    for finding in (*scope.known, *structural):
        if finding.resource:
            reasons[finding.resource].add(finding.check)
    for new in matched.added:
        has_reason = ReasonName.STRUCTURAL_CHANGE in reasons[new.id]
        if not has_reason and not is_routine_addition(new.group, new.kind):
            yield not_routine(new, "the update adds it")
    for edit in edits:
        yield from islice(_fields_not_routine(edit, scope, reasons[edit.new.id]), _MAX_REASONS)


def _fields_not_routine(
    edit: Edit, scope: Scope, reasons: Collection[str]
) -> Iterator[MergeWarning]:
    old, new, differences, schema_changes = edit
    yield from (not_routine(new, c.message) for c in schema_changes if not c.is_routine)
    meets = partial(scope.meets, edit)
    for difference in differences:
        if new.is_cluster_scoped and difference.path == ("metadata", "namespace"):
            continue
        is_rename = any((difference.old, difference.new) == names for names in scope.renames)
        if not is_rename and not is_routine(new.group, new.kind, difference, meets, reasons):
            yield not_routine(new, describe_difference(old, new, difference), difference.path)


def is_reported_by(other: Decision | MergeWarning, reason: MergeWarning) -> bool:
    """Return whether a collision or warning is about the field that is not routine."""
    is_same_object = (other.resource or other.file) == (reason.resource or reason.file)
    goes_deeper = any(isinstance(key, str) for key in other.path[len(reason.path) :])
    is_same_field = not goes_deeper and all(map(_may_be_same, other.path, reason.path))
    return reason.check == ReasonName.NOT_ROUTINE and is_same_object and is_same_field


def _may_be_same(one: Segment, other: Segment) -> bool:
    """The merge may identify a list item differently, such as a port by its number."""
    if isinstance(one, Keyed) and isinstance(other, Keyed):
        return all(dict(one.pairs).get(key, value) == value for key, value in other.pairs)
    return one == other or not (isinstance(one, str) or isinstance(other, str))
