"""Read the function config: a `PackageUpdate`, a `PackageMerge` or a ConfigMap."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any, Final

from pkgupdate.document.values import Value, to_plain
from pkgupdate.errors import Location, PkgUpdateError, UsageError
from pkgupdate.field_paths import parse_pattern
from pkgupdate.krm.annotations import SET
from pkgupdate.merge.policy import Target
from pkgupdate.settings.collision_handling import collision_handling
from pkgupdate.settings.policy_file import API_VERSION, parse_target
from pkgupdate.settings.table import BY_KEY, did_you_mean, validate_setting
from pkgupdate.util.regex import regex

UPDATE: Final = "PackageUpdate"
MERGE: Final = "PackageMerge"
CONFIG_MAP: Final = "ConfigMap"
NAME: Final = "functionConfig"
"""The config's name in error locations."""
DEFAULT_SETS: Final = {"original": "original", "upstream": "upstream"}

_HEADER = ("apiVersion", "kind", "metadata")
_SEPARATOR = regex(r"[\n,](?![^\[]*\])")


class Mode(StrEnum):
    """Whether the function applies, reports or only checks an update."""

    UPDATE = "update"
    PLAN = "plan"
    CHECK = "check"


@dataclass(frozen=True, slots=True)
class Key:
    """A key of the configuration. help: one sentence for the reference."""

    name: str
    kinds: tuple[str, ...]
    help: str


KEYS: Final = (
    Key("ref", (UPDATE,), "The target version. Default: the ref in the Kptfile."),
    Key("strategy", (UPDATE,), "The update strategy. Default: the one in the Kptfile."),
    Key("original", (MERGE,), "The set with the last fetched version. Default: `original`."),
    Key("upstream", (MERGE,), "The set with the new version. Default: `upstream`."),
    Key(
        "onConflict", (UPDATE, MERGE), "How to settle collisions: rules, upstream, local, or fail."
    ),
    Key("failOnReview", (UPDATE,), "With `true`, the verdict `review` is an error."),
    Key("protect", (UPDATE, MERGE), "Fields that always keep the local value, as `RESOURCE:PATH`."),
    Key("scope", (UPDATE, MERGE), "The only resources or fields that take upstream's changes."),
    Key(
        "mode",
        (UPDATE, MERGE),
        "`update` changes the items; `plan` only reports; `check` fails if an update is due or the "
        "package is half merged.",
    ),
)


@dataclass(frozen=True, slots=True)
class FunctionConfig:
    """A parsed function config.

    kind: `PackageUpdate` or `PackageMerge`. settings: those of `pkgupdate.settings` by name.
    sets: the names of the sets `original` and `upstream`.
    """

    kind: str = UPDATE
    mode: Mode = Mode.UPDATE
    ref: str | None = None
    settings: Mapping[str, Any] = field(default_factory=dict)
    protected: tuple[Target, ...] = ()
    scope: tuple[Target, ...] = ()
    sets: Mapping[str, str] = field(default_factory=lambda: DEFAULT_SETS)


def read_config(config: Value | None) -> FunctionConfig:
    """Parse `functionConfig`. None or an empty map gives the defaults.

    Raises UsageError `config-kind`, `config-key`, `config-value` or `path-syntax`, and PolicyError
    `bad-setting`.
    """
    data = to_plain(config) if config is not None else {}
    if not data:
        return FunctionConfig()
    kind, fields = _kind_and_fields(data)
    known = tuple(key.name for key in KEYS if kind in key.kinds)
    for name in fields:
        if name not in known:
            hint = did_you_mean(str(name), known) or "known: " + ", ".join(known)
            raise _config_error("config-key", f"{kind} has no key {name!r}", name, hint)
    given = {name: value for name, value in fields.items() if value is not None}
    settings = {
        BY_KEY[name].name: validate_setting(BY_KEY[name], given[name], Location(NAME, path=name))
        for name in ("strategy", "onConflict", "failOnReview")
        if name in given
    }
    if collision_handling(settings.get("on_conflict", "rules"), can_prompt=True).prompts:
        raise _config_error(
            "config-value", "a function cannot prompt", "onConflict", "write fail instead"
        )
    return FunctionConfig(
        kind,
        _parse_mode(given.get("mode", "update")),
        _string_field(given, "ref", None),
        settings,
        _parse_targets(given, "protect"),
        _parse_targets(given, "scope"),
        {side: _string_field(given, side, name) or name for side, name in DEFAULT_SETS.items()},
    )


