"""Say which changes a terminal's summary never cuts, and which get room last."""

from fnmatch import fnmatchcase
from functools import cache
from typing import Final

from pkgupdate import profiles
from pkgupdate.document.values import MISSING, NULL, MaybeValue, Value
from pkgupdate.package.model.side_files import is_sample
from pkgupdate.report.content_summary import CrdAspect
from pkgupdate.report.effects import is_crd, is_long_text
from pkgupdate.report.entries import Entry, Topic
from pkgupdate.report.message import COMMENTS

_ESSENTIAL_TOPICS: Final = (Topic.VERSIONS, Topic.CONTAINERS, Topic.PERMISSIONS, Topic.EXPOSURE)
_NEVER_ESSENTIAL: Final = (Topic.ROUTINE, Topic.SCHEMAS, Topic.SAMPLES)
_DESCRIPTIVE: Final = ("labels", "annotations", "description")
_EMPTY: Final[tuple[MaybeValue, ...]] = (MISSING, NULL, {})


def is_essential(entry: Entry) -> bool:
    """Return whether a change is to an image, flag, port, probe, storage or security setting."""
    decision = entry.decision
    if entry.topic in _NEVER_ESSENTIAL or decision.subject in COMMENTS:
        return False
    has_field = _has_essential_field(decision.local) or _has_essential_field(decision.result)
    return has_field or is_essential_as_a_whole(entry)


def is_essential_as_a_whole(entry: Entry) -> bool:
    """Return whether all of a changed value is essential, as that of a probe is."""
    if entry.topic in _ESSENTIAL_TOPICS or is_essential_kind(entry.name.kind):
        return True
    return not _essential_fields().isdisjoint(entry.decision.path)


def is_essential_kind(kind: str) -> bool:
    """Return whether a kind is about storage."""
    return kind in profiles.names("reports", "essential")


def essential_part(value: Value) -> Value:
    """Return a map, or each map of a list, with only its essential fields and its name."""
    if isinstance(value, list):
        return [essential_part(item) for item in value]
    if not isinstance(value, dict):
        return value
    part: dict[Value, Value] = {}
    for key, item in value.items():
        if key == "name" or key in _essential_fields():
            part[key] = item
        elif _has_essential_field(item):
            part[key] = essential_part(item)
    return part


def is_minor(entry: Entry) -> bool:
    """Return whether a change is to a label, a description, a dashboard or a sample."""
    decision = entry.decision
    is_descriptive = "labels" in decision.path or "description" in decision.path
    return is_descriptive or is_long_text(decision) or is_sample(decision.file)


def gains_fields(entry: Entry) -> bool:
    """Return whether the change of a CRD adds fields."""
    changes = entry.described().change.crd_changes
    return any(change.aspect == CrdAspect.NEW_FIELDS for change in changes)


def has_value_of_interest(entry: Entry) -> bool:
    """Return whether a routine change has a value, other than a version or a checksum."""
    decision = entry.decision
    if is_crd(decision):
        return gains_fields(entry)
    is_descriptive = any(field in decision.path for field in _DESCRIPTIVE)
    sides = [side for side in (decision.local, decision.result) if side not in _EMPTY]
    if decision.subject in COMMENTS or not is_descriptive or not sides:
        return False
    keys = sides[0] if isinstance(sides[0], dict) else decision.path[-1:]
    return not all(_is_version_mark(str(key)) for key in keys)


def _is_version_mark(key: str) -> bool:
    return any(fnmatchcase(key, mark) for mark in profiles.names("reports", "version_mark"))


@cache
def _essential_fields() -> frozenset[object]:
    tables = ("essential", "exposure", "permission")
    return frozenset(name for table in tables for name in profiles.names("reports", table))


def _has_essential_field(value: MaybeValue) -> bool:
    if isinstance(value, list):
        return any(map(_has_essential_field, value))
    if not isinstance(value, dict):
        return False
    fields = _essential_fields()
    return any(key in fields or _has_essential_field(item) for key, item in value.items())
