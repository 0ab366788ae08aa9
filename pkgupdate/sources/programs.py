"""Run `helm` and `oras`."""

from __future__ import annotations

import subprocess

from pkgupdate.errors import UpstreamError
from pkgupdate.limits import LOCAL_SECONDS, check_size_limit
from pkgupdate.printable import sanitize_lines


def run_program(*words: str, timeout: float | None) -> bytes:
    """Return a program's output. Raises UpstreamError `program-missing` or `source-failed`."""
    command = " ".join(words[:2])
    try:
        done = subprocess.run(
            words, stdin=subprocess.DEVNULL, capture_output=True, timeout=timeout or LOCAL_SECONDS
        )
    except OSError as error:
        raise UpstreamError(
            "program-missing",
            f"this source needs the program `{words[0]}`",
            why=error,
            hint=f"install {words[0]} and add it to PATH",
        ) from error
    except subprocess.TimeoutExpired as error:
        raise UpstreamError(
            "source-failed",
            f"`{command}` timed out after {error.timeout:g} seconds",
            hint="check the connection, or raise --timeout",
        ) from None
    if done.returncode:
        why = sanitize_lines(done.stderr.decode(errors="replace").strip())
        hint = "check the address, the version and your login"
        raise UpstreamError("source-failed", f"`{command}` failed", why=why, hint=hint)
    check_size_limit(len(done.stdout), command)
    return done.stdout
