"""How Flux rewrites the kustomization at its `path`, beyond adding its own fields.

Source: `Generator.GenerateManifest` in kustomize/kustomize_generator.go of fluxcd/pkg.
"""

import posixpath
from functools import cache
from typing import Any, Final

from pkgupdate import profiles
from pkgupdate.builds.deployers.deployer import Repository, nearest_to
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.index import labels_at_path
from pkgupdate.util.regex import regex

_COMPONENTS_FILE: Final = "gotk-components.yaml"
_MERGES_IMAGES_SINCE: Final = (2, 9, 3)
_VERSION: Final = regex(r"v?(\d+)\.(\d+)\.(\d+)")


def without_unknown_keys(value: Any, place: str = "") -> Any:
    """Drop the keys that kustomize rejects. Flux ignores them when it reads the file.

    >>> without_unknown_keys({"resources": ["a.yaml"], "images": [{"name": "a", "x": 1}], "y": 2})
    {'resources': ['a.yaml'], 'images': [{'name': 'a'}]}
    """
    known = _known_keys().get(place)
    if known is None:
        return value
    if isinstance(value, list):
        return [without_unknown_keys(item, place) for item in value]
    if not isinstance(value, dict):
        return value
    kept = {}
    for key, item in value.items():
        name = str(key).casefold()
        if name in known:
            kept[key] = without_unknown_keys(item, f"{place}.{name}".lstrip("."))
    return kept


@cache
def _known_keys() -> dict[str, set[str]]:
    return {
        place.casefold(): {name.casefold() for name in row["names"]}
        for row in profiles.rows("deployment", "kustomization_keys")
        for place in row["places"]
    }


def merges_images(repository: Repository, cluster: str) -> bool:
    """Return whether a cluster's Flux merges an `images` entry by field, or replaces it."""
    files = [path for path in repository.paths if posixpath.basename(path) == _COMPONENTS_FILE]
    nearest = nearest_to(cluster, filter(repository.read, files), lambda path: path)
    versions = (_flux_version(path, repository) for path in nearest)
    return not any(version and version < _MERGES_IMAGES_SINCE for version in versions)


def _flux_version(path: str, repository: Repository) -> tuple[int, ...] | None:
    """`flux bootstrap` labels every resource with the version, starting with the Namespace."""
    for resource in split_manifests(path, repository.text(path)):
        if resource.kind:
            labels = dict(labels_at_path(resource.data, "metadata.labels"))
            version = _VERSION.match(labels.get("app.kubernetes.io/version", ""))
            return tuple(map(int, version.groups())) if version else None
    return None
