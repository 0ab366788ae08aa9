"""Compute the strategic merge patch between two maps."""

from collections.abc import Sequence
from dataclasses import dataclass

from pkgupdate.errors import PatchError
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.patch import directives
from pkgupdate.patch.element_order import (
    first_index_by_key,
    item_key_function,
    item_type,
    sort_by_order,
)
from pkgupdate.patch.field_rules import Field, list_field_strategy, map_field_strategy
from pkgupdate.patch.json_values import Data, Map, json_equal, key_string
from pkgupdate.schema import Schema


@dataclass(frozen=True, slots=True)
class Scope:
    """Which differences go into the patch."""

    changes: bool = True
    deletions: bool = True
    order: bool = True


def diff_maps(
    original: Map,
    modified: Map,
    schema: Schema,
    scope: Scope,
    *,
    retain_keys: bool = False,
    path: Path = (),
) -> Map:
    """Create the patch from `original` to `modified`, limited to `scope`.

    retain_keys: add `$retainKeys` to a non-empty patch.
    Raises PatchError with one of the `patch-` codes of docs/errors.md.
    """
    patch: Map = {}
    for key, value in modified.items():
        if key not in original:
            if scope.changes:
                patch[key] = value
            continue
        before, here = original[key], (*path, key)
        if isinstance(before, dict) and isinstance(value, dict):
            patch |= _map_patch(key, before, value, schema, scope, here)
        elif isinstance(before, list) and isinstance(value, list):
            patch |= _list_patch(key, before, value, schema, scope, here)
        elif scope.changes and not json_equal(before, value):
            patch[key] = value
    if scope.deletions:
        patch |= dict.fromkeys(key for key in original if key not in modified)
    if retain_keys and (
        patch or any(k not in modified and original[k] is not None for k in original)
    ):
        retained = sorted(key for key, value in modified.items() if value is not None)
        if retained:
            patch[directives.RETAIN_KEYS] = retained
    return patch


def _map_patch(key: str, before: Map, after: Map, schema: Schema, scope: Scope, path: Path) -> Map:
    try:
        field = map_field_strategy(schema, key, path)
    except PatchError:
        if json_equal(before, after):
            return {}
        raise
    if field.replace:
        return {key: after} if scope.changes and not json_equal(before, after) else {}
    patch = diff_maps(before, after, field.schema, scope, retain_keys=field.retain_keys, path=path)
    return {key: patch} if patch else {}


def _list_patch(
    key: str, before: list[Data], after: list[Data], schema: Schema, scope: Scope, path: Path
) -> Map:
    """Return the patch entries for one list: its items, deletions and order."""
    try:
        field = list_field_strategy(schema, key, path)
    except PatchError:
        if json_equal(before, after):
            return {}
        raise
    if not field.merge:
        return {key: after} if scope.changes and not json_equal(before, after) else {}
    if not before:
        return {key: after} if after and scope.changes else {}
    if item_type(path, before, after) is dict:
        return _map_list_patch(key, before, after, field, scope, path)
    return _scalar_list_patch(key, before, after, scope, path)


def _map_list_patch(
    key: str, before: list[Map], after: list[Map], field: Field, scope: Scope, path: Path
) -> Map:
    items = _changed_items(before, after, field, scope, path)
    merge_key = field.merge_key
    moved = not json_equal(
        [item[merge_key] for item in before], [item[merge_key] for item in after]
    )
    patch: Map = {key: items} if items else {}
    if (
        after
        and scope.order
        and ((scope.changes and (items or moved)) or (scope.deletions and items))
    ):
        patch[directives.order_directive_key(key)] = [
            {merge_key: item[merge_key]} for item in after
        ]
    return patch


def _changed_items(
    before: list[Map], after: list[Map], field: Field, scope: Scope, path: Path
) -> list[Map]:
    """List changed and added items in the order of `after`, then deletions sorted by key.

    As in Kubernetes, keys are compared as strings, and duplicates are matched in order.
    """
    merge_key = field.merge_key
    key = item_key_function(merge_key, path)
    first_index_by_key(before, key)
    order = first_index_by_key(after, key)
    old = _group_by_key_text(before, merge_key)
    changed: list[Map] = []
    deleted: list[Map] = []
    for name, items in _group_by_key_text(after, merge_key).items():
        matches = old.get(name, [])
        for i, item in enumerate(items):
            if i < len(matches):
                here = (*path, Keyed(((merge_key, name),)))
                patch = diff_maps(
                    matches[i], item, field.schema, scope, retain_keys=field.retain_keys, path=here
                )
                if patch:
                    changed.append({**patch, merge_key: item[merge_key]})
            elif scope.changes:
                changed.append(item)
        old[name] = matches[len(items) :]
    if scope.deletions:
        deleted = [
            {merge_key: item[merge_key], directives.PATCH: directives.DELETE}
            for _, items in sorted(old.items())
            for item in items
        ]
    return sort_by_order(changed, order, key) + deleted


def _group_by_key_text(items: Sequence[Map], merge_key: str) -> dict[str, list[Map]]:
    found: dict[str, list[Map]] = {}
    for item in items:
        found.setdefault(key_string(item[merge_key]), []).append(item)
    return found


def _scalar_list_patch(
    key: str, before: list[Data], after: list[Data], scope: Scope, path: Path
) -> Map:
    token = item_key_function("", path)
    had, has = first_index_by_key(before, token), first_index_by_key(after, token)
    added = [item for item in after if token(item) not in had] if scope.changes else []
    removed = [item for item in before if token(item) not in has] if scope.deletions else []
    patch: Map = {}
    if added:
        patch[key] = added
    if removed:
        unique = {token(item): item for item in removed}.values()
        patch[directives.deletion_directive_key(key)] = sorted(unique, key=key_string)
    if after and scope.order and (removed or (scope.changes and not json_equal(before, after))):
        patch[directives.order_directive_key(key)] = after
    return patch
