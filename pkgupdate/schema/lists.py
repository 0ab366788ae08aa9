"""What a `List` of resources is, and what its items are. Every reader asks this module."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, Final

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


def resources_in(
    data: Any, implied: Mapping[str, Any] = {}
) -> Iterator[tuple[Any, Mapping[str, Any]]]:
    """Yield a parsed document, or else the items of a List, each with the fields that it omits.

    The items are the document's own objects, so that a caller can find their nodes.
    """
    if is_list_data(data):
        for item in data["items"]:
            yield from resources_in(item, implied_type(data))
    elif isinstance(data, dict):
        yield data, {key: value for key, value in implied.items() if key not in data}


def expand_list(data: Any) -> Iterator[Any]:
    """Like `resources_in`, with the omitted fields added."""
    for resource, omitted in resources_in(data):
        yield {**omitted, **resource} if omitted else resource
