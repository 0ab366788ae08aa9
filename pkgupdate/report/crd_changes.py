"""Summarize the change of a CRD without parsing its schemas."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Final

from pkgupdate.document.document import Document
from pkgupdate.document.values import to_plain
from pkgupdate.errors import DocumentError
from pkgupdate.package.model.excerpts import without_block_schemas
from pkgupdate.references.fields import value_at_path
from pkgupdate.report.content_summary import ContentSummary, CrdAspect, CrdChange
from pkgupdate.report.display import format_line_counts
from pkgupdate.report.schema_fields import (
    Limits,
    narrowed_fields,
    new_fields,
    schema_fields,
    schema_keywords,
)
from pkgupdate.secrets.printable import redact

_MAX_PARSED: Final = 20_000
"""A CRD that has more characters without its block-style schemas still contains a schema."""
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
    limits: tuple[Limits, Limits] = {}, {}
    before, after = map(schema_fields, (old, new), limits)
    old_outline, new_outline = _outline(old), _outline(new)
    if not (old_outline and new_outline):
        old_outline = new_outline = {}
    old_versions, new_versions = _versions(old_outline), _versions(new_outline)
    served_before, served_after = _served_names(old_versions), _served_names(new_versions)
    deprecated_before, deprecated_after = map(_deprecated_names, (old_versions, new_versions))
    names_by_aspect = {
        CrdAspect.REMOVED_VERSIONS: [v for v in served_before if v not in served_after],
        CrdAspect.DEPRECATED_VERSIONS: [v for v in deprecated_after if v not in deprecated_before],
        CrdAspect.REMOVED_FIELDS: new_fields(after, before),
        CrdAspect.NARROWED_FIELDS: narrowed_fields(*limits),
        CrdAspect.NEW_VERSIONS: [v for v in served_after if v not in served_before],
        CrdAspect.NEW_FIELDS: new_fields(before, after),
    }
    changes = [
        CrdChange.of_names(aspect, map(redact, names))
        for aspect, names in names_by_aspect.items()
        if names
    ]
    is_schema_described = bool(changes)
    stored_before, stored_after = _storage_name(old_versions), _storage_name(new_versions)
    if stored_before and stored_after and stored_before != stored_after:
        headline = redact(f"storage version {stored_before} → {stored_after}")
        changes.append(CrdChange(CrdAspect.STORAGE_VERSION.value, headline))
    changes += _changed_settings(old_outline, new_outline)
    # Without fields, the schemas are in flow style, and nothing is known about them.
    if before and after and not is_schema_described:
        if schema_keywords(old) != schema_keywords(new):
            changes.append(CrdChange(CrdAspect.DETAIL.value, "validation or defaults changed"))
        elif not changes and old_outline:
            changes.append(CrdChange(CrdAspect.DETAIL.value, "descriptions or layout changed"))
    return ContentSummary(format_line_counts(old, new), tuple(changes))


def _outline(crd: str) -> dict[str, Any]:
    """Return a CRD without its schemas; empty if it cannot be read quickly."""
    text = without_block_schemas(crd)
    if len(text) > _MAX_PARSED:
        return {}
    try:
        data = Document(text).data
    except DocumentError:
        return {}
    outline: dict[str, Any] = to_plain(data) if isinstance(data, dict) else {}
    return outline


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


def _served_names(versions: list[dict[str, Any]]) -> list[str]:
    return [str(version.get("name")) for version in versions if version.get("served", True)]


def _deprecated_names(versions: list[dict[str, Any]]) -> list[str]:
    return _served_names([version for version in versions if version.get("deprecated")])


def _storage_name(versions: list[dict[str, Any]]) -> str:
    return next((str(version.get("name")) for version in versions if version.get("storage")), "")
