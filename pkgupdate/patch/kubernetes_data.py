"""Read YAML and JSON resources into plain data, as Kubernetes does."""

from collections.abc import Iterable, Iterator
from typing import Any

from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import Value, from_plain, to_plain
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import Identity, parse_identity
from pkgupdate.package.model.local_config import is_local_config as is_local_config
from pkgupdate.patch.json_values import Map
from pkgupdate.schema import lists


def resource_data(value: Value, path: str) -> Any:
    """Convert a value to plain data. kpt reads a Kptfile as YAML 1.2, where `yes` is a string."""
    if file_type(path) is Route.KPTFILE:
        return to_plain(value)
    return kubernetes_data(value)


def parse_resources(text: str, *, name: str = "") -> Iterator[Map]:
    """Yield a file's resources, expanding each `List`.

    Documents without apiVersion and kind are skipped. Raises DocumentError `yaml-syntax`.
    """
    for part in Stream(text, name=name).parts:
        if not part.is_empty:
            yield from expand_list(kubernetes_data(part.document.data))


def expand_list(data: Any) -> Iterator[Map]:
    """Yield a resource, or the items of a `List`."""
    for resource in lists.expand_list(data):
        if isinstance(resource.get("kind"), str) and isinstance(resource.get("apiVersion"), str):
            yield resource


def resource_identity(resource: Map) -> Identity | None:
    """Return the identity of a resource given as plain data."""
    fields = {key: resource.get(key) for key in ("apiVersion", "kind")}
    metadata = resource.get("metadata")
    named = metadata if isinstance(metadata, dict) else {}
    names = {key: named[key] for key in ("name", "generateName", "namespace") if key in named}
    return parse_identity(from_plain({**fields, "metadata": names}))


class ByIdentity[Item]:
    """An index by resource identity."""

    def __init__(self, items: Iterable[tuple[Identity | None, Item]]) -> None:
        """Index the items that have an identity. The last duplicate wins."""
        self._all: dict[Identity, dict[str, Item]] = {}
        for identity, item in items:
            if identity is not None:
                anywhere = identity.with_name("", identity.name)
                self._all.setdefault(anywhere, {})[identity.namespace] = item

    def find(self, wanted: Identity) -> Item | None:
        """Look up an item by group, kind, namespace and name.

        Without a namespace, prefer an item that has none, then a unique match, then `default`.
        """
        found = self._all.get(wanted.with_name("", wanted.name), {})
        if wanted.namespace or "" in found:
            return found.get(wanted.namespace)
        return next(iter(found.values())) if len(found) == 1 else found.get("default")
