"""Find what a chart renders only for `helm upgrade`. A package always has the install's render."""

from collections.abc import Iterator
from typing import NamedTuple

from pkgupdate.sources.helm_effects import TrialRenders
from pkgupdate.sources.previous_values import list_resources
from pkgupdate.sources.source import Files


class UpgradeDifferences(NamedTuple):
    """added: the resources that only an upgrade has. changed: those that it alters or drops."""

    added: tuple[str, ...] = ()
    changed: tuple[str, ...] = ()


def upgrade_differences(install: Files, second: Files, upgrade: Files) -> UpgradeDifferences:
    """Compare an upgrade's render with two of an install, which reveal the random lines."""
    installed, again, upgraded = (dict(_texts(files)) for files in (install, second, upgrade))
    added = [name for name in upgraded if name not in installed]
    changed = []
    for name in sorted(installed.keys() & again.keys()):
        if not _is_same_render(installed[name], again[name], upgraded.get(name, b"")):
            changed.append(name)
    return UpgradeDifferences(tuple(added), tuple(changed))


def _is_same_render(first: bytes, second: bytes, trial: bytes) -> bool:
    return TrialRenders(lambda values, apis: trial, first, second).is_render_unchanged({})


def _texts(files: Files) -> Iterator[tuple[str, bytes]]:
    for _, identity, part in list_resources(files):
        yield str(identity), part.text.removeprefix("---\n").encode(errors="replace")
