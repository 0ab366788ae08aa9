"""Isolate the generated parts of a string, and find the same parts in its previous version."""

from __future__ import annotations

import re
from collections.abc import Callable, Hashable, Iterator, Sequence
from functools import cached_property
from os.path import commonprefix
from typing import Final, NamedTuple

from pkgupdate.sources.masking import PLACEHOLDER

_PEM: Final = r"-----BEGIN [A-Z ]+-----[^-]+-----END [A-Z ]+-----"
SALTED_HASH: Final = r"\$(?:2[abxy]|[156y]|apr1|argon2\w+|scrypt|pbkdf2[\w-]*)\$[\w./$+=,-]+"
_TIME: Final = r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:[\w.:+-]+(?: [+-]\d{4} \w+(?: m=[\d.+]+)?)?"
_ATOM = re.compile(f"{_PEM}|{SALTED_HASH}|{_TIME}")
WORD: Final = re.compile(rf"({_ATOM.pattern}|[\w+/$-]+)")
_LINE = re.compile(rf"(?:{_PEM}|[^\n])+\n?|\n")
_FIXED = re.compile(r"\w{3}")
"""Heuristic: two random strings do not begin or end with the same three characters by chance."""
MAX_CONTEXT: Final = 30
"""Heuristic: equally named settings are distinguished by at most this many preceding words."""


class RandomSpan(NamedTuple):
    """A generated part of a string. is_word: it lies within one word, without punctuation."""

    start: int
    end: int
    is_word: bool = False


def find_generated_spans(text: str, other: str, offset: int = 0) -> Iterator[RandomSpan]:
    """Yield the parts in which a string differs from a second render."""
    ours, theirs = WORD.split(text), WORD.split(other)
    if ours[::2] == theirs[::2]:
        for word, twin in zip(WORD.finditer(text), theirs[1::2], strict=True):
            if word[0] != twin:
                head, tail = (
                    (0, 0)
                    if _ATOM.match(twin)
                    else _common_prefix_and_suffix(word[0], twin, "[-/_]")
                )
                yield RandomSpan(offset + word.start() + head, offset + word.end() - tail, True)
    elif len(lines := _LINE.findall(text)) == len(twins := _LINE.findall(other)) > 1:
        for line, twin in zip(lines, twins, strict=True):
            yield from find_generated_spans(line, twin, offset)
            offset += len(line)
    else:
        head, tail = _common_prefix_and_suffix(text, other, r"\W")
        yield RandomSpan(offset + head, offset + len(text) - tail)


def _common_prefix_and_suffix(one: str, other: str, separator: str) -> tuple[int, int]:
    """Measure the fixed text at both ends of two strings, cut at a separator."""

    def common_prefix(a: str, b: str) -> str:
        match = re.match(f"(?s).*{separator}", commonprefix([a, b]))  # noqa: RUF071
        return match[0] if match else ""

    head = common_prefix(one, other)
    head = head if _FIXED.search(head) else ""
    tail = common_prefix(one[len(head) :][::-1], other[len(head) :][::-1])
    return len(head), len(tail) if head or _FIXED.search(tail) else 0


def has_fixed_text(text: str, spans: Sequence[RandomSpan]) -> bool:
    """Return whether a string has words besides its generated parts."""
    return bool(WORD.search(replace_spans(text, spans, [""] * len(spans))))


def replace_spans(text: str, spans: Sequence[RandomSpan], parts: Sequence[str]) -> str:
    """Replace the generated parts of a string."""
    for span, part in reversed([*zip(spans, parts, strict=True)]):
        text = text[: span.start] + part + text[span.end :]
    return text


class _Words:
    """The words of a string. A *slot* is the position after `n` words."""

    def __init__(self, text: str) -> None:
        self.text, self.matches = text, list(WORD.finditer(text))
        self.words = [match[0] for match in self.matches]

    def preceding_words(self, slot: int, count: int) -> tuple[str, ...]:
        return tuple(self.words[max(0, slot - count) : slot])

    def slot_start_offset(self, slot: int) -> int:
        return self.matches[slot - 1].end() if slot else 0

    @cached_property
    def _text_lines(self) -> list[str]:
        return self.text.split("\n")

    def enclosing_lines(self, slot: int) -> tuple[str, ...]:
        """Return the enclosing lines: those that are indented less, and an INI header."""
        number = self.text.count("\n", 0, self.slot_start_offset(slot))
        own, found = self._text_lines[number], []
        depth = len(own) - len(own.lstrip())
        if own.lstrip().startswith("- "):  # a list item that begins with the value
            found += self._text_lines[number + 1 : number + 2]
        for line in reversed(self._text_lines[:number]):
            if re.fullmatch(r"\s*\[.+\]\s*", line):
                return (*found, line.strip())
            if line.strip() and (indent := len(line) - len(line.lstrip())) < depth:
                found.append(line.strip())
                depth = indent
        return tuple(found)


