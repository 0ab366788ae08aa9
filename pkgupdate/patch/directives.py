"""The directives of a strategic merge patch.

$patch: delete | replace                in a map, or in an item of a list of maps
$retainKeys: [a, b]                     clear every other key of this map
$deleteFromPrimitiveList/finalizers     values to remove from the sibling list
$setElementOrder/containers             the order of the merged list
"""

from typing import Final

from pkgupdate.document.values import MISSING
from pkgupdate.field_paths import Path
from pkgupdate.patch.json_values import Data, patch_error

PATCH: Final = "$patch"
DELETE: Final = "delete"
REPLACE: Final = "replace"
MERGE: Final = "merge"
RETAIN_KEYS: Final = "$retainKeys"
DELETE_FROM_LIST: Final = "$deleteFromPrimitiveList"
SET_ORDER: Final = "$setElementOrder"


def directive_field_name(key: str, directive: str, path: Path) -> str:
    """Return the field of a ``directive/field`` key. Raises PatchError `patch-format`."""
    word, slash, name = key.partition("/")
    if word != directive or not slash:
        raise patch_error(
            "patch-format",
            f"{key!r} is not a strategic merge patch directive",
            path,
            hint=f"write {directive}/FIELD",
        )
    return name


def order_directive_key(name: str) -> str:
    """Return the key of a list's order directive."""
    return f"{SET_ORDER}/{name}"


def deletion_directive_key(name: str) -> str:
    """Return the key of a scalar list's deletion directive."""
    return f"{DELETE_FROM_LIST}/{name}"


def without_nulls(value: Data) -> Data:
    """Remove null fields recursively. Null list items are kept."""
    if isinstance(value, dict):
        return {key: without_nulls(item) for key, item in value.items() if item is not None}
    if isinstance(value, list):
        return [without_nulls(item) for item in value]
    return value


def drop_maps_with_directive(value: Data) -> Data:
    """Remove maps that contain `$patch`; return MISSING if the value itself does.

    Kubernetes does this when the original has no value to merge the patch into.
    """
    if isinstance(value, dict):
        if PATCH in value:
            return MISSING
        kept = ((key, drop_maps_with_directive(item)) for key, item in value.items())
        return {key: item for key, item in kept if item is not MISSING}
    if isinstance(value, list):
        return [item for item in map(drop_maps_with_directive, value) if item is not MISSING]
    return value
