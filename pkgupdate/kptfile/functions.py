"""Read the entries of a Kptfile's pipeline."""

from __future__ import annotations

from collections.abc import Container, Mapping
from typing import Final

from pkgupdate.document.values import MaybeValue, Value, key_text
from pkgupdate.field_paths import Path
from pkgupdate.kptfile import KPTFILE

SECTIONS: Final = ("mutators", "validators")
FUNCTION_LISTS: Final[tuple[Path, ...]] = tuple(("pipeline", section) for section in SECTIONS)
CONFIG_FIELDS: Final = ("config", "configMap", "configPath", "configRef")
"""The mutually exclusive sources of a function config. `config` predates kpt.dev/v1."""


def pipeline_functions(kptfile: MaybeValue | None, section: str) -> list[Value]:
    """Return the mutators or validators of a Kptfile."""
    pipeline = kptfile.get("pipeline") if isinstance(kptfile, dict) else None
    functions = pipeline.get(section) if isinstance(pipeline, dict) else None
    return functions if isinstance(functions, list) else []


def matches_config_ref(resource: MaybeValue, reference: Mapping[str, str]) -> bool:
    """Return whether a resource matches every field of a `configRef`."""
    if not isinstance(resource, dict) or not isinstance(metadata := resource.get("metadata"), dict):
        return False
    return all(
        key_text((metadata if key in ("name", "namespace") else resource).get(key, "")) == wanted
        for key, wanted in reference.items()
        if wanted
    )


def owning_package_directory(path: str, paths: Container[str]) -> str:
    """Return the directory of the innermost package that contains a file."""
    while path := path.rpartition("/")[0]:
        if f"{path}/{KPTFILE}" in paths:
            break
    return path


def is_package_variant_function(function: Value) -> bool:
    """Return whether Porch prepended a function for a PackageVariant."""
    return isinstance(function, dict) and str(function.get("name")).startswith("PackageVariant.")
