"""Report changes that the API server refuses on a running resource, or that destroy data."""

from __future__ import annotations

from base64 import b64encode
from collections.abc import Iterator
from typing import Any, Final

from pkgupdate import profiles
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.excerpts import excerpt_at_path
from pkgupdate.package.checks.patches import is_patch
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.paths import Path, covers_path, parse_pattern
from pkgupdate.profiles import Row
from pkgupdate.references.fields import evaluate_condition, field_values, find_fields, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.schema.quantity import parse_quantity

MAX_EXPIRED_TTL: Final = 3600
"""Heuristic: a Job with at most this `ttlSecondsAfterFinished` is gone by the next update."""


def changed_immutable_fields(ctx: CheckContext) -> Iterator[Finding]:
    """Report immutable fields that differ between the local version and the result."""
    built_in, custom = profiles.rows("lifecycle", "immutable"), ctx.policy_table_rows("immutable")
    for old, new in ctx.changed_resources.edited:
        for row in (*(built_in if new.is_built_in else ()), *custom):
            if new.kind in row["kinds"] and old.has_keys_required_by_rule(row):
                for path, message in _immutable_field_changes(old, new, row):
                    if not _is_recreated(ctx, old, new):
                        yield Finding(place_of(new), message, path, hint=row.get("hint", ""))


def _is_recreated(ctx: CheckContext, old: Manifest, new: Manifest) -> bool:
    """Return whether the next rollout creates a new object instead of changing the old one."""

    def matches_profile_condition(table: str) -> bool:
        return any(
            evaluate_condition(new.data, condition)
            for condition in profiles.names("lifecycle", table)
        )

    ttl = value_at_path(old.data, "spec.ttlSecondsAfterFinished") if old.kind == "Job" else None
    if matches_profile_condition("recreated") or (isinstance(ttl, int) and ttl <= MAX_EXPIRED_TTL):
        return True
    if matches_profile_condition(
        "helm_hook"
    ):  # Helm runs the hooks of a chart, but not those of rendered manifests
        folders = ("", *ancestors(new.file))
        return any(path_in(folder, "Chart.yaml") in ctx.result.paths for folder in folders)
    return matches_profile_condition("argo_hook")


def _immutable_field_changes(old: Manifest, new: Manifest, row: Row) -> Iterator[tuple[Path, str]]:
    for mode in ("fields", "settable", "removable", "grow_only"):
        for field in row.get(mode, ()):
            if "stringData" not in old.text + new.text and excerpt_at_path(
                old.text, field
            ) == excerpt_at_path(new.text, field):
                continue
            if not _rule_applies(old, new, row):
                return
            before, after = (
                {
                    at: _remove_defaults(value, at, row)
                    for at, value in find_fields(_fold_string_data(side), field)
                }
                for side in (old, new)
            )
            for path in before | after:
                # Adding or removing a list item does not change a field of that item.
                is_comparable = "*" not in field or (path in before and path in after)
                if is_comparable and (
                    problem := _describe_field_change(mode, before.get(path), after.get(path))
                ):
                    yield path, row.get("message", problem)


def _rule_applies(old: Manifest, new: Manifest, row: Row) -> bool:
    return (
        bool(old.data and new.data)
        and all(evaluate_condition(old.data, condition) for condition in row.get("when", ()))
        and all(evaluate_condition(new.data, condition) for condition in row.get("becomes", ()))
        and not any(
            evaluate_condition(side.data, c) for side in (old, new) for c in row.get("unless", ())
        )
    )


def _describe_field_change(mode: str, before: Any, after: Any) -> str:
    if mode == "grow_only":
        old, new = parse_quantity(before), parse_quantity(after)
        return (
            "the update lowers this value, which can only grow" if old and new and new < old else ""
        )
    is_allowed = (after is None and mode != "fields") or (before is None and mode == "settable")
    return "" if before == after or is_allowed else "the update changes this immutable field"


def _fold_string_data(manifest: Manifest) -> Any:
    """Return the data with a Secret's `stringData` folded into `data`, as the server does."""
    if manifest.kind != "Secret":
        return manifest.data
    data = {path[-1]: value for path, value in find_fields(manifest.data, "data.*")}
    for path, value in find_fields(manifest.data, "stringData.*"):
        data[path[-1]] = b64encode(str(value).encode(errors="replace")).decode()
    return manifest.data | {"data": data}


def _remove_defaults(value: Any, path: Path, row: Row) -> Any:
    """Remove defaults, empty values and the row's exceptions; None if nothing remains."""
    key = path[-1] if path else ""
    if "table" in row or key in profiles.names("lifecycle", "user_keys"):
        return None if value == {} else value  # the defaults of a user's CRD are unknown
    if key in profiles.names("lifecycle", "significant_when_empty"):
        return value
    if value in ("", profiles.rows("lifecycle", "defaults")[0]["values"].get(key)) or any(
        covers_path(parse_pattern(pattern), path) for pattern in row.get("except", ())
    ):
        return None
    if isinstance(value, list):
        return [_remove_defaults(item, (*path, i), row) for i, item in enumerate(value)] or None
    return _normalized_map(value, path, row) or None if isinstance(value, dict) else value


def _normalized_map(value: dict[str, Any], path: Path, row: Row) -> dict[str, Any]:
    if path[-1] in profiles.names("lifecycle", "quantities"):
        return {name: parse_quantity(amount) or amount for name, amount in value.items()}
    fields = {key: _remove_defaults(child, (*path, key), row) for key, child in value.items()}
    tag = str(value.get("image")).rpartition("/")[2].partition(":")[2]
    if fields.get("imagePullPolicy") == ("Always" if tag in ("", "latest") else "IfNotPresent"):
        del fields["imagePullPolicy"]
    return {key: child for key, child in fields.items() if child is not None}


def destructive_removals(ctx: CheckContext) -> Iterator[Finding]:
    """Report removed or renamed resources that hold data."""
    effects = profiles.rows("lifecycle", "destructive")[0]["effects"]
    for old in ctx.changed_resources.removed:
        if old.kind in effects and old.is_built_in and not is_patch(old, ctx.local):
            remaining = ctx.result.find_by_name(old.kind, old.name, old.cluster_key[2])
            if all(
                is_patch(manifest, ctx.result) for manifest in remaining
            ) and not ctx.result.template_may_define(old.kind, old.name):
                yield Finding(
                    place_of(old),
                    f"the update removes or renames it; pruning it {effects[old.kind]}",
                )


def dropped_crd_versions(ctx: CheckContext) -> Iterator[Finding]:
    """Report CRD versions that are no longer served."""
    for old, new in ctx.changed_resources.edited:
        if (
            new.kind == "CustomResourceDefinition"
            and excerpt_at_path(old.text, "spec") != excerpt_at_path(new.text, "spec")
            and new.data
        ):
            for version in sorted(_served_versions(old.data) - _served_versions(new.data)):
                hint = "Migrate stored objects, manifests and clients to a served version first."
                yield Finding(
                    place_of(new),
                    f"version {version} is no longer served",
                    ("spec", "versions"),
                    hint=hint,
                )


def _served_versions(crd: Any) -> set[str]:
    if versions := field_values(crd, "spec.versions.*"):
        return {
            str(value_at_path(version, "name"))
            for version in versions
            if value_at_path(version, "served")
        }
    return set(map(str, field_values(crd, "spec.version")))
