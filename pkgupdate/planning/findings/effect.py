"""Find out whether an update changes what runs. Whatever is not understood counts as a change."""

from collections.abc import Iterator, Sequence
from typing import Final

from pkgupdate.package.checks.routine.change_list import ChangeList
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.images import images_that_run
from pkgupdate.package.model.kustomization import path_references
from pkgupdate.package.model.manifests import index_of_tree
from pkgupdate.package.tree import Tree
from pkgupdate.references.image_ref import ImageRef
from pkgupdate.util.regex import regex
from pkgupdate.verdict.versions import Effect, VersionStep

_NUMBERED_TAG: Final = regex(r"\d\.\d")
"""Unlike `latest`, `main` or `v1`, such a tag says which release runs."""


def effect_of_changes(
    changes: ChangeList, result: Tree, steps: Sequence[VersionStep] = ()
) -> Effect:
    """Return the largest effect in the list, given the package's files after the update."""
    effect = Effect.NONE
    for part in changes.effects():
        if part is Effect.OTHER:
            return part
        if part is not Effect.NONE:
            effect = part
    from pkgupdate.planning.findings.lagging_images import stays_behind_major_step

    for image in _images_that_run(result):
        # Behind `latest`, the new release may run although no manifest changes.
        if image is None or not _has_known_version(image) or stays_behind_major_step(image, steps):
            return Effect.OTHER
    return effect


def _images_that_run(tree: Tree) -> Iterator[ImageRef | None]:
    """Yield None for what cannot be read, such as a remote base."""
    for manifest in index_of_tree(tree).manifests:
        references = path_references(manifest.data) if is_kustomization(manifest.file) else ()
        if any(reference.is_remote for reference in references):
            yield None
        yield from images_that_run(manifest)


def _has_known_version(image: ImageRef) -> bool:
    return bool(image.digest or _NUMBERED_TAG.search(image.tag))
