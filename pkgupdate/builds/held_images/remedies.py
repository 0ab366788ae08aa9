"""Say which file keeps a container's version, and what to write there."""

from collections.abc import Mapping
from typing import TYPE_CHECKING

from pkgupdate.builds.held_images.containers import Container
from pkgupdate.builds.held_images.rule import Held
from pkgupdate.builds.held_images.scan import image_mentions
from pkgupdate.builds.held_images.versions import Raise, is_variant_of, tag_of, version_text
from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.document.encoding import file_text
from pkgupdate.field_paths import format_path
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.images import image_overrides
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.image_ref import ImageRef, base_name

if TYPE_CHECKING:
    from pkgupdate.builds.held_images.chart_images import ChartImage


def remedy_for(held: Held, overrides: Mapping[str, RepositoryFile]) -> tuple[str, str]:
    """Return the file to edit, and the advice.

    overrides: the kustomizations and patches that act on the container, the outermost first.
    """
    container, wanted = held.container, held.missed.images.new
    if path := _pinning_file(container, overrides):
        pinned_in = overrides[path].generated_from or path
        return pinned_in, replace_version(f"`{pinned_in}`", container.image, held.missed.images)
    # Upstream's entry no longer reaches the container, as after a mirror's name in a base.
    if (path := held.missed.new.set_in) in overrides and not wanted.digest:
        entry = f'{{name: {container.image.name}, newTag: "{tag_of(wanted)}"}}'
        return path, f"In `{path}`, append `{entry}` to `images`."
    name = container.written.name
    if base_name(name) != base_name(wanted.name) and name == held.missed.old.written.name:
        name = wanted.name
    image = "".join(wanted._replace(name=name))
    return container.file, f"In `{container.file}`, set the image to `{image}`."


def _pinning_file(container: Container, overrides: Mapping[str, RepositoryFile]) -> str:
    """Prefer a file that visibly sets the image. A replacement may take the version from any."""
    image = container.image
    texts = {path: file_text(file) for path, file in overrides.items()}
    for path, text in texts.items():
        versions = {mention.version for mention in image_mentions(text)}
        if is_kustomization(path):
            entries = (
                e for document in split_manifests(path, text) for e in image_overrides(document)
            )
            names = (base_name(image.name), container.image_name)
            versions.update("".join(e.version) for e in entries if base_name(e.name) in names)
        if any(image.version) and "".join(image.version) in versions:
            return path
    if image.version == container.written.version:
        return ""
    kept = image.digest.removeprefix("@") or version_text(image)
    return next((path for path, text in texts.items() if kept and kept in text), "")


def replace_value(where: str, pin: ChartImage, raised: Raise) -> str:
    """Like `replace_version`, in a chart's values."""
    field = f"`{format_path(pin.version_keys)}`"
    if pin.is_whole_reference:
        field = f"the tag in {field}"
    return replace_version(where, pin.image, raised, field)


def replace_version(where: str, pinned: ImageRef, raised: Raise, field: str = "the tag") -> str:
    """Advise a new tag or digest. where: a file in code quotes, or other words for the place."""
    tag, digest = tag_like(pinned, raised), raised.new.digest.removeprefix("@")
    if digest and (pinned.digest or not tag):
        with_tag = f", and any tag to `{tag}`" if tag else ""
        return f"In {where}, set the digest to `{digest}`{with_tag}."
    if pinned.digest:
        return f"In {where}, replace the digest with that of the tag `{tag}`."
    if not tag:
        return f"In {where}, remove {field}."
    return f"In {where}, set {field} to `{tag}`."


def tag_like(pinned: ImageRef, raised: Raise) -> str:
    """Return the new tag with what the pin adds to the old one, as in `v1.0.0-arm64`."""
    tag, old, pin = tag_of(raised.new), tag_of(raised.old), tag_of(pinned)
    if pin.startswith("v") and tag[:1].isdigit() and not old.startswith("v"):
        tag, old = f"v{tag}", f"v{old}"
    elif pin[:1].isdigit() and old.startswith("v") and pin.startswith(old[1:]):
        tag, old = tag.removeprefix("v"), old[1:]
    return tag + pin.removeprefix(old) if tag and old and is_variant_of(pin, old) else tag
