"""Convert values to plain data as Kubernetes reads YAML."""

from typing import Any, Final

from pkgupdate.document.values import (
    Typed,
    Value,
    WrittenWord,
    from_plain,
    key_text,
    number_as_written,
    to_plain,
)

MERGE_KEY: Final = Typed("merge", "<<")


def kubernetes_data(value: Value, *, keeps_words: bool = False) -> Any:
    """Convert a value to plain data.

    Keys become strings, `yes`, `on`, `no` and `off` become booleans, and `<<` is expanded. Numbers
    such as 1.10 remember their formatting.

    keeps_words: those four stay strings, as kpt's functions read them.
    """
    if isinstance(value, str):  # the most frequent case
        return value
    if isinstance(value, dict):
        own = {
            plain_key(key): kubernetes_data(item, keeps_words=keeps_words)
            for key, item in value.items()
            if key != MERGE_KEY
        }
        return (
            {**inherited_data(value, keeps_words=keeps_words), **own} if MERGE_KEY in value else own
        )
    if isinstance(value, list):
        return [kubernetes_data(item, keeps_words=keeps_words) for item in value]
    if isinstance(value, Typed) and value.tag in ("int", "float") and value.text:
        return number_as_written(value)
    if isinstance(value, Typed) and value.tag == "float":
        return float(value.value)
    if isinstance(value, Typed) and value.tag == "bool11":
        word = WrittenWord(value.value)
        return word if keeps_words else word.boolean
    return to_plain(value)


def inherited_data(value: dict[Value, Value], *, keeps_words: bool = False) -> dict[str, Any]:
    """Return the fields that a map inherits through `<<`. The first source wins."""
    given = value.get(MERGE_KEY)
    sources = given if isinstance(given, list) else [given]
    inherited: dict[str, Any] = {}
    for source in reversed(sources):
        if isinstance(source, dict):
            inherited |= kubernetes_data(source, keeps_words=keeps_words)
    return inherited


def map_at_path(data: Any, *path: str) -> dict[str, Any]:
    """Return the map at a path; empty if there is none."""
    for key in path:
        data = data.get(key) if isinstance(data, dict) else None
    return data if isinstance(data, dict) else {}


def scalar_text(value: Any) -> str:
    """Return a scalar as it is written."""
    return "" if value is None else key_text(from_plain(value))


def plain_key(key: Value) -> str:
    """Convert a key to a string."""
    return key if isinstance(key, str) else next(iter(to_plain({key: ""})))