def previous_generated_parts(
    text: str, spans: Sequence[RandomSpan], previous: str
) -> list[tuple[RandomSpan, str]]:
    """Find each generated part in the previous string; empty where it is absent or ambiguous.

    A span grows to its entire word if the previous word cannot be divided like the new one.
    """
    new, old, parts = _Words(text), _Words(previous), []
    for span in spans:
        slot = sum(match.end() <= span.start for match in new.matches)
        part, found = "", _find_matching_word_position(new, slot, old)
        if found is not None and not span.is_word:
            part = _rest_of_line(
                text, span, text[new.slot_start_offset(slot) : span.start], old, found
            )
        elif found is not None and found < len(old.words):
            word = new.matches[slot]
            head, tail = text[word.start() : span.start], text[span.end : word.end()]
            part = _generated_part(old.words[found], head, span.end - span.start, tail)
            new.words[slot] = old.words[found]  # context for the next part
            if not part:
                parts.append((RandomSpan(*word.span(), True), old.words[found]))
                continue
        parts.append((span, part))
    return parts


def _find_matching_word_position(new: _Words, slot: int, old: _Words) -> int | None:
    """Match a slot by its preceding word, then its section, then more preceding words."""
    ours, theirs = list(range(len(new.words) + 1)), list(range(len(old.words) + 1))

    def narrow_candidates(key: Callable[[_Words, int], Hashable]) -> bool:
        wanted = key(new, slot)
        ours[:] = (each for each in ours if key(new, each) == wanted)
        theirs[:] = (each for each in theirs if key(old, each) == wanted)
        return len(ours) == len(theirs) == 1

    if narrow_candidates(lambda side, at: side.preceding_words(at, 1)) or narrow_candidates(
        _Words.enclosing_lines
    ):
        return theirs[0]
    is_reshaped = len(ours) != len(theirs)
    for count in range(2, MAX_CONTEXT):
        if narrow_candidates(lambda side, at, n=count: side.preceding_words(at, n)):  # type: ignore[misc]
            # Earlier lines may belong to a neighbour, if an entry was inserted or removed.
            is_far = (
                "\n"
                in new.text[
                    new.slot_start_offset(max(0, slot - count + 1)) : new.slot_start_offset(slot)
                ]
            )
            agrees = new.words[slot + 1 : slot + 4] == old.words[theirs[0] + 1 : theirs[0] + 4]
            return theirs[0] if agrees or not (is_reshaped and is_far) else None
    return None


def _generated_part(word: str, head: str, length: int, tail: str) -> str:
    """Cut a generated part out of a word such as `app-x7k2p`, whose fixed ends may have changed."""
    if _ATOM.match(word) or PLACEHOLDER.fullmatch(word):
        return ""
    part = rf"({PLACEHOLDER.pattern}|[\w+/$-]{{{length}}})"
    start, end = re.escape(head), re.escape(tail)
    patterns = [f"{start}{part}[-/_].*"] if head else []
    patterns += f"(?:.*[-/_])?{part}{end}", f"{start}(.+){end}"
    return next((match[1] for each in patterns if (match := re.fullmatch(each, word))), "")


def _rest_of_line(text: str, span: RandomSpan, head: str, old: _Words, slot: int) -> str:
    """Cut out a part with punctuation, which only the fixed text around it delimits."""
    rest, tail = old.text[old.slot_start_offset(slot) :], text[span.end :]
    if "\n" not in text[span.start : span.end]:
        rest, tail = rest.partition("\n")[0], tail.partition("\n")[0]
    comma = ",?" if tail.strip(",") else ""  # JSON gains one when a key is appended
    pattern = f"{re.escape(head)}(.+){re.escape(tail.removesuffix(',') if comma else tail)}{comma}"
    return match[1] if (match := re.fullmatch(pattern, rest, re.DOTALL)) else ""
