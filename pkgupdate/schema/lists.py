"""What a `List` of resources is, and what its items are. Every reader asks this module."""

from collections.abc import Iterator, Mapping
from typing import Any, Final, NamedTuple

from pkgupdate.util.regex import regex

LIST: Final = "List"
LIST_KIND: Final = regex(r"""kind["']? *:\s*["']?\w*List\b""")
"""Finds every text that may hold a List. Only `is_list` decides."""


def is_list(kind: str, name: str = "") -> bool:
    """Return whether a document is a List. A named `AllowList` is a resource of its own."""
    return kind == LIST or (kind.endswith(LIST) and not name)


def item_kind(list_kind: str) -> str:
    """Return the kind of a typed list's items; empty for a plain `List`."""
    return list_kind.removesuffix(LIST)


def is_list_data(data: Any) -> bool:
    """Like `is_list`, for a parsed document."""
    if not isinstance(data, dict) or not isinstance(data.get("kind"), str):
        return False
    metadata = data.get("metadata")
    fields = metadata if isinstance(metadata, dict) else {}
    name = "".join(str(fields[key]) for key in ("name", "generateName") if key in fields)
    return is_list(data["kind"], name) and isinstance(data.get("items"), list)


def implied_type(list_data: Mapping[Any, Any]) -> dict[str, Any]:
    """Return the fields that the items of a typed list, such as a `RoleList`, may omit."""
    kind = item_kind(list_data["kind"])
    return {"apiVersion": list_data.get("apiVersion"), "kind": kind} if kind else {}


class Listed(NamedTuple):
    """A resource in a document. It is the document's own object, so a caller can find its node.

    omitted: the fields that its List implies.
    steps: the position and the item of each List around it, from the outside.
    """

    resource: Any
    omitted: Mapping[str, Any]
    steps: tuple[tuple[int, Any], ...] = ()

    @property
    def complete(self) -> Any:
        """The resource with the omitted fields."""
        return {**self.omitted, **self.resource} if self.omitted else self.resource


def resources_in(data: Any, implied: Mapping[str, Any] = {}) -> Iterator[Listed]:
    """Yield a parsed document, or else the items of a List."""
    if is_list_data(data):
        for position, item in enumerate(data["items"]):
            for listed in resources_in(item, implied_type(data)):
                yield listed._replace(steps=((position, item), *listed.steps))
    elif isinstance(data, dict):
        yield Listed(data, {key: value for key, value in implied.items() if key not in data})


def expand_list(data: Any) -> Iterator[Any]:
    """Like `resources_in`, with the omitted fields added."""
    return (listed.complete for listed in resources_in(data))
