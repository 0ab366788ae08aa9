"""Look up a field's patch strategy in the schema, raising the errors that Kubernetes does."""

from typing import NamedTuple

from pkgupdate.field_paths import Path
from pkgupdate.patch.directives import MERGE, REPLACE
from pkgupdate.patch.json_values import patch_error
from pkgupdate.schema import Schema


class Field(NamedTuple):
    """A field whose value is a map or a list.

    schema: of the map, or of the items of the list.
    merge: a list whose items are merged, not replaced.
    replace: a map that is replaced atomically.
    merge_key: identifies the items of a merged list of maps; empty for lists of scalars.
    retain_keys: patches for these maps carry `$retainKeys`.
    """

    schema: Schema
    merge: bool
    replace: bool
    merge_key: str
    retain_keys: bool


def map_field_strategy(schema: Schema, key: str, path: Path) -> Field:
    """Return the strategy of a map field. Without a schema, maps merge and lists are replaced.

    Raises PatchError `patch-unknown-field` if the type has no such field.
    """
    _check_against_schema(schema, key, path)
    return _field_from_schema(schema.field(key), items=False)


def list_field_strategy(schema: Schema, key: str, path: Path) -> Field:
    """Return a list field's strategy. Raises PatchError `patch-unknown-field`, `patch-type`."""
    _check_against_schema(schema, key, path)
    found = schema.field(key)
    if found.is_known and found.shape != "list":
        raise patch_error("patch-type", f"{key!r} is not a list in {schema.type_name}", path)
    return _field_from_schema(found, items=True)


def _field_from_schema(found: Schema, *, items: bool) -> Field:
    strategies = found.patch_strategies
    return Field(
        schema=found.items() if items else found,
        merge=MERGE in strategies,
        replace=REPLACE in strategies,
        merge_key=found.patch_merge_key,
        retain_keys="retainKeys" in strategies,
    )


def _check_against_schema(schema: Schema, key: str, path: Path) -> None:
    if not schema.is_known:
        return
    if schema.shape in ("struct", "any") and not schema.has_field(key):
        raise patch_error(
            "patch-unknown-field",
            f"cannot merge inside {key!r}: {schema.type_name or 'its type'} has no such field",
            path,
            why=f"unable to find api field in struct {schema.type_name} "
            f'for the json field "{key}" (Kubernetes)',
            hint="set the whole field, or use a JSON merge patch",
        )
    if schema.shape not in ("struct", "any"):
        raise patch_error(
            "patch-type",
            f"cannot merge inside {key!r}: Kubernetes treats this value as atomic",
            path,
            why=f"merging an object in json but data type is not struct, instead is: "
            f"{schema.shape} (Kubernetes)",
            hint="use a JSON merge patch",
        )
