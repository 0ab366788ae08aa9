"""Convert failures to messages and exit codes.

0 success; 1 findings (`--exit-code`); 2 usage error; 3 expected failure; 4 internal error; 130
interrupted; 141 broken pipe.
"""

import errno
import io
import os
import sys
from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING

from pkgupdate.errors import Location, PkgUpdateError, UsageError

if TYPE_CHECKING:
    from pathlib import Path

FAULT = 4
INTERRUPTED = 130
_PIPE_CLOSED = 141
_ENVIRONMENT_ERRORS = {
    errno.EACCES,
    errno.EPERM,
    errno.EROFS,
    errno.ENOSPC,
    errno.EDQUOT,
    errno.EIO,
    errno.ELOOP,
    errno.ENAMETOOLONG,
}
"""OS errors caused by the environment. Any other one is treated as a bug."""


_CWD_DELETED = PkgUpdateError(
    "folder-gone",
    "the working directory was deleted",
    hint="change to an existing directory",
)


class Interrupted(BaseException):
    """Carries a KeyboardInterrupt past Typer, which would exit silently."""


def run_reporting_errors(run: Callable[[], int]) -> int:
    """Run a command; every failure ends here, with a message on stderr."""
    _open_closed_streams()
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="backslashreplace")
    try:
        code = run()
        sys.stdout.flush()
        return code
    except PkgUpdateError as e:
        return _report_error(e)
    except (KeyboardInterrupt, Interrupted) as e:
        return _report_interruption(e)
    except BrokenPipeError:
        return _handle_closed_pipe()
    except SystemExit as e:
        if isinstance(e.__context__, BrokenPipeError):  # Typer ends the program by itself then
            return _handle_closed_pipe()
        raise
    except Exception as e:
        return _report_other_exception(e)


def _report_other_exception(e: Exception) -> int:
    """Report a problem of the environment or the command line, or else a bug."""
    if isinstance(e, OSError) and e.errno in _ENVIRONMENT_ERRORS:
        return _report_error(_convert_os_error(e))
    if isinstance(e, FileNotFoundError) and _cwd_is_deleted():
        return _report_error(_CWD_DELETED)
    if isinstance(e, RuntimeError) and _has_no_home():
        from pkgupdate.util.user_folders import no_home_error

        return _report_error(no_home_error())
    import typer

    if usage_error := _as_usage_error(e):
        return _report_error(usage_error)
    if isinstance(e, typer.Abort):  # Typer's wrapper for Ctrl-C
        return _report_interruption(e.__cause__ or e)
    return _report_crash(e)


def _cwd_is_deleted() -> bool:
    """Return whether the working directory was deleted."""
    try:
        os.getcwd()  # noqa: PTH109
    except FileNotFoundError:
        return True
    return False


def _has_no_home() -> bool:
    """Return whether the user has no home directory."""
    from pathlib import Path

    try:
        Path.home()
    except RuntimeError:
        return True
    return False


def _open_closed_streams() -> None:
    """Open closed standard streams on the null device, so that no file gets their descriptor."""
    for name, mode in (("stdin", "r"), ("stdout", "w"), ("stderr", "w")):
        if getattr(sys, name) is None:
            setattr(sys, name, os.fdopen(os.open(os.devnull, os.O_RDWR), mode))


def _handle_closed_pipe() -> int:
    os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    return _PIPE_CLOSED


def _report_interruption(error: BaseException) -> int:
    _print_to_stderr(
        f"interrupted; {error}" if str(error) else "interrupted; nothing more was written"
    )
    return INTERRUPTED


def _convert_os_error(error: OSError) -> PkgUpdateError:
    return PkgUpdateError(
        "system-refused",
        "the system refused to read or write",
        where=Location(str(error.filename or "")),
        why=error.strerror or "",
    )


def _as_usage_error(error: Exception) -> UsageError | None:
    """Return a usage error, ours or Typer's, in our form; None for any other error."""
    import typer

    if isinstance(error, UsageError):
        return error
    typer_usage_error = typer.BadParameter.__base__  # Typer has no public name for it
    if not isinstance(error, typer_usage_error or ()):
        return None
    context = getattr(error, "ctx", None)
    command = context.command_path if context is not None else "pkgupdate"
    text = getattr(error, "format_message", error.__str__)()
    text = text.replace("Value error, ", "").rstrip(".")  # pydantic's word for any validator
    return UsageError("usage", text, hint=f"see `{command} --help`")


def _report_error(error: PkgUpdateError) -> int:
    _print_to_stderr(render_error(error), is_needed=isinstance(error, UsageError))
    return error.exit_code


def render_error(error: PkgUpdateError) -> str:
    """Format an error for stderr. All but usage errors point to `explain`."""
    from pkgupdate.cli.console import colorize
    from pkgupdate.secrets.printable import sanitize_lines

    lines = sanitize_lines(str(error)).split("\n")
    if not isinstance(error, UsageError):
        lines.append(f"  more: pkgupdate explain {error.code}")
    head, _, rest = lines[0].partition(":")
    painted = [colorize(head, "error", sys.stderr) + ":" + rest]
    for line in lines[1:]:
        label, colon, text = line.partition(":")
        is_label = label in ("  at", "  why", "  hint", "  more")
        painted.append(colorize(label, "hint", sys.stderr) + colon + text if is_label else line)
    return "\n".join(painted)


def _report_crash(error: Exception) -> int:
    from pkgupdate.cli.crashlog import write_crash_log

    path: Path | None = write_crash_log(error, sys.argv[1:])
    lines = [f"internal error: pkgupdate stopped on an unexpected {type(error).__name__}"]
    if path is not None:
        lines.append(f"  log: {path}  (secrets are left out; safe to paste)")
    lines.append(
        "  hint: please report it with the log; `pkgupdate status --all` finds a partial update"
    )
    _print_to_stderr("\n".join(lines))
    return FAULT


def _print_to_stderr(text: str, *, is_needed: bool = False) -> None:
    from pkgupdate.cli.console import print_message

    with suppress(OSError):  # a failed write must not change the exit code
        print_message(text, is_needed=is_needed)
