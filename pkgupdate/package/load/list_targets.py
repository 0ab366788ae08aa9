"""Let a protection or scope that names a resource select it inside a `List`."""

from collections.abc import Iterable, Iterator
from itertools import product
from typing import Literal

from pkgupdate.document.values import MaybeValue, Value
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Foreign, Path, Pattern, Segment
from pkgupdate.merge.match.item_names import key_by_identity
from pkgupdate.merge.policy import Target
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.model.identity import Identity, parse_identity
from pkgupdate.schema.lists import is_list, resources_in

type _Sign = Literal["", "+", "~"]


def target_paths_in_list(
    targets: Iterable[Target], document: Resource, sign: _Sign = ""
) -> Iterator[Pattern]:
    """Yield the path in a List of whatever the targets select in its items.

    sign: that of `Foreign`, if the document is not the local version.
    """
    items = _listed_resources(document, sign)
    for target in targets:
        for item, path in items:
            if selects_item(target, str(item), document.path):
                yield *path, *target.path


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
    for listed in resources_in(data):
        if listed.steps and (identity := parse_identity(listed.complete)):
            choices = [_segments(position, item, sign) for position, item in listed.steps]
            for segments in product(*choices):
                yield identity, tuple(step for segment in segments for step in ("items", segment))


def _segments(position: int, item: Value, sign: _Sign) -> list[Segment]:
    by_position = Foreign(sign, position) if sign else position
    return [by_position, key] if (key := key_by_identity(item)) else [by_position]
