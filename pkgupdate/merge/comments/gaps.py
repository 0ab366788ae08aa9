"""Fill the gaps of a line merge (collisions and ambiguous comments) from the field merge."""

from collections import Counter
from collections.abc import Iterable, Sequence
from functools import lru_cache
from itertools import dropwhile, takewhile
from typing import Final, NamedTuple

from pkgupdate.document.alignment import align_longest
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff3 import TextMerge, surround_with_additions
from pkgupdate.util.lines import lines_of
from pkgupdate.util.regex import regex

_BEFORE_COMMENT: Final = r"(?:[ \t]*+|---[ \t]+|\.\.\.[ \t]+)"
_COMMENT_LINE: Final = regex(rf"{_BEFORE_COMMENT}#")
"""A comment on its own line or after a document marker."""
_COMMENT_TEXT: Final = regex(rf"\n{_BEFORE_COMMENT}(#.*)")  # faster than `^` in long texts


class _Gap(NamedTuple):
    """Undecided lines `start:end` of the line merge, and each side's version of them."""

    start: int
    end: int
    sides: Sides[list[str]]


def fill_comment_gaps(
    merged: str,
    lines: TextMerge,
    unplaced: frozenset[str],
    extra: frozenset[str] = frozenset(),
) -> str:
    """Return `lines`, in which local won, with its gaps taken from `merged`.

    unplaced: comments whose position the line merge cannot determine.
    extra: further comments to take from `merged`, but only inside gaps.
    """
    if not lines.collisions and not unplaced:
        return lines.text
    ours, theirs = lines_of(lines.text), lines_of(merged)
    hunks = [(hunk.line - 1, Sides(*map(lines_of, hunk[1:]))) for hunk in lines.collisions]
    gaps = [_Gap(start, start + len(sides.local), sides) for start, sides in hunks]
    collided = {index for gap in gaps for index in range(gap.start, gap.end)}
    clean = [i for i in range(len(ours)) if i not in collided]
    gaps += [_Gap(i, i + 1, Sides(*[[ours[i]]] * 3)) for i in clean if ours[i].strip() in unplaced]
    one = [i for i in clean if is_content_line(ours[i])]
    other = [i for i, line in enumerate(theirs) if is_content_line(line)]
    pairs = align_longest([ours[i].strip() for i in one], [theirs[i].strip() for i in other])
    gaps.sort(key=lambda gap: gap.start, reverse=True)
    found: list[str] = []
    above = (-1, -1)
    for i, j in [*((one[a], other[b]) for a, b in pairs), (len(ours), len(theirs))]:
        by_line, by_field = ours[above[0] + 1 : i], theirs[above[1] + 1 : j]
        current: list[_Gap] = []
        while gaps and gaps[-1].start <= i:
            start, end, sides = gaps.pop()
            current.append(_Gap(start - above[0] - 1, end - above[0] - 1, sides))
        if not current and (floating := [line for line in by_field if line.strip() in unplaced]):
            current = [_Gap(len(by_line), len(by_line), Sides(*[floating] * 3))]
        entry = theirs[j : j + 1]
        found += _merge_lines_between_entries(by_line, by_field, current, unplaced | extra, entry)
        found += entry
        above = i, j
    return "".join(found)


def _merge_lines_between_entries(
    by_line: list[str],
    by_field: list[str],
    gaps: Sequence[_Gap],
    known: frozenset[str],
    next_entry: list[str],
) -> list[str]:
    """Merge the lines between two aligned content lines. `known` lists extra comments to keep."""
    start = min((gap.start for gap in gaps), default=len(by_line))
    end = max((gap.end for gap in gaps), default=len(by_line))
    above, below = by_line[:start], by_line[end:]
    if any(map(is_content_line, above + below)) or (
        not gaps and any(map(is_content_line, by_field))
    ):
        return by_field
    if len(gaps) == 1:
        (*_, sides) = gaps[0]
        by_field = _dedupe_leading_comment(by_field, sides)
        both = _concatenate_additions(sides, below + next_entry)
        in_order = list if sides.original else sorted  # additions may be in any order
        if both and in_order(content_lines(both)) == in_order(content_lines(by_field)):
            return above + both + below
    by_field = _without_suffix(_without_suffix(by_field, below)[::-1], above[::-1])[::-1]
    texts = [side for gap in gaps for side in gap.sides]
    known |= {line for gap in gaps for line in _surviving_lines(gap.sides, by_field)}
    kept = [
        line
        for line in by_field
        if is_content_line(line) or line.isspace() or line.strip() in known
    ]
    return above + _fix_outer_blank_lines(kept, texts) + below


def _dedupe_leading_comment(lines: list[str], sides: Sides[list[str]]) -> list[str]:
    """Keep one copy of a comment that both sides put above their additions."""
    lead, other = (
        [line.strip() for line in takewhile(is_comment, dropwhile(str.isspace, side))]
        for side in (sides.upstream, sides.local)
    )
    if (
        sides.original
        or not lead
        or lead != other
        or not all(any(map(is_content_line, s)) for s in sides[1:])
    ):
        return lines
    found: list[str] = []
    is_seen = False
    for line in lines:
        found.append(line)
        if [*map(str.strip, found[-len(lead) :])] == lead:
            if is_seen:
                del found[-len(lead) :]
                while found and found[-1].isspace():
                    found.pop()
            is_seen = True
    return found


