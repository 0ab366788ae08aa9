"""The two ways in which a built-in function stops."""

from __future__ import annotations

from collections.abc import Collection

from pkgupdate.patch.json_values import Map


class Unsupported(Exception):
    """The result might differ from the real function's, so kpt has to run it."""


class InvalidConfig(Exception):
    """The real function would fail too."""


def require_known_fields(value: object, fields: Collection[str], name: str) -> Map:
    """Return an optional map of a config. Raises Unsupported if it has any other field."""
    if value is None:
        return {}
    if not isinstance(value, dict):
        raise InvalidConfig(f"{name} must be a map")
    if unknown := [key for key in value if key not in fields]:
        raise Unsupported(f"{name} has the unknown field {unknown[0]!r}")
    return value


def optional_list(value: object, name: str) -> list[object]:
    """Return an optional list of a config."""
    if value is not None and not isinstance(value, list):
        raise InvalidConfig(f"{name} must be a list")
    return value or []
