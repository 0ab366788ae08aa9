"""Report the changes to resources that are not known to be routine."""

from __future__ import annotations

import posixpath
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from itertools import islice
from typing import Final

from pkgupdate.field_paths import Path
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.checks.namespace_moves import with_moves_matched
from pkgupdate.package.checks.routine.crd_schemas import CutCrd, breaking_schema_changes
from pkgupdate.package.checks.routine.documents import document_differences
from pkgupdate.package.checks.routine.table import is_routine, is_routine_addition
from pkgupdate.package.checks.routine.wording import describe_difference
from pkgupdate.package.checks.structure import with_versioned_jobs_matched
from pkgupdate.package.model.resource_changes import ResourceChanges
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.printable import redact
from pkgupdate.verdict.reasons import ReasonName, review_finding

_MAX_FINDINGS: Final = 10
"""For one resource. One is enough for the verdict, and the report lists every change."""

Renames = Collection[tuple[str, str]]
"""Old and new names that differ only in a version or a checksum."""


def resources_not_routine(
    changes: ResourceChanges, known: Iterable[MergeWarning], renames: Renames = ()
) -> Iterator[MergeWarning]:
    """Yield a finding for each change that no row of the table and no known finding covers.

    known: the other reasons for these resources, including those that are waived.
    """
    reasons = defaultdict(set)
    for finding in known:
        reasons[finding.resource].add(finding.check)
    matched = with_versioned_jobs_matched(changes)
    jobs = {(old.name, new.name) for old, new in matched.edited if old in changes.removed}
    matched = with_moves_matched(matched)
    for old in matched.removed:
        if ReasonName.STRUCTURAL_CHANGE not in reasons[old.id]:
            yield _finding(old, "the update removes it")
    for new in matched.added:
        has_reason = ReasonName.STRUCTURAL_CHANGE in reasons[new.id]
        if not has_reason and not is_routine_addition(new.group, new.kind):
            yield _finding(new, "the update adds it")
    for old, new in matched.edited:
        findings = edits_not_routine(old, new, reasons[new.id], {*renames, *jobs})
        yield from islice(findings, _MAX_FINDINGS)


def edits_not_routine(
    old: Manifest, new: Manifest, reasons: Collection[str] = (), renames: Renames = ()
) -> Iterator[MergeWarning]:
    """Compare two versions of any document."""
    if parse_resource_id(new.id).is_crd:
        before, after = CutCrd.of(old), CutCrd.of(new)
        messages = dict.fromkeys(breaking_schema_changes(before, after))
        yield from (_finding(new, message) for message in messages)
        old, new = before.outline, after.outline
    for difference in document_differences(old, new):
        if new.is_cluster_scoped and difference.path == ("metadata", "namespace"):
            continue
        is_rename = any((difference.old, difference.new) == names for names in renames)
        if not is_rename and not is_routine(new.group, new.kind, difference, reasons):
            yield _finding(new, describe_difference(old, new, difference), difference.path)


def moves_not_routine(
    before: Iterable[Manifest], after: Iterable[Manifest]
) -> Iterator[MergeWarning]:
    """Report resources that leave their folder, since a deployer may not read the new one."""
    folders = defaultdict(set)
    for old in before:
        folders[old.cluster_key].add(posixpath.dirname(old.file))
    for new in after:
        earlier = folders.get(new.cluster_key)
        if earlier and posixpath.dirname(new.file) not in earlier:
            yield _finding(new, "it moves to a different folder")


def _finding(document: Manifest, message: str, path: Path = ()) -> MergeWarning:
    resource = document.id if document.name and not is_kptfile(document.file) else ""
    return review_finding(ReasonName.NOT_ROUTINE, redact(message), document.file, resource, path)
