"""Decide which resources of a package are applied together.

A kustomization deploys what it includes, also from outside the package. Without one, all manifests
count as one set, as for `kpt live apply`, except those that `profiles/deployment.toml` describes.
"""

import posixpath
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence, Set

from pkgupdate import profiles
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.kustomization import Kustomization, kustomization_paths
from pkgupdate.package.model.resource_changes import is_deployed
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.references.fields import evaluate_condition
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.util.file_names import MANIFEST_SUFFIXES

type Users = Mapping[str, Set[str]]
"""The files of a package, from its root, that each kustomization outside it includes."""


class Layout:
    """How the files of a package reach the cluster.

    manifests: at least the kustomizations, and the documents of tools that load files.
    are_variants: whether two files in different folders are alternatives.
    """

    def __init__(
        self,
        manifests: Sequence[Manifest],
        paths: Set[str],
        users: Users,
        are_variants: Callable[[str, str], bool] | None = None,
    ) -> None:
        self._paths, self._are_variants = paths, are_variants
        kustomizations = {
            m.file: Kustomization(m.file, m.data) for m in manifests if is_kustomization(m.file)
        }
        self._builds: dict[str, set[str]] = defaultdict(set)  # the kustomizations of each file
        self._listed: set[str] = set()
        for path, kustomization in kustomizations.items():
            self._listed.update(kustomization.listed_paths())
            for file in files_built_unrenamed(kustomization, kustomizations):
                self._builds[file].add(path)
        loaders = profiles.names("deployment", "loader_group")
        self._tool_folders = {kustomization.folder for kustomization in kustomizations.values()}
        self._tool_folders |= {posixpath.dirname(m.file) for m in manifests if m.group in loaders}
        for user, files in users.items():
            for file in files & paths:
                self._builds[file].add(user)
                self._tool_folders.add("")

    @classmethod
    def of(cls, index: ReferenceIndex) -> Layout:
        """Read only the files that decide the layout."""
        loaders = profiles.names("deployment", "loader_group")
        files = [path for path in index.paths if is_kustomization(path)]
        for path in index.paths:
            if path.endswith(MANIFEST_SUFFIXES) and any(g in index.text(path) for g in loaders):
                files.append(path)
        return cls(index.for_files(files).manifests, index.paths, {})

    def is_applied_as_written(self, file: str) -> bool:
        """Return whether a file is for `kubectl apply`, rather than the input of a tool."""
        return not self._is_loaded_by_tool(file) and not self._is_in_chart(file)

    def first_deployed_with(self, one: Manifest, others: Sequence[Manifest]) -> Manifest | None:
        """Return the first of `others` that is applied together with `one`."""
        return next((other for other in others if self._are_deployed_together(one, other)), None)

    def _are_deployed_together(self, one: Manifest, other: Manifest) -> bool:
        if self._is_chart_template(one) or self._is_chart_template(other):
            return False  # conditions may select one of them
        if not self._builds[one.file].isdisjoint(self._builds[other.file]):
            return True
        if one.file == other.file:
            return one.file not in self._listed  # a file may patch one resource twice
        if self._is_loaded_by_tool(one.file) or self._is_loaded_by_tool(other.file):
            return False
        if posixpath.dirname(one.file) == posixpath.dirname(other.file):
            return True
        if not (is_deployed(one) and is_deployed(other)):
            return False  # each folder may have its own function config
        return not (self._are_variants and self._are_variants(one.file, other.file))

    def _is_loaded_by_tool(self, file: str) -> bool:
        """Return whether a file is applied only if something references it."""
        folders = (*ancestors(file), "")
        is_sample = not {*file.split("/")}.isdisjoint(profiles.names("deployment", "sample_folder"))
        return is_sample or file in self._listed or not self._tool_folders.isdisjoint(folders)

    def _is_chart_template(self, manifest: Manifest) -> bool:
        return "{{" in manifest.text and self._is_in_chart(manifest.file)

    def _is_in_chart(self, file: str) -> bool:
        charts = (path_in(folder, "Chart.yaml") for folder in (*ancestors(file), ""))
        return not self._paths.isdisjoint(charts)


def files_built_unrenamed(
    root: Kustomization, kustomizations: Mapping[str, Kustomization]
) -> set[str]:
    """Return the paths that a kustomization includes, except through a base that renames them."""
    renaming = profiles.names("deployment", "renaming_field")
    included: set[str] = set()
    pending = list(root.included_paths())
    while pending:
        path = pending.pop()
        if path in included:
            continue
        included.add(path)
        for base in filter(None, map(kustomizations.get, kustomization_paths(path))):
            if not any(evaluate_condition(base.data, field) for field in renaming):
                pending += base.included_paths()
    return included
