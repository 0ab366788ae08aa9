"""Identify one run of a command, which may change several packages."""

import os

_current = [os.urandom(8).hex()]


def begin_run() -> None:
    """Start a new run. Workers that are forked later belong to it."""
    _current[0] = os.urandom(8).hex()


def current_run() -> str:
    """Return the id of this run."""
    return _current[0]
