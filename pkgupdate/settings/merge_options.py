"""The options that shape the files of an update, in the form that a journal and a plan store.

`choose` repeats an update with them:

    >>> as_flags((("render", "true"), ("scope", "web.yaml"), ("scope", "db.yaml")))
    {'render': 'true', 'scope': ['web.yaml', 'db.yaml']}

`onConflict` is none of them, because the files show who won. Nor is a permission such as
`allowExec`, which must be given to each command.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any, Final, TypeAlias

from pkgupdate.errors import Location
from pkgupdate.settings.config import Config, load_config
from pkgupdate.settings.table import BY_NAME, validate_setting

MergeOptions: TypeAlias = tuple[tuple[str, str], ...]
"""Pairs of a name and a value. A repeatable option has one pair for each value."""

ORIGINAL: Final = "original"
ACCEPT_UPSTREAM: Final = "accept_upstream"
RESTRUCTURING: Final = ("render", "matching", "pipeline_fallback", "kpt_compat")
"""The settings that change what collides, so that no answer to a collision has their effect."""
_SETTINGS: Final = (
    *RESTRUCTURING,
    "keep_secrets",
    "prefer_newer",
    "conflict_markers",
    "merge_comments",
    "recurse",
    "strategy",
    "save_strategy",
)
_REPEATABLE: Final = ("protect", "scope")


def options_of(config: Config) -> MergeOptions:
    """Return the options of a run, whether a flag, a variable or a file gave them."""
    settings = [(name, str(config[name]).lower()) for name in _SETTINGS if config[name] is not None]
    return (*settings, *config.filters)


def as_flags(options: MergeOptions) -> dict[str, Any]:
    """Return stored options by setting name, and no other setting. Raises `bad-setting`."""
    flags: dict[str, Any] = {}
    for name, value in options:
        if name in _SETTINGS:
            flags[name] = validate_setting(BY_NAME[name], value, Location("the journal"))
        elif name in _REPEATABLE:
            flags.setdefault(name, []).append(value)
        elif name == "where":
            flags[name] = value
        elif name == "keep_local":
            flags[name] = True
    return flags


def with_flags(options: MergeOptions | None, given: Mapping[str, Any]) -> dict[str, Any]:
    """Let flags override stored options. Protections accumulate."""
    stored = as_flags(options or ())
    protected = [*stored.get("protect", ()), *(given.get("protect") or ())]
    return stored | dict(given) | {"protect": protected}


def load_with_options(package: Path, options: MergeOptions) -> Config:
    """Load a package's settings as if the options were flags."""
    flags = as_flags(options)
    filters = {name: flags[name] for name in flags.keys() - _SETTINGS}
    return load_config(package, flags, **filters)


def is_rendered(options: MergeOptions | None) -> bool:
    """Return whether an update is known to have run the pipeline."""
    return dict(options or ()).get("render", "false") != "false"
