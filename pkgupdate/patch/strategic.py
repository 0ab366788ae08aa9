"""Strategic merge patches, as Kubernetes 1.32 makes and applies them.

A patch is plain data. `schema` is that of the resource (`SchemaSet.for_resource`); Kubernetes takes
these patches only for its own types, see `SchemaSet.is_builtin`.

The directives are `$patch: delete` and `replace`, `$deleteFromPrimitiveList`, `$setElementOrder`
and `$retainKeys`. As in Kubernetes, `$patch: merge` is rejected, and so is merging inside an
unknown field. `1`, `1.0`, `true` and `"1"` are different values.
"""

from collections.abc import Iterable

from pkgupdate.errors import PatchConflict, PatchError
from pkgupdate.field_paths import Keyed, format_path
from pkgupdate.patch.conflicts import find_strategic_patch_conflict
from pkgupdate.patch.field_changes import missing_from_live
from pkgupdate.patch.json_values import Map
from pkgupdate.patch.preconditions import Precondition, check_preconditions
from pkgupdate.patch.strategic_diff import Scope, diff_maps
from pkgupdate.patch.strategic_merge import merge_map
from pkgupdate.schema import Schema


def create_two_way(
    original: Map, modified: Map, schema: Schema, preconditions: Iterable[Precondition] = ()
) -> Map:
    """Create the patch from `original` to `modified`; empty if they are equal.

    Raises PatchError: `patch-unknown-field` where the two differ inside a field that the type does
    not have, `patch-merge-key`, `patch-mixed-list`, `patch-list-of-lists`, `patch-precondition`.
    """
    patch = diff_maps(original, modified, schema, Scope())
    check_preconditions(patch, preconditions)
    return patch


def create_three_way(
    original: Map,
    modified: Map,
    current: Map,
    schema: Schema,
    *,
    overwrite: bool = True,
    preconditions: Iterable[Precondition] = (),
) -> Map:
    """Create a patch that applies the changes from `original` to `modified` to `current`.

    It sets the fields in which `current` differs from `modified`, and deletes those that `modified`
    removed. Fields only in `current` are kept.

    overwrite: if False, raise PatchConflict `patch-conflict` when the patch touches a field that
        `current` changed. Also raises the errors of `create_two_way`.
    """
    changes = diff_maps(current, modified, schema, Scope(deletions=False))
    deletions = diff_maps(original, modified, schema, Scope(changes=False))
    patch = merge_map(deletions, changes, schema, joining=True)
    check_preconditions(patch, preconditions)
    if not overwrite:
        theirs = diff_maps(original, current, schema, Scope(order=False))
        conflict = find_strategic_patch_conflict(patch, theirs, schema)
        if conflict is not None:
            raise PatchConflict(
                "patch-conflict",
                "the patch conflicts with a change to the live object",
                why=f"both change {format_path(conflict) or 'the whole object'}, differently",
                hint="overwrite the live change, or copy it into the desired object first",
            )
    return patch


def apply(original: Map, patch: Map, schema: Schema) -> Map:
    """Return `original` with the patch and its directives applied.

    Raises PatchError: `patch-unknown-field`, `patch-type`, `patch-merge-key`, `patch-mixed-list`,
    `patch-list-of-lists`, `patch-empty-list`, `patch-not-scalar`, `patch-order`, `patch-format`,
    `patch-directive`.
    """
    return merge_map(original, patch, schema)


def check_result(original: Map, patch: Map, modified: Map, schema: Schema) -> None:
    """Raise PatchError `patch-merge-key` unless the patch produces the values of `modified`.

    Kubernetes identifies Service ports by number alone, so a patch may hit the wrong protocol's
    port.
    """
    for change in missing_from_live(modified, apply(original, patch, schema), schema):
        if change.after is None or not any(isinstance(step, Keyed) for step in change.path):
            continue  # the patch treats null as a deletion
        raise PatchError(
            "patch-merge-key",
            f"no strategic merge patch can make this change of {format_path(change.path)}",
            why="several items of the list have the same merge key",
            hint="use --type merge, which replaces the entire list",
        )
