"""Report a copy of which nothing is left, or whose workload is now outside of the package."""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence

from pkgupdate.kptfile import KPTFILE
from pkgupdate.planning.tracking.definitions import Definition
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.resource_history import SHALLOW
from pkgupdate.planning.tracking.tracked_resources import TrackedResources, is_workload
from pkgupdate.planning.tracking.whereabouts import Fate, Place
from pkgupdate.planning.versions.answers import MissingFiles
from pkgupdate.planning.versions.signs import has_content
from pkgupdate.util.package_site import OWN_FILES


def find_missing_files(tracked: TrackedResources) -> MissingFiles | None:
    """Return None if the team has only deleted a part of the copy, or moved one without images."""
    package, missing = tracked.package, set(tracked.missing)
    if not missing:
        return None
    by_file: dict[str, list[Definition]] = defaultdict(list)
    for resource in tracked.resources:
        by_file[resource.file].append(resource)
    empty = {file: own for file, own in by_file.items() if not has_content(package.folder, file)}
    is_gone = empty == by_file and len(missing) == len(tracked.resources)
    lost = {}
    for file, resources in empty.items():
        workloads = set(filter(is_workload, resources))
        if is_gone or (workloads and workloads <= missing):
            lost[file] = [resource for resource in resources if resource in missing]
    places = tracked.whereabouts([resource for own in lost.values() for resource in own])
    new_paths = {file: path for file, own in lost.items() if (path := _new_path(own, places))}
    if new_paths:
        return _moved_files(package, new_paths, is_gone=is_gone)
    if not is_gone:
        return None
    unproven = (place for found in places.values() for place in found if place.uncertainty)
    if place := next(unproven, None):
        uncertainty = f"it may be in {place.definition.file}, but {place.uncertainty}"
        return MissingFiles(uncertainty=uncertainty, needs_history=place.uncertainty == SHALLOW)
    return MissingFiles()


def _new_path(resources: Sequence[Definition], places: Mapping[Definition, list[Place]]) -> str:
    """Return the file to which most of the resources were moved; empty if there is none."""
    moved = (place for r in resources for place in places[r] if place.fate is Fate.MOVED)
    counts = Counter(place.definition.file for place in moved)
    return next((path for path, count in counts.items() if 2 * count > len(resources)), "")


def _moved_files(package: Package, new_paths: Mapping[str, str], *, is_gone: bool) -> MissingFiles:
    def shown(name: str) -> str:
        return package.path_for_command(package.site.path(name))

    present = package.folder.entries
    return MissingFiles(
        tuple((shown(old), package.path_for_command(new)) for old, new in new_paths.items()),
        _common_new_folder(package, new_paths) if is_gone else "",
        tuple(shown(name) for name in OWN_FILES if name in present),
        tuple(shown(name) for name in new_paths if name in present),
    )


def _common_new_folder(package: Package, new_paths: Mapping[str, str]) -> str:
    """Return the folder in which all files kept their names, unless it has a package already."""
    if not all(f"/{new}".endswith(f"/{old}") for old, new in new_paths.items()):
        return ""
    folder, *others = {new.removesuffix(old) for old, new in new_paths.items()}
    is_taken = package.repository and folder + KPTFILE in package.repository.paths
    return "" if others or is_taken else f"{package.path_for_command(folder.rstrip('/') or '.')}/"
