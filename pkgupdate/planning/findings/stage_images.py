"""Check that an earlier stage runs the images that an update brings to a later stage.

Production is about to go from `web:1.0` to `web:1.1`:

    >>> def deploying(image, replicas=1):
    ...     pod = f"{{spec: {{containers: [{{name: web, image: '{image}'}}]}}}}"
    ...     text = f"kind: Deployment\\nspec: {{replicas: {replicas}, template: {pod}}}\\n"
    ...     return Deployed({("Deployment", "web"): [text]})
    >>> update = ImageUpdate(deploying("acme/web:1.0"), deploying("acme/web:1.1"))

Staging may pull from a mirror, under a different name:

    >>> update.missing_from(deploying("mirror.example.com/acme-web:1.1")) is None
    True

It has not tested the update if it went back, or if it starts no pod:

    >>> update.rollback_in(deploying("acme/web:1.0"))
    'the image was set to `web:1.0`, not `web:1.1`'
    >>> update.missing_from(deploying("acme/web:1.1", replicas=0))
    'nothing that is deployed has the image `web:1.1`'

A higher version is no rollback, but does not test the update either:

    >>> update.rollback_in(deploying("acme/web:1.2")) is None
    True
    >>> update.missing_from(deploying("acme/web:1.2"))
    'nothing that is deployed has the image `web:1.1`'
"""

import json
from collections.abc import Iterable, Iterator, Sequence, Set
from functools import lru_cache

from pkgupdate.builds.deployed import Deployed, SourceName, parsed_resource
from pkgupdate.merge.resource_id import CRD_KIND
from pkgupdate.package.model.images import pulled_images
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.image_ref import ImageRef, base_name
from pkgupdate.secrets.documents import hide_secrets, secret_locations
from pkgupdate.upstream.versions import higher_version
from pkgupdate.util.listing import abbreviate_names


class ImageUpdate:
    """The images of the later stage, before and after its update. added: only after it."""

    def __init__(self, before: Deployed, after: Deployed) -> None:
        self._after = after
        self._old_images, self._images = _images(before), _images(after)
        self.added = sorted(self._images - self._old_images)

    def rollback_in(self, earlier_stage: Deployed) -> str | None:
        """Describe an added image of which the earlier stage runs an older version."""
        running = sorted(self._running_in(earlier_stage))
        for image in self.added:
            for other in running:
                if self._is_older(other, image):
                    return f"the image was set to {_quoted(other)}, not {_quoted(image)}"
        return None

    def missing_from(self, earlier_stage: Deployed) -> str | None:
        """Describe the added images that the earlier stage does not run."""
        running = self._running_in(earlier_stage)
        missing = [_quoted(image) for image in self.added if not self._is_running(image, running)]
        if missing:
            return f"nothing that is deployed has the image {abbreviate_names(missing)}"
        return None

    def _running_in(self, earlier_stage: Deployed) -> set[ImageRef]:
        """Return the earlier stage's images, under the names that they have in the later one."""
        running: set[ImageRef] = set()
        for name, texts in _without_crds(earlier_stage):
            own_texts = self._after.resources.get(name, ())
            own_names = {image.name for text in own_texts for image in _images_in(text)}
            # An autoscaler may start a workload from zero, but then in both stages.
            is_autoscaled = bool(own_names) and any(map(_has_no_replicas, own_texts))
            for text in filter(_images_in, texts):
                if is_autoscaled or not _has_no_replicas(text):
                    running.update(_renamed(_images_in(text), own_names))
        return running

    def _is_older(self, other: ImageRef, image: ImageRef) -> bool:
        # A different container may keep an older version, in the later stage too.
        if other.name != image.name or _is_among(other, self._images):
            return False
        tag, other_tag = image.tag.removeprefix(":"), other.tag.removeprefix(":")
        has_lower_tag = higher_version(other_tag, tag) == tag
        # Digests and tags such as `sha-1f0c` have no order, but the update shows which is the old.
        return has_lower_tag or _is_among(other, self._old_images)

    def _is_running(self, image: ImageRef, running: Set[ImageRef]) -> bool:
        if any(other.name == image.name for other in running):
            return _is_among(image, running)
        # An overlay may have renamed it. Then any image that only that stage has can be ours.
        own_names = {own.name for own in self._images}
        unknown = (other for other in running if other.name not in own_names)
        return _is_among(image, (other._replace(name=image.name) for other in unknown))


def _is_among(image: ImageRef, others: Iterable[ImageRef]) -> bool:
    """Compare tags and digests where both images have them: one stage may add the digest."""
    for other in others:
        shared = [(a, b) for a, b in zip(image.version, other.version, strict=True) if a and b]
        if other.name == image.name and shared and all(a == b for a, b in shared):
            return True
    return False


def _renamed(images: Sequence[ImageRef], own_names: Set[str]) -> Iterator[ImageRef]:
    """Give a resource's images the names that they have in the later stage's copy of it."""
    names = {image.name for image in images}
    only_here, only_own = names - own_names, own_names - names
    for image in images:
        if len(only_here) == len(only_own) == 1:  # there is only one way to match them
            matches = list(only_own)
        else:  # a mirror without folders turns `metallb/speaker` into `metallb-speaker`
            matches = [name for name in only_own if name in image.name or image.name in name]
        if image.name in only_here and len(matches) == 1:
            yield image._replace(name=matches[0])
        else:
            yield image


def _images(deployed: Deployed) -> set[ImageRef]:
    texts = (text for _, own_texts in _without_crds(deployed) for text in own_texts)
    return {image for text in texts for image in _images_in(text)}


def _without_crds(deployed: Deployed) -> list[tuple[SourceName, Sequence[str]]]:
    """A CRD starts no pod, and takes long to parse."""
    return [(name, texts) for name, texts in deployed.resources.items() if name[0] != CRD_KIND]


def _has_no_replicas(text: str) -> bool:
    return bool(value_at_path(parsed_resource(text).data, "spec.replicas") == 0)


@lru_cache(maxsize=4096)
def _images_in(text: str) -> list[ImageRef]:
    """Return them by the final path component, which a mirror keeps."""
    if "image" not in text.lower():  # only saves time
        return []
    resource = parsed_resource(text)
    public = hide_secrets(resource.data, (), secret_locations([resource.data]))
    if public is not resource.data:  # a password may look like an image
        resource = parsed_resource(json.dumps(public, default=str))
    return [image._replace(name=base_name(image.name)) for image in pulled_images(resource)]


def _quoted(image: ImageRef) -> str:
    return f"`{''.join(image)}`"
