"""Summarize a pod's affinity. Its YAML is so deep that the start of it says nothing."""

from collections import defaultdict
from collections.abc import Iterator
from typing import Final

from pkgupdate.document.values import MaybeValue
from pkgupdate.field_paths import Path
from pkgupdate.secrets.printable import printable, redact

_SUFFIX: Final = "DuringSchedulingIgnoredDuringExecution"
_KEY_BY_TYPE: Final = {
    "nodeAffinity": "key",
    "podAffinity": "topologyKey",
    "podAntiAffinity": "topologyKey",
}
"""The field that holds the node label by which each type places a pod."""


def affinity_labels(path: Path, value: MaybeValue) -> dict[str, list[str]]:
    """Return the node labels by rule, such as `required podAntiAffinity`, for a value at a path."""
    labels: dict[str, dict[str, None]] = defaultdict(dict)
    for fields, text in _strings([field for field in path if isinstance(field, str)], value):
        match fields[fields.index("affinity") + 1 :] if "affinity" in fields else []:
            case [kind, strength, *_, last] if _KEY_BY_TYPE.get(kind) == last:
                rule = printable(f"{strength.removesuffix(_SUFFIX)} {kind}")
                labels[rule][printable(redact(text))] = None
    return {rule: list(names) for rule, names in labels.items()}


def _strings(fields: list[str], value: MaybeValue) -> Iterator[tuple[list[str], str]]:
    if isinstance(value, str):
        yield fields, value
    elif isinstance(value, list):
        for item in value:
            yield from _strings(fields, item)
    elif isinstance(value, dict):
        for key, item in value.items():
            yield from _strings([*fields, str(key)], item)
