"""Find the resources in the team's repository that use what an update removes from a CRD."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from posixpath import commonpath
from typing import Final, NamedTuple

from pkgupdate.document.encoding import decode_lenient, file_text
from pkgupdate.errors import PkgUpdateError
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange
from pkgupdate.package.checks.crds import CRD, defined_kind, uses_of_removed_parts
from pkgupdate.package.checks.routine.crd_schemas import Aspect, compare_crds
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.resource_changes import resource_changes
from pkgupdate.package.tree import FileState
from pkgupdate.planning.tracking.definitions import Definition, may_define_resources
from pkgupdate.planning.tracking.package import Package
from pkgupdate.references.files import relative_path
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

_WHAT: Final = "the CRDs, versions or fields that this update removes"


class _Loss(NamedTuple):
    """new: None if the CRD is removed. is_removal: false if it only may prune more fields.

    versions: if only these are affected.
    """

    old: Manifest
    new: Manifest | None
    is_removal: bool = True
    versions: Sequence[str] = ()

    @property
    def group(self) -> str:
        return self.old.name.partition(".")[2]

    def is_mentioned_in(self, text: str) -> bool:
        """For what is no document of its own, such as a template or an item of Helm values."""
        version = "|".join(map(re.escape, self.versions)) or r"v\w+"
        kind = re.escape(str(defined_kind(self.old)))
        patterns = rf"(?<![\w.]){re.escape(self.group)}/(?:{version})\b", rf"kind\W+{kind}\b"
        return self.is_removal and all(re.search(pattern, text) for pattern in patterns)


def broken_crd_users(
    changes: Sequence[FileChange], package: Package
) -> tuple[list[MergeWarning], list[NamedNote]]:
    """Return a warning for each use outside the package, and a note on possible uses or on none."""
    losses = list(_losses(changes))
    if not (losses and package.repository):
        return [], []
    try:
        candidates = list(_possible_users(losses, package))
    except PkgUpdateError as error:
        text = f"could not search for the users of {_WHAT}: {error.what}"
        return [], [NamedNote(Note.REPOSITORY_UNREADABLE, text)]
    warnings: list[MergeWarning] = []
    is_unused = any(loss.is_removal for loss in losses)
    unchecked: set[str] = set()
    for loss, resources, embedding in candidates:
        unchecked.update(embedding)
        for resource, uses in uses_of_removed_parts(resources, loss.old, loss.new):
            is_unused &= uses == {}
            if uses is None and loss.is_mentioned_in(resource.text):
                unchecked.add(resource.file)
            if uses and not package.ownership.owns_path(resource.file):  # the merge checks those
                place = relative_path(resource.file, package.site.folder), resource.id
                warnings += (MergeWarning("schema-violation", *place, *use) for use in uses.items())
    text = f"no file here uses {_WHAT}, among the YAML and JSON files that rely on this copy"
    if unchecked:
        files = abbreviate_names([f"`{printable(file)}`" for file in sorted(unchecked)])
        text = f"{files} could not be checked, and may use {_WHAT}"
    return warnings, [NamedNote(Note.CRD_USERS, text)] if is_unused or unchecked else []


def _losses(changes: Sequence[FileChange]) -> Iterator[_Loss]:
    before = [crd for change in changes for crd in _crds(change.path, change.before)]
    after = [crd for change in changes for crd in _crds(change.path, change.after)]
    crds = resource_changes(before, after)
    yield from (_Loss(old, None) for old in crds.removed)
    for old, new in crds.edited:
        comparison = compare_crds(old.text, new.text)
        aspects = {change.aspect for change in comparison.fields}
        if Aspect.REMOVED in aspects:
            yield _Loss(old, new)
        elif comparison.removed_versions:
            yield _Loss(old, new, versions=comparison.removed_versions)
        elif Aspect.NARROWED in aspects:
            yield _Loss(old, new, is_removal=False)


def _crds(path: str, file: FileState | None) -> list[Manifest]:
    text = file_text(file) if may_define_resources(path) else ""
    return [m for m in split_manifests(path, text) if m.kind == CRD] if CRD in text else []


def _possible_users(
    losses: Sequence[_Loss], package: Package
) -> Iterator[tuple[_Loss, list[Manifest], list[str]]]:
    """Yield the resources of each CRD, and the other files that may embed one.

    A file that is nearer to a different copy of the CRD belongs to a different cluster.
    """
    from pkgupdate.planning.tracking.surroundings import Surroundings

    repository, files = package.repository, Surroundings(package)
    assert repository
    paths = set(filter(may_define_resources, repository.search({loss.group for loss in losses})))
    by_kind: dict[tuple[str, str], list[Definition]] = defaultdict(list)
    copies: dict[str, list[str]] = defaultdict(list)
    paths -= repository.ignored(paths)
    for path in sorted(paths):
        for resource in files.definitions(path):
            group, kind, name = resource.key
            by_kind[resource.identity.group, kind].append(resource)
            if (group, kind) == ("", CRD) and not files.is_patch(resource):
                copies[name].append(path)
    without_crds = paths.difference(*copies.values())
    outside = (path for path in without_crds if not package.ownership.owns_path(path))
    texts = {path: decode_lenient(files.read(path) or b"") for path in outside}
    for loss in losses:
        others = copies[loss.old.name]
        if loss.new is None and any(map(package.ownership.owns_path, others)):
            continue  # the package still has it, in a different file
        own = package.site.path(loss.old.file)
        of_kind = by_kind[loss.group, str(defined_kind(loss.old))]
        users = (user for user in of_kind if _nearest(user.file, [own, *others]) == own)
        resources = [m for user in users for m in split_manifests(user.file, user.text)]
        remaining = texts.keys() - {user.file for user in of_kind}
        embedding = (path for path in remaining if loss.is_mentioned_in(texts[path]))
        yield loss, resources, [path for path in embedding if _nearest(path, [own, *others]) == own]


def _nearest(path: str, candidates: Sequence[str]) -> str:
    """Return the first of those that share the most folders with a path."""
    return max(candidates, key=lambda candidate: len(commonpath([path, candidate])))
