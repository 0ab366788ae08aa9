"""Show long output in a pager."""

import os
import shlex
import shutil
import signal
import subprocess
from typing import Final

VARIABLES: Final = ("PKGUPDATE_PAGER", "PAGER")
"""Variables that select the pager. An empty value or `cat` disables it."""

_DEFAULT: Final = "less"
_LESS: Final = "FRX"
"""Default flags for `less`: quit on short text, show colours, keep the screen."""
_NOT_FOUND: Final = 127


def show_in_pager(text: str) -> bool:
    """Page text that is taller than the terminal; return whether it was shown."""
    if text.count("\n") < shutil.get_terminal_size().lines:
        return False
    command = _pager_command()
    if not command or shutil.which(command[0]) is None:
        return False
    environment = {"LESS": _LESS, "LV": "-c", **os.environ}
    with subprocess.Popen(command, stdin=subprocess.PIPE, env=environment) as pager:
        before = signal.signal(signal.SIGINT, signal.SIG_IGN)  # the pager handles Ctrl-C
        try:
            pager.communicate(text.encode("utf-8", "backslashreplace"))
        finally:
            signal.signal(signal.SIGINT, before)
    return pager.returncode != _NOT_FOUND


def _pager_command() -> list[str]:
    named = [os.environ[name] for name in VARIABLES if name in os.environ]
    try:
        command = shlex.split(named[0] if named else _DEFAULT)
    except ValueError:  # unclosed quote
        return []
    return [] if command[:1] == ["cat"] else command
