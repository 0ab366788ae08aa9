"""The table of settings: names, types, defaults and the files that may set them."""

import re
from contextlib import suppress
from dataclasses import asdict
from typing import Any, Final, Literal, NamedTuple

from pkgupdate.errors import Location, PolicyError, UpstreamError, UsageError
from pkgupdate.util.durations import duration_seconds, release_age_seconds
from pkgupdate.util.limits import Limits
from pkgupdate.util.subjects import parse_prefix

Where = Literal["policy", "user"]
Kind = Literal[
    "choice", "bool", "seconds", "path", "number", "size", "list", "range", "age", "prefix"
]


class Setting(NamedTuple):
    """One setting.

    name: the Python name; the flag is ``--name`` and the variable ``PKGUPDATE_NAME``.
    kind: the value's type. choices: the allowed values of a `choice`.
    has_flag: whether there is a command-line flag.
    where: `policy` allows policy files and the user's file. `user` allows only the user's file, for
        settings that a third-party package must not control.
    strictest: the only value that a policy from upstream may give it; None if there is none.
    """

    name: str
    kind: Kind
    default: Any
    choices: tuple[str, ...] = ()
    where: Where = "policy"
    has_flag: bool = True
    strictest: Any = None

    @property
    def key(self) -> str:
        """The name in YAML files: ``onConflict``."""
        first, *rest = self.name.split("_")
        return first + "".join(part.capitalize() for part in rest)

    @property
    def env_variable(self) -> str:
        """The environment variable."""
        return "PKGUPDATE_" + self.name.upper()


_LIMIT_KINDS: Final[dict[str, Kind]] = {
    "stall_timeout": "seconds",
    "max_file_size": "size",
    "max_yaml_size": "size",
    "max_entries": "number",
    "max_values": "number",
    "max_lines": "number",
}
_RANGES: Final = ("latest", "major", "minor", "patch", "kptfile")
_UNITS: Final = {"": 0, "k": 10, "m": 20, "g": 30}

SETTINGS: Final = (
    Setting(
        "on_conflict",
        "choice",
        "rules",
        ("rules", "upstream", "local", "fail", "ask"),
        strictest="fail",
    ),
    Setting("pipeline_fallback", "choice", "replace", ("replace", "align")),
    Setting("matching", "choice", "heuristic", ("heuristic", "exact"), strictest="exact"),
    Setting("kpt_compat", "bool", False),
    Setting("keep_secrets", "bool", None),
    Setting("prefer_newer", "bool", False),
    Setting("conflict_markers", "bool", False),
    Setting("fail_on_warning", "bool", False, strictest=True),
    Setting("fail_on_review", "bool", False, strictest=True),
    Setting(
        "verdict", "choice", "standard", ("standard", "strict"), has_flag=False, strictest="strict"
    ),
    Setting("build", "bool", True, strictest=True),
    Setting("build_all", "bool", False, strictest=True),
    Setting("merge_comments", "bool", True),
    Setting("recurse", "bool", True),
    Setting(
        "strategy",
        "choice",
        None,
        ("resource-merge", "fast-forward", "force-delete-replace", "copy-merge"),
    ),
    Setting("walk", "choice", "false", ("false", "true", "tags", "all")),
    Setting("save_strategy", "bool", None),
    Setting("range", "range", None),
    Setting("minimum_release_age", "age", 0),
    Setting("prereleases", "bool", False),
    Setting("require_signed", "bool", False, strictest=True),
    Setting("subject_prefix", "prefix", None, has_flag=False),
    Setting("allow_outside_links", "bool", False, where="user"),
    Setting("render", "choice", "false", ("false", "true", "best-effort"), where="user"),
    Setting("allow_exec", "bool", False, where="user"),
    Setting("function_mirrors", "list", (), where="user", has_flag=False),
    Setting("replay_images", "list", (), where="user", has_flag=False),
    Setting("allow_dirty", "bool", False, where="user"),
    Setting("offline", "bool", False, where="user"),
    Setting("look_up_releases", "bool", None, where="user", has_flag=False),
    Setting("timeout", "seconds", None, where="user"),
    Setting("cache_dir", "path", None, where="user"),
    *(
        Setting(name, _LIMIT_KINDS[name], value, where="user", has_flag=False)
        for name, value in asdict(Limits()).items()
    ),
)
BY_KEY: Final = {setting.key: setting for setting in SETTINGS}
BY_NAME: Final = {setting.name: setting for setting in SETTINGS}

