"""Hide given texts in prose, even where that has escaped, wrapped or shortened them.

Both are compared without their spelling: escapes are decoded, and white space is left out.

>>> ListedTexts(["db_1.example"]).hide("adds db\\\\_1.example, `db_1.ex…` and db_1.examples")
'adds (hidden), `(hidden)…` and db_1.examples'
>>> ListedTexts(["me@db", "a|b cd e"]).hide("me@&#8203;d\\n  b, <code>a&#124;b cd…</code>")
'(hidden), <code>(hidden)…</code>'
"""

import html
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from typing import Final, NamedTuple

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
_QUOTED_WORD: Final = regex(r"`\w+`")
_BACKSLASHES: Final = regex(r"\\+")
_ESCAPED_SPACE: Final = regex(r"\\[nrt]")
_AFTER_ESCAPED_SPACE: Final = regex(r"(?<=\\[nrt])|(?<=&#92;[nrt])")

type _Span = tuple[int, int]
type _Decode = Callable[[re.Match[str]], str]

_DECODINGS: Final[tuple[tuple[re.Pattern[str], _Decode], ...]] = (
    (_REFERENCE, lambda reference: html.unescape(reference[0])),
    (_LAYOUT, lambda _: ""),
    (_CODE_POINT, lambda escape: chr(int(escape[0].lstrip("\\")[1:], 16))),
    (_BACKSLASHES, lambda _: ""),
)


class _Reading(NamedTuple):
    """A source without its spelling. starts, ends: where the source has each character."""

    source: str
    text: str
    starts: Sequence[int]
    ends: Sequence[int]

    def replace(self, pattern: re.Pattern[str], decode: _Decode) -> _Reading:
        """Replace each match by one character, or by nothing."""
        pieces, starts, ends, position = list[str](), list[int](), list[int](), 0
        for match in pattern.finditer(self.text):
            start, end = match.span()
            character = decode(match)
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


class ListedTexts:
    """The one matcher of private texts. A text does not count inside a longer word.

    A short text counts only as an entire string, and one in backticks only as an entire quotation.
    public_names: nor does it count inside these, as `admin` in upstream's `cluster-admin`.
    """

    def __init__(self, texts: Collection[str], public_names: Collection[str] = ()) -> None:
        self._short = {text for text in texts if len(text) < MIN_LENGTH}
        self._forms = {form for text in {*texts} - self._short for form in _forms_of(text)}
        self._public_forms = {form for name in public_names for form in _forms_of(name)}
        self._known_spans: dict[str, list[_Span]] = {}

    def are_in(self, value: object) -> bool:
        """Return whether a string, or any value of a map or list, has one of the texts."""
        if isinstance(value, dict):
            return any(map(self.are_in, value.values()))
        if isinstance(value, list | tuple):
            return any(map(self.are_in, value))
        return bool(self._spans(str(value)))

    def hide(self, prose: str, label: Callable[[str], str] = lambda _: HIDDEN) -> str:
        """Replace each text by its label."""
        return replace_spans(prose, self._spans(prose), label)

    def hide_in_lines(self, content: str, label: Callable[[str], str]) -> str:
        """Like `hide`, for a file, which keeps its lines."""
        if not (forms := self._forms_in(content)):
            return content
        lines = content.split("\n")
        return "\n".join(replace_spans(line, self._find(line, forms), label) for line in lines)

    def _spans(self, prose: str) -> list[_Span]:
        if prose in self._short:
            return [(0, len(prose))]
        if prose not in self._known_spans:
            forms = self._forms_in(prose)
            self._known_spans[prose] = self._find(prose, forms) if forms else []
        return self._known_spans[prose]

    def _forms_in(self, source: str) -> list[str]:
        text = _decoded(source) if self._forms else ""
        is_shortened = _CUT in text
        return [form for form in self._forms if is_shortened or form in text]

    def _find(self, source: str, forms: Collection[str]) -> list[_Span]:
        reading = _read(source)
        parts = [*_whole_texts(reading, forms), *_shortened_texts(reading, forms)]
        public = list(_whole_texts(reading, self._public_forms)) if parts else []
        spans = []
        for start, end in parts:
            if any(first <= start and end <= last for first, last in public):
                continue
            quotes = 1 if _QUOTED_WORD.fullmatch(reading.text, start, end) else 0
            spans.append(reading.source_span(start + quotes, end - quotes))
        return spans


def texts_in(source: str, texts: Iterable[str]) -> list[str]:
    """Return those of the texts that a source has in any spelling, even inside a word."""
    decoded = _decoded(source)
    return sorted(text for text in texts if any(form in decoded for form in _forms_of(text)))


def _read(source: str) -> _Reading:
    """Decode until nothing changes: a text may itself look like an escape, which is escaped."""
    reading = _Reading(source, source, range(len(source)), range(1, len(source) + 1))
    while True:
        earlier = reading
        for pattern, decode in _DECODINGS:
            reading = reading.replace(pattern, decode)
        if reading is earlier:
            return reading


def _decoded(text: str) -> str:
    """Return the text of `_read`, without the positions that make it slow."""
    while True:
        earlier = text
        for pattern, decode in _DECODINGS:
            text = pattern.sub(decode, text)
        if text == earlier:
            return text


@once_per_text
def _forms_of(text: str) -> frozenset[str]:
    """A reading keeps the letter of `\\t`, which may start a word, so both spellings are needed."""
    spellings = {text, printable(text), _ESCAPED_SPACE.sub(" ", text)}
    decoded = [_decoded(spelling) for spelling in spellings]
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
    joined = "\n".join(form for form in forms if not _QUOTED_WORD.fullmatch(form))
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
