"""Compare the images in the changed files. An added resource has no decision for its images."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache
from typing import NamedTuple

from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.images import images_by_container
from pkgupdate.references.image_fields import (
    field_pattern,
    parsed_image_fields,
    parsed_tagged_images,
    tagged_images,
)
from pkgupdate.references.image_ref import ImageRef, base_name, parse_image
from pkgupdate.references.index import Manifest
from pkgupdate.releases.notes_step import Numbers, version_numbers_in
from pkgupdate.report.report import Report
from pkgupdate.report.resource_versions import manifests_of
from pkgupdate.secrets.documents import hide_secrets, secret_locations


class ImageInventory(NamedTuple):
    """added: the tagged images whose name is new. is_unchanged: both sides have the same images."""

    added: list[ImageRef]
    is_unchanged: bool


def compare_images(changes: Sequence[FileChange]) -> ImageInventory:
    """Compare the images of all changed files together, so that one that moves is not new."""
    from pkgupdate.report.image_steps import short_image_name

    before = [
        manifest for change in changes for manifest in manifests_of(change.path, change.before)
    ]
    after = [manifest for change in changes for manifest in manifests_of(change.path, change.after)]
    scanned = {text: tagged_images(text) for text in {m.text for m in (*before, *after)}}
    old = {image for manifest in before for image in scanned[manifest.text]}
    new = {image for manifest in after for image in scanned[manifest.text]}
    old_names = {short_image_name(image.name) for image in old}
    unknown = {image for image in new if short_image_name(image.name) not in old_names}
    with_unknown = (manifest for manifest in after if unknown.intersection(scanned[manifest.text]))
    added = (image for m in with_unknown for image in _public_images(m) if image in unknown)
    is_unchanged = old == new and _have_same_image_fields(before, after)
    return ImageInventory(list(dict.fromkeys(added)), is_unchanged)


class ImageSetChanges(NamedTuple):
    """How the images differ beyond what the decisions show, such as those of a renamed workload."""

    replaced: Sequence[tuple[ImageRef, ImageRef]] = ()
    added: Sequence[ImageRef] = ()
    removed: Sequence[ImageRef] = ()


def image_set_changes(report: Report, decisions: Iterable[Decision]) -> ImageSetChanges:
    """Compare the images of the changed files as two sets, without those of the decisions."""
    from pkgupdate.report.effects import changed_image

    collided = (item.decision for item in report.items_of_kind(Kind.COLLISION))
    steps = list(filter(None, map(changed_image, [*decisions, *collided])))
    skipped = {*report.side_files, *report.masks.files}
    changes = [change for change in report.changes if change.path not in skipped]
    before = [m for change in changes for m in manifests_of(change.path, change.before)]
    after = [m for change in changes for m in manifests_of(change.path, change.after)]
    gone = _images_only_in(before, after, [old for old, _ in steps])
    come = _images_only_in(after, before, [new for _, new in steps])
    return _with_successors_matched(gone, come)


def _images_only_in(
    manifests: Sequence[Manifest], others: Sequence[Manifest], explained: Iterable[ImageRef]
) -> list[ImageRef]:
    """A scan finds the candidates, so that only the documents with one are parsed."""
    other_texts = {other.text for other in others}
    known = {*explained, *(image for text in other_texts for image in _scanned_images(text))}
    images: dict[ImageRef, None] = {}
    for manifest in manifests:
        if not manifest.kind or manifest.text in other_texts:
            continue
        if candidates := _scanned_images(manifest.text) - known:
            parsed = [*images_by_container(manifest).values(), *_public_images(manifest)]
            images |= dict.fromkeys(image for image in parsed if image in candidates)
    # An image without a version mostly gets that of a kustomization.
    known_names = {image.name for image in known}
    return [image for image in images if any(image.version) or image.name not in known_names]


@lru_cache(maxsize=4096)
def _scanned_images(text: str) -> frozenset[ImageRef]:
    in_fields = (parse_image(value) for _, value in field_pattern("image").findall(text))
    return frozenset((*tagged_images(text), *filter(None, in_fields)))


def _with_successors_matched(gone: Sequence[ImageRef], come: Sequence[ImageRef]) -> ImageSetChanges:
    """An image replaces another if no other one with that name goes or comes."""
    leaving, arriving = (Counter(base_name(image.name) for image in side) for side in (gone, come))
    single = {name for name in leaving if leaving[name] == arriving[name] == 1}
    earlier = {base_name(image.name): image for image in gone}
    replaced = [
        (earlier[base_name(new.name)], new) for new in come if base_name(new.name) in single
    ]
    added = [new for new in come if base_name(new.name) not in single]
    removed = [old for old in gone if base_name(old.name) not in single]
    return ImageSetChanges(replaced, added, removed)


def images_behind_release(report: Report) -> Iterator[tuple[str, str]]:
    """Heuristic: yield the images that had the old release's version, but lack the new one's.

    The manifest at ingress-nginx's tag v1.6.4 has the image v1.6.3. Yields short names and tags.
    """
    if not report.packages:
        return
    from pkgupdate.report.image_steps import image_step

    old = _first_version(report.packages[0].from_ref)
    new = _first_version(report.packages[0].to_ref)
    steps = (image_step(item.decision) for item in report.items_of_kind(Kind.APPLIED))
    behind = {}
    for step, name in filter(None, steps):
        was_in_step = old and _first_version(step.old) == old
        if was_in_step and old < _first_version(step.new) < new:
            behind[name] = step.new
    if old < new and len(old) > 2:
        behind |= _images_at_version(report, old)
    yield from behind.items()


def _images_at_version(report: Report, version: Numbers) -> dict[str, str]:
    """Find the images of the changed files that keep a version, unless a collision shows them."""
    from pkgupdate.report.image_steps import short_image_name

    number = ".".join(map(str, version))
    collided = {str(item.decision.result) for item in report.items_of_kind(Kind.COLLISION)}
    manifests = (m for change in report.changes for m in manifests_of(change.path, change.after))
    with_number = (manifest for manifest in manifests if number in manifest.text)
    images = (image for m in with_number for image in images_by_container(m).values())
    return {
        short_image_name(image.name): image.tag[1:]
        for image in images
        if _first_version(image.tag) == version and "".join(image) not in collided
    }


def _first_version(text: str) -> Numbers:
    return next(iter(version_numbers_in(text)), ())


def _public_images(manifest: Manifest) -> list[ImageRef]:
    return parsed_tagged_images(hide_secrets(manifest.data, (), secret_locations([manifest.data])))


def _have_same_image_fields(before: Iterable[Manifest], after: Iterable[Manifest]) -> bool:
    """Compare the values of the image fields, which may also lack a tag."""
    old_texts, new_texts = {m.text for m in before}, {m.text for m in after}
    old, new = _image_fields(old_texts - new_texts), _image_fields(new_texts - old_texts)
    # Unchanged documents are parsed only to see whether they have the values that differ.
    return old == new or old ^ new <= _image_fields(old_texts & new_texts)


def _image_fields(texts: Iterable[str]) -> set[str]:
    return {value for text in texts for value in parsed_image_fields(text)}
