"""Importing modules while Git works, so that their loading takes no time of its own.

The one place that knows modules by their names alone; a test imports each of them.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from importlib import import_module
from typing import Final, Literal, TypeAlias

Step: TypeAlias = Literal["ask upstream", "merge"]

MODULES: Final[dict[Step, tuple[str, ...]]] = {
    "ask upstream": (
        "pkgupdate.planning.package_walk",
        "pkgupdate.document.yaml_events",
        "pkgupdate.upstream.repository",
    ),
    # What every merge needs; loading more would keep a CPU from Git. The parts of the merge stand
    # before the whole: each is a chance to see that Git is done.
    "merge": (
        "pkgupdate.package.load.resource_index",
        "pkgupdate.package.combine.files",
        "pkgupdate.document.write.apply",
        "pkgupdate.package.package_merge",
        "pkgupdate.journal.journal",
    ),
}
_wanted: list[str] = []


def preload(step: Step) -> None:
    """Say that a step is near: its modules come before those of steps named earlier."""
    _wanted[:] = dict.fromkeys((*MODULES[step], *_wanted))


def import_until(is_over: Callable[[], bool]) -> None:
    """Import what was named, module by module, until a wait is over.

    In the thread that waits: another one would compete with it for the interpreter. A module that
    cannot be imported says so where it is needed.
    """
    while _wanted and not is_over():
        with suppress(ImportError, IndexError):  # another thread may have taken the last one
            import_module(_wanted.pop(0))
