"""The first lines: why the update needs a review, its versions with links, and its images."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterator, Sequence
from itertools import accumulate
from typing import Final

from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.planning.record import PackageRecord
from pkgupdate.planning.versions.copy_notes import update_command
from pkgupdate.references.image_ref import ImageRef, image_name
from pkgupdate.report.brief import resource_location
from pkgupdate.report.effects import Entry, Topic, changed_image
from pkgupdate.report.image_inventory import compare_images
from pkgupdate.report.image_steps import ImageStep, group_image_steps, image_step, short_image_name
from pkgupdate.report.markup import escape, inline_code
from pkgupdate.report.reason_words import plain_words
from pkgupdate.report.report import Report, package_line
from pkgupdate.report.title import abbreviate_hashes, update_title
from pkgupdate.report.verdict import decide_verdict, shows_verdict
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.decide import UpdateVerdict

_IMAGES_WIDTH: Final = 200
"""About two lines. "What changes" has the others."""
_MAX_IMAGE_NAMES: Final = 3
_MAX_ADDED_NAMES: Final = 8


def render_heading(report: Report) -> str:
    """Render the title of an update, or say where a package stands."""
    if not report.packages:
        return "## Merge"
    package = report.packages[0]
    if not package.from_commit or not _moves(package):
        return f"## {escape(package_line(package, report.dry_run))}"
    title = update_title([report])
    return f"## {escape(f'Would {title[0].lower()}{title[1:]}' if report.dry_run else title)}"


def render_verdict(verdict: UpdateVerdict) -> str:
    """Render the verdict as one sentence. The last fold has the names of its reasons."""
    if not verdict.reasons:
        return "**Verdict: clean.**"
    return f"**Needs a review:** {plain_words(verdict.reasons)}."


def render_summary(report: Report) -> str:
    """Render the verdict, and a line for each package that moves."""
    verdict = [render_verdict(decide_verdict(report))] if shows_verdict(report) else []
    return "<br>".join([*verdict, *_package_lines(report.packages), *_catch_up_line(report)])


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
    left_out = {image_name(image) for image in undeployed}
    in_no_build = f"{len(left_out)} that no kustomize build deploys" if left_out else ""
    if in_no_build and not (steps or added):
        return f"**Images:** only {in_no_build}", list(entries)
    if not (steps or added):
        has_images = any(package.has_images for package in report.packages)
        # A chart's `tag` or a resource's `version` changes an image without naming it.
        has_new_version = any(entry.topic is Topic.VERSIONS for entry in entries)
        # A report without files, such as a stored one, cannot know.
        is_unchanged = report.changes and inventory.is_unchanged and not has_new_version
        return "**Images:** unchanged" if has_images and is_unchanged else "", list(entries)
    texts = [format_image_step(step, names) for step, names in steps.items()]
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
    if in_no_build:
        texts.append(in_no_build)
    label = "Images" if sum(map(len, steps.values())) + len(added) + len(left_out) > 1 else "Image"
    return f"**{label}:** {' · '.join(texts)}", [e for e in entries if not is_shown(e)]


def format_image_step(step: ImageStep, names: Sequence[str]) -> str:
    """Name the images that take a step, their versions, and a new registry or name."""
    images = abbreviate_names(list(map(inline_code, names)), most=_MAX_IMAGE_NAMES)
    versions = escape(step.new if step.old == step.new else f"{step.old} → {step.new}")
    if not step.new_location:
        return f"{images} {versions}"
    old, new = inline_code(step.old_location), inline_code(step.new_location)
    if step.is_renamed:
        return f"{old} {escape(step.old)} → {new} {escape(step.new)}"
    return f"{images} {versions}, from {new} instead of {old}"


def _format_added_images(images: Sequence[ImageRef]) -> str:
    names = [inline_code(short_image_name(image.name)) for image in images]
    if len(images) <= _MAX_IMAGE_NAMES:
        names = [f"{name} {escape(i.tag[1:])}" for name, i in zip(names, images, strict=True)]
    return f"{len(images)} added: {abbreviate_names(names, most=_MAX_ADDED_NAMES)}"


def _moves(package: PackageRecord) -> bool:
    return (package.from_ref, package.from_commit) != (package.to_ref, package.to_commit)


def _package_lines(packages: Sequence[PackageRecord]) -> Iterator[str]:
    for package in filter(_moves, packages):
        if package.from_commit:
            name = f"{package.directory}: " if package.directory else ""
            yield " · ".join([escape(name + _version_step(package)), *_links(package)])
        elif package.directory:
            yield escape(package_line(package))


def _catch_up_line(report: Report) -> Iterator[str]:
    for package in report.packages[:1]:
        if package.steps > 1:
            jump = update_command(report.directory or ".", package.newest)
            way = f"Step 1 of {package.steps} to {escape(package.newest)}."
            yield f"{way} To jump there: {inline_code(jump)}"


def _version_step(package: PackageRecord) -> str:
    if package.from_ref != package.to_ref:
        return abbreviate_hashes(f"{package.from_ref} → {package.to_ref}")
    ref = abbreviate_hashes(package.to_ref)
    if package.has_new_values:
        return f"{ref} with changed values"
    return f"{ref}, {package.from_commit[:7]} → {package.to_commit[:7]}"


def _links(package: PackageRecord) -> list[str]:
    pages = {package.release_url: "release", package.comparison_url: "compare"}
    for project in package.projects:
        if project.is_program:
            pages.setdefault(project.release_url, f"program {escape(project.new or 'releases')}")
    return [f"[{label}]({page})" for page, label in pages.items() if page]
