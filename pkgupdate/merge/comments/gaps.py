"""The places that a merge by lines leaves open, filled from another text of the same data."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from functools import lru_cache
from itertools import dropwhile, takewhile
from typing import Final, NamedTuple

from pkgupdate.document.alignment import align_longest
from pkgupdate.lines import lines_of
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff3 import TextMerge, with_additions
from pkgupdate.regex import regex

COMMENT_LINE: Final = regex(r"(?m)^(?:[ \t]*|---[ \t]+|\.\.\.[ \t]+)#")
"""A line of its own; that a document begins or ends there is no more than layout."""


class _Open(NamedTuple):
    """Lines `start:end` of a merge by lines that it leaves open, and what the sides have there."""

    start: int
    end: int
    sides: Sides[list[str]]


def fill_open_places(
    merged: str,
    lines: TextMerge,
    unplaced: frozenset[str],
    spare: frozenset[str] = frozenset(),
) -> str:
    """The lines, but where they collide, or leave something open, those of the merged text.

    lines: a merge in which local wins. unplaced: comments of which it does not tell the place.
    spare: more comments to take from the merged text, in open places only.
    """
    if not lines.collisions and not unplaced:
        return lines.text
    ours, theirs = lines_of(lines.text), lines_of(merged)
    hunks = [(hunk.line - 1, Sides(*map(lines_of, hunk[1:]))) for hunk in lines.collisions]
    places = [_Open(start, start + len(sides.local), sides) for start, sides in hunks]
    collided = {index for place in places for index in range(place.start, place.end)}
    clean = [i for i in range(len(ours)) if i not in collided]
    places += [
        _Open(i, i + 1, Sides(*[[ours[i]]] * 3)) for i in clean if ours[i].strip() in unplaced
    ]
    one = [i for i in clean if is_content(ours[i])]
    other = [i for i, line in enumerate(theirs) if is_content(line)]
    pairs = align_longest([ours[i].strip() for i in one], [theirs[i].strip() for i in other])
    places.sort(key=lambda place: place.start, reverse=True)
    found: list[str] = []
    above = (-1, -1)
    for i, j in [*((one[a], other[b]) for a, b in pairs), (len(ours), len(theirs))]:
        own, its = ours[above[0] + 1 : i], theirs[above[1] + 1 : j]
        here: list[_Open] = []
        while places and places[-1].start <= i:
            start, end, sides = places.pop()
            here.append(_Open(start - above[0] - 1, end - above[0] - 1, sides))
        if not here and (open_ones := [line for line in its if line.strip() in unplaced]):
            here = [_Open(len(own), len(own), Sides(*[open_ones] * 3))]
        found += _between(own, its, here, unplaced | spare) + theirs[j : j + 1]
        above = i, j
    return "".join(found)


def _between(
    own: list[str], its: list[str], places: Sequence[_Open], known: frozenset[str]
) -> list[str]:
    """What stands between two lines that say something.

    own: what lines have there, open at these places. its: what the merged text has.
    known: comments to take from that, beside those that the sides have there.
    """
    start = min((place.start for place in places), default=len(own))
    end = max((place.end for place in places), default=len(own))
    above, below = own[:start], own[end:]
    if any(map(is_content, above + below)) or (not places and any(map(is_content, its))):
        return its
    if len(places) == 1:
        (*_, sides) = places[0]
        its = _led_once(its, sides)
        both = _behind_each_other(*sides)
        in_order = list if sides.original else sorted  # of additions, lines tell the order
        if both and in_order(sayings(both)) == in_order(sayings(its)):
            return above + both + below
    its = _without_end(_without_end(its, below)[::-1], above[::-1])[::-1]
    texts = [side for place in places for side in place.sides]
    known |= {line for place in places for line in _wanted(place.sides, its)}
    kept = [line for line in its if is_content(line) or line.isspace() or line.strip() in known]
    return above + _trimmed(kept, texts) + below


def _led_once(lines: list[str], sides: Sides[list[str]]) -> list[str]:
    """The lines, with a comment that both sides put above what they added there only once."""
    lead, other = (
        [line.strip() for line in takewhile(is_comment, dropwhile(str.isspace, side))]
        for side in (sides.upstream, sides.local)
    )
    if (
        sides.original
        or not lead
        or lead != other
        or not all(any(map(is_content, s)) for s in sides[1:])
    ):
        return lines
    found: list[str] = []
    is_there = False
    for line in lines:
        found.append(line)
        if [*map(str.strip, found[-len(lead) :])] == lead:
            if is_there:
                del found[-len(lead) :]
                while found and found[-1].isspace():
                    found.pop()
            is_there = True
    return found


def _wanted(sides: Sides[list[str]], merged: list[str]) -> set[str]:
    """The lines that are left of those of both sides once each change of them is made.

    And what went at upstream with an entry that may stay here. merged: where none of upstream's new
    lines is there, the old ones stay, too.
    """
    original, upstream, local = (Counter(line.strip() for line in side) for side in sides)
    new = {*filter(is_comment, upstream - original)}
    is_refused = new and new.isdisjoint(map(str.strip, merged))
    old = {*filter(is_comment, original)}
    if is_refused or not any(side.keys() >= old for side in (upstream, local)):
        return {*upstream, *local}
    there = {_entry(line) for line in sides.upstream if is_content(line)}
    with_entries = set()
    entry = ""
    for line in reversed(sides.original):
        if is_content(line):
            entry = _entry(line)
        elif entry and entry not in there:
            with_entries.add(line.strip())
    return {*(upstream + local - original), *(with_entries & local.keys())}


def _behind_each_other(original: list[str], upstream: list[str], local: list[str]) -> list[str]:
    """What both sides added at one place; nothing if lines do not tell in which order it stands.

    Items that go on with the section above come before those that begin another one. Where one side
    changed lines, and the other one added some around them, both are there.
    """
    if original:
        if (upstream + local).count(original[0]) != 1:
            return []
        theirs, ours = (_instead(original, side) for side in (upstream, local))
        added, changed = (upstream, ours) if theirs == original else (local, theirs)
        if changed is not None and added[: len(original)] == original:
            return changed + local[len(ours or []) :] + upstream[len(theirs or []) :]
        stays = changed in (upstream, local) or not any(map(is_content, original))
        return [*with_additions(*map(tuple, (original, upstream, local)))] if stays else []
    if any(is_comment(_said(side[::-1])) for side in (upstream, local)):
        return []
    if any(is_comment(line) and line in local for line in upstream):
        return []  # it stands above all of them
    first, second = sorted((local, upstream), key=lambda side: _said(side)[:1] != "-")
    if _said(second)[:1] != "-" or not any(map(is_comment, first)):
        return first + second
    if any(map(is_comment, second)):
        return []  # both begin another one, too
    cut = next(i for i, line in enumerate(first) if not is_content(line))
    return first[:cut] + second + first[cut:]


def _instead(original: list[str], side: list[str]) -> list[str] | None:
    """The lines that a side has first, in place of the original ones; None: others are there."""
    if not any(map(is_content, original)):
        first = [*takewhile(lambda line: not is_content(line), side)]
        return first if first or not any(map(is_comment, side)) else None
    first = side[: len(original)]
    return first if [*map(_entry, first)] == [*map(_entry, original)] else None


def _entry(line: str) -> str:
    """What a line is about: it stays the same if it has another value, or is commented out."""
    entry, colon, _ = line.strip().lstrip("# ").partition(":")
    return entry if colon or entry.startswith("- ") or not is_comment(line) else "#"


def _said(lines: list[str]) -> str:
    """The first line that is not blank."""
    return next((line.strip() for line in lines if not line.isspace()), "")


def sayings(lines: list[str]) -> list[str]:
    """The lines that say something, bare."""
    return [line.strip() for line in lines if is_content(line)]


def _without_end(lines: list[str], end: list[str]) -> list[str]:
    """The lines up to where they go on as the end does, blank ones aside."""
    size = len(lines)
    for line in filter(str.strip, reversed(end)):
        while size and lines[size - 1].isspace():
            size -= 1
        if not size or lines[size - 1].strip() != line.strip():
            break
        size -= 1
    return lines[:size]


def _trimmed(lines: list[str], sides: Iterable[list[str]]) -> list[str]:
    """The lines, with blank ones around them as the side has it that begins or ends as they do."""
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
    """What tells an entry by its bare line: its key, or the beginning of an item."""
    return line if line.startswith("- ") else line.partition(":")[0]


def is_content(line: str) -> bool:
    """Is the line neither blank nor a comment?"""
    return not line.isspace() and not is_comment(line)


def is_comment(line: str) -> bool:
    """Is the line one with nothing but a comment?"""
    return COMMENT_LINE.match(line) is not None


@lru_cache(maxsize=8)  # the texts that one file is merged from and to
def line_counts(text: str) -> Counter[str]:
    """How often each line is there; many decisions ask for those of one file."""
    return Counter(line.strip() for line in lines_of(text))
