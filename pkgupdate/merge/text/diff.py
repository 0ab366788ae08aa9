"""Two-way diff of lines and words."""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import chain, dropwhile, pairwise, takewhile
from string import punctuation, whitespace
from typing import Final, Literal, NamedTuple

from pkgupdate.document.alignment import Pairs, align, align_longest, align_unique
from pkgupdate.merge.sides import Sides
from pkgupdate.util.lines import lines_of
from pkgupdate.util.regex import regex

WORD: Final = regex(r"[^\s,;&?|]+")
SECTION: Final = regex(r"\ufeff?\s*\[\[?[A-Za-z][^\[\],]*\]\]?(?:\s+[#;].*)?\s*")
_KEY: Final = regex(r"[^=:]*[=:]")
_PUNCTUATION: Final = punctuation + whitespace
_FIRST_WORD: Final = regex(r"\W*[\w.-]+")
"""Identifies an edited line that has no key."""
_MAX_SLIDE: Final = 200
"""The most positions to score for one insertion; this bounds the work on repetitive text."""
type Placing = Literal["block", "low", "high"]
PLACINGS: Final[tuple[Placing, ...]] = ("block", "low", "high")


class LineEdit(NamedTuple):
    """Replace original lines `start:end`. `is_known`: a single line, matched by its prefix."""

    start: int
    end: int
    lines: tuple[str, ...]
    is_known: bool = False


@dataclass(slots=True, eq=False)
class Piece:
    """Lines of a merged text: one line that a side added, a collision, or lines that stay."""

    lines: tuple[str, ...]
    added_by: str = ""
    collision: Sides[tuple[str, ...]] | None = None


def indent_level(line: str) -> int:
    """Return the indentation of a line, or -1 for a `[section]` header."""
    return -1 if "[" in line and SECTION.fullmatch(line) else len(line) - len(line.lstrip())


def diff_line_edits(original: list[str], changed: list[str]) -> list[LineEdit]:
    """Return the edits from `original` to `changed`, in order."""
    pairs = _unchanged_lines(original, changed)
    strays = doubtful = _lines_matched_across_blocks(original, changed, pairs)
    if doubtful:
        parents = _parent_lines(original)
        headers = {original[parents[a]] for a in strays}
        pairs = _unchanged_lines(
            *(_tag_lines_with_headers(text, headers) for text in (original, changed))
        )
        strays = _lines_matched_across_blocks(original, changed, pairs)
    edits: list[LineEdit] = []
    i = j = 0
    for a, b in [*(pair for pair in pairs if pair[0] not in strays), (len(original), len(changed))]:
        edit = LineEdit(i, a, tuple(changed[j:b]))
        if not doubtful.isdisjoint(range(i, a)):
            edits += _split_at_block_end(original, edit)
        elif a > i or b > j:
            edits.append(edit)
        i, j = a + 1, b + 1
    return edits


def _lines_matched_across_blocks(original: list[str], changed: list[str], pairs: Pairs) -> set[int]:
    """Return the original lines that were matched to an equal line of a different block.

    If a side changes `timeout 60` and appends a block with `timeout 60`, the shortest diff is one
    insertion. The other side's edit of that line would then reach the new block.
    """
    if not any(map(_has_new_parent, (original, changed), zip(*pairs, strict=True))):
        return set()
    old, new = _parent_lines(original), _parent_lines(changed)
    kept, before, after = dict(pairs), Counter(original), Counter(changed)
    strays: set[int] = set()
    for a, b in pairs:
        if a in old and b in new:
            was, now = original[old[a]], changed[new[b]]
            is_renamed = after[was] < before[was] and after[now] > before[now]
            is_same = was == now or is_renamed or kept.get(old[a]) == new[b]
            if old[a] in strays or not (is_same or _is_isolated_deletion(old[a], kept)):
                strays.add(a)
    return strays


