"""JSON merge patches (RFC 7386): maps merge, null deletes, everything else is replaced.

Lists are copied verbatim, including nulls in their items. (Kubernetes drops null fields of maps
in lists.) A patch cannot set a field to null.
"""

from pkgupdate.errors import PatchConflict
from pkgupdate.field_paths import format_path
from pkgupdate.patch.conflicts import find_merge_patch_conflict
from pkgupdate.patch.json_values import Data, Map, json_equal


def apply(original: Data, patch: Data) -> Data:
    """Return `original` with the patch applied."""
    if not isinstance(patch, dict):
        return patch
    result = dict(original) if isinstance(original, dict) else {}
    for key, value in patch.items():
        if value is None:
            result.pop(key, None)
        else:
            result[key] = apply(result.get(key), value)
    return result


def create(original: Map, modified: Map, *, as_written: bool = False) -> Map:
    """Create the patch from `original` to `modified`; empty if they are equal.

    as_written: as in `json_equal`.
    """
    patch: Map = dict.fromkeys(key for key in original if key not in modified)
    for key, value in modified.items():
        before = original.get(key)
        if isinstance(before, dict) and isinstance(value, dict):
            if changes := create(before, value, as_written=as_written):
                patch[key] = changes
        elif key not in original or not json_equal(before, value, as_written=as_written):
            patch[key] = value
    return patch


def create_three_way(original: Map, modified: Map, current: Map) -> Map:
    """Create a patch that applies the changes from `original` to `modified` to `current`.

    Raises PatchConflict `patch-conflict` if a field would be both deleted and changed.
    """
    changes = _without_deletions(create(current, modified))
    deletions = _only_deletions(create(original, modified))
    conflict = find_merge_patch_conflict(changes, deletions)
    if conflict is not None:
        raise PatchConflict(
            "patch-conflict",
            "the desired object deletes and changes the same field",
            why=f"at {format_path(conflict)}",
            hint="compare the last applied object with the live one",
        )
    return _combine_patches(deletions, changes)


def _without_deletions(patch: Map) -> Map:
    """Return the patch without its deletions. An explicit empty map is kept."""
    kept: Map = {}
    for key, value in patch.items():
        if isinstance(value, dict) and value:
            if below := _without_deletions(value):
                kept[key] = below
        elif value is not None:
            kept[key] = value
    return kept


def _only_deletions(patch: Map) -> Map:
    """Return only the patch's deletions."""
    kept: Map = {}
    for key, value in patch.items():
        if value is None:
            kept[key] = None
        elif isinstance(value, dict) and (below := _only_deletions(value)):
            kept[key] = below
    return kept


def _combine_patches(left: Map, right: Map) -> Map:
    """Combine two patches that do not conflict, keeping nulls."""
    joined = dict(left)
    for key, value in right.items():
        before = joined.get(key)
        if isinstance(before, dict) and isinstance(value, dict):
            value = _combine_patches(before, value)
        joined[key] = value
    return joined
