"""Arrange warnings for reports. Every format has the whole list."""

from collections.abc import Iterable, Mapping
from typing import Any

from pkgupdate.field_paths import Wildcard, parse_pattern
from pkgupdate.merge.warnings import HINTS, MergeWarning
from pkgupdate.report.message import path_text
from pkgupdate.util.listing import limit_words


def group_warnings(
    warnings: Iterable[MergeWarning],
) -> Mapping[tuple[str, str], list[MergeWarning]]:
    """Group warnings by check and hint, the most serious check first."""
    rank = {check: number for number, check in enumerate(HINTS)}
    groups: dict[tuple[str, str], list[MergeWarning]] = {}
    for warning in sorted(warnings, key=lambda warning: rank.get(warning.check, 0)):
        groups.setdefault((warning.check, warning.hint), []).append(warning)
    return groups


def files_by_text(warnings: Iterable[MergeWarning]) -> dict[str, list[str]]:
    """Return each distinct warning with its files, since variant files repeat a resource."""
    files: dict[str, list[str]] = {}
    for warning in warnings:
        files.setdefault(limit_words(warning.text), []).append(warning.file)
    return files


def warning_json(warning: MergeWarning, *, is_stored: bool = False) -> dict[str, str]:
    """Return the JSON form of a warning. is_stored: add what only `read_warning` needs."""
    data = warning._asdict() | {"path": path_text(warning.path)}
    del data["is_fatal"]
    for key in ("brief", "related"):
        if not (is_stored and data[key]):
            del data[key]
    return data


def read_warning(data: Mapping[str, Any]) -> MergeWarning:
    """Read the JSON form. Raises KeyError or TypeError for other data."""
    check, file, resource, path, message, hint = (
        str(data[key]) for key in ("check", "file", "resource", "path", "message", "hint")
    )
    segments = tuple(s for s in parse_pattern(path) if not isinstance(s, Wildcard))
    brief, related = (str(data.get(key, "")) for key in ("brief", "related"))
    return MergeWarning(check, file, resource, segments, message, hint, False, brief, related)
