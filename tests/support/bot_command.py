"""Run `pkgupdate bot` in this process."""

from pkgupdate.cli import run_command
from pkgupdate.cli.exit_codes import Interrupted


def run_bot(words):
    """Return the exit code. An interruption and a usage error reach the caller."""
    try:
        return run_command(["bot", *words])
    except Interrupted as interruption:
        raise KeyboardInterrupt from interruption