def _is_isolated_deletion(line: int, kept: dict[int, int]) -> bool:
    """Return whether a line's neighbours became adjacent, so no other block is involved."""
    return line - 1 in kept and kept.get(line + 1) == kept[line - 1] + 1


def _has_new_parent(lines: list[str], unchanged: Sequence[int]) -> bool:
    """Return whether a changed line is less indented than the next unchanged one. This is quick."""
    for above, at in pairwise((-1, *unchanged)):
        if at > above + 1:
            own = [n for n in map(_block_indent_level, lines[above + 1 : at]) if n is not None]
            below = (_block_indent_level(lines[n]) for n in range(at, len(lines)))
            if own and min(own) < next((n for n in below if n is not None), -1):
                return True
    return False


def _tag_lines_with_headers(lines: list[str], headers: set[str]) -> list[str]:
    """Make the lines below these headers differ from equal lines elsewhere."""
    parents = {n: lines[at] for n, at in _parent_lines(lines).items() if lines[at] in headers}
    return [line + parents.get(number, "") for number, line in enumerate(lines)]


def _parent_lines(lines: list[str]) -> dict[int, int]:
    """Map each nested line to the header or less indented line that it belongs to."""
    found: dict[int, int] = {}
    stack: list[tuple[int, int]] = []
    for number, line in enumerate(lines):
        if (level := _block_indent_level(line)) is not None:
            while stack and stack[-1][1] >= level:
                stack.pop()
            if stack:
                found[number] = stack[-1][0]
            stack.append((number, level))
    return found


def _block_indent_level(line: str) -> int | None:
    """Return a line's level; None if its indentation says nothing, as in a comment or action."""
    is_free = line.lstrip().startswith(("#", ";", "{{")) or _is_closing_line(line)
    return None if is_free else indent_level(line)


def _split_at_block_end(original: list[str], edit: LineEdit) -> list[LineEdit]:
    """Split an edit of the end of a block from the blocks that it inserts below."""
    level = min(map(indent_level, filter(str.strip, original[edit.start : edit.end])), default=-1)
    lines = edit.lines
    end = next((n for n, x in enumerate(lines) if x.strip() and indent_level(x) < level), None)
    header = next((line for line in lines[end:] if not _is_closing_line(line)), "")
    if end is None or (header and indent_level(header) >= level):  # either block may be the new one
        return [edit]
    return [edit._replace(lines=lines[:end]), LineEdit(edit.end, edit.end, lines[end:])]


def shift_ambiguous_edits(
    original: list[str], edits: Sequence[LineEdit], placing: Placing = "block"
) -> list[LineEdit]:
    """Slide ambiguous insertions and deletions to a block boundary, or fully down or up."""
    found: list[LineEdit] = []
    for number, edit in enumerate(edits):
        up, down = _max_edit_shift(original, edit)
        lowest = edits[number + 1].start - 1 if number + 1 < len(edits) else len(original)
        # Joined with the edit above, it would hide from `can_slide_over_change` how far it moved.
        highest = min(found[-1].end + (placing == "high"), edit.start) if found else 0
        places = range(-min(up, edit.start - highest), min(down, max(lowest - edit.end, 0)) + 1)
        if placing == "block" and len(places) > 1:
            moves = (_shift_edit(edit, by) for by in places[-_MAX_SLIDE:])
            moved = min(reversed([*moves]), key=partial(_edit_position_penalty, original))
        else:
            moved = _shift_edit(edit, places[0] if placing == "high" else places[-1])
        if found and found[-1].end == moved.start:
            above = found.pop()
            moved = LineEdit(above.start, moved.end, above.lines + moved.lines)
        found.append(moved)
    return found


