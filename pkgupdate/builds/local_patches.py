"""Find the resources of a build that the team's own patches change."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Set
from contextlib import suppress
from typing import Any

from pkgupdate.builds.inputs import BuildInputs
from pkgupdate.builds.targets import RepositoryUpdate
from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.functions.failures import Unsupported
from pkgupdate.functions.selection import matches_label_selector
from pkgupdate.package.checks.patches import Patch, find_patches, target_names
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.index import Manifest, ReferenceIndex, labels_at_path

_SELECTORS = {"labelSelector": "metadata.labels", "annotationSelector": "metadata.annotations"}


def local_patch_targets(inputs: BuildInputs, update: RepositoryUpdate) -> list[Any]:
    """Return the `target` of each patch in a build that upstream did not ship."""
    paths = inputs.non_resource_files
    shipped = _patches({path for path in paths if update.is_in_package(path)}, update.original)
    # Fetching adds comments to a patch file, so the data is compared.
    upstreams = [(patch.document.data, patch.target) for patch in shipped]
    return [
        target or {"kind": document.kind, "name": document.name}
        for document, target in _patches(paths, inputs.files.get)
        if (document.data, target) not in upstreams
    ]


def _patches(paths: Set[str], read: Callable[[str], RepositoryFile | None]) -> Iterable[Patch]:
    texts = {path: decode_lenient(file.content) for path in paths if (file := read(path))}
    return find_patches(ReferenceIndex(texts.keys(), texts.get, split_manifests))


def selects(target: Any, resource: Manifest) -> bool:
    """Return whether a target picks a resource. A patch for all resources picks none."""
    if not any(value_at_path(target, key) for key in ("kind", "name", *_SELECTORS)):
        return False
    for key, field in _SELECTORS.items():
        labels = dict(labels_at_path(resource.data, field))
        with suppress(Unsupported):
            if not matches_label_selector(labels, str(value_at_path(target, key) or "")):
                return False
    return target_names(target, resource)
