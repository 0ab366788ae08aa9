"""Heuristic: recognize manifests whose images lag behind the release that contains them.

Some projects raise the image only after they have tagged a release. external-snapshotter's v6.2.0
still has the image v6.1.0, and the patch v6.2.2 brings v6.2.1. By its number and its changes,
neither step would need a review.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.images import images_with_tag
from pkgupdate.references.image_ref import ImageRef, base_name
from pkgupdate.references.index import Manifest
from pkgupdate.verdict.reasons import ReasonName, review_finding
from pkgupdate.verdict.versions import VersionStep, describe_major_step, version_of

_Series = tuple[int, ...]
"""The first two numbers of a version; empty if it has fewer."""


def images_that_catch_up(
    before: Sequence[Manifest], after: Sequence[Manifest], steps: Iterable[VersionStep]
) -> Iterator[MergeWarning]:
    """Report each image that reaches the package's minor version only in a patch of that."""
    patched = {_series(step.new) for step in steps if _series(step.old) == _series(step.new)}
    patched.discard(())
    if not patched:
        return
    earlier: dict[tuple[str, str], set[_Series]] = defaultdict(set)
    for manifest in _not_among(before, after):
        for image in images_with_tag(manifest):
            earlier[manifest.id, base_name(image.name)].add(_image_series(image))
    for manifest in _not_among(after, before):
        for image in images_with_tag(manifest):
            name, series = base_name(image.name), _image_series(image)
            previous = earlier[manifest.id, name] - {()}
            if series in patched and previous and max(previous) < series:
                old, new = (".".join(map(str, numbers)) for numbers in (max(previous), series))
                message = f"this patch takes the image {name} from minor version {old} to {new}"
                yield review_finding(
                    ReasonName.STRUCTURAL_CHANGE, message, manifest.file, manifest.id
                )


def stays_behind_major_step(image: ImageRef, steps: Iterable[VersionStep]) -> bool:
    """Return whether an image has the minor version that a major step leaves."""
    left = {_series(step.old) for step in steps if describe_major_step(step)}
    return _image_series(image) in left - {()}


def _not_among(manifests: Iterable[Manifest], others: Iterable[Manifest]) -> Iterator[Manifest]:
    """An unchanged document need not be parsed."""
    texts = {other.text for other in others}
    return (m for m in manifests if m.text not in texts and not m.is_list)


def _image_series(image: ImageRef) -> _Series:
    return _series(image.tag.removeprefix(":"))


def _series(ref: str) -> _Series:
    version = version_of(ref)
    return version.numbers[:2] if version and len(version.numbers) > 1 else ()
