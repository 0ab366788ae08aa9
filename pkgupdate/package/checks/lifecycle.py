"""Report removals that destroy data: of resources, and of the versions of a CRD."""

from collections.abc import Iterator
from typing import Any, Final

from pkgupdate import profiles
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.patches import removal_cause
from pkgupdate.package.model.patches import is_patch
from pkgupdate.references.fields import field_values, value_at_path

_MIGRATE_STORAGE: Final = "Migrate stored objects, and remove the version from that status first."


def destructive_removals(ctx: CheckContext) -> Iterator[Finding]:
    """Report removed or renamed resources that hold data."""
    effects = profiles.rows("lifecycle", "destructive")[0]["effects"]
    for old in ctx.changed_resources.removed:
        if old.kind not in effects or not old.is_built_in or is_patch(old, ctx.local):
            continue
        if cause := removal_cause(old, ctx.result):
            yield Finding(place_of(old), f"{cause}; pruning it {effects[old.kind]}")


def dropped_crd_versions(ctx: CheckContext) -> Iterator[Finding]:
    """Report CRD versions that are no longer served, or no longer listed."""
    hint = "Migrate stored objects, manifests and clients to a served version first."
    for old, new in ctx.changed_resources.edited:
        if new.kind != "CustomResourceDefinition":
            continue
        if not new.data:
            continue
        unserved = _served_versions(old.data) - _served_versions(new.data)
        for version in sorted(unserved):
            message = f"version {version} is no longer served"
            yield Finding(place_of(new), message, ("spec", "versions"), hint=hint)
        for version in sorted(_listed_versions(old.data) - _listed_versions(new.data) - unserved):
            message = (
                f"version {version} is deleted; the API server refuses this while "
                "status.storedVersions lists it"
            )
            yield Finding(place_of(new), message, ("spec", "versions"), hint=_MIGRATE_STORAGE)


def _listed_versions(crd: Any) -> set[str]:
    return set(map(str, field_values(crd, "spec.versions.*.name", "spec.version")))


def _served_versions(crd: Any) -> set[str]:
    if versions := field_values(crd, "spec.versions.*"):
        return {
            str(value_at_path(version, "name"))
            for version in versions
            if value_at_path(version, "served")
        }
    return set(map(str, field_values(crd, "spec.version")))