def _kind_and_fields(data: Any) -> tuple[str, dict[str, Any]]:
    """Return the config's effective kind and its keys."""
    kind, api_version = data.get("kind"), data.get("apiVersion")
    if kind == CONFIG_MAP:
        fields = data.get("data") or {}
    elif kind in (UPDATE, MERGE):
        if api_version != API_VERSION:
            hint = f"write apiVersion: {API_VERSION}"
            raise _config_error(
                "config-kind", f"unknown apiVersion {api_version!r} for {kind}", "apiVersion", hint
            )
        fields = data.get("spec") or {}
        for name in data:
            if name not in (*_HEADER, "spec"):
                hint = did_you_mean(name, (*_HEADER, "spec")) or "the keys belong below `spec`"
                raise _config_error("config-key", f"{kind} has no field {name!r}", name, hint)
    else:
        kinds = (UPDATE, MERGE, CONFIG_MAP)
        hint = did_you_mean(str(kind), kinds) or "known: " + ", ".join(kinds)
        raise _config_error("config-kind", f"unknown function config kind {kind!r}", "kind", hint)
    if not isinstance(fields, dict):
        raise _config_error(
            "config-value",
            "expected a map",
            "data" if kind == CONFIG_MAP else "spec",
        )
    return (UPDATE if kind == CONFIG_MAP else kind), fields


def _parse_mode(value: object) -> Mode:
    if isinstance(value, str) and value in tuple(Mode):
        return Mode(value)
    hint = did_you_mean(str(value), tuple(mode.value for mode in Mode)) or "known: " + ", ".join(
        Mode
    )
    raise _config_error("config-value", f"unknown mode {value!r}", "mode", hint)


def _string_field(given: Mapping[str, Any], name: str, default: str | None) -> str | None:
    value = given.get(name, default)
    if value is None or (isinstance(value, str) and value):
        return value
    raise _config_error("config-value", f"{name} must be a string", name, "put it in quotes")


def _parse_targets(given: Mapping[str, Any], name: str) -> tuple[Target, ...]:
    """Parse targets from a list, as in a policy file, or from a delimited string."""
    value = given.get(name, [])
    found: Iterable[object] = _SEPARATOR.split(value) if isinstance(value, str) else value
    if not isinstance(found, list):
        raise _config_error("config-value", f"{name} must be a list", name)
    return tuple(_parse_target_entry(item, name) for item in found if item != "")


def _parse_target_entry(item: object, name: str) -> Target:
    try:
        if isinstance(item, str):
            return parse_target(item.strip())
        if isinstance(item, dict) and set(item) <= {"resource", "path"} and item.get("resource"):
            return Target(str(item["resource"]), parse_pattern(str(item.get("path") or "")))
    except PkgUpdateError as e:
        e.where = Location(NAME, path=name)
        raise
    raise _config_error(
        "config-value",
        f"an entry of {name} must have a resource and may have a path",
        name,
        "write RESOURCE:PATH, or the fields resource and path",
    )


def _config_error(code: str, what: str, path: str, hint: str = "") -> UsageError:
    return UsageError(code, what, where=Location(NAME, path=path), hint=hint)


_TEXT = """\
A KRM function: a ResourceList on stdin, one on stdout, exit 0 or 1.

    kpt fn eval PKG --exec "pkgupdate fn" --fn-config update.yaml
    kpt fn eval PKG --exec "pkgupdate fn" -- ref=v2 mode=plan
    kpt fn source PKG | pkgupdate fn | kpt fn sink NEW

A function sees only the items, so it cannot see the policy of a parent folder.
Repeat those protections in `protect`, or run `pkgupdate update`.

The function config is of kind {update} or a ConfigMap with the same keys:

    apiVersion: {api}
    kind: {update}
    metadata:
      name: update
    spec:
      ref: v2

{update_keys}

{merge} needs no network. The list also holds two sets of items that are
marked by the annotation {set} and omitted from the output:

    apiVersion: {api}
    kind: {merge}
    metadata:
      name: merge
    spec:
      original: fetched
      upstream: new

{merge_keys}
"""
_WIDTH = 14


def reference_text() -> str:
    """Return the text that `pkgupdate fn doc` prints."""
    return _TEXT.format(
        api=API_VERSION,
        update=UPDATE,
        merge=MERGE,
        set=SET,
        update_keys=_format_key_help(UPDATE),
        merge_keys=_format_key_help(MERGE),
    )


def _format_key_help(kind: str) -> str:
    from textwrap import fill

    start = " " * 4
    return "\n".join(
        fill(
            start + key.name.ljust(_WIDTH) + key.help.replace("`", ""),
            80,
            subsequent_indent=start + " " * _WIDTH,
        )
        for key in KEYS
        if kind in key.kinds
    )
