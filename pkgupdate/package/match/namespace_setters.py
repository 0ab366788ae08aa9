"""Find the kustomizations that overwrite the namespace of a file's resources.

Below one of them, kustomize refuses two resources of one kind and name. So these identify a
resource, whichever namespace its file states. A patch still finds its target by the written
namespace, which is why `Identity` keeps that.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Set
from functools import cached_property

from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.sources import PackageVersion


class NamespaceSetters:
    """Compares two versions of a package."""

    def __init__(self, before: PackageVersion, after: PackageVersion) -> None:
        self._versions = before, after

    def are_shared(self, old_file: str, new_file: str) -> bool:
        """Return whether one kustomization sets the namespace of the old file and the new one."""
        before, after = self._setters
        return not before.get(old_file, set()).isdisjoint(after.get(new_file, ()))

    @cached_property
    def _setters(self) -> list[Mapping[str, Set[str]]]:
        return [_setters_by_file(version) for version in self._versions]


def _setters_by_file(version: PackageVersion) -> Mapping[str, Set[str]]:
    """Map each included file to the folders whose kustomizations set its namespace."""
    paths = [path for path in version.paths if is_kustomization(path)]
    if not paths:
        return {}
    from pkgupdate.package.model.kustomization import Kustomization
    from pkgupdate.package.model.manifests import split_manifests

    by_folder = {}
    for path in paths:
        for document in split_manifests(path, version.text(path) or ""):
            kustomization = Kustomization(path, document.data)
            by_folder[kustomization.folder] = kustomization

    def included_files(kustomization: Kustomization, seen: set[str]) -> Iterator[str]:
        for path in set(kustomization.included_paths()) - seen:
            seen.add(path)
            if path not in by_folder:
                yield path
            elif not by_folder[path].renames_resources:  # a prefix keeps equal names apart
                yield from included_files(by_folder[path], seen)

    setters: dict[str, set[str]] = defaultdict(set)
    for folder, kustomization in by_folder.items():
        if kustomization.namespace:
            for file in included_files(kustomization, {folder}):
                setters[file].add(folder)
    return setters
