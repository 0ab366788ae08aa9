"""Convert values to plain data as Kubernetes reads YAML."""

from __future__ import annotations

from typing import Any, Final

from pkgupdate.document.values import Typed, Value, number_as_written, to_plain

MERGE_KEY: Final = Typed("merge", "<<")
_TRUE = frozenset(("y", "Y", "yes", "Yes", "YES", "on", "On", "ON"))


def kubernetes_data(value: Value) -> Any:
    """Convert a value to plain data.

    Keys become strings, `yes`, `on`, `no` and `off` become booleans, and `<<` is expanded. Numbers
    such as 1.10 remember their formatting.
    """
    if isinstance(value, Typed) and value.tag in ("int", "float") and value.text:
        return number_as_written(value)
    if isinstance(value, Typed) and value.tag == "float":
        return float(value.value)
    if isinstance(value, Typed) and value.tag == "bool11":
        return value.value in _TRUE
    if isinstance(value, dict):
        own = {
            plain_key(key): kubernetes_data(item) for key, item in value.items() if key != MERGE_KEY
        }
        return {**inherited_data(value), **own} if MERGE_KEY in value else own
    if isinstance(value, list):
        return [kubernetes_data(item) for item in value]
    return to_plain(value)


def inherited_data(value: dict[Value, Value]) -> dict[str, Any]:
    """Return the fields that a map inherits through `<<`. The first source wins."""
    given = value.get(MERGE_KEY)
    sources = given if isinstance(given, list) else [given]
    inherited: dict[str, Any] = {}
    for source in reversed(sources):
        if isinstance(source, dict):
            inherited |= kubernetes_data(source)
    return inherited


def plain_key(key: Value) -> str:
    """Convert a key to a string."""
    return key if isinstance(key, str) else next(iter(to_plain({key: ""})))
