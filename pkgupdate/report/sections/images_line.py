"""The line with the images that an update changes, adds or leaves as they are."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterable, Mapping, Sequence
from itertools import accumulate
from typing import Final

from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.references.image_ref import ImageRef, has_registry, image_name
from pkgupdate.report.brief import resource_location
from pkgupdate.report.effects import Entry, Topic, changed_image
from pkgupdate.report.image_inventory import compare_images
from pkgupdate.report.image_steps import ImageStep, group_image_steps, image_step, short_image_name
from pkgupdate.report.markup import escape, inline_code
from pkgupdate.report.report import Report
from pkgupdate.util.listing import abbreviate_names

_IMAGES_WIDTH: Final = 200
"""About two lines. "What changes" has the others."""
_MAX_IMAGE_NAMES: Final = 3
_MAX_ADDED_NAMES: Final = 8


def render_images(report: Report, entries: Sequence[Entry]) -> tuple[str, list[Entry]]:
    """Render the line with the changed and added images, and return the entries that it leaves.

    The images that no build deploys are only counted. The fold has them.
    """
    undeployed = set(report.undeployed_images)

    def is_deployed(decision: Decision) -> bool:
        images = changed_image(decision)
        return images is None or images[1].name + images[1].tag not in undeployed

    entries = [entry for entry in entries if is_deployed(entry.decision)]
    collided = (item.decision for item in report.items_of_kind(Kind.COLLISION))
    decisions = [*(entry.decision for entry in entries), *filter(is_deployed, collided)]
    release = report.packages[0].to_ref if report.packages else ""
    steps = group_image_steps(decisions, release)
    is_update = any(package.from_commit for package in report.packages)
    inventory = compare_images(report.changes if is_update else ())
    stepped = {name for names in steps.values() for name in names}
    added = [image for image in inventory.added if short_image_name(image.name) not in stepped]
    added = [image for image in added if image.name + image.tag not in undeployed]
    left_out = len({image_name(image) for image in undeployed})
    if not (steps or added):
        text = _without_steps(report, entries, left_out, is_unchanged=inventory.is_unchanged)
        return f"**Images:** {text}" if text else "", entries
    texts = format_image_steps(steps)
    fitting = max(bisect_right(list(accumulate(map(len, texts))), _IMAGES_WIDTH), 1)
    if len(texts) == fitting + 1:  # "1 more below" would save nothing
        fitting += 1
    shown, texts = list(steps)[:fitting], texts[:fitting]
    # A Prometheus resource repeats the tag of its image as its `version`.
    versions = {(step.old.removeprefix("v"), step.new.removeprefix("v")) for step in steps}

    def is_shown(entry: Entry) -> bool:
        if found := image_step(entry.decision):
            return found[0] in shown
        is_version = resource_location(entry.decision)[2] in (("version",), ("spec", "version"))
        return is_version and (entry.change.old, entry.change.new) in versions

    if more := sum(map(len, list(steps.values())[fitting:])):
        texts.append(f"{more} more below")
    if added:
        texts.append(_format_added_images(added))
    if left_out:
        texts.append(f"{left_out} more in files that no kustomize build uses")
    if registries := _own_registries(decisions):
        hosts = abbreviate_names(registries, most=_MAX_IMAGE_NAMES)
        texts.append(f"to be pulled from your {hosts}")
    label = "Images" if sum(map(len, steps.values())) + len(added) + left_out > 1 else "Image"
    return f"**{label}:** {' · '.join(texts)}", [e for e in entries if not is_shown(e)]


def format_image_steps(steps: Mapping[ImageStep, Sequence[str]]) -> list[str]:
    """Name the images of each step and their versions. A new registry is spelt out once."""
    texts = []
    last_move = ("", "")
    for step, names in steps.items():
        move = step.old_location, step.new_location
        texts.append(_format_step(step, names, is_same_move=move == last_move))
        last_move = move
    return texts


def _format_step(step: ImageStep, names: Sequence[str], *, is_same_move: bool) -> str:
    images = abbreviate_names(list(map(inline_code, names)), most=_MAX_IMAGE_NAMES)
    versions = escape(step.new if step.old == step.new else f"{step.old} → {step.new}")
    if not step.new_location:
        return f"{images} {versions}"
    old, new = inline_code(step.old_location), inline_code(step.new_location)
    if step.is_renamed:
        return f"{old} {escape(step.old)} → {new} {escape(step.new)}"
    move = "moved likewise" if is_same_move else f"from {new} instead of {old}"
    return f"{images} {versions}, {move}"


def _without_steps(
    report: Report, entries: Sequence[Entry], left_out: int, *, is_unchanged: bool
) -> str:
    """Describe the images if the update changes none that is deployed; empty if unknown."""
    if left_out:
        return f"none that a kustomize build deploys; {left_out} in files that no build uses"
    collided = (item.decision for item in report.items_of_kind(Kind.COLLISION))
    upstreams = (d._replace(local=d.original, result=d.upstream) for d in collided)
    if lost := format_image_steps(group_image_steps(upstreams, "")):
        more = " and others" if len(lost) > 1 else ""
        return f"yours stay as they are, while upstream has {lost[0]}{more}"
    has_images = any(package.has_images for package in report.packages)
    # A chart's `tag` or a resource's `version` changes an image without naming it.
    has_new_version = any(entry.topic is Topic.VERSIONS for entry in entries)
    # A report without files, such as a stored one, cannot know.
    is_known = bool(report.changes) and not has_new_version
    return "unchanged" if has_images and is_known and is_unchanged else ""


def _own_registries(decisions: Iterable[Decision]) -> list[str]:
    """List the registries that the team put into an image by hand, and that need its new tag."""
    registries: dict[str, None] = {}
    for decision in decisions:
        images = changed_image(decision) if decision.rule is Rule.IMAGE_PARTS else None
        if images and has_registry(images[1].name):
            host = images[1].name.partition("/")[0]
            if f"{host}/" not in str(decision.upstream):
                registries[inline_code(host)] = None
    return list(registries)


def _format_added_images(images: Sequence[ImageRef]) -> str:
    names = [inline_code(short_image_name(image.name)) for image in images]
    if len(images) <= _MAX_IMAGE_NAMES:
        names = [f"{name} {escape(i.tag[1:])}" for name, i in zip(names, images, strict=True)]
    return f"{len(images)} added: {abbreviate_names(names, most=_MAX_ADDED_NAMES)}"
