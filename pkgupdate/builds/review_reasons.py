"""Find the reasons for a review that only the output of a build shows."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any, NamedTuple

from pkgupdate.builds.comparison import BuildComparison
from pkgupdate.builds.local_patches import selects
from pkgupdate.builds.resources import match_previous_resources
from pkgupdate.field_paths import Path
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.resource_changes import ResourceChanges
from pkgupdate.references.fields import find_fields
from pkgupdate.references.image_ref import ImageRef, base_name, parse_image
from pkgupdate.references.index import Manifest
from pkgupdate.verdict.reasons import ReasonName, review_finding


def undeployed_resources(
    build: BuildComparison, patch_targets: Callable[[], Sequence[Any]]
) -> Iterator[MergeWarning]:
    """Report a build that becomes empty, and locally changed resources that leave a build.

    patch_targets: returns the targets of the build's local patches.
    """
    if build.before.built and not build.after.built:
        yield review_finding(ReasonName.UNDEPLOYED, f"the build of {build.name} is now empty")
    for old in _removed_resources(build):
        local = build.before.files.find_source_resource(old)
        if local is None:
            continue
        original = match_previous_resources(build.unedited(local.file), [local]).get(local)
        if original is None or original.data != local.data:
            message = f"it was changed locally, and the build of {build.name} no longer has it"
            yield review_finding(ReasonName.UNDEPLOYED, message, local.file, local.id)
            continue
        # A patch may use the name from before or after a prefix.
        versions = (local, build.before.bases.find_source_resource(old) or local, old)
        if any(selects(target, version) for target in patch_targets() for version in versions):
            message = f"a local patch changes it, and the build of {build.name} no longer has it"
            yield review_finding(ReasonName.UNDEPLOYED, message, local.file, local.id)


def held_images(build: BuildComparison) -> Iterator[MergeWarning]:
    """Report images whose version changes in what a build starts from, but not in its output."""
    for new, old in build.previous_resources.items():
        # The nearest base has applied upstream's own `images`, which often hold the version.
        old_base = build.before.bases.find_source_resource(old)
        new_base = build.after.bases.find_source_resource(new)
        if not (old_base and new_base) or old_base.text == new_base.text:
            continue
        if new.holds_arbitrary_data or "image" not in new.text:
            continue
        before = _image_overrides(old_base, old)
        for name, now in _image_overrides(new_base, new).items():
            if name not in before or before[name].wanted.version == now.wanted.version:
                continue
            is_held = before[name].deployed.version == now.deployed.version
            if is_held and not _has_version(now.deployed, now.wanted):
                message = (
                    f"the build of {build.name} keeps {''.join(now.deployed)}, "
                    f"but the new manifests are for {''.join(now.wanted)}"
                )
                source = build.after.files.find_source_resource(new) or new_base
                yield review_finding(
                    ReasonName.HELD_IMAGE, message, source.file, source.id, now.path
                )


class _ImageOverride(NamedTuple):
    path: Path
    wanted: ImageRef
    deployed: ImageRef


def _image_overrides(base: Manifest, built: Manifest) -> dict[str, _ImageOverride]:
    """Index by the image's final path component, which outlives a renamed container."""
    deployed = _images(built)
    return {
        base_name(image.name): _ImageOverride(path, image, deployed[path])
        for path, image in _images(base).items()
        if path in deployed
    }


def structural_changes_of_build(build: BuildComparison) -> Iterator[MergeWarning]:
    """Report the structural changes in the output, under the names that the files use."""
    from pkgupdate.package.checks.structure import structural_findings

    previous = build.previous_resources
    changes = ResourceChanges(
        [new for new in build.after.built if new not in previous],
        [(old, new) for new, old in previous.items() if old.text != new.text],
        _removed_resources(build),
    )
    built = {m.id: (m, side) for side in (build.before, build.after) for m in side.built}
    for finding in structural_findings(changes):
        resource, version = built[finding.resource]
        source = version.files.find_source_resource(resource) or resource
        yield finding._replace(resource=source.id)


def _removed_resources(build: BuildComparison) -> list[Manifest]:
    kept = set(build.previous_resources.values())
    return [old for old in build.before.built if old not in kept]


def _images(resource: Manifest) -> dict[Path, ImageRef]:
    images = ((path, parse_image(value)) for path, value in find_fields(resource.data, "**.image"))
    return {path: image for path, image in images if image}


def _has_version(deployed: ImageRef, wanted: ImageRef) -> bool:
    """Return whether an overlay was raised ahead of the update, perhaps to `v1.1.0-arm64`."""
    if wanted.digest and deployed.digest == wanted.digest:
        return True
    return bool(wanted.tag) and f"{deployed.tag}-".startswith(f"{wanted.tag}-")
