"""Hold back releases until they have a minimum age."""

import time
from collections.abc import Sequence
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.planning.versions.version_range import minor_version
from pkgupdate.secrets.printable import printable

if TYPE_CHECKING:
    from pkgupdate.upstream.refs import ResolvedRef
    from pkgupdate.upstream.repository import Upstream

_LONGEST_WAIT: Final = 3
"""In minimum ages. A project that releases daily replaces every release during its wait."""


class AgedTarget(NamedTuple):
    """The version to update to; None if all wait. waiting: why it is not the highest."""

    target: ResolvedRef | None
    waiting: str = ""


class Restart(NamedTuple):
    """When a wait began again, and why."""

    time: float
    cause: str


class ReleaseDates:
    """The dates from which the minimum age counts: those of upstream."""

    def __init__(self, upstream: Upstream) -> None:
        self._upstream = upstream

    def has_date(self, version: ResolvedRef) -> bool:
        """Return whether a version's age is known. That of a commit always is."""
        from pkgupdate.sources.versions import VersionList

        return not isinstance(self._upstream, VersionList) or bool(self.time_of(version))

    def time_of(self, version: ResolvedRef) -> float:
        """Return the Unix time of a version."""
        return self._upstream.release_time(version)

    def restart_of(self, version: ResolvedRef) -> Restart | None:
        """Return what began a version's wait again. A release of upstream never changes."""
        return None

    def describe_wait(self, version: ResolvedRef, ready: float) -> str:
        """Say that a version is old enough at the time `ready`."""
        return f"{version.ref} reaches the minimum release age on {format_time(ready)}"


def format_time(seconds: float) -> str:
    """``2024-03-01 12:00 UTC``."""
    return time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(seconds))


def first_old_enough(
    dates: ReleaseDates, candidates: Sequence[ResolvedRef], seconds: int
) -> AgedTarget:
    """Return the highest version that is old enough, and was not replaced while it waited.

    A patch within hours often means that its predecessor is broken. candidates: the highest first.
    """
    if not seconds:
        return AgedTarget(candidates[0])
    now, waiting = time.time(), ""
    replaced: ResolvedRef | None = None
    successors: dict[tuple[int, ...], float] = {}
    for version in candidates:
        if not dates.has_date(version):
            continue
        released, line = dates.time_of(version), minor_version(version.ref)
        ready = released + seconds
        was_replaced = bool(line) and successors.get(line, ready) < ready
        successors[line] = released
        if ready > now:
            waiting = waiting or dates.describe_wait(version, ready)
        elif (restart := dates.restart_of(version)) and restart.time + seconds > now:
            until = dates.describe_wait(version, restart.time + seconds)
            waiting = waiting or f"{until}, because {restart.cause}"
        elif not was_replaced:
            return AgedTarget(version, _with_skipped(waiting, replaced))
        elif released + _LONGEST_WAIT * seconds <= now:
            return AgedTarget(replaced or version, printable(waiting))
        else:
            replaced = replaced or version
    return AgedTarget(None, _with_skipped(waiting, replaced))


def _with_skipped(waiting: str, replaced: ResolvedRef | None) -> str:
    if replaced:
        waiting += f"; {replaced.ref} is skipped, because a patch replaced it while it waited"
    return printable(waiting)
