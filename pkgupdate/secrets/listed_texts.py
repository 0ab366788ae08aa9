"""Hide given texts in prose, even where that has escaped, wrapped or shortened them.

Both are compared without their spelling: escapes are decoded, and white space is left out.

>>> hide_texts("adds db\\\\_1.example, `db_1.ex…` and db_1.examples", ["db_1.example"])
'adds (hidden), `(hidden)…` and db_1.examples'
>>> hide_texts("me@&#8203;d\\n  b, <code>a&#124;b cd…</code>", ["me@db", "a|b cd e"])
'(hidden), <code>(hidden)…</code>'
"""

from __future__ import annotations

import html
import re
from collections.abc import Callable, Collection, Iterator, Sequence
from typing import Final, NamedTuple, TypeAlias

from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.secrets.printable import printable, replace_spans
from pkgupdate.util.regex import regex
from pkgupdate.util.text_cache import once_per_text

MIN_LENGTH: Final = 4
"""A shorter text appears in most messages by chance."""
_CUT: Final = "…"
_REFERENCE: Final = regex(r"&#\d{1,7};|&(?:amp|lt|gt);")
_CODE_POINT: Final = regex(r"\\+(?:x[\da-fA-F]{2}|u[\da-fA-F]{4}|U000[\da-fA-F]{5})")
_LAYOUT: Final = regex(r"[\s\u200b]+|(?<=')'|</?(?:br|code|details(?: open)?|summary)>")
"""Wrapping, what keeps a host from making a link, YAML's doubled quote, and a report's tags."""
_BACKSLASHES: Final = regex(r"\\+")
_ESCAPED_SPACE: Final = regex(r"\\[nrt]")
_AFTER_ESCAPED_SPACE: Final = regex(r"(?<=\\[nrt])|(?<=&#92;[nrt])")

_Span: TypeAlias = tuple[int, int]


class _Reading(NamedTuple):
    """A source without its spelling. starts, ends: where the source has each character."""

    source: str
    text: str
    starts: Sequence[int]
    ends: Sequence[int]

    def replace(self, pattern: re.Pattern[str], decode: Callable[[str], str]) -> _Reading:
        """Replace each match by one character, or by nothing."""
        pieces, starts, ends, position = list[str](), list[int](), list[int](), 0
        for match in pattern.finditer(self.text):
            start, end = match.span()
            character = decode(match[0])
            pieces += (self.text[position:start], character)
            starts += self.starts[position : start + len(character)]
            ends += self.ends[position:start]
            ends += self.ends[end - len(character) : end]
            position = end
        if not pieces:
            return self
        return _Reading(
            self.source,
            "".join([*pieces, self.text[position:]]),
            [*starts, *self.starts[position:]],
            [*ends, *self.ends[position:]],
        )

    def is_within_word(self, position: int) -> bool:
        """Return whether the source has letters or digits directly on both sides of a position."""
        if not 0 < position < len(self.text):
            return False
        start = self.starts[position]
        if self.ends[position - 1] < start or _AFTER_ESCAPED_SPACE.match(self.source, start):
            return False
        return self.text[position - 1 : position + 1].isalnum()

    def source_span(self, start: int, end: int) -> _Span:
        """Return where the source has a part, with the backslash before its first character."""
        first = self.starts[start]
        if not self.text[start].isalnum() and self.source.endswith("\\", 0, first):
            first -= 1
        return first, self.ends[end - 1]


def hide_texts(prose: str, texts: Collection[str]) -> str:
    """Replace each text, unless it is a part of a longer word."""
    if not (prose and texts):
        return prose
    reading = _read(prose)
    forms = {form for text in texts for form in _forms_of(text)}
    parts = (*_whole_texts(reading, forms), *_shortened_texts(reading, forms))
    return replace_spans(prose, (reading.source_span(*part) for part in parts), lambda _: HIDDEN)


def _read(source: str) -> _Reading:
    """Decode until nothing changes: a text may itself look like an escape, which is escaped."""
    reading = _Reading(source, source, range(len(source)), range(1, len(source) + 1))
    while True:
        decoded = (
            reading.replace(_REFERENCE, html.unescape)
            .replace(_LAYOUT, lambda _: "")
            .replace(_CODE_POINT, lambda escape: chr(int(escape.lstrip("\\")[1:], 16)))
            .replace(_BACKSLASHES, lambda _: "")
        )
        if decoded is reading:
            return reading
        reading = decoded


@once_per_text
def _forms_of(text: str) -> frozenset[str]:
    """A reading keeps the letter of `\\t`, which may start a word, so both spellings are needed."""
    spellings = {text, printable(text), _ESCAPED_SPACE.sub(" ", text)}
    decoded = [_read(spelling).text for spelling in spellings]
    # Shortening can cut an escape, whose rest then stays as it is.
    undecoded = _BACKSLASHES.sub("", "".join(printable(text).split()))
    return frozenset(filter(None, (*decoded, undecoded)))


def _whole_texts(reading: _Reading, forms: Collection[str]) -> Iterator[_Span]:
    for form in forms:
        start = reading.text.find(form)
        while start >= 0:
            end = start + len(form)
            if not (reading.is_within_word(start) or reading.is_within_word(end)):
                yield start, end
            start = reading.text.find(form, start + 1)


def _shortened_texts(reading: _Reading, forms: Collection[str]) -> Iterator[_Span]:
    """Yield the part of a text that ends or starts at each ellipsis."""
    if _CUT not in reading.text:
        return
    joined = "\n".join(forms)
    for cut in re.finditer(_CUT, reading.text):
        start, end = cut.span()
        yield from _longest_part(reading, start, range(start - 1, -1, -1), joined)
        yield from _longest_part(reading, end, range(end + 1, len(reading.text) + 1), joined)


def _longest_part(reading: _Reading, fixed: int, limits: range, joined: str) -> list[_Span]:
    """Return the longest part of `joined` between a fixed position and one of the limits."""
    found = []
    for limit in limits:
        start, end = sorted((fixed, limit))
        if reading.text[start:end] not in joined:
            break
        if end - start >= MIN_LENGTH and not reading.is_within_word(limit):
            found = [(start, end)]
    return found
