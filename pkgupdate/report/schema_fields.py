"""Find the fields that a CustomResourceDefinition adds, removes or narrows."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping
from contextlib import suppress
from functools import lru_cache
from sys import maxsize
from typing import Final

from pkgupdate.package.model.excerpts import without_block_schemas
from pkgupdate.util.regex import regex

FieldPath = tuple[str, ...]
"""The names of a field and its ancestors, skipping list items and map values."""
Fields = Mapping[str, set[FieldPath]]
"""The fields of each version of the resource."""
Limits = dict[tuple[str, FieldPath], dict[str, list[str]]]
"""The validation keywords of each version and field, with their values."""
_Keywords = dict[FieldPath, dict[str, list[str]]]
"""The same for one version."""

_BOUNDS: Final = {"minimum": 1, "minLength": 1, "minItems": 1} | dict.fromkeys(
    ("maximum", "maxLength", "maxItems"), -1
)
"""The direction in which each bound gets stricter."""
_LIMITS: Final = {"required", "enum", "type", "pattern", *_BOUNDS}
_LINE: Final = regex(
    r"\n( *+)(?:description: [^\s{&].*(?:\n+\1 .*)*"
    r"""|(- +|)(?:("[^"\n]*"|'[^'\n]*'|[^\s#"'{}\[\]-][^\s:]*+):(?: +|$))?(.*))""",
    re.MULTILINE,
)
"""A line's indentation, dash, key and remainder. Descriptions, most of a CRD, are skipped."""
_SCHEMA: Final = "openAPIV3Schema"
_NESTING: Final = frozenset(("properties", "items", "additionalProperties"))
"""Keywords that introduce nested schemas."""
_FLOW: Final = regex(r"properties\"?: *\{ *[^\s}]")
_Line = tuple[str, str, str, str]
"""The groups of `_LINE`."""


def schema_fields(text: str, limits: Limits | None = None) -> Fields:
    """Return the fields of a CRD; none if it uses flow style.

    Schemas are too large to parse for a report, so this scans the indentation. Only keys under
    `properties` count as fields. limits: receives the validation keywords.
    """
    if _FLOW.search(text):
        return {}
    found: dict[str, set[FieldPath]] = {}
    lines: list[_Line] = _LINE.findall("\n" + text.replace("\r\n", "\n"))
    names: dict[int, str] = {}  # the last `name` in each column: that beside `schema` is a version
    schema_column = position = 0
    while position < len(lines):
        indent, dash, key, value = lines[position]
        column, key = len(indent) + len(dash), key.strip("\"'")
        position += 1
        if key == "name":
            names[column] = value
        elif key == "schema":
            schema_column = column
        elif key == _SCHEMA:
            version = names.get(schema_column, "")
            fields = found.setdefault(version, set())
            keywords: _Keywords = {}
            position = _read_schema(lines, position, column, fields, keywords)
            if limits is not None:
                limits |= {(version, path): known for path, known in keywords.items()}
    return found


def schema_keywords(crd: str) -> Counter[tuple[str, str]]:
    """Count the keys and values in a CRD's schemas, except descriptions and comments."""
    return _keys_and_values(crd) - _keys_and_values(without_block_schemas(crd))


def _keys_and_values(text: str) -> Counter[tuple[str, str]]:
    lines: list[_Line] = _LINE.findall(text.replace("\r\n", "\n"))
    pairs = ((key, value.strip("\"' ")) for _, _, key, value in lines)
    return Counter((key, value) for key, value in pairs if key or value[:1] not in ("", "#"))


def _read_schema(
    lines: list[_Line], start: int, column: int, fields: set[FieldPath], keywords: _Keywords
) -> int:
    """Record the fields and validation keywords below `column`. Return the next line's index."""
    levels: list[tuple[int, FieldPath, bool]] = [(column, (), False)]  # True below `properties`
    values: list[str] | None = None  # of the validation keyword that is being read
    skipped = maxsize  # deeper lines cannot define fields
    for position in range(start, len(lines)):
        indent, dash, key, value = lines[position]
        depth = len(indent)
        if dash and depth >= skipped and values is not None:
            values.append((f"{key}: {value}" if key else value).strip("\"' "))
        if depth > skipped or not key or (dash and depth > column):
            continue
        if depth <= column:
            return position
        while depth <= levels[-1][0]:
            levels.pop()
        _, path, is_field = levels[-1]
        name, skipped, values = key.strip("\"'"), maxsize, None
        if is_field:
            fields.add(path := (*path, name))
        if is_field or name in _NESTING:
            levels.append((depth, path, not is_field and name == "properties"))
            continue
        skipped = depth
        if name in _LIMITS:
            values = keywords.setdefault(path, {}).setdefault(name, [])
            values += _inline_values(value)
    return len(lines)


@lru_cache(maxsize=256)  # nearly all are type names
def _inline_values(text: str) -> tuple[str, ...]:
    return tuple(filter(None, (value.strip("\"' ") for value in text.strip("[]").split(","))))


def new_fields(before: Fields, after: Fields) -> list[str]:
    """Return the outermost fields that only `after` has; none if either side has no fields.

    A new API version is compared with all old versions. Ambiguous names get their parent's name, as
    in ``prober.noProxy``. Names may repeat.
    """
    known = set[FieldPath]().union(*before.values())
    every = set[FieldPath]().union(*after.values())
    if not known or not every:
        return []
    new = {
        path
        for version, fields in after.items()
        for old in (before.get(version, known),)
        for path in fields - old
        if len(path) == 1 or path[:-1] in old
    }
    others = {path[-1] for path in (known | every) - new}
    return [
        ".".join(path[-2:] if path[-1] in others else path[-1:])
        for path in sorted(new, key=lambda path: (len(path), path))
    ]


def narrowed_fields(before: Limits, after: Limits) -> list[str]:
    """Return the fields that are newly required, or that reject values they used to accept."""
    found: list[str] = []
    for place, keywords in after.items():
        is_status = place[1][:1] == ("status",)  # only the controller writes it
        if (old := before.get(place)) and old != keywords and not is_status:
            found += (n for n in keywords.get("required", ()) if n not in old.get("required", ()))
            if any(_is_stricter(name, old.get(name), new) for name, new in keywords.items()):
                found += place[1][-1:]
    return found


def _is_stricter(keyword: str, old: list[str] | None, new: list[str]) -> bool:
    if old is None or keyword in ("required", "pattern"):  # two patterns cannot be compared
        return old is None and keyword != "required"
    with suppress(KeyError, ValueError, IndexError):
        return _BOUNDS[keyword] * (float(new[0]) - float(old[0])) > 0
    return not {*old} <= {*new}
