"""Terminal output: results on stdout, progress and notes on stderr."""

import os
import signal
import sys
from collections.abc import Callable
from enum import StrEnum
from typing import TextIO


class Color(StrEnum):
    """When to colour."""

    AUTO = "auto"
    ALWAYS = "always"
    NEVER = "never"


_CODES = {
    "title": "1",
    "error": "1;31",
    "hint": "36",
    "winner": "1",
    "warning": "33",
    "applied": "32",
    "collision": "1;33",
    "withheld": "35",
    "kept": "36",
    "clean": "1;32",
    "review": "1;33",
    "A": "32",
    "D": "31",
    "M": "33",
}

_DEFAULT_WIDTH = 100

_NEXT = "next: "
"""The start of a line with a suggested command, which is neither wrapped nor paged."""

_PROGRESS_DELAY = 0.3
"""Seconds before progress is shown."""

_color: Color | None = None
_has_pager = True
_quiet = 0
_verbose = 0
_task = ""
_detail = ""
_is_drawn = False


def reset_output_options() -> None:
    """Reset the output options, which accumulate before and after the command name."""
    global _color, _has_pager, _quiet, _verbose
    _color, _has_pager, _quiet, _verbose = None, True, 0, 0


def set_color(value: Color | None) -> None:
    """Apply `--color`."""
    global _color
    _color = value or _color


def set_quiet(value: int) -> None:
    """Count `--quiet`."""
    global _quiet
    _quiet += value


def set_pager(value: bool | None) -> None:
    """Apply `--pager`."""
    global _has_pager
    _has_pager = _has_pager if value is None else value


def set_verbose(value: int) -> None:
    """Count `--verbose`."""
    global _verbose
    _verbose += value


def is_quiet() -> bool:
    """Return whether `-q` was given."""
    return _quiet > 0


def is_verbose(times: int = 1) -> bool:
    """Return whether `-v` was given at least `times` times."""
    return _verbose >= times


def has_color(stream: TextIO) -> bool:
    """Return whether to colour a stream.

    Precedence: `--color`, a non-empty NO_COLOR or FORCE_COLOR, then terminal detection.
    """
    if _color in (Color.ALWAYS, Color.NEVER):
        return _color is Color.ALWAYS
    if os.environ.get("NO_COLOR"):
        return False
    if os.environ.get("FORCE_COLOR"):
        return True
    return _supports_escape_codes(stream)


def _supports_escape_codes(stream: TextIO) -> bool:
    """Return whether the stream supports escape sequences."""
    return stream.isatty() and os.environ.get("TERM") != "dumb"


def colorize(text: str, what: str, stream: TextIO) -> str:
    """Apply the style `what` if the stream is coloured."""
    code = _CODES.get(what)
    return f"\x1b[{code}m{text}\x1b[0m" if code and text and has_color(stream) else text


def style(text: str, what: str) -> str:
    """Paint text for stdout."""
    return colorize(text, what, sys.stdout)


def terminal_width(stream: TextIO) -> int:
    """Return the terminal's width, falling back to COLUMNS and then to a default."""
    if stream.isatty() and (columns := os.get_terminal_size(stream.fileno()).columns):
        return columns
    wanted = os.environ.get("COLUMNS", "")
    return int(wanted) if wanted.isdecimal() and int(wanted) else _DEFAULT_WIDTH


def terminal_height(stream: TextIO) -> int:
    """Return the number of the terminal's lines, or the usual 24 if it is unknown."""
    return (os.get_terminal_size(stream.fileno()).lines if stream.isatty() else 0) or 24


def wrap_for_terminal(text: str, stream: TextIO | None = None) -> str:
    """Wrap long lines if the stream (default: stdout) is a terminal."""
    stream = stream or sys.stdout
    if not stream.isatty() or max(map(len, text.split("\n"))) <= terminal_width(stream):
        return text
    from pkgupdate.report.fitting import Page

    wrap = Page(terminal_width(stream), has_color(stream)).wrap_colored_line
    return "\n".join(line if line.startswith(_NEXT) else wrap(line) for line in text.split("\n"))


def prompt_line(prompt: str) -> str:
    """Prompt for a line. Raises EOFError at the end of input.

    This disables the pager, so that the result appears below the questions.
    """
    global _has_pager
    _has_pager = False
    clear_progress()
    sys.stderr.write(f"{wrap_for_terminal(prompt.rstrip(), sys.stderr)} ")
    sys.stderr.flush()
    if line := sys.stdin.readline():
        return line
    raise EOFError


