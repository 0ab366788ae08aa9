"""Find the documents of a package that reach the cluster, where it has several of one name."""

from __future__ import annotations

import posixpath
from collections.abc import Collection, Sequence
from functools import cache

from pkgupdate import profiles
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.model.kustomization import patch_files
from pkgupdate.package.model.resource_changes import is_deployed
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.util.file_names import MANIFEST_SUFFIXES


class AppliedResources:
    """The resources of one version, without patches and local config."""

    def __init__(self, index: ReferenceIndex) -> None:
        self.index = index
        self._patch_files = cache(lambda: patch_files(index.paths, index.text))
        self._mentioning = cache(self._index_of_files_with)

    def includes(self, manifest: Manifest) -> bool:
        """Return whether a document is a whole resource."""
        return is_deployed(manifest) and manifest.file not in self._patch_files()

    def mentioning(self, name: str) -> Sequence[Manifest]:
        """Return the resources whose text contains a name."""
        return [m for m in self._mentioning(name).manifests if name in m.text and self.includes(m)]

    def _index_of_files_with(self, name: str) -> ReferenceIndex:
        paths = (path for path in self.index.paths if path.endswith(MANIFEST_SUFFIXES))
        return self.index.for_files(path for path in paths if name in self.index.text(path))

    def find(self, kind: str, name: str, user: Manifest) -> Manifest | None:
        """Return the resource that `user` references; None if it is missing or ambiguous."""
        namesakes = self._mentioning(name).find_by_name(kind, name, user.namespace)
        namesakes = list(filter(self.includes, namesakes))
        neighbours = [m for m in namesakes if _folder(m) == _folder(user)]
        return self._only_or_last(neighbours or namesakes)

    def counterpart(self, like: Sequence[Identity], files: Collection[str]) -> Manifest | None:
        """Return this version of a resource, which is probably in one of `files`.

        like: its identities. A team often changes the namespace, so that only breaks ties.
        """
        names = {(m.kind, m.name) for m in like}
        nearby = self.index.for_files(files).manifests
        namesakes = [m for m in nearby if (m.kind, m.name) in names and self.includes(m)]
        for kind, name in () if namesakes else sorted(names):
            namesakes += filter(self.includes, self._mentioning(name).find_by_name(kind, name))
        namespaces = {m.namespace for m in like}
        return self._only_or_last([m for m in namesakes if m.namespace in namespaces] or namesakes)

    def _only_or_last(self, namesakes: Sequence[Manifest]) -> Manifest | None:
        if len(namesakes) == 1:
            return namesakes[0]
        are_copies = namesakes and set(namesakes) <= set(self.copies(namesakes[0]))
        return namesakes[-1] if are_copies else None

    def copies(self, resource: Manifest) -> list[Manifest]:
        """Return the copies that `kubectl apply` reads from a resource's folder, in its order."""
        folder = _folder(resource)
        if not self._is_applied_as_written(resource.file):
            return []
        return [
            other
            for other in self._mentioning(resource.name).find_by_name(resource.kind, resource.name)
            if other.cluster_key == resource.cluster_key and _folder(other) == folder
            if is_deployed(other)
        ]

    def _is_applied_as_written(self, file: str) -> bool:
        builder_files = profiles.names("precedence", "builder_file")
        around = (path_in(f, name) for f in (*ancestors(file), "") for name in builder_files)
        is_sample = not {*file.split("/")}.isdisjoint(profiles.names("deployment", "sample_folder"))
        return not is_sample and self.index.paths.isdisjoint(around)


def _folder(manifest: Manifest) -> str:
    return posixpath.dirname(manifest.file)
