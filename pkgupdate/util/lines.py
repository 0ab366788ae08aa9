"""Split text into lines as Git does: only at line feeds.

`str.splitlines` also splits at form feeds, U+0085 and U+2028, which Git and editors treat as
ordinary characters.
"""

import re

lines_of = re.compile(r"[^\n]*\n|[^\n]+").findall
"""Split a text into lines, keeping the line endings."""


def plain_lines(text: str) -> list[str]:
    """Return the lines of a text without their ends (LF or CRLF)."""
    lines = text.split("\n")
    if not lines[-1]:
        lines.pop()
    return [line.removesuffix("\r") for line in lines] if "\r" in text else lines


def detect_newline(text: str) -> str:
    """Return CRLF if any line ends with it, otherwise LF."""
    return "\r\n" if "\r\n" in text else "\n"


def match_line_endings(other: str, text: str) -> str:
    """Convert `text` to the line endings of `other`; mixed endings stay if both contain CRLF."""
    if detect_newline(text) == detect_newline(other):
        return text
    return text.replace("\r\n", "\n").replace("\n", detect_newline(other))


def is_blank_or_comment(line: str) -> bool:
    """Return whether a line is blank or a comment."""
    return line.lstrip()[:1] in ("", "#")


def may_be_comment(line: str) -> bool:
    """Return whether a line of an unknown format starts like a comment. Use it to be cautious."""
    return line.lstrip().startswith(("#", "//", ";"))


def is_surely_comment(line: str) -> bool:
    """Return whether a line of an unknown format can be left out as a comment.

    `#!/bin/sh`, `#include`, a shell's `;;` and a path such as `//server/share` all have an effect.
    """
    text = line.lstrip()
    return text.startswith("#") and not text.lstrip("#")[:1].strip()


def without_comment_lines(text: str) -> str:
    """Drop the lines of a text of unknown format that surely are comments."""
    return "\n".join(line for line in plain_lines(text) if not is_surely_comment(line))


def indent_width(line: str) -> int:
    """Count the spaces at the start of a line."""
    return len(line) - len(line.lstrip(" "))


def to_lf(content: bytes) -> bytes:
    """Replace each CRLF by LF."""
    return content.replace(b"\r\n", b"\n")


def to_crlf(content: bytes) -> bytes:
    """End each line with CRLF."""
    return to_lf(content).replace(b"\n", b"\r\n")


def has_bare_lf(content: bytes) -> bool:
    """Return whether any line ends with LF alone."""
    return content.count(b"\n") > content.count(b"\r\n")