def table_width() -> int | None:
    """Return the maximum table width, or None if stdout is not a terminal."""
    return terminal_width(sys.stdout) if sys.stdout.isatty() else None


def print_data(text: str) -> None:
    """Write machine-readable output unchanged."""
    clear_progress()
    sys.stdout.write(text)
    sys.stdout.flush()


def print_result(text: str, *, paged: bool = False, closing: Callable[[], str] = str) -> None:
    """Write the command's result, unless `-qq` was given.

    paged: use a pager for long output. Suggested commands are printed after it exits.
    closing: returns a line to print before those, since the reader may not have scrolled to it.
    """
    if _quiet > 1:
        return
    from pkgupdate.secrets.printable import escape_controls

    text = escape_controls(text)
    clear_progress()
    if paged and _has_pager and _supports_escape_codes(sys.stdout) and is_interactive():
        from pkgupdate.cli.pager import show_in_pager

        body, mark, steps = text.rpartition(f"\n\n{_NEXT}")
        if show_in_pager(f"{body}\n" if mark else text):
            text = mark.lstrip("\n") + steps if mark else ""
            if line := escape_controls(closing()):
                text = f"{line}\n\n{text}" if text else f"{line}\n"
    if text:
        print_data(text)


def print_message(text: str, *, is_needed: bool = False) -> None:
    """Write a message to stderr. `-qq` suppresses it unless `is_needed`."""
    if _quiet > 1 and not is_needed:
        return
    from pkgupdate.secrets.printable import escape_controls

    clear_progress()
    print(wrap_for_terminal(escape_controls(text), sys.stderr), file=sys.stderr)


def print_note(text: str) -> None:
    """Write a message to stderr, unless `-q` was given."""
    if not _quiet:
        print_message(text)


def log_git_trace(text: str) -> None:
    """Write a Git trace line to stderr if `-vv` was given."""
    if is_verbose(2):
        from pkgupdate.secrets.printable import printable

        print_message(printable(text))


def show_task(text: str) -> None:
    """Name the current task on the progress line."""
    global _task, _detail
    _task, _detail = text, ""
    if can_show_progress():
        signal.signal(signal.SIGALRM, _draw_progress)
        _schedule_redraw()


def show_progress(detail: str) -> None:
    """Show the task's current step, or clear it with an empty string. Thread-safe."""
    global _detail
    _detail = detail
    _schedule_redraw()


def progress_callback() -> Callable[[str], None] | None:
    """Return `show_progress` if progress is visible, else None."""
    if not can_show_progress():
        return None
    signal.signal(signal.SIGALRM, _draw_progress)
    return show_progress


def can_show_progress() -> bool:
    """Return whether this thread may show progress. Only the main thread does."""
    if _quiet or is_verbose(2) or not _supports_escape_codes(sys.stderr):
        return False
    from threading import current_thread, main_thread

    return current_thread() is main_thread()


def _schedule_redraw() -> None:
    if _is_drawn:
        _draw_progress()
        return
    has_timer = signal.getitimer(signal.ITIMER_REAL)[0] > 0
    if signal.getsignal(signal.SIGALRM) is _draw_progress and not has_timer:
        signal.setitimer(signal.ITIMER_REAL, _PROGRESS_DELAY)


def _draw_progress(*_signal: object) -> None:
    global _is_drawn
    from pkgupdate.secrets.printable import printable

    if text := _detail or _task:
        columns = (os.get_terminal_size(sys.stderr.fileno()).columns or 80) - 1
        line = truncate_progress_line(printable(text), columns)
        os.write(sys.stderr.fileno(), f"\r\x1b[K{line}".encode())
        _is_drawn = True


def truncate_progress_line(text: str, columns: int) -> str:
    """Shorten text to `columns`, keeping the counts after its last colon."""
    if len(text) <= columns:
        return text
    numbers = len(text) - text.rfind(": ") if ": " in text else 0
    end = min(max(numbers, columns // 2), columns - 1)
    return f"{text[: columns - end - 1]}…{text[-end:]}"


def clear_progress() -> None:
    """Erase the progress line."""
    global _task, _detail, _is_drawn
    _task = _detail = ""
    if _is_drawn:
        os.write(sys.stderr.fileno(), b"\r\x1b[K")
        _is_drawn = False


def is_interactive() -> bool:
    """Return whether prompting is possible. A CI job's terminal does not count."""
    is_job = os.environ.get("CI", "").lower() not in ("", "0", "false")
    return sys.stdin.isatty() and sys.stderr.isatty() and not is_job
