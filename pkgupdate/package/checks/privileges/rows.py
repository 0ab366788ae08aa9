"""Apply the rows of `privileges.toml`. A row's own kinds and keys say which texts it can skip."""

from collections.abc import Iterator
from functools import lru_cache
from typing import TYPE_CHECKING, Any, Final

from pkgupdate import profiles
from pkgupdate.field_paths import Path, parse_pattern
from pkgupdate.profiles import Row
from pkgupdate.references.fields import find_fields, rule_field_paths, value_at_path
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.references.index import Manifest

_TABLES_WITH_FIELDS: Final = ("rbac", "account", "field", "guard")
_ESCAPE: Final = regex(r"\\[xuU][0-9a-fA-F]{2}|\w\\\r?\n")
"""In a quoted key or value, this can spell any word."""


def may_matter(text: str) -> bool:
    """Return False only if no row of `privileges.toml` can apply to a file or document."""
    tables = (profiles.rows("privileges", table) for table in _TABLES_WITH_FIELDS)
    return "{{" in text or any(_may_apply(row, text) for rows in tables for row in rows)


def values_of_row(resource: Manifest, row: Row) -> Iterator[tuple[Path, Any]]:
    """Yield the values at a row's paths, or with `parent` the maps that hold them.

    The resource is parsed only if it may have some.
    """
    applies = resource.kind in row["kinds"] if "kinds" in row else not resource.holds_arbitrary_data
    if not applies or not _may_apply(row, resource.text):
        return
    for pattern in rule_field_paths(row):
        if not row.get("parent"):
            yield from find_fields(resource.data, pattern)
            continue
        parents, _, key = pattern.rpartition(".")
        for path, parent in find_fields(resource.data, parents):
            if value_at_path(parent, key):
                yield path, parent


def _may_apply(row: Row, text: str) -> bool:
    has_kind = any(kind in text for kind in row.get("kinds", [""]))
    if has_kind and row.get("key_prefix", "") in text:
        for pattern in rule_field_paths(row):
            if all(key in text for key in parse_pattern(pattern) if isinstance(key, str)):
                return True
    return _has_escape(text)


@lru_cache(maxsize=2)  # every row asks about the same text
def _has_escape(text: str) -> bool:
    return "\\" in text and bool(_ESCAPE.search(text))
