"""Quote upstream's Markdown so that nothing in it links, notifies or closes an issue."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import groupby
from textwrap import dedent

from pkgupdate.releases.notes_sections import is_fence, marked_lines
from pkgupdate.report.markup import escape, escape_prose
from pkgupdate.secrets.printable import printable
from pkgupdate.util.regex import regex

_LINK = regex(r"!?\[([^\[\]]*)\]\([^()]*\)")
_BADGE = regex(r"!\[[^\[\]]*\]\([^()]*\)")
_BOLD = regex(r"\*\*(?=\S)([^*]+)\*\*")
_ITEM = regex(r"( *)([-*+]|\d{1,3}[.)]) +(.*)")
_LIVE_IN_CODE = regex(r"#(?=\d)|\b(?i:GH)-(?=\d)|/issues(?=/\d)|<(?=!--|/?details)")
"""GitLab closes issues even from code, and the bot's own markers are HTML comments."""


def plain_prose(text: str) -> str:
    """Escape one line, keeping its code spans and dropping its emphasis and link targets."""
    return escape_prose(_break_references(without_links(text)))


def without_links(text: str) -> str:
    """Keep only the words of links and of bold text."""
    return _BOLD.sub(r"\1", _LINK.sub(r"\1", _BADGE.sub("", text))).strip()


def quote(text: str) -> str:
    """Return a block quote in which headings, lists and code stay recognizable."""
    return "\n".join(f"> {line}".rstrip() for line in _lines(text.expandtabs(4)))


def _lines(text: str) -> Iterator[str]:
    for is_code, group in groupby(_with_indented_code(text), lambda marked: marked[1]):
        lines = [line for line, _ in group]
        yield from _code_block(lines) if is_code else map(_prose_line, lines)


def _with_indented_code(text: str) -> Iterator[tuple[str, bool]]:
    """Also mark code without a fence. In a list or a MkDocs admonition, indented text is prose."""
    is_nested = is_indented_code = False
    before = ""
    for line, is_fenced in marked_lines(text):
        if line.strip() and not is_fenced:
            is_indented = line.startswith("    ")
            is_indented_code = is_indented and not is_nested and (is_indented_code or not before)
            if not line.startswith(" "):
                is_nested = bool(_ITEM.match(line)) or line.startswith(("!!!", "???", "==="))
        yield line, is_fenced or is_indented_code
        before = line.strip()


def _code_block(lines: Sequence[str]) -> Iterator[str]:
    code = dedent("\n".join(line for line in lines if not is_fence(line))).strip("\n")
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
    if (is_heading or _BOLD.fullmatch(text)) and (title := without_links(text.lstrip("#"))):
        return f"**{escape(title.replace('`', ''))}**"
    return plain_prose(text.lstrip("> "))
