"""Find the new images of a package's files that are in the output of no build.

A kustomization may leave out a file or delete a workload, and a `newTag` may match no container.
"""

from collections.abc import Iterable, Iterator

from pkgupdate.builds.targets import RepositoryUpdate
from pkgupdate.builds.usage import Reader
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.images import images_with_tag
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.files import join_path
from pkgupdate.references.image_fields import tagged_images
from pkgupdate.references.image_ref import ImageRef, base_name
from pkgupdate.references.index import Manifest
from pkgupdate.util.file_names import MANIFEST_SUFFIXES


def undeployed_images(update: RepositoryUpdate, built: Iterable[Manifest]) -> tuple[str, ...]:
    """Return them as `name:tag`. built: the output of all deployed builds that are affected."""
    paths = [join_path(update.package, path) for path in update.changed]
    old, new = (set(_images_in(read, paths)) for read in (update.before, update.after))
    if new <= old:
        return ()
    own_names = {base_name(image.name) for image in new}
    running = {(base_name(i.name), i.tag) for m in built for i in tagged_images(m.text)}
    # An overlay may have renamed one of the package's images.
    tags_of_others = {tag for name, tag in running if name not in own_names}
    missing = (image for image in new - old if (base_name(image.name), image.tag) not in running)
    return tuple(sorted({i.name + i.tag for i in missing if i.tag not in tags_of_others}))


def _images_in(read: Reader, paths: Iterable[str]) -> Iterator[ImageRef]:
    for path in paths:
        file = read(path) if path.endswith(MANIFEST_SUFFIXES) else None
        if not file:
            continue
        for document in split_manifests(path, decode_lenient(file.content)):
            if is_kustomization(path):
                yield from images_with_tag(document)
            elif document.kind and not document.holds_arbitrary_data:
                yield from tagged_images(document.text)
