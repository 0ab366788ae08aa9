"""The images of a manifest: those that a resource runs, and those that a kustomization sets."""

from collections.abc import Iterator, Sequence
from typing import Any

from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.kustomization import Kustomization
from pkgupdate.references.fields import field_values, nested_values, value_at_path
from pkgupdate.references.image_fields import parsed_tagged_images, split_images
from pkgupdate.references.image_ref import ImageRef, base_name, parse_image
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.printable import printable


def image_overrides(kustomization: Manifest) -> Iterator[ImageRef]:
    """Yield each entry of `images`: the name that it matches, and the tag and digest it sets."""
    for entry in field_values(kustomization.data, "images.*"):
        name, tag, digest = (value_at_path(entry, key) for key in ("name", "newTag", "digest"))
        if name:
            yield ImageRef(str(name), f":{tag}" if tag else "", f"@{digest}" if digest else "")


def overridden_image(image: ImageRef, kustomization: Kustomization) -> ImageRef:
    """Apply the entries of `images` in order. Source: kustomize's `imageTagUpdater`."""
    for entry in field_values(kustomization.data, "images.*"):
        name, new_name, tag, suffix, digest = (
            value_at_path(entry, key)
            for key in ("name", "newName", "newTag", "tagSuffix", "digest")
        )
        if name not in (image.name, image.name + image.tag):
            continue
        image = image._replace(name=str(new_name or image.name))
        if tag or digest:
            image = image._replace(
                tag=f":{tag}" if tag else "", digest=f"@{digest}" if digest else ""
            )
        elif suffix:
            image = image._replace(tag=f"{image.tag or ':'}{suffix}", digest="")
    return image


def images_with_tag(manifest: Manifest) -> list[ImageRef]:
    """Return the images whose tag a resource has or a kustomization sets."""
    if is_kustomization(manifest.file):
        return [image for image in image_overrides(manifest) if image.tag]
    return parsed_tagged_images(manifest.data)


def images_that_run(manifest: Manifest) -> Iterator[ImageRef | None]:
    """Also yield a resource's images that have no tag, and None for one that cannot be read."""
    if not is_kustomization(manifest.file):
        if "image" not in manifest.text.lower():  # spares the parse
            return
        if manifest.data is None and not manifest.part.is_empty:
            yield None
        if manifest.holds_arbitrary_data:
            return
        for key, value in nested_values(manifest.data):
            if key == "image" and isinstance(value, str):
                yield parse_image(value)
    yield from images_with_tag(manifest)


def containers_by_name(resource: Manifest) -> dict[str, Any]:
    """Return a resource's containers and init containers."""
    if "image" not in resource.text or resource.holds_arbitrary_data:
        return {}
    containers = field_values(resource.data, "**.containers.*", "**.initContainers.*")
    return {str(value_at_path(container, "name")): container for container in containers}


def images_by_container(resource: Manifest) -> dict[str, ImageRef]:
    """Return the image of each container that has a valid reference, and so no template."""
    containers = containers_by_name(resource)
    images = {name: parse_image(value_at_path(c, "image")) for name, c in containers.items()}
    return {name: image for name, image in images.items() if image}


def pulled_images(manifest: Manifest) -> set[ImageRef]:
    """Return the images with a version, under the names by which they are pulled."""
    images = set(split_images(manifest.data))
    if not is_kustomization(manifest.file):
        images.update(images_with_tag(manifest))
        images.update(image for image in images_that_run(manifest) if image and image.digest)
    return images


def unknown_tag_text(image: ImageRef, sources: Sequence[str]) -> str:
    """Say that an image got the version of one of upstream's, without being a known mirror."""
    namesakes = (source for source in sources if base_name(source) == base_name(image.name))
    return printable(
        f"the image {''.join(image)} may not exist: it only follows the tag of upstream's "
        f"{next(namesakes, sources[0])}; make sure that its registry has it"
    )
