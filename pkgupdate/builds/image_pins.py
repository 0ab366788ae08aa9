"""Report the `images` entries of a deployer or overlay that an update leaves without a match.

Comparing two builds misses this if the container is renamed too, since it then seems to be new.
"""

from collections.abc import Callable, Iterator

from pkgupdate.builds.comparison import BuildComparison, BuildVersion
from pkgupdate.builds.targets import Target
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.field_paths import Keyed
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.images import image_overrides
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.image_fields import parsed_container_images
from pkgupdate.references.index import Manifest


def unmatched_image_pins(
    target: Target, build: BuildComparison, is_in_package: Callable[[str], bool]
) -> Iterator[MergeWarning]:
    """Yield a warning for each entry whose image the update replaces with a different one."""
    pins = list(_pins(target, is_in_package))
    if not pins or not build.changed_resource_count:
        return
    before, after = _input_images(build.before), _input_images(build.after)
    if new := after - before:
        for file, name in pins:
            if name in before - after:
                message = (
                    f"has no effect in the build of {build.name}: no container runs {name} after "
                    f"this update, which adds {', '.join(sorted(new))}"
                )
                path = ("images", Keyed((("name", name),)))
                yield MergeWarning("stale-override", file, "", path, message)


def _pins(target: Target, is_in_package: Callable[[str], bool]) -> Iterator[tuple[str, str]]:
    """Yield the file and the image of each entry. The merge has checked the package's own."""
    for path, file in target.after.files.items():
        if is_kustomization(path) and (file.generated_from or not is_in_package(path)):
            for document in split_manifests(path, decode_lenient(file.content)):
                for override in image_overrides(document):
                    yield file.generated_from or path, override.name


def _input_images(version: BuildVersion) -> set[str]:
    """Return the images that an entry may match: those of the files, and of the nearest bases."""
    resources: set[Manifest] = {
        *version.files.resources_from_nearest_layer,
        *version.bases.resources_from_nearest_layer,
    }
    texts = (resource.text for resource in resources if not resource.holds_arbitrary_data)
    return {image for text in texts for image in parsed_container_images(text)}
