"""Find the fields of a package that pin a held image."""

from collections.abc import Iterator
from contextlib import suppress
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.builds.held_images.findings import HeldImage
from pkgupdate.builds.held_images.versions import (
    tag_of,
)
from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.merge.decisions import Place
from pkgupdate.merge.judge import Case, user_choice
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import field_values, find_fields, value_at_path
from pkgupdate.references.image_ref import base_name
from pkgupdate.secrets.encryption import mentions_ciphertext

if TYPE_CHECKING:
    from pkgupdate.merge.policy import Policy
    from pkgupdate.package.tree import Tree


class Field(NamedTuple):
    """A scalar in a file. document: counts from 0."""

    file: str
    document: int
    resource: str
    path: Path


def is_pin_protected(held: HeldImage, files: Tree, policy: Policy) -> bool:
    """Return whether the policy protects the fields that keep an image."""
    fields = list(pinning_fields(held, files)) if policy.protected else []
    return bool(fields) and all(policy.is_protected(f.resource, f.file, f.path) for f in fields)


def is_pin_about_to_be_protected(held: HeldImage, files: Tree, policy: Policy) -> bool:
    """Return whether the user's answer protects them. The policy gets that after the merge."""
    fields = pinning_fields(held, files) if policy.choices else ()
    cases = (Case(Place(field.file, field.resource), field.path) for field in fields)
    return any(user_choice(policy, case) == "protect" for case in cases)


def pinning_fields(held: HeldImage, files: Tree) -> Iterator[Field]:
    """Yield the fields that set an image, unless they are private or outside the package."""
    file = held.pinned_in
    if held.is_private or file not in files.entries or not files.entries[file].kind.is_file:
        return
    text = decode(files.read(file)) or ""
    if mentions_ciphertext(text):  # an edit would invalidate the file's MAC
        return
    for index, part in enumerate(Stream(text).parts):
        with suppress(DocumentError):
            resource = str(document_identity(part) or "")
            for document in split_manifests(file, part.text):
                paths = _pinning_paths(held, document.data) if held.resource else [held.path]
                yield from (Field(file, index, resource, path) for path in paths)


def _pinning_paths(held: HeldImage, data: object) -> list[Path]:
    """Find a kustomization's entry for an image, or the image itself in a patch or a copy."""
    if not is_kustomization(held.pinned_in):
        images = find_fields(data, "**.image")
        return [path for path, image in images if image == "".join(held.image)]
    paths: list[Path] = []
    for entry in field_values(data, "images.*"):
        name, new_name = (str(value_at_path(entry, key) or "") for key in ("name", "newName"))
        is_for_image = base_name(new_name or name) == base_name(held.image.name)
        if is_for_image and str(value_at_path(entry, "newTag")) == tag_of(held.image):
            paths.append(("images", Keyed((("name", name),)), "newTag"))
    return paths
