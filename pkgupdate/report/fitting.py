"""Wrap and colour lines for a terminal."""

import io
from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import TYPE_CHECKING, Final

from rich.cells import cell_len
from rich.text import Text

from pkgupdate.util.lines import indent_width
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    import re

    from rich.console import Console

WIDTH: Final = 100
"""The width used when the terminal's is unknown."""

_WORD = regex(r"(?:\d+ × )?\S+")
COPIED = regex(
    r"((?:(?<=: )|(?<= or )|^ *)(?:pkgupdate|git|pip|pipx|rm) (?:'[^']*'|[,;](?=\S)|[^,;])*[,;]?"
    r"|`[^`]+`\S*|\S*://\S+)|\S+"
)
"""A word, or a URL or command that must not be wrapped because users copy it."""
_JOINT = regex(r"(?<=[/:,._-])(?=[^\W\d])|(?=\[)|(?<=\])")
"""The positions at which an overlong word may break."""
_TAG = regex(r"(?<=\w:)\w[\w.-]*+(?![/:])|(?<![\w.-])\w[\w.-]*+(?=@)")
"""What may be the tag of an image, which would be misread if it were broken."""
_LONGEST_TAG: Final = 128
_SHORTEST: Final = 8
"""The minimum width of an indented line."""


class Page:
    """Wraps lines to a width and optionally colours them."""

    def __init__(self, width: int = WIDTH, color: bool = False) -> None:
        self.width = width
        self.color = color

    @cached_property
    def _rich_console(self) -> Console:
        """The Rich console. It is lazy because importing it takes a third of a short run."""
        from rich.console import Console

        return Console(
            file=io.StringIO(),
            width=self.width,
            color_system="standard" if self.color else None,
            force_terminal=self.color,
            no_color=not self.color,
            highlight=False,
        )

    def wrap(self, line: Text, indent: int = 0, words: re.Pattern[str] = _WORD) -> Iterator[Text]:
        """Wrap a line with a hanging indent, keeping matches of `words` together if they fit."""
        if "\n" not in line.plain and cell_len(line.plain) <= self.width:
            yield line
            return
        rest = max(self.width - indent, _SHORTEST)
        cuts = list(_line_breaks(line.plain, words, max(self.width, 1), rest))
        for number, part in enumerate(line.divide(cuts)):
            part.rstrip()
            yield Text(" " * indent) + part if number else part

    def render_line(self, line: Text) -> str:
        """Render a line, with colour codes if enabled."""
        if not self.color:
            return line.plain
        with self._rich_console.capture() as capture:
            self._rich_console.print(line, soft_wrap=True, end="")
        return capture.get()

    def wrap_colored_line(self, line: str) -> str:
        """Wrap an already coloured line, without breaking commands or URLs."""
        if len(line) <= self.width:
            return line
        indent = indent_width(line) + 4
        return "\n".join(map(self.render_line, self.wrap(Text.from_ansi(line), indent, COPIED)))

    def title(self, text: str) -> str:
        """Render text in bold."""
        return self.render_line(Text(text, "bold"))

    def render(self, blocks: Iterable[Iterable[Text]]) -> str:
        """Join blocks of lines, separated by blank lines."""
        listed = [list(block) for block in blocks]
        texts = (Text.assemble(*(p for line in b for p in (line, "\n"))) for b in listed if b)
        return "\n".join(map(self.render_line, texts)) or "\n"


def _joints(text: str, first: int, last: int, word_end: int) -> set[int]:
    """Return the offsets from `first` to `last` at which a word may break."""
    joints = {joint.start() for joint in _JOINT.finditer(text, first, last + 1)}
    for tag in _TAG.finditer(text, first, min(word_end, last + _LONGEST_TAG)):
        joints -= set(range(*tag.span()))
        joints |= {tag.start(), tag.end()}
    return joints


def _line_breaks(text: str, words: re.Pattern[str], room: int, rest: int) -> Iterator[int]:
    """Yield the break offsets for a first line of `room` columns and later lines of `rest`.

    A word is split only if it exceeds a whole line or follows a lone sign. Text captured by a group
    of `words` is never split.
    """
    start = 0
    for word in words.finditer(text):
        first, end = word.span()
        if "\n" in text[start:first]:
            yield first
            start, room = first, rest
        if cell_len(text[start:end]) <= room:
            continue
        is_whole = word.lastindex is not None
        is_first = len(text[start:first].strip()) <= 1
        if not is_first and (is_whole or cell_len(word[0]) <= rest):
            yield first
            start, room = first, rest
        while not is_whole and cell_len(text[start:end]) > room:
            fits = start + room
            while cell_len(text[start:fits]) > room:
                fits -= 1
            joints = _joints(text, first, fits, end)
            cut = max((joint for joint in joints if first < joint <= fits), default=0)
            if not cut and start < first:
                cut = first
            start, room = max(cut or fits, start + 1), rest
            first = max(first, start)
            yield start
