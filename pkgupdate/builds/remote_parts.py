"""Build without what would have to be downloaded, where that cannot hide what an update does.

A neighbour, which reads nothing of the package, keeps only its local resources. A kustomization
that has the package loses its remote resources and their patches, unless the update changes how it
treats them.
"""

import json
from collections.abc import Callable, Iterable, Iterator
from functools import cache
from typing import Any, Final

from pkgupdate.builds.inputs import BuildInputs, find_build_inputs
from pkgupdate.builds.resources import source_resources
from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.package.model.generators import GENERATOR_FIELDS
from pkgupdate.package.model.kustomization import (
    Kustomization,
    PathReference,
    kustomization_paths,
    path_references,
)
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.text_cache import once_per_text

_RESOURCE_LISTS: Final = ("resources", "bases")
_PATCH_LISTS: Final = ("patches", "patchesstrategicmerge")
_KEPT_OF_NEIGHBOUR: Final = (
    *("apiversion", "kind", "namespace", "nameprefix", "namesuffix"),
    *_RESOURCE_LISTS,
)
"""The other fields may need the resources that are left out."""
_Name = tuple[str, str]
"""A resource's kind, which is empty if it is unknown, and its name."""


def add_stand_ins(
    before: BuildInputs, after: BuildInputs, is_in_package: Callable[[str], bool]
) -> None:
    """Give both versions of a build their `stand_ins`, or neither if the result would mislead."""
    if not any(inputs.remote or inputs.charts for inputs in (before, after)):
        return
    # The same patches must stay in both versions, or one that loses its target would go unseen.
    local = cache(lambda: {*_local_names(before), *_local_names(after)})
    old, new = (_PartialBuild(inputs, is_in_package, local) for inputs in (before, after))
    if old.steering_files() != new.steering_files():
        return
    old_files, new_files = old.stand_ins(), new.stand_ins()
    if old_files is not None and new_files is not None:
        before.stand_ins, after.stand_ins = old_files, new_files


def _local_names(inputs: BuildInputs) -> Iterator[_Name]:
    """Yield the resources of a build's files, and those that its local bases generate or rename."""
    yield from ((resource.kind, resource.name) for resource in source_resources(inputs))
    for folder in inputs.folders:
        base = find_build_inputs(folder, inputs.files.get)
        if base.remote or base.charts or base.is_component:
            continue  # its patches may be for what is left out
        for path in base.non_resource_files:
            yield from _names_in_file(base.files[path].content)


@once_per_text
def _names_in_file(content: bytes) -> set[_Name]:
    documents = split_manifests("", decode_lenient(content))
    return {name for document in documents for name in _assigned_names(document.data)}


def _assigned_names(data: Any) -> Iterator[_Name]:
    """Yield the names that a kustomization or a JSON patch gives to resources."""
    for kind, field in GENERATOR_FIELDS.items():
        yield from ((kind, str(name)) for name in field_values(data, f"{field}.*.name"))
    for patch in Kustomization("", data).patches():
        for document in split_manifests("", patch.text):
            yield from _assigned_names(document.data)
    if isinstance(data, list):
        for operation in data:
            if value_at_path(operation, "path") == "/metadata/name":
                yield "", str(value_at_path(operation, "value"))


class _PartialBuild:
    """One version of a build. local: the resources that it has in either version."""

    def __init__(
        self,
        inputs: BuildInputs,
        is_in_package: Callable[[str], bool],
        local: Callable[[], set[_Name]],
    ) -> None:
        self._inputs, self._is_in_package, self._local = inputs, is_in_package, local
        _, self._files = inputs.as_deployed()
        self._part = cache(lambda folder: find_build_inputs(folder, inputs.files.get))

    def _is_neighbour(self, folder: str) -> bool:
        return not any(map(self._is_in_package, (folder, *self._part(folder).named)))

    def _incomplete_folders(self) -> Iterable[str]:
        for folder in sorted(self._inputs.folders):
            part = self._part(folder)
            if part.remote or (part.charts and self._is_neighbour(folder)):
                yield folder

    def steering_files(self) -> dict[str, RepositoryFile]:
        """Return the package's kustomizations and patches that may act on a remote resource."""
        paths: set[str] = set()
        for folder in self._incomplete_folders():
            own = self._part(folder).non_resource_files
            for base in map(self._part, self._part(folder).folders - {folder}):
                # A base acts on its own resources only, but a component on all around it.
                if not base.is_component:
                    own -= base.files.keys()
            paths |= own
        return {path: self._files[path] for path in paths if self._is_in_package(path)}

    def stand_ins(self) -> dict[str, RepositoryFile] | None:
        """Return the kustomizations to replace; None if a remote file may change the package."""
        stand_ins = {}
        for folder in self._incomplete_folders():
            path = next(path for path in kustomization_paths(folder) if path in self._files)
            documents = self._documents(path)
            data = kubernetes_data(documents[0].value) if documents else None
            if self._files[path].is_link or not isinstance(data, dict):
                return None
            # A component of a neighbour is one too, but that of the package's overlay is not.
            if self._is_neighbour(folder) and not self._acts_on_package(folder):
                data = {k: v for k, v in data.items() if str(k).casefold() in _KEPT_OF_NEIGHBOUR}
                data.setdefault("resources", [])  # kustomize refuses an empty kustomization
            data = {key: self._local_entries(path, str(key), value) for key, value in data.items()}
            if any(reference.is_remote for reference in path_references(data)):
                return None
            content = json.dumps(data, default=str, ensure_ascii=False).encode(errors="replace")
            stand_ins[path] = RepositoryFile(content)
        return stand_ins

    def _acts_on_package(self, folder: str) -> bool:
        """Return whether a folder is a component of a kustomization that has the package."""
        if not self._part(folder).is_component:
            return False
        users = (user for user in self._inputs.folders if folder in self._listed_by(user))
        return any(not self._is_neighbour(user) or self._acts_on_package(user) for user in users)

    def _listed_by(self, folder: str) -> set[str]:
        paths = (path for path in kustomization_paths(folder) if path in self._files)
        return {
            listed
            for path in paths
            for document in self._documents(path)
            for listed in Kustomization(path, document.data).included_paths()
            # Two components that list each other must not be followed forever.
            if listed in self._inputs.folders and folder not in self._part(listed).folders
        }

    def _local_entries(self, path: str, key: str, entries: Any) -> Any:
        if isinstance(entries, list) and key.casefold() in _RESOURCE_LISTS:
            return [entry for entry in entries if not PathReference((key,), str(entry)).is_remote]
        if isinstance(entries, list) and key.casefold() in _PATCH_LISTS:
            return [entry for entry in entries if not self._patches_only_remote(path, entry)]
        return entries

    def _patches_only_remote(self, path: str, entry: Any) -> bool:
        """A patch with a `target` may match nothing, but any other then fails the build."""
        (patch,) = Kustomization(path, {"patches": [entry]}).patches()
        if patch.target or (patch.path and patch.path not in self._files):
            return False
        documents = split_manifests(path, patch.text) if patch.text else self._documents(patch.path)
        # A patch may use the name from after a prefix or suffix.
        return bool(documents) and not any(
            not document.name or (kind in ("", document.kind) and name in document.name)
            for document in documents
            for kind, name in self._local()
        )

    def _documents(self, path: str) -> list[Manifest]:
        documents = split_manifests(path, decode_lenient(self._files[path].content))
        return [document for document in documents if not document.part.is_empty]
