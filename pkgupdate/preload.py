"""Import modules while waiting for Git, to hide their load time.

Modules are listed as strings, so a test imports each of them.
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
    # Only the modules that every merge needs; more would take CPU time from Git. Dependencies come
    # first, so that we can check between imports whether Git has finished.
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
    """Queue the modules of an upcoming step, ahead of those already queued."""
    _wanted[:] = dict.fromkeys((*MODULES[step], *_wanted))


def import_until(is_over: Callable[[], bool]) -> None:
    """Import queued modules until `is_over` returns true.

    This runs in the waiting thread, since a second thread would compete for the GIL. Import errors
    surface later, when the module is used.
    """
    while _wanted and not is_over():
        with suppress(ImportError, IndexError):  # another thread may have taken the last one
            import_module(_wanted.pop(0))
