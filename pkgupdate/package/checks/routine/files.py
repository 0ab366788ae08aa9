"""Report the changes to a package's files that are not known to be routine."""

from __future__ import annotations

import posixpath
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import zip_longest
from typing import Final

from pkgupdate import profiles
from pkgupdate.document.encoding import decode, decode_lenient
from pkgupdate.kptfile import BASE_FILE, is_kptfile
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange
from pkgupdate.package.checks.routine.resources import (
    edits_not_routine,
    moves_not_routine,
    resources_not_routine,
)
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.resource_changes import is_deployed, resource_changes
from pkgupdate.package.tree import FileState, Tree
from pkgupdate.references.index import Manifest
from pkgupdate.util.file_names import INSTALL_SUFFIX, MANIFEST_SUFFIXES
from pkgupdate.util.regex import regex
from pkgupdate.verdict.reasons import ReasonName, review_finding

_COMMENT: Final = regex(r"#(?<!\S#) ?(.*)")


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


def is_never_deployed(path: str, result: Callable[[], Tree]) -> bool:
    """Return whether a file is our stored base, or documentation that no kustomization reads."""
    name = posixpath.basename(path)
    if not name.upper().endswith(profiles.names("routine", "documentation")):
        return name == BASE_FILE
    # A generator can put any file into a ConfigMap.
    tree = result()
    kustomizations = filter(is_kustomization, tree.entries)
    return not any(name in decode_lenient(tree.read(path)) for path in kustomizations)


def read_documents(path: str, file: FileState | None) -> list[Manifest] | None:
    """Return the documents of a YAML or JSON file, with a List as its items; None for others."""
    is_yaml = path.endswith((*MANIFEST_SUFFIXES, INSTALL_SUFFIX)) or is_kustomization(path)
    if not (is_yaml or is_kptfile(path)):
        return None
    if file is None:
        return []
    text = decode(file.content) if file.kind.is_file else None
    if text is None:
        return None
    documents = [m for m in split_manifests(path, text) if not m.part.is_empty]
    # A List whose items could not be read stays, so that its changes are still seen.
    return [
        document
        for document, following in zip_longest(documents, documents[1:])
        if not (document.is_list and following and following.is_list_item)
    ]


def has_changed_directives(change: FileChange) -> bool:
    """Return whether the comments that a program acts on differ, such as the code of ytt."""
    return _directives(change.before) != _directives(change.after)


def _directives(file: FileState | None) -> list[str]:
    text = decode_lenient(file.content) if file else ""
    starts = profiles.names("routine", "directive")
    return [comment.strip() for comment in _COMMENT.findall(text) if comment.startswith(starts)]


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
