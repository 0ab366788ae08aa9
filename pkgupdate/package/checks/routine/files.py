"""Report the changes to a package's files that are not known to be routine."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import zip_longest

from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange
from pkgupdate.package.checks.routine.documents import (
    has_changed_directives,
    is_never_deployed,
    read_documents,
)
from pkgupdate.package.checks.routine.resources import (
    edits_not_routine,
    moves_not_routine,
    resources_not_routine,
)
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.resource_changes import is_deployed, resource_changes
from pkgupdate.package.tree import Tree
from pkgupdate.references.index import Manifest
from pkgupdate.util.file_names import INSTALL_SUFFIX
from pkgupdate.verdict.reasons import ReasonName, review_finding


def files_not_routine(
    changes: Sequence[FileChange], result: Callable[[], Tree], known: Sequence[MergeWarning]
) -> Iterator[MergeWarning]:
    """Yield a finding for each change that no row of the table and no known finding covers."""
    added_or_removed = {f.file for f in known if f.check == ReasonName.STRUCTURAL_CHANGE}
    before: list[Manifest] = []
    after: list[Manifest] = []
    for change in changes:
        path = change.path
        has_reason = is_kustomization(path) and path in added_or_removed
        if has_reason or is_never_deployed(path, result):
            continue
        old, new = read_documents(path, change.before), read_documents(path, change.after)
        if old is None or new is None:
            verb = "adds" if not change.before else "changes" if change.after else "removes"
            yield _finding(path, f"the update {verb} this file")
            continue
        if change.before and change.after and has_changed_directives(change):
            yield _finding(path, "a comment that a program reads changes")
        before += filter(_is_resource, old)
        after += filter(_is_resource, new)
        yield from _other_documents_not_routine(old, new)
    yield from resources_not_routine(resource_changes(before, after), known)
    yield from moves_not_routine(before, after)


def _is_resource(document: Manifest) -> bool:
    """A hook that moves to a file which kubectl skips is no longer the same resource."""
    path = document.file
    is_for_tool = is_kptfile(path) or is_kustomization(path) or path.endswith(INSTALL_SUFFIX)
    return is_deployed(document) and not is_for_tool


def _other_documents_not_routine(
    old: Iterable[Manifest], new: Iterable[Manifest]
) -> Iterator[MergeWarning]:
    """Compare one file's documents that are no resources, by identity and then by position."""
    sides: dict[object, tuple[list[Manifest], list[Manifest]]] = defaultdict(lambda: ([], []))
    for side, documents in enumerate((old, new)):
        for document in documents:
            if not _is_resource(document):
                sides[document.key][side].append(document)
    for earlier, later in sides.values():
        for before, after in zip_longest(earlier, later):
            if before is None or after is None:
                verb = "adds" if before is None else "removes"
                yield _finding((before or after).file, f"the update {verb} a document here")
            elif before.text != after.text:
                yield from edits_not_routine(before, after)


def _finding(path: str, message: str) -> MergeWarning:
    return review_finding(ReasonName.NOT_ROUTINE, message, path)
