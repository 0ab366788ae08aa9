"""Translate what only kustomize 4 and earlier read, as `FixKustomizationPreUnmarshalling` did."""

from typing import Any

from pkgupdate.references.fields import field_values


def in_current_syntax(kustomization: dict[str, Any]) -> dict[str, Any]:
    """Rename `patches` if it lists strings, which are strategic merge patches."""
    has_strings = any(isinstance(entry, str) for entry in field_values(kustomization, "patches.*"))
    if not has_strings or "patchesStrategicMerge" in kustomization:
        return kustomization
    current = dict(kustomization)
    current["patchesStrategicMerge"] = current.pop("patches")
    return current
