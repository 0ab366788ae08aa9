"""Quote upstream's Markdown so that nothing in it links, notifies or closes an issue."""

import re
from collections.abc import Iterator
from textwrap import dedent

from pkgupdate.releases.blocks import code_blocks
from pkgupdate.releases.quotation import BOLD, without_markup
from pkgupdate.report.markup import escape, escape_prose
from pkgupdate.secrets.printable import printable
from pkgupdate.util.regex import regex

_ITEM = regex(r"( *)([-*+]|\d{1,3}[.)]) +(.*)")
_LIVE_IN_CODE = regex(r"#(?=\d)|\b(?i:GH)-(?=\d)|/issues(?=/\d)|<(?=!--|/?details)")
"""GitLab closes issues even from code, and the bot's own markers are HTML comments."""


def plain_prose(text: str) -> str:
    """Escape one line, keeping its code spans and dropping its emphasis and link targets."""
    return escape_prose(_break_references(without_markup(text)))


def quote(text: str) -> str:
    """Return a block quote in which headings, lists and code stay recognizable."""
    return "\n".join(f"> {line}".rstrip() for line in _lines(text.replace("\r", "").expandtabs(4)))


def _lines(text: str) -> Iterator[str]:
    lines, position = text.split("\n"), 0
    for taken, code in code_blocks(text):
        yield from map(_prose_line, lines[position : taken.start])
        yield from _code_block(dedent(code).strip("\n"))
        position = taken.stop
    yield from map(_prose_line, lines[position:])


def _code_block(code: str) -> Iterator[str]:
    longest = max(map(len, re.findall("`+", code)), default=0)
    fence = "`" * max(3, longest + 1)
    yield fence
    yield from (_LIVE_IN_CODE.sub("\\g<0>\u200b", printable(line)) for line in code.split("\n"))
    yield fence


def _break_references(text: str) -> str:
    """A code span is not escaped, so it must have nothing that acts even there."""
    return text.replace("`", "") if _LIVE_IN_CODE.search("".join(text.split("`")[1::2])) else text


def _prose_line(line: str) -> str:
    text = line.strip()
    if item := _ITEM.match(line):
        marker = item[2] if item[2][0].isdigit() else "-"
        return f"{'   ' if item[1] else ''}{marker} {plain_prose(item[3])}"
    is_heading = text.startswith("#") and text.lstrip("#").startswith(" ")
    if (is_heading or BOLD.fullmatch(text)) and (title := without_markup(text.lstrip("#"))):
        return f"**{escape(title.replace('`', ''))}**"
    return plain_prose(text.lstrip("> "))
