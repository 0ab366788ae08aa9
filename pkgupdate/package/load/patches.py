"""Ask `model/patches.py` about the documents that a merge has loaded."""

from functools import cache

from pkgupdate.package.load.resource import Resource
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.patches import is_patch, may_be_patch
from pkgupdate.package.model.sources import PackageVersion
from pkgupdate.references.index import Manifest, ReferenceIndex


class Patches:
    """The kustomize patches of one version. Each kustomization is parsed at most once."""

    def __init__(self, version: PackageVersion) -> None:
        self._index = ReferenceIndex(version.paths, version.text, cache(split_manifests))
        self.includes = cache(self._is_patch)

    def _is_patch(self, resource: Resource) -> bool:
        return is_patch(Manifest(resource.part, resource.identity), self._index)

    def may_include(self, resource: Resource) -> bool:
        """Return whether a document is a patch, or could be one for a kustomization elsewhere."""
        return may_be_patch(Manifest(resource.part, resource.identity), self._index)
