"""Run `helm` and `oras`."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Callable, Iterable, Mapping

from pkgupdate.errors import UpstreamError
from pkgupdate.secrets.masks import Masks
from pkgupdate.secrets.printable import sanitize_program_output
from pkgupdate.util.limits import LOCAL_SECONDS, check_size_limit


def run_program(
    *words: str,
    timeout: float | None,
    inputs: Iterable[bytes] = (),
    find_masks: Callable[[], Masks] = Masks,
    environment: Mapping[str, str] | None = None,
) -> bytes:
    """Return a program's output. Raises UpstreamError `program-missing` or `source-failed`.

    inputs: the files that it reads, whose secrets its errors must not show.
    find_masks: returns the private values among them. It is called only after a failure.
    environment: variables to set for it.
    """
    command = " ".join(words[:2])
    try:
        done = subprocess.run(
            words,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=timeout or LOCAL_SECONDS,
            env={**os.environ, **environment} if environment else None,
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
        from pkgupdate.secrets.words import secret_words

        output = done.stderr.decode(errors="replace").strip()
        why = sanitize_program_output(output, secret_words(inputs), private=find_masks())
        hint = "check the address, the version and your login"
        raise UpstreamError("source-failed", f"`{command}` failed", why=why, hint=hint)
    check_size_limit(len(done.stdout), command)
    return done.stdout
