"""Split text into lines as Git does: only at line feeds.

`str.splitlines` also splits at form feeds, U+0085 and U+2028, which Git and editors treat as
ordinary characters.
"""

from __future__ import annotations

import re

lines_of = re.compile(r"[^\n]*\n|[^\n]+").findall
"""Split a text into lines, keeping the line endings."""


def bare_lines(text: str) -> list[str]:
    """Return the lines of a text without their ends (LF or CRLF)."""
    lines = text.split("\n")
    if not lines[-1]:
        lines.pop()
    return [line.removesuffix("\r") for line in lines] if "\r" in text else lines


def newline_of(text: str) -> str:
    """Return CRLF if any line ends with it, otherwise LF."""
    return "\r\n" if "\r\n" in text else "\n"


def with_line_ends_of(other: str, text: str) -> str:
    """Convert `text` to the line endings of `other`; mixed endings stay if both contain CRLF."""
    if newline_of(text) == newline_of(other):
        return text
    return text.replace("\r\n", "\n").replace("\n", newline_of(other))
