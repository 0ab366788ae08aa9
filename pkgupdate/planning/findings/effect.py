"""Find out whether an update changes what runs. Whatever is not understood counts as a change."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from operator import attrgetter
from typing import Final

from pkgupdate.document.encoding import decode
from pkgupdate.package.changes import FileChange
from pkgupdate.package.checks.routine.documents import (
    document_differences,
    has_changed_directives,
    is_never_deployed,
    read_documents,
)
from pkgupdate.package.checks.routine.table import effect_of
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.images import images_that_run
from pkgupdate.package.model.kustomization import path_references
from pkgupdate.package.model.manifests import abridged_manifests
from pkgupdate.package.tree import Tree
from pkgupdate.planning.findings.lagging_images import stays_behind_major_step
from pkgupdate.references.image_ref import ImageRef
from pkgupdate.util.regex import regex
from pkgupdate.verdict.versions import Effect, VersionStep

_NUMBERED_TAG: Final = regex(r"\d\.\d")
"""Unlike `latest`, `main` or `v1`, such a tag says which release runs."""


def effect_of_changes(
    changes: Sequence[FileChange], result: Tree, steps: Sequence[VersionStep] = ()
) -> Effect:
    """Classify the changes of a package, given its files after them."""
    effect = Effect.NONE
    # A small file is the quickest proof of a change.
    for change in sorted(changes, key=lambda c: len(c.after.content) if c.after else 0):
        for part in _file_effects(change, result):
            if part is Effect.OTHER:
                return part
            effect = part
    for image in _images_that_run(result):
        # Behind `latest`, the new release may run although no manifest changes.
        if image is None or not _has_known_version(image) or stays_behind_major_step(image, steps):
            return Effect.OTHER
    return effect


def _file_effects(change: FileChange, result: Tree) -> Iterator[Effect]:
    """Yield the effect of each difference that has one."""
    path, before, after = change
    if is_never_deployed(path, lambda: result):
        return
    old, new = read_documents(path, before), read_documents(path, after)
    if not (before and after) or old is None or new is None or len(old) != len(new):
        yield Effect.OTHER
        return
    if has_changed_directives(change):
        yield Effect.OTHER
    by_name = attrgetter("key")
    for earlier, later in zip(sorted(old, key=by_name), sorted(new, key=by_name), strict=True):
        if earlier.text == later.text:
            continue
        if earlier.data is None or later.data is None:
            yield Effect.OTHER
        for difference in document_differences(earlier, later):
            if (effect := effect_of(later.group, later.kind, difference)) is not Effect.NONE:
                yield effect


def _images_that_run(tree: Tree) -> Iterator[ImageRef | None]:
    """Yield None for what cannot be read, such as a remote base."""
    paths = [path for path, entry in tree.entries.items() if entry.kind.is_file]
    for manifest in abridged_manifests(paths, lambda path: decode(tree.read(path)) or ""):
        references = path_references(manifest.data) if is_kustomization(manifest.file) else ()
        if any(reference.is_remote for reference in references):
            yield None
        yield from images_that_run(manifest)


def _has_known_version(image: ImageRef) -> bool:
    return bool(image.digest or _NUMBERED_TAG.search(image.tag))
