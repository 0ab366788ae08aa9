"""Find the reasons for a review that only the output of a build shows."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pkgupdate.builds.comparison import BuildComparison
from pkgupdate.builds.local_patches import selects
from pkgupdate.builds.resources import (
    match_previous_resources,
    name_without_hash,
    resources_behind_links,
)
from pkgupdate.builds.targets import Target
from pkgupdate.builds.usage import Reader
from pkgupdate.field_paths import Path
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.images import unknown_tag_text
from pkgupdate.package.model.job_names import is_next_run
from pkgupdate.package.model.resource_changes import ResourceChanges
from pkgupdate.references.fields import find_fields
from pkgupdate.references.image_ref import ImageRef, base_name, is_mirror_of, parse_image
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.verdict.reasons import ReasonName, review_finding
from pkgupdate.verdict.versions import VersionStep


def undeployed_resources(build: BuildComparison) -> Iterator[MergeWarning]:
    """Report a build that becomes empty, and locally changed resources that leave a build."""
    if build.before.built and not build.after.built:
        yield review_finding(ReasonName.UNDEPLOYED, f"the build of {build.name} is now empty")
    yield from undeployed_edits(build)


def undeployed_edits(build: BuildComparison) -> Iterator[MergeWarning]:
    """Report the resources that were edited, added or patched locally, and leave a build."""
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
        targets = build.patches.targets if build.patches else ()
        if any(selects(target, version) for target in targets for version in versions):
            message = f"a local patch changes it, and the build of {build.name} no longer has it"
            yield review_finding(ReasonName.UNDEPLOYED, message, local.file, local.id)


def resources_outside_artifact(
    target: Target, build: BuildComparison, read: Reader
) -> Iterator[MergeWarning]:
    """Report resources that Flux would prune, only because its artifact lacks their file."""
    artifact, left_out = target.after.deployer.artifact, target.after.deployer.left_out
    removed = _removed_resources(build)
    if artifact is None or not removed:
        return
    for path in left_out:
        hidden = {(m.kind, m.name) for m in resources_behind_links(path, read)}
        for old in removed:
            local = build.before.files.find_source_resource(old)
            if local and (local.kind, local.name) in hidden:
                why = artifact.why_missing(path, read)
                message = f"Flux's artifact lacks it, since {why}, so {build.name} would prune it"
                yield review_finding(ReasonName.UNDEPLOYED, message, local.file, local.id)


def unknown_tags(build: BuildComparison) -> Iterator[str]:
    """Describe the images that a build renames to no mirror, and that follow upstream's version."""
    for earlier, now in _version_changes(build):
        deployed, wanted = now.deployed, now.wanted
        follows = deployed.version == wanted.version and deployed != earlier.deployed
        if follows and not is_mirror_of(deployed.name, wanted.name):
            yield unknown_tag_text(deployed, [wanted.name])


class _ImageOverride(NamedTuple):
    path: Path
    wanted: ImageRef
    deployed: ImageRef


def _version_changes(build: BuildComparison) -> Iterator[tuple[_ImageOverride, _ImageOverride]]:
    """Yield each image whose version changes in a build's base, also to a lower one."""
    for new, old in build.previous_resources.items():
        # The nearest base has applied upstream's own `images`, which often hold the version.
        old_base = build.before.bases.find_source_resource(old)
        new_base = build.after.bases.find_source_resource(new)
        if not (old_base and new_base) or old_base.text == new_base.text:
            continue
        if new.holds_arbitrary_data or "image" not in new.text:
            continue
        before = _image_overrides(old_base, old)
        by_path = {override.path: override for override in before.values()}
        for name, now in _image_overrides(new_base, new).items():
            # Upstream may rename the container or the image.
            earlier = before.get(name) or by_path.get(now.path)
            if earlier and earlier.wanted.version != now.wanted.version:
                yield earlier, now


def _image_overrides(base: Manifest, built: Manifest) -> dict[str, _ImageOverride]:
    """Index by the image's final path component, which outlives a renamed container."""
    deployed = _images(built)
    return {
        base_name(image.name): _ImageOverride(path, image, deployed[path])
        for path, image in _images(base).items()
        if path in deployed
    }


def strict_reasons(
    build: BuildComparison, privileges: Sequence[MergeWarning], steps: Sequence[VersionStep]
) -> Iterator[MergeWarning]:
    """Report the output's structural changes and all that is not routine, by the files' names."""
    from pkgupdate.package.checks.routine.change_list import ChangeList
    from pkgupdate.package.checks.routine.reasons import strict_findings
    from pkgupdate.package.checks.routine.scope import Scope

    previous = build.previous_resources
    changes = ResourceChanges(
        [new for new in build.after.built if new not in previous],
        [(old, new) for new, old in previous.items() if old.text != new.text],
        _removed_resources(build),
    )
    renames = {(old.name, new.name) for old, new in changes.edited if _is_next_version(old, new)}
    before, after = (ReferenceIndex.of(side.built) for side in (build.before, build.after))
    scope = Scope(before, after, steps, privileges, renames)
    built = {m.id: (m, side) for side in (build.before, build.after) for m in side.built}
    for finding in strict_findings(ChangeList(changes), scope):
        if finding.resource not in built:
            yield finding
            continue
        resource, version = built[finding.resource]
        source = version.files.find_source_resource(resource) or resource
        # A generated name changes with its content, so no waiver could name it.
        stable_id = source.id.removesuffix(source.name) + name_without_hash(source)
        yield finding._replace(resource=stable_id)


def _is_next_version(old: Manifest, new: Manifest) -> bool:
    """Return whether two names differ at most in a generator's hash or in a Job's version."""
    return is_next_run(old, new) or name_without_hash(old) == name_without_hash(new)


def _removed_resources(build: BuildComparison) -> list[Manifest]:
    kept = set(build.previous_resources.values())
    return [old for old in build.before.built if old not in kept]


def _images(resource: Manifest) -> dict[Path, ImageRef]:
    images = ((path, parse_image(value)) for path, value in find_fields(resource.data, "**.image"))
    return {path: image for path, image in images if image}
