"""kpt's record of its last render, in the `status` of a Kptfile's data."""

from typing import Any

from pkgupdate.profiles.kpt_writes import RENDER_STATUS, RENDERED


def is_render_condition(condition: object) -> bool:
    """Return whether a status condition is about one copy's render, and not about the package."""
    return isinstance(condition, dict) and condition.get("type") == RENDERED.text


def has_render_condition(kptfile: object) -> bool:
    """Return whether kpt has rendered this copy of the package."""
    status = kptfile.get("status") if isinstance(kptfile, dict) else None
    conditions = status.get("conditions") if isinstance(status, dict) else None
    return isinstance(conditions, list) and any(map(is_render_condition, conditions))


def without_render_record(status: dict[str, Any]) -> dict[str, Any]:
    """Return what else a `status` has."""
    conditions = [c for c in status.get("conditions") or () if not is_render_condition(c)]
    rest = status | {"conditions": conditions, RENDER_STATUS.text: None}
    return {key: value for key, value in rest.items() if value}
