"""Find the documents of a package that reach the cluster, where it has several of one name."""

import posixpath
from collections.abc import Collection, Sequence
from functools import cache

from pkgupdate.package.model.identity import Identity
from pkgupdate.package.model.layout import Layout
from pkgupdate.package.model.patches import is_patch
from pkgupdate.package.model.resource_changes import is_deployed
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.util.file_names import MANIFEST_SUFFIXES


class AppliedResources:
    """The resources of one version, without patches and local config."""

    def __init__(self, index: ReferenceIndex) -> None:
        self.index = index
        self._layout = cache(lambda: Layout.of(index))
        self._manifest_files = [path for path in index.paths if path.endswith(MANIFEST_SUFFIXES)]
        self._json_files = [path for path in self._manifest_files if path.endswith(".json")]
        self._mentioning = cache(self._index_of_files_with)
        self._resources_in = cache(self._read_folder)

    def includes(self, manifest: Manifest) -> bool:
        """Return whether a document is a whole resource."""
        return is_deployed(manifest) and not is_patch(manifest, self.index)

    def mentioning(self, name: str) -> Sequence[Manifest]:
        """Return the resources whose text contains a name."""
        return [m for m in self._mentioning(name).manifests if name in m.text and self.includes(m)]

    def _index_of_files_with(self, name: str) -> ReferenceIndex:
        return self.index.for_files(p for p in self._manifest_files if name in self.index.text(p))

    def find(self, kind: str, name: str, user: Manifest) -> Manifest | None:
        """Return the resource that `user` references; None if it is missing or ambiguous."""
        namesakes = self._mentioning(name).find_by_name(kind, name, user.namespace)
        namesakes = list(filter(self.includes, namesakes))
        # A folder often has several complete variants, of which a team applies one.
        in_file = [m for m in namesakes if m.file == user.file]
        in_folder = [m for m in namesakes if _folder(m) == _folder(user)]
        return self._only_or_last(in_file or in_folder or namesakes)

    def counterpart(self, like: Sequence[Identity], files: Collection[str]) -> Manifest | None:
        """Return this version of a resource, which is probably in one of `files`.

        like: its identities. A team often changes the namespace, so that only breaks ties.
        """
        names = {(m.kind, m.name) for m in like}
        nearby = self.index.for_files(files).manifests
        namesakes = [m for m in nearby if (m.kind, m.name) in names and self.includes(m)]
        if not namesakes:
            for kind, name in sorted(names):
                namesakes += filter(self.includes, self._mentioning(name).find_by_name(kind, name))
        namespaces = {m.namespace for m in like}
        return self._only_or_last([m for m in namesakes if m.namespace in namespaces] or namesakes)

    def _only_or_last(self, namesakes: Sequence[Manifest]) -> Manifest | None:
        if len(namesakes) == 1:
            return namesakes[0]
        are_copies = namesakes and {*namesakes} <= {*self.copies(namesakes[0])}
        return namesakes[-1] if are_copies else None

    def copies(self, resource: Manifest) -> list[Manifest]:
        """Return the copies of a resource in its folder, of which the last one wins.

        `kubectl apply -f FOLDER` reads the files in the order of their names.
        """
        folder = _folder(resource)
        # The identities in JSON are known only after parsing, so search its text first.
        json_files = (p for p in self._json_files if posixpath.dirname(p) == folder)
        with_name = frozenset(p for p in json_files if resource.name in self.index.text(p))
        copies = self._resources_in(folder, with_name).get(resource.cluster_key, [])
        if len(copies) < 2:  # the layout would read the whole package
            return copies
        return [copy for copy in copies if self._layout().is_applied_as_written(copy.file)]

    def _read_folder(
        self, folder: str, json_files: frozenset[str]
    ) -> dict[tuple[str, ...], list[Manifest]]:
        in_folder = (path for path in self._manifest_files if posixpath.dirname(path) == folder)
        files = (path for path in in_folder if path in json_files or not path.endswith(".json"))
        manifests = self.index.for_files(files).manifests
        by_identity: dict[tuple[str, ...], list[Manifest]] = {}
        for manifest in filter(is_deployed, manifests):
            by_identity.setdefault(manifest.cluster_key, []).append(manifest)
        return by_identity


def _folder(manifest: Manifest) -> str:
    return posixpath.dirname(manifest.file)
