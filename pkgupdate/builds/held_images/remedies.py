"""Say which file keeps a container's version, and what to write there."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from pkgupdate.builds.held_images.rule import Held
from pkgupdate.builds.held_images.versions import tag_of, version_text
from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.document.encoding import file_text
from pkgupdate.field_paths import format_path
from pkgupdate.references.image_ref import ImageRef, base_name

if TYPE_CHECKING:
    from pkgupdate.builds.held_images.chart_images import ChartImage


def remedy_for(held: Held, overrides: Mapping[str, RepositoryFile]) -> tuple[str, str]:
    """Return the file to edit, and the advice.

    overrides: the kustomizations and patches that act on the container, the outermost first.
    """
    container, wanted = held.container, held.missed.images.new
    names = {base_name(container.image.name), container.image_name}
    kept = container.image.digest.removeprefix("@") or version_text(container.image)
    for path, file in overrides.items():
        text = file_text(file)
        if kept and kept in text and any(name in text for name in names):
            pinned_in = file.generated_from or path
            return pinned_in, replace_version(f"`{pinned_in}`", container.image, wanted)
    # Upstream's entry no longer reaches the container, as after a mirror's name in a base.
    if (path := held.missed.new.set_in) in overrides and not wanted.digest:
        entry = f'{{name: {container.image.name}, newTag: "{tag_of(wanted)}"}}'
        return path, f"In `{path}`, append `{entry}` to `images`."
    name = container.written.name
    if base_name(name) != base_name(wanted.name) and name == held.missed.old.written.name:
        name = wanted.name
    image = "".join(wanted._replace(name=name))
    return container.file, f"In `{container.file}`, set the image to `{image}`."


def replace_value(where: str, pin: ChartImage, wanted: ImageRef) -> str:
    """Like `replace_version`, in a chart's values."""
    field = f"`{format_path(pin.version_keys)}`"
    return replace_version(
        where, pin.image, wanted, f"the tag in {field}" if pin.is_whole_reference else field
    )


def replace_version(where: str, pinned: ImageRef, wanted: ImageRef, field: str = "the tag") -> str:
    """Advise a new tag or digest. where: a file in code quotes, or other words for the place."""
    tag, digest = tag_of(wanted), wanted.digest.removeprefix("@")
    if digest and (pinned.digest or not tag):
        with_tag = f", and any tag to `{tag}`" if tag else ""
        return f"In {where}, set the digest to `{digest}`{with_tag}."
    if pinned.digest:
        return f"In {where}, replace the digest with that of the tag `{tag}`."
    if not tag:
        return f"In {where}, remove {field}."
    return f"In {where}, set {field} to `{tag}`."
