"""Word the comparison of a CRD, which the verdict reads too."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Final

from pkgupdate.package.checks.routine.crd_schemas import Aspect, compare_crds, served_versions
from pkgupdate.references.fields import value_at_path
from pkgupdate.report.content_summary import ContentSummary, CrdAspect, CrdChange
from pkgupdate.report.display import format_line_counts
from pkgupdate.secrets.printable import redact

_BREAKING_SETTINGS: Final = {"spec.scope": "scope changed", "spec.conversion": "conversion changed"}
_OTHER_SETTINGS: Final = {
    "spec.names": "names changed",
    "spec.preserveUnknownFields": "pruning changed",
    "metadata.labels": "labels changed",
    "metadata.annotations": "annotations changed",
}
_VERSION_SETTINGS: Final = {
    "deprecated": "deprecation changed",
    "subresources": "subresources changed",
    "additionalPrinterColumns": "printer columns changed",
    "selectableFields": "selectable fields changed",
}


def summarize_crd_change(old: str, new: str) -> ContentSummary:
    """Name the versions and fields that were removed, narrowed or added, then the rest."""
    before, after, fields = comparison = compare_crds(old, new)
    if not (before and after):
        return ContentSummary(format_line_counts(old, new))

    def field_names(aspect: Aspect, other: str = "") -> list[str]:
        """A name that the other text has too gets its parent's, as in ``prober.noProxy``."""
        paths = {change.path or ("schema",) for change in fields if change.aspect is aspect}
        ordered = sorted(paths, key=lambda path: (len(path), path))
        return [".".join(path[-2:]) if f" {path[-1]}:" in other else path[-1] for path in ordered]

    def gained_versions(flag: str = "name") -> list[str]:
        return [v for v in served_versions(after, flag) if v not in served_versions(before, flag)]

    names_by_aspect = {
        CrdAspect.REMOVED_VERSIONS: comparison.removed_versions,
        CrdAspect.DEPRECATED_VERSIONS: gained_versions("deprecated"),
        CrdAspect.REMOVED_FIELDS: field_names(Aspect.REMOVED, new),
        CrdAspect.NARROWED_FIELDS: field_names(Aspect.NARROWED),
        CrdAspect.DEPRECATED_FIELDS: field_names(Aspect.DEPRECATED),
        CrdAspect.NEW_VERSIONS: gained_versions(),
        CrdAspect.NEW_FIELDS: field_names(Aspect.ADDED, old),
    }
    changes = [
        CrdChange.of_names(aspect, map(redact, names))
        for aspect, names in names_by_aspect.items()
        if names
    ]
    is_schema_described = bool(changes)
    stored_before, stored_after = _storage_name(_versions(before)), _storage_name(_versions(after))
    if stored_before and stored_after and stored_before != stored_after:
        headline = redact(f"storage version {stored_before} → {stored_after}")
        changes.append(CrdChange(CrdAspect.STORAGE_VERSION.value, headline))
    changes += _changed_settings(before, after)
    if not is_schema_described and field_names(Aspect.DETAIL):
        changes.append(CrdChange(CrdAspect.DETAIL.value, "validation or defaults changed"))
    elif not changes and "openAPIV3Schema" in new:
        changes.append(CrdChange(CrdAspect.DETAIL.value, "descriptions or layout changed"))
    return ContentSummary(format_line_counts(old, new), tuple(changes))


def _versions(outline: dict[str, Any]) -> list[dict[str, Any]]:
    versions: Any = value_at_path(outline, "spec.versions")
    return [v for v in versions if isinstance(v, dict)] if isinstance(versions, list) else []


def _changed_settings(old: dict[str, Any], new: dict[str, Any]) -> Iterator[CrdChange]:
    """Name what differs outside the schemas. An empty value is the same as none."""
    for path, words in (_BREAKING_SETTINGS | _OTHER_SETTINGS).items():
        if (value_at_path(old, path) or None) != (value_at_path(new, path) or None):
            aspect = CrdAspect.BREAKING_SETTING if path in _BREAKING_SETTINGS else CrdAspect.DETAIL
            yield CrdChange(aspect.value, words)
    before = {str(version.get("name")): version for version in _versions(old)}
    pairs = [(before[name], v) for v in _versions(new) if (name := str(v.get("name"))) in before]
    for key, words in _VERSION_SETTINGS.items():
        if any((earlier.get(key) or None) != (later.get(key) or None) for earlier, later in pairs):
            yield CrdChange(CrdAspect.DETAIL.value, words)


def _storage_name(versions: list[dict[str, Any]]) -> str:
    return next((str(version.get("name")) for version in versions if version.get("storage")), "")
