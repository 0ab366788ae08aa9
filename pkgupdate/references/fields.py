"""Read fields of plain data by the dotted paths of profile rows. Wrong types count as absent."""

from collections.abc import Iterable, Iterator, Mapping
from itertools import repeat
from typing import Any

from pkgupdate import profiles
from pkgupdate.document.values import from_plain, key_text
from pkgupdate.field_paths import ANY_DEPTH, Keyed, Path, Pattern, Segment, Wildcard, parse_pattern
from pkgupdate.profiles import Row

_COLLECTIONS = (dict, list)
_Fields = list[tuple[Path, Any]]


def value_at_path(data: Any, path: str) -> Any:
    """Return the value at a path of map keys, or None."""
    for key in parse_pattern(path):
        data = data.get(key) if isinstance(data, dict) else None
    return data


def find_fields(data: Any, pattern: str, at: Path = ()) -> Iterator[tuple[Path, Any]]:
    """Yield the non-null values that match a pattern, with their paths prefixed by `at`."""
    fields: _Fields = []
    _select(data, parse_pattern(pattern), at, fields)
    return iter(fields)


def field_values(data: Any, *patterns: str) -> list[Any]:
    """Return the non-null values that match any of the patterns."""
    return [value for pattern in patterns for _, value in find_fields(data, pattern)]


def nested_values(data: Any, key: str = "") -> Iterator[tuple[str, Any]]:
    """Yield data and every value in it, each with its key. A list's items have the list's key."""
    pending = [(key, data)]  # nested generators would pass each value up through every level
    while pending:
        key, data = entry = pending.pop()
        yield entry
        if isinstance(data, dict):
            pending += zip(map(str, reversed(data)), reversed(data.values()), strict=True)
        elif isinstance(data, list):
            pending += zip(repeat(key), reversed(data))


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


def _select(data: Any, pattern: Pattern, at: Path, fields: _Fields) -> None:
    """Append the matches. Nested generators would pass each one up through every level."""
    depth = 0
    for segment in pattern:
        if not isinstance(segment, str):
            break
        if not isinstance(data, dict) or segment not in data:
            return
        data, at = data[segment], (*at, segment)
        depth += 1
    else:
        if data is not None:
            fields.append((at, data))
        return
    rest = pattern[depth + 1 :]
    if segment is ANY_DEPTH:
        _select_at_any_depth(data, rest, at, fields)
        return
    for key, child in _children(data):
        if segment_selects(segment, key, child):
            _select(child, rest, (*at, _address(key, child)), fields)


def _select_at_any_depth(data: Any, pattern: Pattern, at: Path, fields: _Fields) -> None:
    """Most checks walk whole documents this way, so it tries only the nodes that can match."""
    starts_with_key = pattern and isinstance(pattern[0], str)
    if not starts_with_key or (isinstance(data, dict) and pattern[0] in data):
        _select(data, pattern, at, fields)
    for key, child in _children(data):
        if type(child) is not str and isinstance(child, _COLLECTIONS):  # most values are strings
            segment = key if type(key) is str else _address(key, child)
            _select_at_any_depth(child, pattern, (*at, segment), fields)


def segment_selects(segment: Segment | Wildcard, key: str | int, value: Any) -> bool:
    """Return whether a pattern's segment selects a map's field, or a list's item at an index."""
    if isinstance(segment, Wildcard):
        return True
    if not isinstance(segment, Keyed):
        return segment == key and type(segment) is type(key)
    if not isinstance(key, int) or not isinstance(value, dict):
        return False
    return all(
        name in value and key_text(from_plain(value[name])) == wanted
        for name, wanted in segment.pairs
    )


def _children(data: Any) -> Iterable[tuple[Any, Any]]:
    if isinstance(data, dict):
        return data.items()
    return enumerate(data) if isinstance(data, list) else ()


def _address(key: str | int, child: Any) -> Segment:
    """Address a list item by its name if it has one, as reports do."""
    name = child.get("name") if isinstance(key, int) and isinstance(child, dict) else None
    return Keyed((("name", name),)) if isinstance(name, str) else key


def default_value(key: object, parent: Mapping[Any, Any]) -> Any:
    """Return what the API server fills in for a field of a built-in kind; None if unknown."""
    if key != "imagePullPolicy":
        return profiles.rows("lifecycle", "defaults")[0]["values"].get(key)
    tag = str(parent.get("image")).rpartition("/")[2].partition(":")[2]
    return "Always" if tag in ("", "latest") else "IfNotPresent"
