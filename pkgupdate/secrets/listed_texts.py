"""Hide given texts in prose, even where that has escaped, wrapped or shortened them.

>>> hide_texts("adds db\\\\_1.example, `db_1.ex…` and db_1.examples", ["db_1.example"])
'adds (hidden), `(hidden)…` and db_1.examples'
>>> hide_texts("me@&#8203;db, <code>a&#124;b c…</code>", ["me@db", "a|b c d"])
'(hidden), <code>(hidden)…</code>'
"""

from __future__ import annotations

import html
import json
import re
from collections.abc import Collection, Iterator, Sequence
from typing import Final, NamedTuple, TypeAlias

from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.secrets.printable import printable, replace_spans
from pkgupdate.util.regex import regex
from pkgupdate.util.text_cache import once_per_text

MIN_LENGTH: Final = 4
"""A shorter text appears in most messages by chance."""
_CUT: Final = "…"
_ZERO_WIDTH_SPACE: Final = "\u200b"
_BREAK: Final = f"&#8203;|{_ZERO_WIDTH_SPACE}"
"""What keeps a host from making a mention or a link."""
_ESCAPES: Final = (regex(_BREAK), regex(rf"{_BREAK}|&#\d{{1,7}};|&(?:amp|lt|gt);"))
"""Those of Markdown text, and those of HTML. A text may itself contain such a sequence."""
_WORD: Final = regex(r"[^\W_]+")
_WITHIN_WORD: Final = regex(r"(?<=[^\W_])[^\W_]")
_CHARACTER: Final = regex(r"(\\*)([^\\]|$)")

_Span: TypeAlias = tuple[int, int]


class _Reading(NamedTuple):
    """The prose with some escapes decoded. starts: where it has each character, and its end."""

    text: str
    starts: Sequence[int]


def hide_texts(prose: str, texts: Collection[str]) -> str:
    """Replace each text, unless it is a part of a longer word."""
    if not (prose and texts):
        return prose
    forms = {form for text in texts for form in _forms_of(text)}
    spans = [
        (reading.starts[start], reading.starts[end])
        for reading in _readings(prose)
        for find in (_whole_texts, _shortened_texts)
        for start, end in find(reading.text, forms)
    ]
    return replace_spans(prose, spans, lambda _: HIDDEN)


def _readings(prose: str) -> Iterator[_Reading]:
    """Yield the prose as a reader sees it in code, in Markdown text and in HTML."""
    yield _Reading(prose, range(len(prose) + 1))
    for escapes in _ESCAPES:
        if escapes.search(prose):
            yield _decode(prose, escapes)


def _decode(prose: str, escapes: re.Pattern[str]) -> _Reading:
    pieces, starts, position = list[str](), list[int](), 0
    for escape in escapes.finditer(prose):
        character = html.unescape(escape[0]).replace(_ZERO_WIDTH_SPACE, "")
        pieces += (prose[position : escape.start()], character)
        starts += range(position, escape.start() + len(character))
        position = escape.end()
    starts += range(position, len(prose) + 1)
    return _Reading("".join([*pieces, prose[position:]]), starts)


def _whole_texts(prose: str, texts: Collection[str]) -> Iterator[_Span]:
    words = set(_WORD.findall(prose))
    for text in texts:
        if _words_of(text) <= words:
            found = re.finditer(rf"(?<![^\W_]){_pattern(text)}(?![^\W_])", prose)
            yield from (match.span() for match in found)


def _shortened_texts(prose: str, texts: Collection[str]) -> Iterator[_Span]:
    """Yield the part of a text that ends or starts at each ellipsis."""
    if _CUT not in prose:
        return
    joined = "\0".join(texts).replace("\\", "")
    for cut in re.finditer(_CUT, prose):
        yield from _longest_part(prose, cut.start(), range(cut.start() - 1, -1, -1), joined)
        yield from _longest_part(prose, cut.end(), range(cut.end() + 1, len(prose) + 1), joined)


def _longest_part(prose: str, fixed: int, limits: range, joined: str) -> list[_Span]:
    """Return the longest part of `joined` between a fixed position and one of the limits."""
    found = []
    for limit in limits:
        start, end = sorted((fixed, limit))
        part = prose[start:end].replace("\\", "")
        if part not in joined:
            break
        splits_word = _WITHIN_WORD.match(prose, limit)
        if len(part.strip()) >= MIN_LENGTH and not splits_word:
            found = [(start, end)]
    return found


@once_per_text
def _forms_of(text: str) -> frozenset[str]:
    """A report escapes control characters, and quotes values as JSON or YAML does."""
    return frozenset((text, printable(text), json.dumps(text)[1:-1], text.replace("'", "''")))


@once_per_text
def _words_of(text: str) -> frozenset[str]:
    """Each note of a report is searched for the same texts."""
    return frozenset(_WORD.findall(text))


def _pattern(text: str) -> str:
    """Both the quoting of a value and Markdown add backslashes."""

    def escapable(match: re.Match[str]) -> str:
        backslashes, character = match.groups()
        may_be_escaped = backslashes or (character and not character.isalnum())
        return (r"\\*" if may_be_escaped else "") + re.escape(character)

    return r"\s+".join(_CHARACTER.sub(escapable, word) for word in text.split())
