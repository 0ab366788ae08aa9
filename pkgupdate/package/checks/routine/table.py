"""Look a difference up in `profiles/routine.toml`."""

from collections.abc import Callable, Iterable, Sequence
from fnmatch import fnmatchcase
from functools import cache

from pkgupdate import profiles
from pkgupdate.document.values import to_plain
from pkgupdate.field_paths import matches_path, parse_pattern
from pkgupdate.package.checks.routine.conditions import CONDITIONS
from pkgupdate.package.checks.routine.differences import (
    Difference,
    embedded_differences,
    entries_of,
)
from pkgupdate.profiles import Row
from pkgupdate.references.fields import evaluate_condition, rule_field_paths
from pkgupdate.references.index import is_built_in_group
from pkgupdate.verdict.versions import Effect

Meets = Callable[[str, Difference], bool]
"""Evaluates the `needs` of a row."""


def is_routine(
    group: str,
    kind: str,
    difference: Difference,
    meets: Meets | None = None,
    reasons: Iterable[str] = (),
) -> bool:
    """Return whether rows cover all of a difference.

    reasons: those that the resource already has. What one of them is about counts as covered.
    """
    covering = (row for row in _rows_of_kind("covered", group, kind) if row["reason"] in reasons)
    rows = (*_rows_of_kind("change", group, kind), *covering)
    return _is_covered(rows, difference, meets)


def is_only_counted(group: str, kind: str, difference: Difference) -> bool:
    """Return whether a change is routine, and so slight that a report need not list it."""
    rows = [row for row in _rows_of_kind("change", group, kind) if row.get("only_counted")]
    return _is_covered(rows, difference)


def effect_of(group: str, kind: str, difference: Difference) -> Effect:
    """Return what a difference changes in what runs."""
    rows = (row for row in _rows_of_kind("change", group, kind) if "effect" in row)
    return next((Effect(row["effect"]) for row in rows if _applies(row, difference)), Effect.OTHER)


def is_routine_addition(group: str, kind: str) -> bool:
    """Return whether a new resource of this kind is routine."""
    return bool(_rows_of_kind("addition", group, kind))


@cache
def _rows_of_kind(table: str, group: str, kind: str) -> Sequence[Row]:
    def is_for_kind(row: Row) -> bool:
        # A custom resource may have the name of a built-in kind.
        is_in_group = row["group"] == group if "group" in row else is_built_in_group(group)
        return "kinds" not in row or (kind in row["kinds"] and is_in_group)

    return tuple(filter(is_for_kind, profiles.rows("routine", table)))


def _is_covered(rows: Sequence[Row], difference: Difference, meets: Meets | None = None) -> bool:
    """Without `meets`, only the value itself is judged, and no embedded file is parsed."""
    needs = (row.get("needs") for row in rows if _applies(row, difference))
    if any(need is None or (meets and meets(need, difference)) for need in needs):
        return True
    parts = entries_of(difference) or None
    if parts is None and meets:
        parts = embedded_differences(difference)
    return parts is not None and all(_is_covered(rows, part, meets) for part in parts)


def _applies(row: Row, difference: Difference) -> bool:
    path = difference.path
    if difference.action not in row.get("actions", (difference.action,)):
        return False
    if "keys" in row:
        key = path[-1] if path else None
        if not (isinstance(key, str) and any(fnmatchcase(key, glob) for glob in row["keys"])):
            return False
    if not any(matches_path(parse_pattern(at), path) for at in rule_field_paths(row)):
        return False
    if not all(evaluate_condition(to_plain(difference.new), c) for c in row.get("when", ())):
        return False
    return "if" not in row or CONDITIONS[row["if"]](difference)
