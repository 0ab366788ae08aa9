"""The list of what an update changes, in its files or in the output of a build.

The reasons of a strict verdict and the effect on what runs both come from it. Two documents are
parsed and compared once, and only when one of those asks.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from itertools import zip_longest
from posixpath import dirname
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.field_paths import Path
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange
from pkgupdate.package.checks.routine.conditions import directives
from pkgupdate.package.checks.routine.differences import Difference
from pkgupdate.package.checks.routine.documents import (
    document_differences,
    is_never_deployed,
    read_documents,
)
from pkgupdate.package.checks.routine.table import effect_of
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.local_config import says_local_config
from pkgupdate.package.model.resource_changes import ResourceChanges, is_deployed, resource_changes
from pkgupdate.package.tree import Tree
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.printable import redact
from pkgupdate.util.file_names import INSTALL_SUFFIX
from pkgupdate.verdict.reasons import ReasonName, review_finding
from pkgupdate.verdict.versions import Effect

if TYPE_CHECKING:
    from pkgupdate.package.checks.routine.crd_schemas import SchemaChange


class Edit(NamedTuple):
    """Two versions of a document, and how they differ. A CRD is given without its schemas."""

    old: Manifest
    new: Manifest
    differences: Sequence[Difference]
    schema_changes: Sequence[SchemaChange] = ()


class ChangeList:
    """resources: those that are deployed. documents: the other edited ones, such as kustomizations.

    of_files: the changes that have no fields, none of which is routine.
    is_rearranged: a file is added or removed, or has different documents.
    """

    def __init__(self, resources: ResourceChanges) -> None:
        self.resources = resources
        self.documents: list[tuple[Manifest, Manifest]] = []
        self.of_files: list[MergeWarning] = []
        self.is_rearranged = False
        self.edit = cache(_compare)

    @classmethod
    def of_package(cls, files: Iterable[FileChange], result: Tree) -> ChangeList:
        """List the changes to a package, given its files after them."""
        changes = cls(ResourceChanges([], [], []))
        sides = [changes._add_file(f) for f in files if not is_never_deployed(f.path, result)]
        before = [document for old, _ in sides for document in old if _is_resource(document)]
        after = [document for _, new in sides for document in new if _is_resource(document)]
        changes.resources = resource_changes(before, after)
        changes.of_files += _moves_between_folders(before, after)
        return changes

    def effects(self) -> Iterator[Effect]:
        """Yield what each change does to what runs, starting with those that are quick to find."""
        added, edited, removed = self.resources
        if added or removed or self.of_files or self.is_rearranged:
            yield Effect.OTHER
        for old, new in sorted((*edited, *self.documents), key=lambda pair: len(pair[1].text)):
            edit = self.edit(old, new)
            if edit.schema_changes:
                yield Effect.OTHER
            yield from (effect_of(new.group, new.kind, part) for part in edit.differences)

    def _add_file(self, file: FileChange) -> tuple[list[Manifest], list[Manifest]]:
        """Add all but the resources, which may move between files. Return the documents."""
        path, is_edit = file.path, bool(file.before and file.after)
        if is_edit:
            verb = "changes"
        else:
            verb = "adds" if file.after else "removes"
        old, new = read_documents(path, file.before), read_documents(path, file.after)
        if is_kustomization(path) and not is_edit:
            # Flux and Argo CD deploy all files of a folder, unless it has a kustomization.
            self._add(path, f"the update {verb} this kustomization", ReasonName.STRUCTURAL_CHANGE)
            return [], []
        if old is None or new is None:
            self._add(path, f"the update {verb} this file")
            return [], []
        texts = [decode_lenient(side.content) for side in (file.before, file.after) if side]
        if is_edit and directives(texts[0]) != directives(texts[1]):
            self._add(path, "a comment that a program reads changes")
        if not is_edit or sorted(m.key for m in old) != sorted(m.key for m in new):
            self.is_rearranged = True
        old, new = self._without_local_config_switches(old, new)
        for before, after in _other_documents(old, new):
            if before is None or after is None:
                self._add(path, f"the update {'adds' if after else 'removes'} a document here")
            elif before.text != after.text:
                self.documents.append((before, after))
        return old, new

    def _without_local_config_switches(
        self, old: list[Manifest], new: list[Manifest]
    ) -> tuple[list[Manifest], list[Manifest]]:
        """A document that gains or loses the local-config annotation is still in its file.

        One that loses it is left as an added resource, since all that it deploys is new.
        """
        undeployed, deployed = _only_local_config_in(new, old), _only_local_config_in(old, new)
        for document in new:
            if document.key in undeployed:
                message = "it becomes local config, which kpt and kustomize do not deploy"
                reason = ReasonName.STRUCTURAL_CHANGE
                self.of_files.append(review_finding(reason, message, document.file, document.id))
        return (
            [document for document in old if document.key not in undeployed | deployed],
            [document for document in new if document.key not in undeployed],
        )

    def _add(self, file: str, message: str, name: ReasonName = ReasonName.NOT_ROUTINE) -> None:
        self.of_files.append(review_finding(name, message, file))


def _compare(old: Manifest, new: Manifest) -> Edit:
    if not parse_resource_id(new.id).is_crd:
        return Edit(old, new, list(document_differences(old, new)))
    from pkgupdate.package.checks.routine.crd_schemas import compare_crds, outline_of

    comparison = compare_crds(old.text, new.text)
    return Edit(outline_of(old), outline_of(new), comparison.settings, comparison.fields)


def _is_resource(document: Manifest) -> bool:
    """A hook that moves to a file which kubectl skips is no longer the same resource."""
    path = document.file
    is_for_tool = is_kptfile(path) or is_kustomization(path) or path.endswith(INSTALL_SUFFIX)
    return is_deployed(document) and not is_for_tool


def _only_local_config_in(version: Sequence[Manifest], other: Sequence[Manifest]) -> set[object]:
    """Return the keys that are local config in one version of a file, and deployed in the other."""
    local_config = {document.key for document in version if says_local_config(document.text)}
    if not local_config:
        return set()
    local_config -= {document.key for document in version if _is_resource(document)}
    return {d.key for d in other if d.key in local_config and _is_resource(d)}


def _other_documents(
    old: Sequence[Manifest], new: Sequence[Manifest]
) -> Iterator[tuple[Manifest | None, Manifest | None]]:
    """Match one file's documents that are no resources, by identity and then by position."""
    sides: dict[object, tuple[list[Manifest], list[Manifest]]] = defaultdict(lambda: ([], []))
    for side, documents in enumerate((old, new)):
        for document in documents:
            if not _is_resource(document):
                sides[document.key][side].append(document)
    for earlier, later in sides.values():
        yield from zip_longest(earlier, later)


def _moves_between_folders(before: list[Manifest], after: list[Manifest]) -> Iterator[MergeWarning]:
    """A deployer may not read the new folder."""
    folders = defaultdict(set)
    for old in before:
        folders[old.cluster_key].add(dirname(old.file))
    for new in after:
        earlier = folders.get(new.cluster_key)
        if earlier and dirname(new.file) not in earlier:
            yield not_routine(new, "it moves to a different folder")


def not_routine(document: Manifest, message: str, path: Path = ()) -> MergeWarning:
    """Return the reason for a review of one change to a document."""
    resource = document.id if document.name and not is_kptfile(document.file) else ""
    return review_finding(ReasonName.NOT_ROUTINE, redact(message), document.file, resource, path)
