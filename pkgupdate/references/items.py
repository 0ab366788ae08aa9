"""Find references within one document, such as a CI job that `needs` another job."""

from collections.abc import Iterator, Sequence
from functools import lru_cache
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.document.values import NULL, MaybeValue, Value, key_text
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.util.regex import regex

_WORD: Final = regex(r"[\w-]+")
_EXPRESSION: Final = regex(r"(?<![\w.-])(\w+)(?:\.|\[['\"])([\w-]+)")
"""Matches `needs.build` in `${{ needs.build.result }}`, whatever the delimiters."""


class ReferencedItem(NamedTuple):
    """A list item or map entry that can be referenced."""

    kind: str
    name: str


def item_types() -> Sequence[profiles.Row]:
    """Return the profile row of each kind of item."""
    return profiles.rows("item_references", "item")


@lru_cache(maxsize=4096)
def item_types_for_field(column: str, field: str) -> Sequence[profiles.Row]:
    """Return the item types that are `defined_in` or `referenced_by` a field."""
    return [row for row in item_types() if field in row[column]]


def item_references(value: Value, path: Path = ()) -> Iterator[tuple[Path, ReferencedItem]]:
    """Yield each field that may reference an item, with that item."""
    if isinstance(value, dict):
        for key, child in value.items():
            at = (*path, key_text(key))
            for row in item_types_for_field("referenced_by", key_text(key)):
                for entry in child if isinstance(child, list) else [child]:
                    names = dict.fromkeys(_referenced_names(entry))
                    yield from ((at, ReferencedItem(row["kind"], name)) for name in names)
            yield from item_references(child, at)
    elif isinstance(value, list):
        for position, child in enumerate(value):
            named = next(_name_fields(child), None)
            yield from item_references(child, (*path, Keyed((named,)) if named else position))
    elif isinstance(value, str):
        for field, name in dict.fromkeys(_EXPRESSION.findall(value)):
            rows = item_types_for_field("defined_in", field) or item_types_for_field(
                "referenced_by", field
            )
            yield from ((path, ReferencedItem(row["kind"], name)) for row in rows)


def defined_items(document: Value) -> Iterator[ReferencedItem]:
    """Yield the items that a document defines."""
    for row in item_types():
        if row.get("top_level") and isinstance(document, dict):
            yield from (ReferencedItem(row["kind"], key_text(key)) for key in document)
    for fields in nested_maps(document):
        for key, child in fields.items():
            for row in item_types_for_field("defined_in", key_text(key)):
                yield from (
                    ReferencedItem(row["kind"], name) for name in _defined_names(child, row)
                )


def nested_maps(value: MaybeValue) -> Iterator[dict[Value, Value]]:
    """Yield every map in a value, at any depth."""
    if isinstance(value, dict):
        yield value
        value = list(value.values())
    if isinstance(value, list):
        for child in value:
            yield from nested_maps(child)


def scalar_field(fields: Value, key: str) -> str | None:
    """Return a map's field as a string; None unless it is a non-null scalar."""
    value = fields.get(key, NULL) if isinstance(fields, dict) else NULL
    return None if value == NULL or isinstance(value, dict | list) else key_text(value)


def _referenced_names(value: Value) -> Iterator[str]:
    """Yield the possible names in `db`, `db:alias`, `{db: …}` or `[{name: db}]`."""
    if isinstance(value, dict):
        for key, child in value.items():
            yield key_text(key)
            if isinstance(child, dict) or key in profiles.names("item_references", "item_name"):
                yield from _referenced_names(child)
    elif isinstance(value, list):
        for child in value:
            yield from _referenced_names(child)
    else:
        yield from (key_text(value), *_WORD.findall(key_text(value)))


def _defined_names(items: Value, row: profiles.Row) -> Iterator[str]:
    if isinstance(items, dict):
        yield from map(key_text, items)
    if not isinstance(items, list):
        return
    for item in items:
        if isinstance(item, list):  # parallel steps
            yield from _defined_names(item, row)
        elif isinstance(item, str) and row.get("strings"):
            yield item
        yield from (name for _, name in _name_fields(item))


def _name_fields(item: Value) -> Iterator[tuple[str, str]]:
    for key in profiles.names("item_references", "item_name"):
        if (name := scalar_field(item, key)) is not None:
            yield key, name
