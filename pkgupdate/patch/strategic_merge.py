"""Apply a strategic merge patch by the rules of Kubernetes 1.32.

With `joining`, two patches are combined instead, and directives and nulls are kept for the server.
Arguments are never modified, but results share parts with them.
"""

from typing import Final

from pkgupdate.document.values import MISSING
from pkgupdate.errors import PatchError
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.patch import directives
from pkgupdate.patch.element_order import (
    KeyOf,
    Places,
    Token,
    check_order,
    first_index_by_key,
    item_key_function,
    item_type,
    order_merged_items,
)
from pkgupdate.patch.field_rules import Field, list_field_strategy, map_field_strategy
from pkgupdate.patch.json_values import Data, Map, json_equal, key_string, patch_error
from pkgupdate.schema import Schema

_LIST_DIRECTIVES: Final = (directives.DELETE, directives.REPLACE)


def merge_map(
    original: Map, patch: Map, schema: Schema, *, joining: bool = False, path: Path = ()
) -> Map:
    """Return `original` with `patch` applied. Raises PatchError."""
    if directives.PATCH in patch:
        return _apply_map_directive(patch, path)
    merged, rest = dict(original), dict(patch)
    _retain_keys(merged, rest, joining=joining, path=path)
    _merge_ordered_lists(merged, rest, schema, joining=joining, path=path)
    for key, value in rest.items():
        deletions = key.startswith(directives.DELETE_FROM_LIST)
        if deletions and joining:
            merged[key] = value
            continue
        name = (
            directives.directive_field_name(key, directives.DELETE_FROM_LIST, path)
            if deletions
            else key
        )
        present = merged.get(name, MISSING)
        here = (*path, name)
        if value is None:
            merged.pop(name, None)
            if joining:
                merged[name] = None
        elif isinstance(present, dict) and isinstance(value, dict):
            field = map_field_strategy(schema, name, here)
            merged[name] = (
                value
                if field.replace
                else merge_map(present, value, field.schema, joining=joining, path=here)
            )
        elif isinstance(present, list) and isinstance(value, list):
            field = list_field_strategy(schema, name, here)
            merged[name] = (
                _merge_list(present, value, field, deletions=deletions, joining=joining, path=here)
                if field.merge or deletions
                else value
            )
        elif not deletions:
            _set_field(merged, name, value, joining=joining)
    return merged


def _apply_map_directive(patch: Map, path: Path) -> Map:
    """Apply `$patch: replace` or `$patch: delete` to a map."""
    if patch[directives.PATCH] == directives.REPLACE:
        return {key: value for key, value in patch.items() if key != directives.PATCH}
    if patch[directives.PATCH] == directives.DELETE:
        return {}
    raise _unknown_directive_error(patch, path)


def _set_field(merged: Map, name: str, value: Data, *, joining: bool) -> None:
    """Set a field that the patch's value cannot be merged with."""
    value = directives.drop_maps_with_directive(
        value if joining else directives.without_nulls(value)
    )
    merged.pop(name, None)
    if value is not MISSING:
        merged[name] = value


def _retain_keys(merged: Map, patch: Map, *, joining: bool, path: Path) -> None:
    """Apply and consume `$retainKeys`. When joining, move it to `merged` instead."""
    keys = patch.pop(directives.RETAIN_KEYS, MISSING)
    if keys is MISSING:
        return
    if joining:
        if not json_equal(merged.setdefault(directives.RETAIN_KEYS, keys), keys):
            raise _retain_keys_error(path, "the two patches to be joined retain different keys")
        return
    if not isinstance(keys, list):
        raise _retain_keys_error(path, "$retainKeys must be a list of keys")
    retained = {key for key in keys if isinstance(key, str)}
    for key, value in patch.items():
        is_directive = key.startswith((directives.DELETE_FROM_LIST, directives.SET_ORDER))
        if value is not None and not is_directive and key not in retained:
            raise _retain_keys_error(path, f"the patch sets {key!r} but $retainKeys leaves it out")
    for key in merged.keys() - retained:
        del merged[key]


def _merge_ordered_lists(
    merged: Map, patch: Map, schema: Schema, *, joining: bool, path: Path
) -> None:
    """Merge and order the lists that have a `$setElementOrder`, and take them out of the patch."""
    for directive in [key for key in patch if key.startswith(directives.SET_ORDER)]:
        order = patch.pop(directive)
        if joining and not json_equal(merged.setdefault(directive, order), order):
            raise patch_error(
                "patch-format", f"the two patches to be joined disagree on {directive}", path
            )
        name = directives.directive_field_name(directive, directives.SET_ORDER, path)
        here = (*path, name)
        present, value = merged.get(name, MISSING), patch.pop(name, MISSING)
        for items in (order, present, value):
            if items is not MISSING and not isinstance(items, list):
                raise patch_error("patch-format", f"{directive} applies only to lists", path)
        field = list_field_strategy(schema, name, here)
        key = item_key_function(field.merge_key, here)
        check_order(value or (), order, key, here)
        if present is MISSING and value is MISSING:
            continue
        if value is MISSING:
            items = present
        elif present is MISSING:
            items = directives.drop_maps_with_directive(value)
        elif field.merge:
            items = _merge_list(present, value, field, joining=joining, path=here)
        else:
            items = value
        present, value = present or [], value or []
        item_type(here, present, value)
        live = (
            _live_indexes(present, value, key)
            if field.merge_key
            else first_index_by_key(present, key)
        )
        merged[name] = order_merged_items(items, first_index_by_key(order, key), live, key)