_TRUE = ("1", "true", "yes", "on")
_FALSE = ("0", "false", "no", "off")


def validate_setting(setting: Setting, value: object, where: Location) -> Any:
    """Validate plain data or text, and convert it to the setting's type.

    Raises PolicyError `bad-setting` with the allowed values and a suggestion.
    """
    try:
        return parse_setting(setting, value)
    except ValueError as expected:
        text = _as_text(value)
        words = _RANGES if setting.kind == "range" else setting.choices
        raise PolicyError(
            "bad-setting",
            f"{setting.key} cannot be {text!r}",
            where=where,
            why=f"it must be {expected}",
            hint=did_you_mean(text.lower(), words),
        ) from None


def validate_flag(name: str, text: str) -> Any:
    """Convert the value of a setting's flag. Raises UsageError `usage`."""
    try:
        return parse_setting(BY_NAME[name], text)
    except ValueError as expected:
        flag = "--" + name.replace("_", "-")
        raise UsageError("usage", f"{flag} is not valid", hint=f"use {expected}") from None


def parse_setting(setting: Setting, value: object) -> Any:
    """Convert a value to the setting's type. Words and units may be in any case.

    Raises ValueError, whose message says what was expected.
    """
    text = _as_text(value)
    word = text.strip().lower()
    if setting.kind == "age":
        return release_age_seconds(text)
    if setting.kind == "bool" and (is_on := parse_boolean(word)) is not None:
        return is_on
    if word in setting.choices:
        return word
    if setting.kind == "range" and word in (*_RANGES, "*"):
        return "latest" if word in ("major", "*") else word
    if setting.kind == "range" and _is_constraint(text):
        return text
    if setting.kind == "path" and isinstance(value, str) and text:
        return text
    is_prefix = setting.kind == "prefix" and isinstance(value, str)
    if is_prefix and (prefix := parse_prefix(text)) is not None:
        return prefix
    if setting.kind == "list" and (items := _parse_string_list(value)) is not None:
        return items
    if setting.kind == "seconds" and (seconds := _parse_seconds(text)) > 0:
        return seconds
    if setting.kind == "number" and re.fullmatch(r"[1-9]\d{0,14}", word):
        return int(word)
    if setting.kind == "size" and (size := re.fullmatch(r"([1-9]\d{0,14})([kmg]?)", word)):
        return int(size[1]) << _UNITS[size[2]]
    raise ValueError(_describe_expected_type(setting))


def parse_boolean(text: str) -> bool | None:
    """Read `true`, `No`, `ON` and the like; return None for any other text."""
    word = text.lower()
    return word in _TRUE if word in _TRUE + _FALSE else None


def _as_text(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def _parse_seconds(text: str) -> float:
    """Read a number of seconds or a duration; return 0 for any other text."""
    for parse in (float, duration_seconds):
        with suppress(ValueError):
            return float(parse(text))
    return 0


def _is_constraint(text: str) -> bool:
    from pkgupdate.upstream.versions import is_constraint, parse_constraint

    try:
        return is_constraint(text) and bool(parse_constraint(text))
    except UpstreamError:
        return False


def _parse_string_list(value: object) -> tuple[str, ...] | None:
    """Read a list of strings, or one comma-separated string."""
    items = value.split(",") if isinstance(value, str) else value
    if isinstance(items, list) and all(isinstance(item, str) for item in items):
        return tuple(filter(None, map(str.strip, items)))
    return None


def did_you_mean(word: str, words: tuple[str, ...]) -> str:
    """Return ``did you mean 'x'?``, or an empty string if no word is similar."""
    from difflib import get_close_matches

    found = get_close_matches(word, words, n=1)
    return f"did you mean {found[0]!r}?" if found else ""


def _describe_expected_type(setting: Setting) -> str:
    return {
        "bool": "true or false",
        "choice": "one of " + ", ".join(setting.choices),
        "range": ", ".join(_RANGES) + " or a version constraint such as ^1.2",
        "seconds": "a number of seconds, or a duration such as 2m",
        "path": "a path",
        "prefix": "a quoted text such as 'chore: ', of at most 40 letters, digits and ()[]!:/,.-",
        "list": "a list of strings",
        "number": "a whole number",
        "size": "a number of bytes, with an optional unit: 500k, 100m, 2g",
    }[setting.kind]
