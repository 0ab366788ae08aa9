"""Decide which `version` a forked chart has after an update. Upstream goes from 1.4.0 to 1.4.1:

>>> [next_fork_version("1.4.0", "1.4.1", own) for own in ("1.4.0-acme.2", "6.2.0", "1.4.7")]
['1.4.1-acme.2', '6.2.0', None]

A fork that raised only the patch number has no numbering of its own, so the merge decides.
"""

import re
from typing import Final

from pkgupdate.util.regex import regex

_VERSION: Final = regex(r"v?(?P<line>\d+\.\d+)(?P<patch>\.\d+)?(?P<suffix>[-+][0-9A-Za-z.+-]+)?")
_LAST_NUMBER: Final = regex(r"\d+(?=\D*\Z)")
_LABEL: Final = r"(?<!app)(?<!app[ _-])version\W{1,4}"


def next_fork_version(old: str, new: str, own: str) -> str | None:
    """Return the fork's version after upstream went from `old` to `new`; None if it has none."""
    original, local = _VERSION.fullmatch(old), _VERSION.fullmatch(own)
    if not (original and local and _VERSION.fullmatch(new)) or own in (old, new):
        return None
    if local["line"] != original["line"]:
        return own
    if own.startswith((f"{old}-", f"{old}+")):
        # Nothing may follow upstream's build metadata.
        return new.partition("+")[0] + own.removeprefix(old)
    return None


def raised_fork_version(own: str, upstream: str) -> str | None:
    """Raise the last number that belongs to the fork; None if the version is upstream's own.

    >>> [raised_fork_version(own, "1.4.0") for own in ("6.2.9", "1.4.0-acme.2", "1.4.0-acme")]
    ['6.2.10', '1.4.0-acme.3', '1.4.0-acme.1']
    """
    version = _VERSION.fullmatch(own)
    if version is None or own == upstream:
        return None
    suffix = version["suffix"]
    if suffix and not suffix[-1].isdigit():
        return f"{own}.1"
    return _LAST_NUMBER.sub(lambda number: str(int(number[0]) + 1), own)


def repeats_version(readme: str, version: str) -> bool:
    """Return whether a README gives a chart's version, as in `--version 1.4.0`."""
    return with_repeated_version(readme, version, "") != readme


def with_repeated_version(readme: str, old: str, new: str) -> str:
    """Replace a chart's version, but not its `appVersion`. A badge of shields.io doubles dashes.

    >>> with_repeated_version("Version: 1.0 /Version-1.0-blue AppVersion: 1.0", "1.0", "2.0-a")
    'Version: 2.0-a /Version-2.0--a-blue AppVersion: 1.0'
    """

    def replacement(match: re.Match[str]) -> str:
        return match["badge"] + _in_badge(new) if match["badge"] else match["label"] + new

    in_badge = rf"(?P<badge>/version-){re.escape(_in_badge(old))}(?=-[^-])"
    in_text = rf"(?P<label>{_LABEL}){re.escape(old)}(?![\w+-]|\.\w)"
    return re.sub(f"{in_badge}|{in_text}", replacement, readme, flags=re.IGNORECASE)


def _in_badge(version: str) -> str:
    return version.replace("-", "--")
