"""Find the first path at which two patches conflict. Values are omitted: they may be secret."""

from collections.abc import Iterable

from pkgupdate.field_paths import Keyed, Path
from pkgupdate.patch import directives
from pkgupdate.patch.element_order import item_type
from pkgupdate.patch.field_rules import Field, list_field_strategy, map_field_strategy
from pkgupdate.patch.json_values import Data, Map, json_equal, key_string
from pkgupdate.schema import Schema

_SKIPPED = (directives.PATCH, directives.RETAIN_KEYS)


def find_merge_patch_conflict(left: Data, right: Data, path: Path = ()) -> Path | None:
    """Compare two JSON merge patches: maps by key, lists by position."""
    if isinstance(left, dict) and isinstance(right, dict):
        return _first_conflict(
            find_merge_patch_conflict(value, right[key], (*path, key))
            for key, value in left.items()
            if key in right
        )
    if isinstance(left, list) and isinstance(right, list) and len(left) == len(right):
        return _first_conflict(
            find_merge_patch_conflict(item, right[i], (*path, i)) for i, item in enumerate(left)
        )
    return None if json_equal(left, right) else path


def find_strategic_patch_conflict(
    left: Map, right: Map, schema: Schema, path: Path = ()
) -> Path | None:
    """Compare two strategic merge patches. A `$patch` on one side conflicts with the entire map."""
    if not json_equal(left.get(directives.PATCH), right.get(directives.PATCH)):
        return path
    return _first_conflict(
        _value_conflict(key, value, right[key], schema, (*path, key))
        for key, value in left.items()
        if key in right and key not in _SKIPPED
    )


def _value_conflict(key: str, left: Data, right: Data, schema: Schema, path: Path) -> Path | None:
    if isinstance(left, dict) and isinstance(right, dict):
        field = map_field_strategy(schema, key, path)
        return (
            None
            if field.replace
            else find_strategic_patch_conflict(left, right, field.schema, path)
        )
    if isinstance(left, list) and isinstance(right, list):
        if key.startswith((directives.SET_ORDER, directives.DELETE_FROM_LIST)):
            return None if json_equal(left, right) else path
        return _list_conflict(left, right, list_field_strategy(schema, key, path), path)
    return None if json_equal(left, right) else path


def _list_conflict(left: list[Data], right: list[Data], field: Field, path: Path) -> Path | None:
    if not left and not right:
        return None
    is_maps = item_type(path, left, right) is dict
    if field.merge and not is_maps:
        return None
    if field.merge:
        others = {key_string(item.get(field.merge_key)): item for item in right}
        pairs = ((key_string(item.get(field.merge_key)), item) for item in left)
        return _first_conflict(
            find_strategic_patch_conflict(
                item, others[name], field.schema, (*path, Keyed(((field.merge_key, name),)))
            )
            for name, item in pairs
            if name in others
        )
    if len(left) != len(right):
        return path
    if not is_maps:
        return None if sorted(map(key_string, left)) == sorted(map(key_string, right)) else path
    return _first_conflict(
        find_strategic_patch_conflict(item, right[i], field.schema, (*path, i))
        for i, item in enumerate(left)
    )


def _first_conflict(conflicts: Iterable[Path | None]) -> Path | None:
    return next((conflict for conflict in conflicts if conflict is not None), None)
