"""Recognize local changes that the package's own functions made: namespace, labels, annotations.

They are derived from the Kptfile, so they do not keep a resource that upstream deleted.
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Set
from contextlib import suppress
from typing import Any, Final, TypeAlias

from pkgupdate import profiles
from pkgupdate.document.values import MISSING, MaybeValue, Value, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.model.sources import PackageVersion, ancestors, path_in
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.image_ref import image_name

Edits: TypeAlias = Set[tuple[str, str, str]]
"""The entries that functions write: the key of the enclosing map (or `ANY`), a key and a value."""
ANY: Final = "*"


def pipeline_edits(local: PackageVersion, path: str) -> Edits:
    """Return the entries that the mutators of the packages around a file write."""
    edits: set[tuple[str, str, str]] = set()
    for directory in (*ancestors(path), ""):
        mutators = value_at_path(
            _read_config_data(local, path_in(directory, KPTFILE)), "pipeline.mutators"
        )
        if not isinstance(mutators, list):
            continue
        for function in mutators:
            config = {"data": value_at_path(function, "configMap")}
            if isinstance(file := value_at_path(function, "configPath"), str):
                config = _read_config_data(local, posixpath.normpath(path_in(directory, file)))
            edits.update(
                _values_set_by_function(
                    posixpath.basename(image_name(str(value_at_path(function, "image")))), config
                )
            )
    return edits


def _values_set_by_function(function: str, config: Any) -> Iterator[tuple[str, str, str]]:
    if function == "set-namespace":
        name = (
            value_at_path(config, "namespace")
            or value_at_path(config, "data.namespace")
            or value_at_path(config, "data.name")
        )
        if name:
            yield ANY, "namespace", key_text(name)
    for row in profiles.rows("pipeline_edits", "function"):
        entries = value_at_path(config, row["field"]) or value_at_path(config, "data")
        if row["image"] == function and isinstance(entries, dict):
            for key, value in entries.items():
                yield from ((parent, key_text(key), key_text(value)) for parent in row["names"])


def _read_config_data(source: PackageVersion, path: str) -> Any:
    with suppress(DocumentError):
        if (stream := source.document_stream(path)) and stream.parts:
            return stream.parts[0].document.data
    return None


def revert_pipeline_edits(
    edits: Edits, original: MaybeValue, local: Value, parent: str = ""
) -> Value:
    """Return the local value with the pipeline's entries reverted to the original."""
    if isinstance(local, list) and isinstance(original, list) and len(original) == len(local):
        return [
            revert_pipeline_edits(edits, *pair, parent)
            for pair in zip(original, local, strict=True)
        ]
    if (
        not edits
        or not isinstance(local, dict)
        or parent in profiles.names("pipeline_edits", "payload")
    ):
        return local
    before = original if isinstance(original, dict) else {}
    result = {}
    for key, value in local.items():
        name = key_text(key)
        if isinstance(value, str) and edits & {(parent, name, value), (ANY, name, value)}:
            if key in before:
                result[key] = before[key]
            continue
        rest = revert_pipeline_edits(edits, before.get(key, MISSING), value, name)
        if key in before or rest or not value:  # otherwise a function created the entire map
            result[key] = rest
    return result
