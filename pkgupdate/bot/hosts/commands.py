"""Run a host's command-line client."""

import os
import subprocess
from collections.abc import Container, Mapping, Sequence
from typing import Final

from pkgupdate.secrets.printable import sanitize_program_output
from pkgupdate.util.lines import plain_lines

TIMEOUT: Final = 300
"""Seconds after which a command is killed."""
_ERROR_LINES: Final = 5


def run_command(
    command: Sequence[str],
    stdin: str = "",
    env: Mapping[str, str] | None = None,
    *,
    without: Container[str] = (),
) -> tuple[bool, str]:
    """Return whether a command failed, and its output. env, without: variables to add or drop."""
    inherited = {name: value for name, value in os.environ.items() if name not in without}
    try:
        done = subprocess.run(
            command,
            input=stdin.encode("utf-8", "replace"),
            env={**inherited, **(env or {})},
            capture_output=True,
            check=False,
            timeout=TIMEOUT,
            start_new_session=True,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return True, str(error.strerror if isinstance(error, OSError) else "it timed out")
    if not done.returncode:
        return False, done.stdout.decode("utf-8", "replace")
    output = (done.stderr or done.stdout).decode("utf-8", "replace")
    return True, output.strip() or f"it exited with status {done.returncode}"


def last_lines(output: str) -> str:
    """Return the end of a failed command's output, without secrets."""
    return "\n".join(plain_lines(sanitize_program_output(output))[-_ERROR_LINES:])