def _merge_list(
    present: list[Data],
    patch: list[Data],
    field: Field,
    *,
    deletions: bool = False,
    joining: bool,
    path: Path,
) -> list[Data]:
    """Merge a list: maps by merge key, scalars as a set. deletions: remove the patch's scalars."""
    if not present and not patch:
        return []
    is_maps = item_type(path, present, patch) is dict
    if is_maps and not field.merge_key:
        raise patch_error("patch-merge-key", "the schema declares no merge key for this list", path)
    key = item_key_function(field.merge_key, path)
    if not is_maps and deletions:
        unwanted = first_index_by_key(patch, key)
        return [item for item in present if key(item) not in unwanted]
    if not is_maps:
        merged = list({key(item): item for item in (*present, *patch)}.values())
        return order_merged_items(
            merged, first_index_by_key(patch, key), first_index_by_key(present, key), key
        )

    for item in patch:
        if item.get(directives.PATCH, directives.DELETE) not in _LIST_DIRECTIVES:
            raise _unknown_directive_error(item, path)
    added = [item for item in patch if directives.PATCH not in item]
    deleted = _deleted_keys(patch, key)
    if _has_replace_directive(patch):
        return order_merged_items(added, {}, first_index_by_key(added, key), key)
    kept = [item for item in present if key(item) not in deleted]
    merged = list(kept)
    at = first_index_by_key(merged, key)
    for item in added:
        place = at.setdefault(key(item), len(merged))
        if place < len(merged):
            merged[place] = merge_map(
                merged[place],
                item,
                field.schema,
                joining=joining,
                path=_item_path(path, item, field),
            )
        else:
            merged.append(item)
    return order_merged_items(
        merged, first_index_by_key(added, key), first_index_by_key(kept, key), key
    )


def _live_indexes(present: list[Data], patch: list[Data], key: KeyOf) -> Places:
    """Return the live indexes that Kubernetes uses to order the merged list.

    Kubernetes merges in the live slice's backing array. Deletions leave stale copies of the last
    items at its end; added items overwrite these and then count as live.
    """
    order = [key(item) for item in present]
    deleted = _deleted_keys(patch, key)
    alive, last, left_over = [True] * len(order), len(order) - 1, list[Token]()
    indices: dict[Token, list[int]] = {}
    for i, token in enumerate(order):
        indices.setdefault(token, []).append(i)
    for i in (i for token in deleted for i in indices.get(token, ())):
        while not alive[last]:
            last -= 1
        left_over.append(order[last])
        alive[i] = False
    kept = [token for token, is_alive in zip(order, alive, strict=True) if is_alive]
    memory = kept + left_over[::-1]
    if not _has_replace_directive(patch):
        added = dict.fromkeys(key(item) for item in patch if directives.PATCH not in item)
        survivors = frozenset(kept)
        new = [token for token in added if token not in survivors]
        memory[len(kept) : len(kept) + len(new)] = new
    seen: dict[Token, int] = {}
    for place, token in enumerate(memory[: len(order)]):
        seen.setdefault(token, place)
    return seen


def _deleted_keys(patch: list[Data], key: KeyOf) -> dict[Token, None]:
    """Return the keys that the patch deletes, in order."""
    return dict.fromkeys(
        key(item) for item in patch if item.get(directives.PATCH) == directives.DELETE
    )


def _has_replace_directive(patch: list[Data]) -> bool:
    return any(item.get(directives.PATCH) == directives.REPLACE for item in patch)


def _item_path(path: Path, item: Map, field: Field) -> Path:
    return (*path, Keyed(((field.merge_key, key_string(item[field.merge_key])),)))


def _unknown_directive_error(item: Map, path: Path) -> PatchError:
    return patch_error(
        "patch-directive",
        f"{directives.PATCH}: {item[directives.PATCH]!r} is not supported here",
        path,
        hint="use delete or replace",
    )


def _retain_keys_error(path: Path, why: str) -> PatchError:
    return patch_error(
        "patch-format",
        "$retainKeys is not valid",
        path,
        why=why,
        hint="list every key that the patch sets, and every key to keep",
    )
