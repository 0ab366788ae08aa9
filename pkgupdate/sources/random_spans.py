"""Isolate the generated parts of a string, and find the same parts in its previous version.

What differs between two renders of one chart is generated:

    >>> text, second_render = "user=app password=x7k2p port=81", "user=app password=9qw4z port=81"
    >>> spans = list(find_generated_spans(text, second_render))
    >>> [text[span.start : span.end] for span in spans]
    ['x7k2p']

The words before such a part find it in the previous version, although the rest has changed:

    >>> def previous_parts(previous):
    ...     return [part for _, part in previous_generated_parts(text, spans, previous)]
    >>> previous_parts("password=old55 user=app port=80")
    ['old55']

If it is absent there, or could be in two places, nothing is found:

    >>> previous_parts("user=app token=old55")
    ['']
"""

import re
from collections.abc import Callable, Hashable, Iterator, Sequence
from functools import cached_property, partial
from typing import Final, NamedTuple

from pkgupdate.sources.masking import PLACEHOLDER
from pkgupdate.util.prefixes import common_prefix_length

_PEM: Final = r"-----BEGIN [A-Z ]+-----[^-]+-----END [A-Z ]+-----"
SALTED_HASH: Final = r"\$(?:2[abxy]|[156y]|apr1|argon2\w+|scrypt|pbkdf2[\w-]*)\$[\w./$+=,-]+"
_TIME: Final = r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:[\w.:+-]+(?: [+-]\d{4} \w+(?: m=[\d.+]+)?)?"
_START_OF_TIME = re.compile(r"(?<!\d)20\d\d[-_]?\d\d[-_]?\d\d[\dTt_-]*\Z")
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
    if _punctuation(text) == _punctuation(other):  # so the words correspond one to one
        for word, twin in zip(WORD.finditer(text), WORD.findall(other), strict=True):
            if word[0] == twin:
                continue
            head = tail = 0
            if not _ATOM.match(twin):  # in a name such as `app-x7k2p`, the prefix is fixed
                head, tail = _common_prefix_and_suffix(word[0], twin, "[-/_]")
                # Two renders differ only in the seconds, but the date is generated too.
                if date := _START_OF_TIME.search(word[0][:head]):
                    head = date.start()
            yield RandomSpan(offset + word.start() + head, offset + word.end() - tail, True)
        return
    # A password with punctuation, as from `randAscii`, breaks the pattern of words in its line.
    lines, other_lines = _LINE.findall(text), _LINE.findall(other)
    if len(lines) == len(other_lines) > 1:
        for line, other_line in zip(lines, other_lines, strict=True):
            yield from find_generated_spans(line, other_line, offset)
            offset += len(line)
    else:
        head, tail = _common_prefix_and_suffix(text, other, r"\W")
        yield RandomSpan(offset + head, offset + len(text) - tail)


def _punctuation(text: str) -> list[str]:
    """Return the texts between the words. `split` alternates them with the words."""
    return WORD.split(text)[::2]


def _common_prefix_and_suffix(one: str, other: str, separator: str) -> tuple[int, int]:
    """Measure the fixed text at both ends of two strings, cut at a separator."""

    def common_prefix(a: str, b: str) -> str:
        match = re.match(f"(?s).*{separator}", a[: common_prefix_length([a, b])])
        return match[0] if match else ""

    head = common_prefix(one, other)
    if not _FIXED.search(head):
        head = ""
    rest, other_rest = one[len(head) :], other[len(head) :]
    tail = common_prefix(rest[::-1], other_rest[::-1])
    if not head and not _FIXED.search(tail):
        tail = ""
    return len(head), len(tail)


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
        own = self._text_lines[number]
        enclosing = []
        depth = len(own) - len(own.lstrip())
        if own.lstrip().startswith("- "):  # a list item that begins with the value
            enclosing += self._text_lines[number + 1 : number + 2]
        for line in reversed(self._text_lines[:number]):
            if re.fullmatch(r"\s*\[.+\]\s*", line):
                return (*enclosing, line.strip())
            if line.strip() and (indent := len(line) - len(line.lstrip())) < depth:
                enclosing.append(line.strip())
                depth = indent
        return tuple(enclosing)


