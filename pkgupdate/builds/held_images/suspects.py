"""Find, without parsing them, the few files that can show a held image."""

from collections.abc import Sequence

from pkgupdate.builds.held_images.files import DeployedFiles
from pkgupdate.builds.held_images.package import PackageFiles
from pkgupdate.builds.held_images.rule import UpstreamChange
from pkgupdate.document.encoding import file_text
from pkgupdate.references.image_ref import base_name


def files_that_may_raise(package: PackageFiles, releases: Sequence[DeployedFiles]) -> set[str]:
    """Return the files in which upstream may have changed an image."""
    original, upstream, _ = (side.entries for side in package.merged.sides)
    # What a link leads to may have changed.
    files = (path for path, entry in original.items() if entry.kind.is_file)
    unchanged = package.from_top(path for path in files if original[path] == upstream.get(path))
    return {
        path
        for path in package.released_files()
        if path not in unchanged or _has_overrides(path, releases)
    }


def files_that_may_hold(
    package: PackageFiles, versions: Sequence[DeployedFiles], changes: Sequence[UpstreamChange]
) -> set[str]:
    """Return the team's files that change, or that name a raised resource or image."""
    names = set()
    for change in changes:
        for container in (change.old, change.new):
            _, resource = container.kind_and_name
            names |= {resource, base_name(container.image.name), container.image_name}

    def is_suspect(path: str) -> bool:
        after = package.after(path)
        if after != package.before(path) or _has_overrides(path, versions):
            return True
        text = file_text(after)
        return "image" in text and any(name in text for name in names)

    return set(filter(is_suspect, package.own_files))


def _has_overrides(path: str, versions: Sequence[DeployedFiles]) -> bool:
    return any(files.has_overrides(path) for files in versions)
