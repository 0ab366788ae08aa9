"""What became of the lines of a text, and of the words of a line: edits of one side."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from itertools import chain, dropwhile
from string import punctuation, whitespace
from typing import Final, Literal, NamedTuple, TypeAlias

from pkgupdate.document.alignment import Pairs, align, align_longest, align_unique
from pkgupdate.lines import lines_of
from pkgupdate.regex import regex

WORD: Final = regex(r"[^\s,;&?|]+")
_KEY: Final = regex(r"[^=:]*[=:]")
_MARKS: Final = punctuation + whitespace
_FIRST_WORD: Final = regex(r"\W*[\w.-]+")
"""What tells a line from others when it has changed, and is no setting."""
_MOST_PLACES: Final = 200
"""Of those where an addition may stand; in a text of equal lines, there are as many as these."""
Placing: TypeAlias = Literal["block", "low", "high"]
PLACINGS: Final[tuple[Placing, ...]] = ("block", "low", "high")


class LineEdit(NamedTuple):
    """Lines `start:end` of the original become `lines`.

    is_known: is it one line, known by how it begins?
    """

    start: int
    end: int
    lines: tuple[str, ...]
    is_known: bool = False


def edits_between(original: list[str], changed: list[str]) -> list[LineEdit]:
    """What one side did to the lines of a text, in order; no two edits touch."""
    edits = []
    i = j = 0
    for a, b in [*_same_places(original, changed), (len(original), len(changed))]:
        if a > i or b > j:
            edits.append(LineEdit(i, a, tuple(changed[j:b])))
        i, j = a + 1, b + 1
    return edits


def placed(
    original: list[str], edits: Sequence[LineEdit], placing: Placing = "block"
) -> list[LineEdit]:
    """The edits, with additions and deletions that come to the same at several places at one.

    placing: where they begin like a block, as far down as they can, or up.
    """
    found: list[LineEdit] = []
    for number, edit in enumerate(edits):
        up, down = _room(original, edit)
        lowest = edits[number + 1].start - 1 if number + 1 < len(edits) else len(original)
        highest = found[-1].end if found else 0
        places = range(-min(up, edit.start - highest), min(down, lowest - edit.end) + 1)
        if placing == "block" and len(places) > 1:
            moves = (_moved(edit, by) for by in places[-_MOST_PLACES:])
            moved = min(reversed([*moves]), key=partial(_opening_of, original))
        else:
            moved = _moved(edit, places[0] if placing == "high" else places[-1])
        if found and found[-1].end == moved.start:
            above = found.pop()
            moved = LineEdit(above.start, moved.end, above.lines + moved.lines)
        found.append(moved)
    return found


def _opening_of(original: list[str], edit: LineEdit) -> tuple[bool, int, bool]:
    """How little the lines of an addition or deletion begin like a block."""
    lines = edit.lines or original[edit.start : edit.end]
    return _opening(lines[0], original[edit.start - 1] if edit.start else "")


def _opening(line: str, above: str) -> tuple[bool, int, bool]:
    """How little a line looks like the first one of a block: by its sense, and by its indent."""
    closes = _is_closing(line) and not line.rstrip().endswith(("{", "[", "("))
    return closes, len(line) - len(line.lstrip()), not _is_closing(above)


def _moved(edit: LineEdit, by: int) -> LineEdit:
    """An addition or deletion that comes to the same at another place."""
    turn = by % len(edit.lines) if edit.lines else 0
    lines = edit.lines[turn:] + edit.lines[:turn]
    return LineEdit(edit.start + by, edit.end + by, lines)


def _same_places(original: list[str], changed: list[str]) -> Pairs:
    """Which lines stayed; of copies of a passage, it is the first one that did.

    Where lines changed and a passage like theirs was added below, an alignment may take the end of
    the new one for that of the old one. If nothing tells which is which, the end did not stay.
    """
    pairs = _aligned(original, changed)
    found: Pairs = []
    i = j = number = 0
    while number < len(pairs):
        a, b = pairs[number]
        if i < a and (copy := _first_copy(original, changed, (i, j), pairs, number)):
            start, size, is_sure = copy
            if is_sure:
                found += ((a + k, start + k) for k in range(size))
                i, j = a + size, start + size
            number += size
            continue
        found.append((a, b))
        i, j, number = a + 1, b + 1, number + 1
    return found


def _aligned(original: list[str], changed: list[str]) -> Pairs:
    """As many lines as there can be, those first that say something."""
    told, told_now = (
        [i for i, x in enumerate(t) if not _is_closing(x)] for t in (original, changed)
    )
    anchors = [
        (told[a], told_now[b])
        for a, b in align_longest([original[i] for i in told], [changed[j] for j in told_now])
    ]
    pairs: Pairs = []
    i = j = 0
    for a, b in [*anchors, (len(original), len(changed))]:
        if i < a and j < b:
            pairs += ((i + k, j + m) for k, m in align_longest(original[i:a], changed[j:b]))
        pairs.append((a, b))
        i, j = a + 1, b + 1
    return pairs[:-1]


def _first_copy(
    original: list[str], changed: list[str], begin: tuple[int, int], pairs: Pairs, number: int
) -> tuple[int, int, bool] | None:
    """Where the lines behind a changed passage stand for the first time, how many, and if surely.

    begin: where the passage starts in both texts; number: the pair that it ends before.
    """
    (i, j), (a, b) = begin, pairs[number]
    places = chain([a - i + j], range(j, b))
    start = next((at for at in places if at < b and changed[at] == original[a]), None)
    if start is None:
        return None
    size = 0
    while (
        number + size < len(pairs)
        and pairs[number + size] == (a + size, b + size)
        and changed[start + size] == original[a + size]
    ):
        size += 1
    whole = size
    while size and _is_closing(original[a + size - 1]):
        size -= 1
    if not size:
        return None
    below = start + whole
    if _opening(changed[below], changed[below - 1])[:2] > _opening(changed[start], "")[:2]:
        return None  # it is the passage above that is new
    between = list(dropwhile(_is_closing, changed[below : b - (start - j)]))
    if start - j in (0, a - i) and between != original[max(i - len(between), 0) : i]:
        return start, whole, True
    return start, size, False


def _is_closing(line: str) -> bool:
    """Does the line say nothing, as a bracket, a blank one, or `{{- end }}`?"""
    return line.strip(_MARKS) in ("", "end")


def lines_now(text: str, changed: str, line: int, number: int) -> str | None:
    """What became of so many lines of a text in a later one, the first of them being `line`.

    None if they changed as one with others.
    """
    start, end = line - 1, line - 1 + number
    before = lines_of(text)
    edits = [
        edit
        for edit in placed(before, edits_between(before, lines_of(changed)))
        if (edit.start < end and edit.end > start) or edit.start == edit.end == start == end
    ]
    if edits and (edits[0].start < start or edits[-1].end > end):
        return None
    return "".join(rewritten(before, edits, start, end))


def unplaced_lines(
    original: str, upstream: str, local: str, *, belongs: Callable[[str], bool]
) -> frozenset[str]:
    """New lines, without blanks around them, of which lines alone do not tell where they belong.

    belongs: is a line about one beside it? It is open where that is if both sides added lines at
    one place, and such a line is the last of them, or if one of equal lines came or went, and the
    other side edited something between.
    """

    def new(edit: LineEdit) -> list[str]:
        """The lines that take the place of none."""
        parts = by_lines(before, edit) if edit.start < edit.end else [edit]
        return [line for part in parts if not part.is_known for line in part.lines]

    def ends_open(edit: LineEdit) -> bool:
        last = next((line for line in reversed(edit.lines) if not line.isspace()), "")
        return belongs(last) or (edit.start < edit.end and any(map(belongs, new(edit))))

    before = lines_of(original)
    places = sorted(
        (*_reach(before, edit), side, edit)
        for side, text in enumerate((upstream, local))
        for edit in placed(before, edits_between(before, lines_of(text)))
    )
    found: set[str] = set()
    near: list[tuple[int, int, LineEdit]] = []
    for start, end, side, edit in places:
        near = [place for place in near if place[0] >= start]
        for last, of, other in near:
            is_beside = of != side and (other.end <= edit.start or edit.end <= other.start)
            is_open = _adds(edit) and _adds(other) and any(map(ends_open, (edit, other)))
            if is_beside and (last > start or is_open):
                found.update(map(str.strip, filter(belongs, new(edit) + new(other))))
        near.append((end, side, edit))
    return frozenset(found)


def _adds(edit: LineEdit) -> bool:
    return len(edit.lines) > edit.end - edit.start


def reaches_into(original: list[str], moved: Iterable[LineEdit], others: list[LineEdit]) -> bool:
    """Could an addition or deletion pass over a line that the other side changed?

    Elsewhere, that change would be one of another line that is the same.
    """
    spans = [_reach(original, edit) for edit in moved]
    return any(
        start < edit.end and edit.start < end and edit.start < edit.end
        for start, end in spans
        for edit in others
    )


def _reach(original: list[str], edit: LineEdit) -> tuple[int, int]:
    """The lines over which an addition or deletion can slide with the same result, and its own."""
    up, down = _room(original, edit)
    return edit.start - up, edit.end + down


def _room(original: list[str], edit: LineEdit) -> tuple[int, int]:
    """How far an addition or deletion can slide up and down with the same result."""
    start, end, lines = edit.start, edit.end, edit.lines
    run = list(lines) if start == end else original[start:end]
    if not run or (lines and start < end):
        return 0, 0
    up = down = 0
    while start - up > 0 and original[start - up - 1] == run[-1 - up % len(run)]:
        up += 1
    while end + down < len(original) and original[end + down] == run[down % len(run)]:
        down += 1
    return up, down


def by_lines(original: list[str], edit: LineEdit) -> Iterator[LineEdit]:
    """The edit line by line, as far as its lines are known."""
    start, first = edit.start, 0
    for i, j in same_lines(original[start : edit.end], edit.lines):
        line = edit.start + i
        if (start, first) != (line, j):
            yield LineEdit(start, line, edit.lines[first:j])
        yield LineEdit(line, line + 1, edit.lines[j : j + 1], is_known=True)
        start, first = line + 1, j + 1
    if (start, first) != (edit.end, len(edit.lines)):
        yield LineEdit(start, edit.end, edit.lines[first:])


def same_lines(before: Sequence[str], after: Sequence[str]) -> Pairs:
    """Which lines of a passage that was rewritten are the same ones with other contents.

    Those that set the same key, or all of them if none begins with another word: else it may be a
    paragraph whose words moved to other lines.
    """
    words = [_beginnings(_FIRST_WORD, lines) for lines in (before, after)]
    if words[0] == words[1] and len({*words[0]}) == len(before):
        return [(number, number) for number in range(len(before))]
    return align_unique(_beginnings(_KEY, before), _beginnings(_KEY, after))


def _beginnings(pattern: re.Pattern[str], lines: Sequence[str]) -> list[str]:
    """What the lines begin with; all of one in which that is not found."""
    return [found[0] if (found := pattern.match(line)) else line for line in lines]


def rewritten(
    original: list[str], edits: Sequence[LineEdit], start: int, end: int
) -> tuple[str, ...]:
    """The lines `start:end` of the original after these edits of them."""
    out: list[str] = []
    for edit in edits:
        out += original[start : edit.start]
        out += edit.lines
        start = edit.end
    return (*out, *original[start:end])


def differing_words(
    original: str, *others: str, word: re.Pattern[str] = WORD
) -> list[list[tuple[int, int]]]:
    """Where the words of texts differ: spans in the original, then in each of the others.

    Nothing is marked where they have no word in common: there all of it differs.
    """
    spans = [[match.span() for match in word.finditer(text)] for text in (original, *others)]
    first, *rest = (word.findall(text) for text in (original, *others))
    pairs = [align(first, words) for words in rest]
    common = set(range(len(first))).intersection(*({i for i, _ in found} for found in pairs))
    same = [common, *({j for _, j in found} for found in pairs)]
    return [
        [span for i, span in enumerate(found) if common and i not in kept]
        for found, kept in zip(spans, same, strict=True)
    ]
