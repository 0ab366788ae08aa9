"""Show with the builds that raising a pin does nothing but let held containers follow upstream.

One value may also be the tag of the team's own image, or of a container that upstream keeps. And a
team that pins an image in several overlays promotes its releases by those pins.
"""

from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from pkgupdate import profiles
from pkgupdate.builds.comparison import BuildVersion
from pkgupdate.builds.findings import BuildReport
from pkgupdate.builds.held_images.chart_images import has_value
from pkgupdate.builds.held_images.containers import Container, containers_of
from pkgupdate.builds.held_images.findings import HeldImage
from pkgupdate.builds.held_images.released import containers_in
from pkgupdate.document.encoding import file_text
from pkgupdate.field_paths import Path
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.images import image_overrides
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.files import join_path
from pkgupdate.references.image_ref import base_name
from pkgupdate.references.index import Manifest


class _Output(NamedTuple):
    resources: Sequence[Manifest]
    containers: Sequence[Container]


def is_pinned_elsewhere(held: HeldImage, folder: str, builds: BuildReport) -> bool:
    """Return whether a further overlay or user of the package in a folder sets that version."""
    own_file = join_path(folder, held.pinned_in)
    if not held.resource:
        uses = builds.chart_uses(own_file.rpartition("/")[0])
        keys = tuple(map(str, held.path))
        return any(has_value(use.user.values, keys) for use in uses)
    names = {base_name(held.image.name), base_name(held.wanted.name)}
    targets = builds.comparisons.targets if builds.comparisons else ()
    files = {path: file for target in targets for path, file in target.after.files.items()}
    for path, file in files.items():
        if is_kustomization(path) and path != own_file:
            for document in split_manifests(path, file_text(file)):
                entries = image_overrides(document)
                if any(base_name(entry.name) in names and any(entry.version) for entry in entries):
                    return True
    return False


def changes_only_held(
    held: Collection[HeldImage], pinned: BuildReport, raised: BuildReport
) -> bool:
    """Compare the builds of an update before and after it raises the pins of some held images."""
    if any(build.status not in ("changed", "unchanged") for build in raised.builds):
        return False
    expected = {place for image in held for place in image.containers}
    earlier, changed = _outputs(pinned), set()
    for name, (before, after) in _outputs(raised).items():
        # Without the raise, the update may not have affected this build.
        first_before, first_after = earlier.get(name, (before, before))
        # Each render has its own random values.
        random = set(_differing_fields(first_before, before))
        fields = set(_differing_fields(first_after, after)) - random
        if not all(map(_is_image_or_its_label, fields)):
            return False
        changed |= {c.place for c in set(after.containers) - set(first_after.containers)}
    return bool(changed) and changed == expected


def _outputs(builds: BuildReport) -> dict[str, tuple[_Output, _Output]]:
    def rendered(resources: Sequence[Manifest]) -> _Output:
        return _Output(resources, [c for resource in resources for c in containers_of(resource)])

    def built(version: BuildVersion) -> _Output:
        return _Output(version.built, containers_in(version, version.built))

    outputs = {r.name: (rendered(r.before), rendered(r.after)) for r in builds.renders}
    if builds.comparisons:
        for target, (before, after) in builds.comparisons.outputs.items():
            outputs[target.name] = built(before), built(after)
    return outputs


def _differing_fields(one: _Output, other: _Output) -> Iterator[Path]:
    """Yield paths that start with the resource's position, since its name may be random."""
    if len(one.resources) != len(other.resources):
        yield ("resources",)
        return
    for index, (old, new) in enumerate(zip(one.resources, other.resources, strict=True)):
        if old.text != new.text:
            yield from _differing_leaves(old.data, new.data, (index,))


def _differing_leaves(old: object, new: object, path: Path) -> Iterator[Path]:
    if isinstance(old, dict) and isinstance(new, dict):
        for key in old.keys() | new.keys():
            yield from _differing_leaves(old.get(key), new.get(key), (*path, str(key)))
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, items in enumerate(zip(old, new, strict=True)):
            yield from _differing_leaves(*items, (*path, index))
    elif old != new:
        yield path


def _is_image_or_its_label(path: Path) -> bool:
    is_label = path[-1] in profiles.names("merge_rules", "version_label")
    return path[-1] == "image" or (is_label and path[-3:-1] == ("metadata", "labels"))