def previous_generated_parts(
    text: str, spans: Sequence[RandomSpan], previous: str
) -> list[tuple[RandomSpan, str]]:
    """Find each generated part in the previous string; empty where it is absent or ambiguous.

    A span grows to its entire word if the previous word cannot be divided like the new one.
    """
    new, old = _Words(text), _Words(previous)
    parts = []
    for span in spans:
        slot = sum(match.end() <= span.start for match in new.matches)
        old_slot = _find_matching_word_position(new, slot, old)
        if old_slot is None:
            parts.append((span, ""))
        elif span.is_word:
            parts.append(_previous_word(span, new, slot, old.words[old_slot : old_slot + 1]))
        else:
            head = text[new.slot_start_offset(slot) : span.start]
            parts.append((span, _rest_of_line(text, span, head, old, old_slot)))
    return parts


def _previous_word(
    span: RandomSpan, new: _Words, slot: int, old_words: Sequence[str]
) -> tuple[RandomSpan, str]:
    if not old_words:  # the previous string ends at this place
        return span, ""
    word, old_word = new.matches[slot], old_words[0]
    new.words[slot] = old_word  # context for the next part
    head, tail = new.text[word.start() : span.start], new.text[span.end : word.end()]
    if part := _generated_part(old_word, head, span.end - span.start, tail):
        return span, part
    return RandomSpan(*word.span(), True), old_word


def _find_matching_word_position(new: _Words, slot: int, old: _Words) -> int | None:
    """Match a slot by its preceding word, then its section, then more preceding words."""
    new_slots = list(range(len(new.words) + 1))
    old_slots = list(range(len(old.words) + 1))

    def narrow_candidates(context: Callable[[_Words, int], Hashable]) -> bool:
        """Keep the slots with the same context, and return whether one is left on each side."""
        wanted = context(new, slot)
        new_slots[:] = [rival for rival in new_slots if context(new, rival) == wanted]
        old_slots[:] = [rival for rival in old_slots if context(old, rival) == wanted]
        return len(new_slots) == len(old_slots) == 1

    if narrow_candidates(partial(_Words.preceding_words, count=1)):
        return old_slots[0]
    # `password =` occurs under both `[db]` and `[cache]`.
    if narrow_candidates(_Words.enclosing_lines):
        return old_slots[0]
    is_reshaped = len(new_slots) != len(old_slots)
    for count in range(2, MAX_CONTEXT):
        if not narrow_candidates(partial(_Words.preceding_words, count=count)):
            continue
        old_slot = old_slots[0]
        # Earlier lines may belong to a neighbour, if an entry was inserted or removed.
        context_start = new.slot_start_offset(max(0, slot - count + 1))
        spans_lines = "\n" in new.text[context_start : new.slot_start_offset(slot)]
        continues_alike = new.words[slot + 1 : slot + 4] == old.words[old_slot + 1 : old_slot + 4]
        if is_reshaped and spans_lines and not continues_alike:
            return None
        return old_slot
    return None


def _generated_part(word: str, head: str, length: int, tail: str) -> str | None:
    """Cut a generated part out of a word such as `app-x7k2p`, whose fixed ends may have changed."""
    if _ATOM.match(word) or PLACEHOLDER.fullmatch(word):  # a certificate or hash has no parts
        return None
    part = rf"({PLACEHOLDER.pattern}|[\w+/$-]{{{length}}})"
    start, end = re.escape(head), re.escape(tail)
    patterns = [f"{start}{part}[-/_].*"] if head else []
    patterns += f"(?:.*[-/_])?{part}{end}", f"{start}(.+){end}"
    for pattern in patterns:
        if match := re.fullmatch(pattern, word):
            return match[1]
    return None


def _rest_of_line(text: str, span: RandomSpan, head: str, old: _Words, slot: int) -> str:
    """Cut out a part with punctuation, which only the fixed text around it delimits."""
    rest, tail = old.text[old.slot_start_offset(slot) :], text[span.end :]
    if "\n" not in text[span.start : span.end]:
        rest, tail = rest.partition("\n")[0], tail.partition("\n")[0]
    end = re.escape(tail)
    if tail.strip(","):  # a line of JSON gains a comma when a key is appended
        end = re.escape(tail.removesuffix(",")) + ",?"
    match = re.fullmatch(f"{re.escape(head)}(.+){end}", rest, re.DOTALL)
    return match[1] if match else ""
