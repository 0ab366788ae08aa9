"""Let a protection or scope that names a resource select it inside a `List`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from glob import escape
from typing import Literal, TypeAlias

from pkgupdate.document.values import MaybeValue
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Foreign, Path, Segment
from pkgupdate.merge.match.item_names import key_by_identity
from pkgupdate.merge.policy import Target
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.model.identity import Identity, parse_identity
from pkgupdate.schema.lists import implied_type, is_list, is_list_data

_Sign: TypeAlias = Literal["", "+", "~"]


def targets_in_list(
    targets: Iterable[Target], document: Resource, sign: _Sign = ""
) -> Iterator[Target]:
    """Yield each target that names an item of a List, as a target on the List.

    sign: that of `Foreign`, if the document is not the local version.
    """
    items = _listed_resources(document, sign)
    for target in targets:
        for item, path in items:
            if selects_item(target, str(item), document.path):
                yield Target(escape(document.path), (*path, *target.path))


def selects_item(target: Target, name: str, file: str) -> bool:
    """Return whether a target selects an item. A path into `items` is meant for the List itself."""
    return target.path[:1] != ("items",) and target.names(name, file)


def names_with_items(document: Resource) -> set[str]:
    """Return the names by which a target selects a document or, in a List, one of its items."""
    return {str(document.identity or ""), *(str(item) for item, _ in _listed_resources(document))}


def _listed_resources(document: Resource, sign: _Sign = "") -> list[tuple[Identity, Path]]:
    identity = document.identity
    if not identity or not is_list(identity.kind, identity.name):
        return []
    try:
        return list(_items_with_paths(document.part.document.data, sign))
    except DocumentError:
        return []  # `enforcement.py` reports the protections of a file that does not parse


def _items_with_paths(data: MaybeValue, sign: _Sign) -> Iterator[tuple[Identity, Path]]:
    """Yield each item with every path that the merge may give it: by key, or else by position."""
    if not isinstance(data, dict) or not is_list_data(data):
        return
    items = data["items"]
    assert isinstance(items, list)
    for position, item in enumerate(items):
        if not isinstance(item, dict):
            continue
        segments: list[Segment] = [Foreign(sign, position) if sign else position]
        if key := key_by_identity(item):
            segments.append(key)
        found = list(_items_with_paths(item, sign))
        if identity := parse_identity({**implied_type(data), **item}):  # type: ignore[dict-item]
            found.append((identity, ()))
        for segment in segments:
            yield from ((identity, ("items", segment, *path)) for identity, path in found)
