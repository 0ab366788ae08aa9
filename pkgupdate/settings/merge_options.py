"""Read the options that shaped the files of an update, which a journal or a plan has stored.

`choose` repeats an update with them:

    >>> as_flags((("render", "true"), ("scope", "web.yaml"), ("scope", "db.yaml")))
    {'render': 'true', 'scope': ['web.yaml', 'db.yaml']}
"""

from collections.abc import Mapping
from pathlib import Path
from typing import Any, Final

from pkgupdate.errors import Location
from pkgupdate.settings.config import RECORDED_SETTINGS, Config, MergeOptions, load_config
from pkgupdate.settings.table import BY_NAME, validate_setting

_REPEATABLE: Final = ("protect", "scope")


def as_flags(options: MergeOptions) -> dict[str, Any]:
    """Return stored options by setting name, and no other setting. Raises `bad-setting`."""
    flags: dict[str, Any] = {}
    for name, value in options:
        if name in RECORDED_SETTINGS:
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
    filters = {name: flags[name] for name in flags.keys() - RECORDED_SETTINGS}
    return load_config(package, flags, **filters)


def is_rendered(options: MergeOptions | None) -> bool:
    """Return whether an update is known to have run the pipeline."""
    return dict(options or ()).get("render", "false") != "false"
