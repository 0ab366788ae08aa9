"""Read YAML and JSON resources into plain data, as Kubernetes does."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any, Final, Generic, TypeVar

from pkgupdate.document.stream import Stream
from pkgupdate.document.values import Typed, Value, from_plain, to_plain, written_number
from pkgupdate.package.model.file_types import Route, route_of
from pkgupdate.package.model.identity import Identity, identity_of
from pkgupdate.patch.json_values import Map

Item = TypeVar("Item")

MERGE_KEY: Final = Typed("merge", "<<")
_LOCAL_CONFIG = "config.kubernetes.io/local-config"
_TRUE = frozenset(("y", "Y", "yes", "Yes", "YES", "on", "On", "ON"))


def kubernetes_data(value: Value) -> Any:
    """Convert a value to plain data.

    Keys become strings, `yes`, `on`, `no` and `off` become booleans, and `<<` is expanded. Numbers
    such as 1.10 remember their formatting.
    """
    if isinstance(value, Typed) and value.tag in ("int", "float") and value.text:
        return written_number(value)
    if isinstance(value, Typed) and value.tag == "float":
        return float(value.value)
    if isinstance(value, Typed) and value.tag == "bool11":
        return value.value in _TRUE
    if isinstance(value, dict):
        own = {
            plain_key(key): kubernetes_data(item) for key, item in value.items() if key != MERGE_KEY
        }
        return {**inherited_data(value), **own} if MERGE_KEY in value else own
    if isinstance(value, list):
        return [kubernetes_data(item) for item in value]
    return to_plain(value)


def resource_data(value: Value, path: str) -> Any:
    """Convert a value to plain data. kpt reads a Kptfile as YAML 1.2, where `yes` is a string."""
    if route_of(path) is Route.KPTFILE:
        return to_plain(value)
    return kubernetes_data(value)


def inherited_data(value: dict[Value, Value]) -> Map:
    """Return the fields that a map inherits through `<<`. The first source wins."""
    given = value.get(MERGE_KEY)
    sources = given if isinstance(given, list) else [given]
    inherited: Map = {}
    for source in reversed(sources):
        if isinstance(source, dict):
            inherited |= kubernetes_data(source)
    return inherited


def plain_key(key: Value) -> str:
    """Convert a key to a string."""
    return key if isinstance(key, str) else next(iter(to_plain({key: ""})))


def resources_of(text: str, *, name: str = "") -> Iterator[Map]:
    """Yield a file's resources, expanding each `List`.

    Documents without apiVersion and kind are skipped. Raises DocumentError `yaml-syntax`.
    """
    for part in Stream(text, name=name).parts:
        if not part.is_empty:
            yield from expanded(kubernetes_data(part.document.data))


def expanded(data: Any) -> Iterator[Map]:
    """Yield a resource, or the items of a `List`."""
    if not isinstance(data, dict) or not isinstance(data.get("kind"), str):
        return
    items = data.get("items")
    if data["kind"].endswith("List") and isinstance(items, list):
        for item in items:
            yield from expanded(_with_type(item, data))
    elif isinstance(data.get("apiVersion"), str):
        yield data


def resource_identity(resource: Map) -> Identity | None:
    """Return the identity of a resource given as plain data."""
    fields = {key: resource.get(key) for key in ("apiVersion", "kind")}
    metadata = resource.get("metadata")
    named = metadata if isinstance(metadata, dict) else {}
    names = {key: named[key] for key in ("name", "generateName", "namespace") if key in named}
    return identity_of(from_plain({**fields, "metadata": names}))


def is_local_config(resource: Map) -> bool:
    """Return whether the resource is only for tools and never applied to a cluster."""
    metadata = resource.get("metadata")
    annotations = metadata.get("annotations") if isinstance(metadata, dict) else None
    value = annotations.get(_LOCAL_CONFIG) if isinstance(annotations, dict) else None
    return value is not None and value != "false"


def _with_type(item: Any, of: Map) -> Any:
    """Add the type that items of a typed list, such as a DeploymentList, may omit."""
    if not isinstance(item, dict) or "kind" in item or of["kind"] == "List":
        return item
    return {"apiVersion": of.get("apiVersion"), "kind": of["kind"].removesuffix("List"), **item}


class ByIdentity(Generic[Item]):
    """An index by resource identity."""

    def __init__(self, items: Iterable[tuple[Identity | None, Item]]) -> None:
        """Index the items that have an identity. The last duplicate wins."""
        self._all: dict[Identity, dict[str, Item]] = {}
        for identity, item in items:
            if identity is not None:
                anywhere = identity.renamed("", identity.name)
                self._all.setdefault(anywhere, {})[identity.namespace] = item

    def find(self, wanted: Identity) -> Item | None:
        """Look up an item by group, kind, namespace and name.

        Without a namespace, prefer an item that has none, then a unique match, then `default`.
        """
        found = self._all.get(wanted.renamed("", wanted.name), {})
        if wanted.namespace or "" in found:
            return found.get(wanted.namespace)
        return next(iter(found.values())) if len(found) == 1 else found.get("default")
