"""Free the reference cycles of large work. The command turns the automatic collector off."""

import gc
from typing import Final

_MIN_CHARACTERS: Final = 1_500_000
"""Parsing this much takes over ten times as long as a collection, and leaves about 40 MiB."""
_WORKER_THRESHOLD: Final = 50_000
"""New objects between two collections. Python's own 700 keeps scanning live syntax trees."""


def collect_after(characters: int) -> None:
    """Collect garbage if the finished work read enough text to have left much of it."""
    if characters >= _MIN_CHARACTERS and not gc.isenabled():
        gc.collect()


def collect_in_worker() -> None:
    """Turn the collector on again, for a process that updates many packages."""
    gc.set_threshold(_WORKER_THRESHOLD, 5, 5)
    gc.enable()
