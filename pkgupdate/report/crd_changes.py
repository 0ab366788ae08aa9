"""Word the comparison of a CRD, which the verdict reads too."""

from collections.abc import Iterable, Iterator
from typing import Final

from pkgupdate.merge.resource_id import CRD_KIND
from pkgupdate.package.checks.routine.crd_schemas import Aspect, compare_crds, served_versions
from pkgupdate.package.checks.routine.differences import Difference
from pkgupdate.package.checks.routine.table import is_routine
from pkgupdate.report.content_summary import ContentSummary, CrdAspect, CrdChange
from pkgupdate.report.display import format_line_counts
from pkgupdate.secrets.printable import redact

_SECTIONS: Final = ("metadata", "spec", "versions")
_ABOUT_VERSIONS: Final = ("versions", "served", "storage")
_WORDS: Final = {
    "preserveUnknownFields": "pruning",
    "deprecated": "deprecation",
    "deprecationWarning": "deprecation",
    "additionalPrinterColumns": "printer columns",
    "selectableFields": "selectable fields",
}


def summarize_crd_change(old: str, new: str) -> ContentSummary:
    """Name the versions and fields that were removed, narrowed or added, then the rest."""
    before, after, fields, settings = comparison = compare_crds(old, new)
    if not (before and after):
        return ContentSummary(format_line_counts(old, new))
    new_types = {change.path: change.type_change for change in fields if change.type_change}

    def field_names(aspect: Aspect, other: str = "") -> list[str]:
        """A name that the other text has too gets its parent's, as in ``prober.noProxy``."""
        paths = {change.path or ("schema",) for change in fields if change.aspect is aspect}
        names = []
        for path in sorted(paths, key=lambda path: (path not in new_types, len(path), path)):
            if path in new_types and aspect is Aspect.NARROWED:
                name = ".".join(path) if path[0] == "status" else path[-1]
                names.append(f"{name} {new_types[path]}")
            else:
                names.append(".".join(path[-2:]) if f" {path[-1]}:" in other else path[-1])
        return names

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
    stored_before, stored_after = served_versions(before, "storage"), gained_versions("storage")
    if stored_before and stored_after:
        headline = redact(f"storage version {stored_before[0]} → {stored_after[0]}")
        changes.append(CrdChange(CrdAspect.STORAGE_VERSION.value, headline))
    if comparison.removed_versions or gained_versions() or (stored_before and stored_after):
        settings = tuple(s for s in settings if _setting_name(s) not in _ABOUT_VERSIONS)
    changes += _changed_settings(settings)
    if not is_schema_described and field_names(Aspect.DETAIL):
        changes.append(CrdChange(CrdAspect.DETAIL.value, "validation or defaults changed"))
    elif not changes and "openAPIV3Schema" in new:
        changes.append(CrdChange(CrdAspect.DETAIL.value, "descriptions or layout changed"))
    return ContentSummary(format_line_counts(old, new), tuple(changes))


def _changed_settings(settings: Iterable[Difference]) -> Iterator[CrdChange]:
    outside = [setting for setting in settings if "openAPIV3Schema" not in setting.path]
    notable = {_setting_name(s) for s in outside if not is_routine("", CRD_KIND, s)}
    for name in dict.fromkeys(map(_setting_name, outside)):
        aspect = CrdAspect.BREAKING_SETTING if name in notable else CrdAspect.DETAIL
        yield CrdChange(aspect.value, redact(f"{name} changed"))


def _setting_name(setting: Difference) -> str:
    keys = [key for key in setting.path if isinstance(key, str)] or ["content"]
    name = next((key for key in keys if key not in _SECTIONS), keys[-1])
    return _WORDS.get(name, name)
