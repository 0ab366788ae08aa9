"""Find the upstream's program in the files beside the tracked ones, which no update raises.

A team tracks Traefik's CRDs and RBAC, and has written the Deployment itself.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.images import images_by_container
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import Tree
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.image_ref import ImageRef, base_name
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.remote import repository_name
from pkgupdate.upstream.versions import compare_versions
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.versions import version_of

_VERSIONS: Final = ("spec.**.version", "spec.**.targetRevision")


def untracked_program_notes(
    repo: str,
    old_ref: str,
    new_ref: str,
    folder: Tree,
    untracked: Iterable[str],
    *,
    has_images: bool = True,
) -> Iterator[NamedNote]:
    """Heuristic: name the images and charts with the repository's name or the locked version."""
    old, new = version_of(old_ref), version_of(new_ref)
    if not (old and new and old.has_patch_number):
        return
    project = repository_name(repo).lower()

    def stays_behind(image: ImageRef) -> bool:
        version = version_of(image.tag.removeprefix(":"))
        if not version or compare_versions(version, new) >= 0:
            return False
        # A repository of manifests may have the program's name, but versions of its own.
        is_namesake = base_name(image.name) == project and version.numbers[0] == old.numbers[0]
        return is_namesake or version.numbers == old.numbers

    places: list[str] = []
    for file in untracked:
        text = decode_lenient(folder.read(file))
        if has_images and (f"{project}:" in text or old.number in text):
            images = filter(stays_behind, _container_images(file, text))
            places += (f"`{base_name(image.name)}{image.tag}` in `./{file}`" for image in images)
        # A HelmRelease or an Application may install the program.
        if old.number in text and (project in text.lower() or is_kustomization(file)):
            names = _resources_at_version(file, text, old.number)
            places += (f"{name} ({old.number}) in `./{file}`" for name in names)
    if places := list(dict.fromkeys(places)):
        text = (
            f"the update does not raise {abbreviate_names(places, most=3)}, which you do not track;"
            f" raise by hand what comes from {project}"
        )
        yield NamedNote(Note.UNTRACKED_COPY_STAYS_BEHIND, printable(text))


def _resources_at_version(file: str, text: str, number: str) -> Iterator[str]:
    for manifest in split_manifests(file, text):
        for chart in field_values(manifest.data, "helmCharts.*"):
            if str(value_at_path(chart, "version")).removeprefix("v") == number:
                yield f"the chart `{value_at_path(chart, 'name')}`"
        values = [] if manifest.holds_arbitrary_data else field_values(manifest.data, *_VERSIONS)
        if manifest.kind and any(str(value).removeprefix("v") == number for value in values):
            yield f"{manifest.kind} `{manifest.name}`"


def _container_images(file: str, text: str) -> Iterator[ImageRef]:
    for manifest in split_manifests(file, text):
        yield from images_by_container(manifest).values()