def _surviving_lines(sides: Sides[list[str]], merged: list[str]) -> set[str]:
    """Return the lines left after both sides' changes.

    Old comments also survive if their entry may be retained, or their replacement was not applied.
    """
    original, upstream, local = (Counter(line.strip() for line in side) for side in sides)
    new = {*filter(is_comment, upstream - original)}
    is_refused = new and new.isdisjoint(map(str.strip, merged))
    old = {*filter(is_comment, original)}
    if is_refused or not any(side.keys() >= old for side in (upstream, local)):
        return {*upstream, *local}
    upstream_keys = {_line_key(line) for line in sides.upstream if is_content_line(line)}
    with_entries = set()
    entry = ""
    for line in reversed(sides.original):
        if is_content_line(line):
            entry = _line_key(line)
        elif entry and entry not in upstream_keys:
            with_entries.add(line.strip())
    return {*(upstream + local - original), *(with_entries & local.keys())}


def _concatenate_additions(sides: Sides[list[str]], below: list[str]) -> list[str]:
    """Join both sides' additions at one position; empty if their order is ambiguous.

    Items that continue the section above come before those that start a new section.
    """
    original, upstream, local = sides
    if original:
        if (upstream + local).count(original[0]) != 1:
            return []
        theirs, ours = (_replacement_lines(original, side) for side in (upstream, local))
        added, changed = (upstream, ours) if theirs == original else (local, theirs)
        if changed is not None and added[: len(original)] == original:
            return changed + local[len(ours or []) :] + upstream[len(theirs or []) :]
        stays = changed in (upstream, local) or not any(map(is_content_line, original))
        return [*surround_with_additions(*map(tuple, (original, upstream, local)))] if stays else []
    if any(_may_end_with_heading(side, below) for side in (upstream, local)):
        return []
    if any(is_comment(line) and line in local for line in upstream):
        return []  # a shared heading covers both additions
    first, second = sorted((local, upstream), key=lambda side: _first_nonblank(side)[:1] != "-")
    if _first_nonblank(second)[:1] != "-" or not any(map(is_comment, first)):
        return first + second
    if any(map(is_comment, second)):
        return []  # both sides start a new section
    cut = next(i for i, line in enumerate(first) if not is_content_line(line))
    return first[:cut] + second + first[cut:]


def _may_end_with_heading(added: list[str], below: list[str]) -> bool:
    """Return whether the last comment of an addition may describe the lines below it.

    An example does not: it touches the entry above, and a blank line or the file's end follows.
    """
    tail = [*takewhile(lambda line: not is_content_line(line), reversed(added))][::-1]
    if not any(map(is_comment, tail)):
        return False
    after = [*dropwhile(is_comment, tail)]
    if len(tail) == len(added) or any(map(is_comment, after)):
        return True
    return not all(map(str.isspace, (after + below)[:1]))


def _replacement_lines(original: list[str], side: list[str]) -> list[str] | None:
    """Return the leading lines of a side that replace the original lines, or None."""
    if not any(map(is_content_line, original)):
        first = [*takewhile(lambda line: not is_content_line(line), side)]
        return first if first or not any(map(is_comment, side)) else None
    first = side[: len(original)]
    return first if [*map(_line_key, first)] == [*map(_line_key, original)] else None


def _line_key(line: str) -> str:
    """Return a line's key, ignoring its value and whether it is commented out."""
    entry, colon, _ = line.strip().lstrip("# ").partition(":")
    return entry if colon or entry.startswith("- ") or not is_comment(line) else "#"


def _first_nonblank(lines: list[str]) -> str:
    return next((line.strip() for line in lines if not line.isspace()), "")


def content_lines(lines: list[str]) -> list[str]:
    """Return the stripped lines that are neither blank nor comments."""
    return [line.strip() for line in lines if is_content_line(line)]


def _without_suffix(lines: list[str], end: list[str]) -> list[str]:
    """Remove the trailing lines shared with `end`, ignoring blank lines."""
    size = len(lines)
    for line in filter(str.strip, reversed(end)):
        while size and lines[size - 1].isspace():
            size -= 1
        if not size or lines[size - 1].strip() != line.strip():
            break
        size -= 1
    return lines[:size]


def _fix_outer_blank_lines(lines: list[str], sides: Iterable[list[str]]) -> list[str]:
    """Take the surrounding blank lines from the side that starts or ends with the same line."""
    for _ in range(2):
        while lines and lines[0].isspace():
            lines = lines[1:]
        for side in sides:
            blanks = next((i for i, line in enumerate(side) if not line.isspace()), None)
            if lines and blanks and side[blanks].strip() == lines[0].strip():
                lines = side[:blanks] + lines
                break
        lines, sides = lines[::-1], [side[::-1] for side in sides]
    return lines


def entry_name(line: str) -> str:
    """Return the key of a stripped line, or the entire line for a list item."""
    return line if line.startswith("- ") else line.partition(":")[0]


def is_content_line(line: str) -> bool:
    """Return whether the line is neither blank nor a comment."""
    return not line.isspace() and not is_comment(line)


def is_comment(line: str) -> bool:
    """Return whether the line contains only a comment."""
    return "#" in line and _COMMENT_LINE.match(line) is not None


@lru_cache(maxsize=8)  # enough for the inputs and candidates of one file
def line_counts(text: str) -> Counter[str]:
    """Count the stripped lines of a text."""
    return Counter(line.strip() for line in lines_of(text))


def full_line_comments(text: str) -> list[str]:
    """Return the comments that are on their own line or after a document marker."""
    return _COMMENT_TEXT.findall(f"\n{text}")


def has_full_line_comment(text: str) -> bool:
    """Return whether `full_line_comments` would find any."""
    return _COMMENT_TEXT.search(f"\n{text}") is not None
