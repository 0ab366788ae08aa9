"""List the fields in which two objects differ."""

from collections.abc import Iterator
from dataclasses import dataclass, field

from pkgupdate.document.values import MISSING
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.patch.json_values import Data, json_equal, key_string
from pkgupdate.patch.server import NEVER_FILLED
from pkgupdate.schema import Schema


@dataclass(frozen=True, slots=True)
class FieldChange:
    """One differing field; an absent value is MISSING. order: only the item order differs."""

    path: Path
    before: Data = field(repr=False)
    after: Data = field(repr=False)
    order: bool = False


def field_changes(
    before: Data, after: Data, schema: Schema, path: Path = ()
) -> Iterator[FieldChange]:
    """Yield the deepest paths at which the objects differ.

    List items are matched by merge key, or by position in lists of equal length. Other lists are
    atomic.
    """
    if isinstance(before, dict) and isinstance(after, dict):
        for key in dict.fromkeys((*before, *after)):
            yield from field_changes(
                before.get(key, MISSING), after.get(key, MISSING), schema.field(key), (*path, key)
            )
    elif isinstance(before, list) and isinstance(after, list):
        yield from _list_changes(before, after, schema, path)
    elif not json_equal(before, after):
        yield FieldChange(path, before, after)


def missing_from_live(
    desired: Data, live: Data, schema: Schema, path: Path = ()
) -> Iterator[FieldChange]:
    """Yield the desired values that `live` lacks, ignoring live-only fields.

    This finds changes that a strategic merge patch cannot express, such as one of two ports that
    share a number and hence a merge key.
    """
    if isinstance(desired, dict) and isinstance(live, dict):
        if schema.type_name in NEVER_FILLED and live.keys() - desired.keys():
            yield FieldChange(path, live, desired)
            return
        for key, value in desired.items():
            yield from missing_from_live(
                value, live.get(key, MISSING), schema.field(key), (*path, key)
            )
    elif isinstance(desired, list) and isinstance(live, list):
        wanted, found = _index_by_merge_key(desired, schema), _index_by_merge_key(live, schema)
        if wanted is not None and found is not None:
            for key, item in wanted.items():
                yield from missing_from_live(
                    item, found.get(key, MISSING), schema.items(), (*path, key)
                )
        elif "merge" in schema.patch_strategies and not schema.patch_merge_key:
            yield from (FieldChange(path, live, desired) for item in desired if item not in live)
        elif not json_equal(desired, live):
            yield FieldChange(path, live, desired)
    elif not json_equal(desired, live):
        yield FieldChange(path, live, desired)


def _list_changes(
    before: list[Data], after: list[Data], schema: Schema, path: Path
) -> Iterator[FieldChange]:
    old, new = _index_by_merge_key(before, schema), _index_by_merge_key(after, schema)
    if old is not None and new is not None:
        for key in dict.fromkeys((*old, *new)):
            yield from field_changes(
                old.get(key, MISSING), new.get(key, MISSING), schema.items(), (*path, key)
            )
        if [key for key in old if key in new] != [key for key in new if key in old]:
            yield FieldChange(path, before, after, order=True)
    elif len(before) == len(after) and {type(item) for item in (*before, *after)} == {dict}:
        for i, item in enumerate(before):
            yield from field_changes(item, after[i], schema.items(), (*path, i))
    elif not json_equal(before, after):
        yield FieldChange(path, before, after)


def _index_by_merge_key(items: list[Data], schema: Schema) -> dict[Keyed, Data] | None:
    """Index items by merge key; None if keys are missing or repeated."""
    rule = schema.list_rule
    if rule is None or rule.kind != "map" or not all(isinstance(item, dict) for item in items):
        return None
    found: dict[Keyed, Data] = {}
    for item in items:
        values = {key: item.get(key, rule.defaults.get(key)) for key in rule.keys}
        pairs = tuple((k, key_string(v)) for k, v in values.items() if v is not None)
        if not pairs or Keyed(pairs) in found:
            return None
        found[Keyed(pairs)] = item
    return found
