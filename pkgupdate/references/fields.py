"""Read fields of plain data by the dotted paths of profile rows. Wrong types count as absent."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from pkgupdate.paths import ANY, ANY_DEPTH, Keyed, Path, Pattern, Segment, parse_pattern
from pkgupdate.profiles import Row


def value_at_path(data: Any, path: str) -> Any:
    """Return the value at a path of map keys, or None."""
    for key in parse_pattern(path):
        data = data.get(key) if isinstance(data, dict) else None
    return data


def find_fields(data: Any, pattern: str, at: Path = ()) -> Iterator[tuple[Path, Any]]:
    """Yield the non-null values that match a pattern, with their paths prefixed by `at`."""
    return _select_recursively(data, parse_pattern(pattern), at)


def field_values(data: Any, *patterns: str) -> list[Any]:
    """Return the non-null values that match any of the patterns."""
    return [value for pattern in patterns for _, value in find_fields(data, pattern)]


def evaluate_condition(data: Any, condition: str) -> bool:
    """Evaluate a profile condition.

    `path` holds if a value there is not null, false, `""` or `[]`. `path=a|b` holds if a value is
    one of the alternatives; an empty alternative stands for an unset field. `!` negates.
    """
    if condition.startswith("!"):
        return not evaluate_condition(data, condition[1:])
    path, has_values, wanted = condition.partition("=")
    found = field_values(data, path)
    if not has_values:
        return any(value is not False and value not in ("", []) for value in found)
    texts = {str(v).lower() if isinstance(v, bool) else str(v) for v in found or [""]}
    return not texts.isdisjoint(wanted.split("|"))


def rule_field_paths(row: Row) -> list[str]:
    """Return a row's `at`, which may be one path or several."""
    at = row.get("at", "")
    return [at] if isinstance(at, str) else list(at)


def _select_recursively(data: Any, pattern: Pattern, at: Path) -> Iterator[tuple[Path, Any]]:
    if not pattern:
        if data is not None:
            yield at, data
        return
    first, rest = pattern[0], pattern[1:]
    if isinstance(first, str):
        if isinstance(data, dict) and first in data:
            yield from _select_recursively(data[first], rest, (*at, first))
        return
    if first is ANY_DEPTH:
        yield from _select_recursively(data, rest, at)
    for segment, child in _child_values(data):
        if first is ANY or first == segment:
            yield from _select_recursively(child, rest, (*at, segment))
        elif first is ANY_DEPTH and isinstance(child, dict | list):
            yield from _select_recursively(child, pattern, (*at, segment))


def _child_values(data: Any) -> Iterator[tuple[Segment, Any]]:
    if isinstance(data, dict):
        yield from data.items()
    for position, item in enumerate(data) if isinstance(data, list) else ():
        name = item.get("name") if isinstance(item, dict) else None
        yield Keyed((("name", name),)) if isinstance(name, str) else position, item
