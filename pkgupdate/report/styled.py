"""Text with style spans. Rich renders it, and is imported only for colour or wide characters."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Final, NamedTuple, Self

_NARROW: Final = str.maketrans("→×…", "...")


def cell_len(text: str) -> int:
    """Return the number of terminal columns that a text takes."""
    if text.isascii() or text.translate(_NARROW).isascii():
        return len(text)
    from rich import cells

    return cells.cell_len(text)


class StyleSpan(NamedTuple):
    """A Rich style for a range of characters."""

    start: int
    end: int
    style: Any


class Text:
    """A string with a base style and spans."""

    def __init__(self, plain: str = "", style: str = "", spans: Iterable[StyleSpan] = ()) -> None:
        self.plain, self.style, self.spans = plain, style, list(spans)

    @classmethod
    def assemble(cls, *parts: Text | str | tuple[str, str]) -> Self:
        """Concatenate texts, strings and (string, style) pairs."""
        text = cls()
        for part in parts:
            text.append(Text(*part) if isinstance(part, tuple) else part)
        return text

    def append(self, part: Text | str, style: str = "") -> Self:
        """Add a text, or a string in a style."""
        part, at = Text(part, style) if isinstance(part, str) else part, len(self.plain)
        self.plain += part.plain
        self.stylize(part.style, at, len(self.plain))
        self.spans += (StyleSpan(at + s.start, at + s.end, s.style) for s in part.spans)
        return self

    def stylize(self, style: Any, start: int, end: int) -> None:
        """Apply a style to the part of a range that lies within the text."""
        start, end = max(start, 0), min(end, len(self.plain))
        if style and start < end:
            self.spans.append(StyleSpan(start, end, style))

    def trimmed_slice(self, start: int, end: int) -> Text:
        """Return a range of the text, without trailing whitespace."""
        part = Text(self.plain[start:end].rstrip(), self.style)
        for span in self.spans:
            part.stylize(span.style, span.start - start, span.end - start)
        return part

    def __add__(self, other: Text | str) -> Text:
        return Text(self.plain, self.style, self.spans).append(other)
