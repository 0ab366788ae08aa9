"""Find what makes a policy more lenient. Only the team may do that, and never upstream."""

from typing import Any, Final

from pkgupdate.document.document import Document
from pkgupdate.document.values import to_plain
from pkgupdate.settings.field_reader import settings_text
from pkgupdate.settings.table import BY_KEY, parse_setting
from pkgupdate.verdict.notes import WAIVER_NAMES

HARMLESS_KEYS: Final = ("apiVersion", "kind", "metadata", "schema", "protect")
_MORE_CHECKS: Final = ("references", "unions", "immutable")


def lenient_keys(content: bytes, name: str) -> list[str]:
    """Return the top-level keys that have a `lenient_settings` entry."""
    return list(dict.fromkeys(key for key, _ in lenient_settings(content, name)))


def lenient_settings(content: bytes, name: str) -> list[tuple[str, Any]]:
    """Return the settings and list entries that are not known to make an update stricter.

    Raises DocumentError and PolicyError for a file that cannot be read.
    """
    data = to_plain(Document(settings_text(content, name), name=name).data)
    if not isinstance(data, dict):
        return []
    settings = []
    for key, value in data.items():
        # An empty `follows` overrides that of a parent folder.
        entries = value if isinstance(value, list) and key != "follows" else [value]
        settings += [(str(key), entry) for entry in entries if not _is_stricter(key, entry)]
    return settings


def is_waiver(key: str, value: Any) -> bool:
    """Return whether one of the `lenient_settings` can only spare reviews.

    Others, such as `range` or `customize`, say what the package is, so removing them is not safe.
    """
    if key in ("warnings", "rules"):
        return isinstance(value, dict) and value.get("then") not in ("fail", "ask")
    return key in BY_KEY and BY_KEY[key].strictest is not None


def _is_stricter(key: str, value: Any) -> bool:
    if key in (*HARMLESS_KEYS, *_MORE_CHECKS):
        return True
    if key == "warnings" and isinstance(value, dict):
        # For a warning, `warn` would override a parent's `fail`. A reason cannot fail.
        return value.get("then") == ("warn" if value.get("check") in WAIVER_NAMES else "fail")
    setting = BY_KEY.get(key)
    if setting is None or setting.strictest is None:
        return False
    try:
        return bool(parse_setting(setting, value) == setting.strictest)
    except ValueError:
        return False