def align_insertions(original: list[str], sides: list[list[LineEdit]]) -> list[list[LineEdit]]:
    """Give both sides' insertions one position if they can slide down to the same point.

    Otherwise a block that ends like the lines above it would escape the collision.
    """

    def latest_insertion_points(edits: list[LineEdit]) -> dict[int, int]:
        limits = [edit.start - 1 for edit in edits[1:]] + [len(original)]
        return {
            min(_equivalent_edit_range(original, edit)[1], limits[i]): i
            for i, edit in enumerate(edits)
            if edit.start == edit.end
        }

    upstream, local = (side.copy() for side in sides)
    theirs, ours = map(latest_insertion_points, sides)
    for point in theirs.keys() & ours.keys():
        pair = (upstream, theirs[point]), (local, ours[point])
        start = max(edits[i].start for edits, i in pair)
        for edits, i in pair:
            edits[i] = _shift_edit(edits[i], start - edits[i].start)
    return [
        [p for edit in side for p in _split_previous_block_lines(original, edit)]
        for side in (upstream, local)
    ]


def _split_previous_block_lines(original: list[str], edit: LineEdit) -> list[LineEdit]:
    """Split off the lines that an edit appends to the block above the block that it replaces."""
    size = _count_nested_lines(edit.lines, original[edit.start : edit.end])
    if not size:
        return [edit]
    head = LineEdit(edit.start, edit.start, edit.lines[:size])
    return [head, edit._replace(lines=edit.lines[size:])]


def _count_nested_lines(lines: Sequence[str], block: list[str]) -> int:
    """Count the first `lines` that are nested deeper than the header of `block`, if it has one."""
    header = min(_parent_lines(block).values(), default=None) if lines else None
    if header is None or any(_block_indent_level(line) is not None for line in block[:header]):
        return 0
    nested = takewhile(
        lambda x: x.isspace() or indent_level(x) > indent_level(block[header]), lines
    )
    return max(
        (n for n, line in enumerate(nested, 1) if _block_indent_level(line) is not None), default=0
    )


def _edit_position_penalty(original: list[str], edit: LineEdit) -> tuple[bool, int, bool]:
    """Score an insertion or deletion by its first line."""
    lines = edit.lines or original[edit.start : edit.end]
    return _block_start_penalty(lines[0], original[edit.start - 1] if edit.start else "")


def _block_start_penalty(line: str, above: str) -> tuple[bool, int, bool]:
    """Score a line as the start of a block; lower is better."""
    closes = _is_closing_line(line) and not line.rstrip().endswith(("{", "[", "("))
    return closes, indent_level(line), not _is_closing_line(above)


def _shift_edit(edit: LineEdit, by: int) -> LineEdit:
    """Shift an insertion or deletion, rotating its lines."""
    turn = by % len(edit.lines) if edit.lines else 0
    lines = edit.lines[turn:] + edit.lines[:turn]
    return LineEdit(edit.start + by, edit.end + by, lines)


def _unchanged_lines(original: list[str], changed: list[str]) -> Pairs:
    """Match unchanged lines, preferring the first copy of a repeated passage.

    If a block was edited and a similar one added below, an alignment can confuse their endings.
    When that is ambiguous, the ending counts as changed.
    """
    pairs = _align_lines(original, changed)
    found: Pairs = []
    i = j = number = 0
    while number < len(pairs):
        a, b = pairs[number]
        if i < a and (copy := _find_earlier_copy(original, changed, (i, j), pairs, number)):
            start, size, is_sure = copy
            if is_sure:
                found += ((a + k, start + k) for k in range(size))
                i, j = a + size, start + size
            number += size
            continue
        found.append((a, b))
        i, j, number = a + 1, b + 1, number + 1
    return found


def _align_lines(original: list[str], changed: list[str]) -> Pairs:
    """Align significant lines first, then the brackets and blank lines between them."""
    old, new = (
        [i for i, x in enumerate(t) if not _is_closing_line(x)] for t in (original, changed)
    )
    anchors = [
        (old[a], new[b])
        for a, b in align_longest([original[i] for i in old], [changed[j] for j in new])
    ]
    pairs: Pairs = []
    i = j = 0
    for a, b in [*anchors, (len(original), len(changed))]:
        if i < a and j < b:
            pairs += ((i + k, j + m) for k, m in align_longest(original[i:a], changed[j:b]))
        pairs.append((a, b))
        i, j = a + 1, b + 1
    return pairs[:-1]


