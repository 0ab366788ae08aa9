"""Render package lines as HTML with YAML highlighting.

This is the only module that builds markup from package content, and it escapes all of it.
"""

from collections.abc import Iterator, Sequence
from typing import Final

from markupsafe import Markup, escape

from pkgupdate.secrets.printable import printable
from pkgupdate.util.regex import regex

LONGEST: Final = 2_000
"""Longer lines are truncated, with a count of the omitted characters."""
_TOKEN: Final = regex(
    r"""(?P<comment>(?:^|(?<=\s))\#.*)"""
    r"""|(?P<string>"(?:[^"\\]|\\.)*"|'[^']*')"""
    r"""|(?P<key>[\w$./][^\s:"'\#{}\[\],]*(?=:(?:\s|$)))"""
    r"""|(?P<number>(?<![\w./:-])(?:-?\d[\d_.]*|true|false|null|~)(?![\w./:-]))""",
)


def highlight_line(
    line: str, marks: Sequence[tuple[int, int]] = (), *, is_yaml: bool = True
) -> Markup:
    """Return one line as markup. marks: the spans that differ from the line's other versions."""
    rest = len(line) - LONGEST
    line = line[:LONGEST]
    pieces = _tokenize_line(line) if is_yaml else [("", 0, len(line))]
    parts = [
        _token_markup(line[start:end], name, is_marked)
        for name, first, last in pieces
        for start, end, is_marked in _split_by_highlights(first, last, marks)
    ]
    if rest > 0:
        parts.append(f'<span class="cut">… {rest:,} characters more</span>')
    return Markup("".join(parts))


def _tokenize_line(line: str) -> Iterator[tuple[str, int, int]]:
    """Yield the name, start and end of each token and of the text between tokens."""
    end = 0
    for token in _TOKEN.finditer(line):
        if token.start() > end:
            yield "", end, token.start()
        yield token.lastgroup or "", *token.span()
        end = token.end()
    yield "", end, len(line)


def _split_by_highlights(
    first: int, last: int, marks: Sequence[tuple[int, int]]
) -> Iterator[tuple[int, int, bool]]:
    """Split a span into highlighted and plain parts."""
    for start, end in marks:
        if end <= first or start >= last:
            continue
        if start > first:
            yield first, start, False
        yield max(first, start), min(last, end), True
        first = min(last, end)
    if first < last:
        yield first, last, False


def _token_markup(text: str, name: str, is_marked: bool) -> str:
    shown = str(escape("\t".join(map(printable, text.split("\t")))))
    shown = f'<span class="{name}">{shown}</span>' if name else shown
    return f"<mark>{shown}</mark>" if is_marked else shown
