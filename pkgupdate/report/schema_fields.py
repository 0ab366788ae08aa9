"""Find the fields that a CustomResourceDefinition adds, removes or narrows."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from enum import Enum, auto
from sys import maxsize
from typing import Final

from pkgupdate.lines import bare_lines
from pkgupdate.regex import regex

FieldPath = tuple[str, ...]
"""The names of a field and its ancestors, skipping list items and map values."""
Fields = Mapping[str, set[FieldPath]]
"""The fields of each version of the resource."""
Limits = dict[tuple[str, FieldPath], dict[str, list[str]]]
"""The validation keywords of each version and field, with their values."""

_BOUNDS: Final = {"minimum": 1, "minLength": 1, "minItems": 1} | dict.fromkeys(
    ("maximum", "maxLength", "maxItems"), -1
)
"""The direction in which each bound gets stricter."""
_LIMITS: Final = {"required", "enum", "type", "pattern", *_BOUNDS}
_KEY: Final = regex(r"(\"[^\"]*\"|'[^']*'|[^\s#\"'{}\[\]-][^\s:]*):(?: +(.*)|\Z)")
_SCHEMA: Final = "openAPIV3Schema"
_INNER: Final = ("items", "additionalProperties")
"""Keywords that introduce a nested schema."""
_FLOW: Final = regex(r"properties\"?: *\{ *[^\s}]")


class _Holds(Enum):
    """The meaning of the keys nested under a line."""

    OTHER = auto()
    SCHEMA = auto()
    FIELDS = auto()


def schema_fields(text: str, limits: Limits | None = None) -> Fields:  # noqa: C901
    """Return the fields of a CRD; none if it uses flow style.

    Schemas are too large to parse for a report, so this scans the indentation. Only keys under
    `properties` count as fields. limits: receives the validation keywords.
    """
    if _FLOW.search(text):
        return {}
    found: dict[str, set[FieldPath]] = {}
    fields: set[FieldPath] = set()
    names: dict[int, str] = {}  # the last `name` in each column: that beside `schema` is a version
    beside, version = 0, ""
    limits = {} if limits is None else limits
    values: list[str] | None = None  # of the validation keyword that is being read
    levels: list[tuple[int, FieldPath, _Holds]] = [(-1, (), _Holds.OTHER)]
    skipped = maxsize  # deeper lines cannot define fields
    for line in bare_lines(text):
        bare = line.lstrip(" ")
        column = len(line) - len(bare)
        if values is not None and column >= skipped and bare.startswith("- "):
            values.append(bare[2:].strip("\"' "))
        if column > skipped:
            continue
        if len(levels) == 1 and bare.startswith("- "):
            bare = bare[2:].lstrip(" ")
            column = len(line) - len(bare)
        if not (key := _KEY.match(bare)):
            continue
        skipped, values = maxsize, None
        while column <= levels[-1][0]:
            levels.pop()
        _, path, holds = levels[-1]
        name = key[1].strip("\"'")
        if holds is _Holds.FIELDS:
            path = (*path, name)
            fields.add(path)
            levels.append((column, path, _Holds.SCHEMA))
        elif holds is _Holds.SCHEMA and name == "properties":
            levels.append((column, path, _Holds.FIELDS))
        elif holds is _Holds.SCHEMA and name in _INNER:
            levels.append((column, path, _Holds.SCHEMA))
        elif holds is _Holds.SCHEMA:
            skipped = column
            if name in _LIMITS:
                values = limits.setdefault((version, path), {}).setdefault(name, [])
                inline = (key[2] or "").strip("[]").split(",")
                values += filter(None, (value.strip("\"' ") for value in inline))
        elif name == _SCHEMA:
            fields = found.setdefault(version := names.get(beside, ""), set())
            levels.append((column, (), _Holds.SCHEMA))
        elif name == "name":
            names[column] = key[2] or ""
        elif name == "schema":
            beside = column
    return found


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
        if old := before.get(place):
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