def _find_earlier_copy(
    original: list[str], changed: list[str], begin: tuple[int, int], pairs: Pairs, number: int
) -> tuple[int, int, bool] | None:
    """Find an earlier copy of the lines after a change: its start, length and certainty.

    begin: the start of the change in both texts. `number` is the first pair after it.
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
    while size and _is_closing_line(original[a + size - 1]):
        size -= 1
    if not size:
        return None
    below = start + whole
    if (
        _block_start_penalty(changed[below], changed[below - 1])[:2]
        > _block_start_penalty(changed[start], "")[:2]
    ):
        return None  # it is the passage above that is new
    between = list(dropwhile(_is_closing_line, changed[below : b - (start - j)]))
    if start - j in (0, a - i) and between != original[max(i - len(between), 0) : i]:
        return start, whole, True
    return start, size, False


def _is_closing_line(line: str) -> bool:
    """Return whether the line is only punctuation, whitespace or `{{- end }}`."""
    return line.strip(_PUNCTUATION) in ("", "end")


def track_lines(text: str, changed: str, line: int, number: int) -> str | None:
    """Track `number` lines from `line` into `changed`; None if an edit crosses their boundary."""
    start, end = line - 1, line - 1 + number
    before = lines_of(text)
    edits = [
        edit
        for edit in shift_ambiguous_edits(before, diff_line_edits(before, lines_of(changed)))
        if (edit.start < end and edit.end > start) or edit.start == edit.end == start == end
    ]
    if edits and (edits[0].start < start or edits[-1].end > end):
        return None
    return "".join(apply_line_edits(before, edits, start, end))


def ambiguously_placed_lines(
    original: str, upstream: str, local: str, *, belongs: Callable[[str], bool]
) -> frozenset[str]:
    """Return the new lines selected by `belongs` whose position is ambiguous, stripped.

    That is so if both sides insert at one position and such a line comes last, or if one side's
    edit can slide over the other's.
    """

    def inserted_lines(edit: LineEdit) -> list[str]:
        """Return the lines that replace no original line."""
        parts = split_edit(before, edit) if edit.start < edit.end else [edit]
        return [line for part in parts if not part.is_known for line in part.lines]

    def has_ambiguous_end(edit: LineEdit) -> bool:
        last = next((line for line in reversed(edit.lines) if not line.isspace()), "")
        return belongs(last) or (edit.start < edit.end and any(map(belongs, inserted_lines(edit))))

    before = lines_of(original)
    places = sorted(
        (*_equivalent_edit_range(before, edit), side, edit)
        for side, text in enumerate((upstream, local))
        for edit in shift_ambiguous_edits(before, diff_line_edits(before, lines_of(text)))
    )
    found: set[str] = set()
    near: list[tuple[int, int, LineEdit]] = []
    for start, end, side, edit in places:
        near = [place for place in near if place[0] >= start]
        for last, of, other in near:
            is_beside = of != side and (other.end <= edit.start or edit.end <= other.start)
            is_ambiguous = (
                _adds_lines(edit)
                and _adds_lines(other)
                and any(map(has_ambiguous_end, (edit, other)))
            )
            if is_beside and (last > start or is_ambiguous):
                found.update(
                    map(str.strip, filter(belongs, inserted_lines(edit) + inserted_lines(other)))
                )
        near.append((end, side, edit))
    return frozenset(found)


def _adds_lines(edit: LineEdit) -> bool:
    return len(edit.lines) > edit.end - edit.start


def can_slide_over_change(
    original: list[str], moved: Iterable[LineEdit], others: list[LineEdit]
) -> bool:
    """Return whether an insertion or deletion can slide over a line the other side changed.

    So can an entire block, over lines that the other side appended to a block.
    """
    spans = [
        (*_equivalent_edit_range(original, e), e.lines or original[e.start : e.end]) for e in moved
    ]
    return any(
        start < edit.end and edit.start < end
        if edit.start < edit.end
        else start <= edit.start <= end and _starts_more_indented(edit.lines, lines)
        for start, end, lines in spans
        for edit in others
    )


def _starts_more_indented(lines: Sequence[str], block: Sequence[str]) -> bool:
    """Return whether `lines` start deeper than some line of `block`."""
    new, old = ([n for n in map(_block_indent_level, x) if n is not None] for x in (lines, block))
    return bool(new and old) and new[0] > min(old)


def _equivalent_edit_range(original: list[str], edit: LineEdit) -> tuple[int, int]:
    """Return the range of original lines that an edit can slide across."""
    up, down = _max_edit_shift(original, edit)
    return edit.start - up, edit.end + down


def _max_edit_shift(original: list[str], edit: LineEdit) -> tuple[int, int]:
    """Return how far an insertion or deletion can slide up and down with the same result."""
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


def split_edit(
    original: list[str], edit: LineEdit, normalize: Callable[[str], str] = str
) -> Iterator[LineEdit]:
    """Split an edit at the lines that `match_rewritten_lines` matches within one block.

    normalize: returns the form in which a line is matched.
    """
    edit, *below = _split_at_block_end(original, edit)
    start, first = edit.start, 0
    before, after = original[start : edit.end], [*edit.lines]
    pairs = match_rewritten_lines([*map(normalize, before)], [*map(normalize, after)])
    strays = _lines_matched_across_blocks(before, after, pairs)
    old, new = _parent_lines(before), _parent_lines(after)
    for i, j in ((i, j) for i, j in pairs if i not in strays and (i in old) == (j in new)):
        line = edit.start + i
        if (start, first) != (line, j):
            yield LineEdit(start, line, edit.lines[first:j])
        yield LineEdit(line, line + 1, edit.lines[j : j + 1], is_known=True)
        start, first = line + 1, j + 1
    if (start, first) != (edit.end, len(edit.lines)):
        yield LineEdit(start, edit.end, edit.lines[first:])
    yield from below


def match_rewritten_lines(before: Sequence[str], after: Sequence[str]) -> Pairs:
    """Match rewritten lines by key, or by position if all keep their distinct first words."""
    words = [_line_prefixes(_FIRST_WORD, lines) for lines in (before, after)]
    if words[0] == words[1] and len({*words[0]}) == len(before):
        return [(number, number) for number in range(len(before))]
    return align_unique(_line_prefixes(_KEY, before), _line_prefixes(_KEY, after))


def _line_prefixes(pattern: re.Pattern[str], lines: Sequence[str]) -> list[str]:
    """Return each line's matching prefix, or the entire line."""
    return [found[0] if (found := pattern.match(line)) else line for line in lines]


def apply_line_edits(
    original: list[str], edits: Sequence[LineEdit], start: int, end: int
) -> tuple[str, ...]:
    """Apply edits to the original lines `start:end`."""
    out: list[str] = []
    for edit in edits:
        out += original[start : edit.start]
        out += edit.lines
        start = edit.end
    return (*out, *original[start:end])


def differing_words(
    original: str, *others: str, word: re.Pattern[str] = WORD
) -> list[list[tuple[int, int]]]:
    """Return the spans of differing words in each text; none if the texts share no word."""
    spans = [[match.span() for match in word.finditer(text)] for text in (original, *others)]
    first, *rest = (word.findall(text) for text in (original, *others))
    pairs = [align(first, words) for words in rest]
    common = set(range(len(first))).intersection(*({i for i, _ in found} for found in pairs))
    same = [common, *({j for _, j in found} for found in pairs)]
    return [
        [span for i, span in enumerate(found) if common and i not in kept]
        for found, kept in zip(spans, same, strict=True)
    ]
