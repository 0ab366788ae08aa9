"""Three-way merge of lines, for multi-line strings and for files that are merged as text.

Two edits combine if they change different lines of the original; neighbouring lines count as
different ones. Insertions at one point, and edits that overlap or that touch an insertion, are one
hunk. If both sides did not do the same there, it is taken apart into the lines that are still known
by how they begin. What both sides changed of these collides.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from typing import Final, Literal, NamedTuple, TypeAlias

from pkgupdate.document.values import MISSING, Missing
from pkgupdate.lines import lines_of, newline_of
from pkgupdate.merge.decisions import FreeValue, Kind
from pkgupdate.merge.policy import OnConflict
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff import (
    PLACINGS,
    LineEdit,
    by_lines,
    edits_between,
    placed,
    reaches_into,
    rewritten,
)
from pkgupdate.merge.three_way import Winner, decide, includes
from pkgupdate.regex import regex

MarkerStyle: TypeAlias = Literal["merge", "diff3", "zdiff3"]

_LABELS = Sides("original", "upstream", "local")
_COMMA: Final = regex(r"(,?)(?=\s*\Z)")


class Hunk(NamedTuple):
    """A place where the sides collide. `line`: 1-based, where it begins in the merged text."""

    line: int
    original: str
    upstream: str
    local: str

    def written(self, answer: FreeValue) -> str:
        """The lines that a person wrote, the last one ended as those of the sides are."""
        text = "" if isinstance(answer.value, Missing) else str(answer.value)
        end = "\n" if (self.local or self.upstream).endswith("\n") else ""
        return text.removesuffix("\n") + end if text else ""


class TextMerge(NamedTuple):
    """The merged text, and the hunks in it that collided (in order)."""

    text: str
    collisions: tuple[Hunk, ...]

    def with_answers(self, winners: Iterable[Winner | FreeValue]) -> str:
        """The text with other lines where the sides collide, of a merge in which local wins.

        winners: one for each hunk.
        """
        lines, newline = lines_of(self.text), newline_of(self.text)
        for hunk, winner in reversed(list(zip(self.collisions, winners, strict=True))):
            if winner == "local":
                continue
            start = hunk.line - 1
            end = start + len(lines_of(hunk.local))
            new = hunk.upstream if winner == "upstream" else hunk.written(winner)
            lines[start:end] = [new.replace("\r\n", "\n").replace("\n", newline)]
        has_end = not self.text or self.text.endswith("\n")
        return "".join(lines) if has_end else "".join(lines).removesuffix(newline)


def merge_lines(
    original: str,
    upstream: str,
    local: str,
    *,
    on_conflict: OnConflict = OnConflict.RULES,
    markers: MarkerStyle | None = None,
    labels: Sides[str] = _LABELS,
    marker_size: int = 7,
    adds_beside: bool = False,
) -> TextMerge:
    """Merge three texts by lines.

    on_conflict: who wins a colliding hunk. markers: write git's conflict markers there instead.
    adds_beside: may a line that one side added stand beside one that the other side changed?
    If one side uses other line ends than the local text throughout, its line ends do not count.
    Whether the last line has an end is decided on its own.
    """
    newline = newline_of(local)
    ends = [text.endswith("\n") for text in (original, upstream, local)]
    if original and upstream and local and not all(ends):
        merged = merge_lines(
            *(
                text if end else text + (newline_of(text) if "\n" in text else newline)
                for text, end in zip((original, upstream, local), ends, strict=True)
            ),
            on_conflict=on_conflict,
            markers=markers,
            labels=labels,
            marker_size=marker_size,
            adds_beside=adds_beside,
        )
        has_end = ends[2] if ends[0] == ends[1] else ends[1]
        if has_end or (markers and merged.collisions):
            return merged
        return merged._replace(text=merged.text.removesuffix("\n").removesuffix("\r"))
    converts = _has_other_line_endings(original, upstream, local)
    texts = Sides(original, upstream, local)
    merged = _merge(
        *texts.map(lambda text: lines_of(text.replace("\r\n", "\n") if converts else text)),
        on_conflict=on_conflict,
        markers=markers and _Markers(markers, labels, marker_size, "\n" if converts else newline),
        adds_beside=adds_beside,
    )
    return merged._replace(text=merged.text.replace("\n", newline)) if converts else merged


def _has_other_line_endings(original: str, upstream: str, local: str) -> bool:
    """Return whether local uses one line ending throughout, and another version differs."""
    newline = newline_of(local)
    differs = any(t and ("\r\n" in t) != (newline == "\r\n") for t in (original, upstream))
    return differs and local.count("\n") == local.count(newline)


def _merge(
    original: list[str],
    upstream: list[str],
    local: list[str],
    *,
    on_conflict: OnConflict,
    markers: _Markers | None,
    adds_beside: bool,
) -> TextMerge:
    out: list[str] = []
    collisions: list[Hunk] = []
    position = 0
    passages = _best_passages(original, upstream, local)
    if markers is None:
        passages = _closed(original, passages)
    for start, end, sides in _with_commas(passages):
        out += original[position:start]
        position = end
        winner, collides = _winner(sides, on_conflict)
        if collides and adds_beside and (both := with_additions(*sides)):
            out += both
            continue
        if collides:
            line, parts = len(out) + 1, sides.map("".join)
            if collisions and collisions[-1].line == line:  # nothing stands between them
                _, *before = collisions.pop()
                parts = Sides(*(a + b for a, b in zip(before, parts, strict=True)))
            collisions.append(Hunk(line, *parts))
        if collides and markers is not None:
            out = markers.write(out, sides)
        else:
            out += sides.upstream if winner == "upstream" else sides.local
    out += original[position:]
    merge = TextMerge("".join(out), tuple(collisions))
    if collisions and markers is None:
        sides = Sides(tuple(original), tuple(upstream), tuple(local))
        if not _keeps_json(sides, merge, on_conflict):
            text = "".join(
                sides.upstream if _winner(sides, on_conflict)[0] == "upstream" else local
            )
            return TextMerge(text, (Hunk(1, *sides.map("".join)),))
    return merge


def _keeps_json(sides: Sides[tuple[str, ...]], merge: TextMerge, on_conflict: OnConflict) -> bool:
    """Is the merge of JSON texts JSON, whoever wins?"""
    if not all(map(_is_json, sides.map("".join))):
        return True
    wins = on_conflict is OnConflict.LOCAL
    other = merge.with_answers(["upstream"] * len(merge.collisions)) if wins else merge.text
    return _is_json(merge.text) and _is_json(other)


def _is_json(text: str) -> bool:
    if not text.lstrip().startswith(("{", "[")):
        return False
    try:
        json.loads(text)
    except (ValueError, RecursionError):
        return False
    return True


class _Passage(NamedTuple):
    """Lines `start:end` of the original, and what they are on each side."""

    start: int
    end: int
    sides: Sides[tuple[str, ...]]

    @property
    def collides(self) -> bool:
        """Did both sides change it differently?"""
        return _winner(self.sides, OnConflict.RULES)[1]


def _best_passages(original: list[str], upstream: list[str], local: list[str]) -> list[_Passage]:
    """What changed, with additions among equal lines where they get in the way of nothing."""
    found: list[_Passage] = []
    first: list[list[LineEdit]] = []
    unplaced = [edits_between(original, side) for side in (upstream, local)]
    for placing in PLACINGS:
        edits = [placed(original, side, placing) for side in unplaced]
        if edits == first:
            continue
        first = first or edits
        if any(
            reaches_into(original, set(now) - set(before), others)
            for now, before, others in zip(edits, first, reversed(first), strict=True)
        ):
            continue
        passages = list(_passages(original, *edits))
        if not any(passage.collides for passage in passages):
            return passages
        found = found or passages
    return found


def _passages(
    original: list[str], upstream: list[LineEdit], local: list[LineEdit]
) -> Iterator[_Passage]:
    """What changed, in order; what collides is as short as it can be, and not in pieces."""
    for hunk in _hunks(upstream, local):
        passage = _passage(original, *hunk)
        if not passage.collides:
            yield passage
            continue
        by_line = ([part for edit in side for part in by_lines(original, edit)] for side in hunk)
        before: _Passage | None = None
        for part in _hunks(*by_line):
            passage = _passage(original, *part)
            if before and before.end == passage.start and before.collides and passage.collides:
                passage = _joined(before, passage)
            elif before:
                yield before
            before = passage
        if before:
            yield before


def _passage(original: list[str], upstream: list[LineEdit], local: list[LineEdit]) -> _Passage:
    start = min(edit.start for edit in upstream + local)
    end = max(edit.end for edit in upstream + local)
    sides = (rewritten(original, edits, start, end) for edits in (upstream, local))
    return _Passage(start, end, Sides(tuple(original[start:end]), *sides))


def _closed(original: list[str], passages: list[_Passage]) -> list[_Passage]:
    """The passages, with those in one that have to be decided as one for brackets to be closed.

    Where the sides of a collision open or close different brackets, the shortest run of passages
    counts in which they do the same.
    """
    found = passages.copy()
    while run := _open_run(found):
        first, *others = found[run.start : run.stop]
        for passage in others:
            between = tuple(original[first.end : passage.start])
            apart = _Passage(first.end, passage.start, Sides(between, between, between))
            first = _joined(_joined(first, apart), passage)
        found[run.start : run.stop] = [first]
    return found


def _open_run(passages: Sequence[_Passage]) -> range | None:
    """The passages to decide as one, about the first collision that needs it."""
    depths = [Counter[str]()]
    for _, _, (_, upstream, local) in passages:
        depths.append(Counter(depths[-1]))
        depths[-1].update(_opened(upstream))
        depths[-1].subtract(_opened(local))
    if depths[-1] != depths[0]:  # a text that leaves some open anyway
        return None
    for number, passage in enumerate(passages):
        if depths[number] != depths[number + 1] and passage.collides:
            runs = (
                range(start, end)
                for end in range(number + 1, len(depths))
                for start in range(number + 1)
                if depths[start] == depths[end]
            )
            return min(runs, key=len)
    return None


def _opened(lines: Iterable[str]) -> Counter[str]:
    """How many brackets of each kind the lines open and do not close."""
    counts = Counter(chain.from_iterable(lines))
    return Counter({pair: counts[pair[0]] - counts[pair[1]] for pair in ("{}", "[]", "()")})


def _with_commas(passages: list[_Passage]) -> list[_Passage]:
    """The passages, with a comma at the end of a line decided by what comes next.

    It goes with that if it collides, else it is merged by itself.
    """
    found: list[_Passage] = []
    for passage in reversed(passages):
        is_line = all(len(side) == 1 for side in passage.sides)
        lines = [_COMMA.split(side[0], maxsplit=1) for side in passage.sides] if is_line else []
        before, theirs, ours = (comma for _, comma, _ in lines) if lines else [""] * 3
        if theirs == ours:
            found.append(passage)
        elif found and found[-1].start == passage.end and found[-1].collides:
            found.append(_joined(passage, found.pop()))
        else:
            comma = ours if theirs == before else theirs
            merged: list[tuple[str, ...]] = [(f"{body}{comma}{end}",) for body, _, end in lines]
            found.append(passage._replace(sides=Sides(*merged)))
    return found[::-1]


def _joined(one: _Passage, other: _Passage) -> _Passage:
    """Two passages that touch as one."""
    sides = zip(one.sides, other.sides, strict=True)
    return _Passage(one.start, other.end, Sides(*(a + b for a, b in sides)))


def _winner(sides: Sides[tuple[str, ...]], on_conflict: OnConflict) -> tuple[Winner, bool]:
    """Who wins the hunk, and whether it collides. No lines at all are a deletion."""
    outcome = decide(*(side or MISSING for side in sides))
    if outcome is None:
        return "local", False
    if outcome.kind is Kind.COLLISION:
        original, upstream, local = sides
        if _goes_on(original, upstream, local):
            return "local", False
        if _goes_on(original, local, upstream):
            return "upstream", False
    if outcome.kind is not Kind.COLLISION or on_conflict is OnConflict.RULES:
        return outcome.winner, outcome.kind is Kind.COLLISION
    return "upstream" if on_conflict is OnConflict.UPSTREAM else "local", True


def _goes_on(original: tuple[str, ...], one: tuple[str, ...], other: tuple[str, ...]) -> bool:
    """Did the other side make the same change, and one more in the next lines, or behind them?"""
    if len(original) == len(one) == len(other):
        return includes(original, one, other)
    return 0 < len(one) >= len(original) and other[: len(one)] == one


def with_additions(
    original: tuple[str, ...], one: tuple[str, ...], other: tuple[str, ...]
) -> tuple[str, ...]:
    """What one side made of the lines, with what the other one added above and below them.

    Nothing if neither side left the original lines as they are.
    """
    if not original:
        return ()
    size = len(original)
    for added, changed in ((one, other), (other, one)):
        for start in range(len(added) - size + 1):
            if added[start : start + size] == original:
                above, below = added[:start], added[start + size :]
                above = () if changed[: len(above)] == above else above
                below = () if changed[len(changed) - len(below) :] == below else below
                return above + changed + below
    return ()


def _hunks(
    upstream: list[LineEdit], local: list[LineEdit]
) -> list[tuple[list[LineEdit], list[LineEdit]]]:
    """Edits of both sides in order; those that get in each other's way are in one hunk."""

    def place(tagged: tuple[LineEdit, int]) -> tuple[int, bool, bool, int]:
        edit, _ = tagged
        return edit.start, edit.end > edit.start, edit.is_known, edit.end

    tagged = [(edit, 0) for edit in upstream] + [(edit, 1) for edit in local]
    hunks: list[tuple[list[LineEdit], list[LineEdit]]] = []
    end = -1
    inserts_at_end = is_known = False
    for edit, side in sorted(tagged, key=place):
        is_insert = edit.start == edit.end
        if is_insert:
            touches = inserts_at_end or not is_known
        else:
            touches = inserts_at_end and not edit.is_known
        if edit.start > end or (edit.start == end and not touches):
            hunks.append(([], []))
        hunks[-1][side].append(edit)
        if edit.end >= end:
            is_known = edit.is_known and (is_known or edit.end > end)
        end = max(end, edit.end)
        inserts_at_end = is_insert and edit.end == end
    return hunks


class _Markers(NamedTuple):
    style: MarkerStyle
    labels: Sides[str]
    size: int
    newline: str

    def write(self, out: list[str], sides: Sides[tuple[str, ...]]) -> list[str]:
        """The lines so far and the marked hunk; what both sides share stays outside of it."""
        head = tail = 0
        local, upstream = sides.local, sides.upstream
        if self.style != "diff3":
            shortest = min(len(local), len(upstream))
            while head < shortest and local[head] == upstream[head]:
                head += 1
            while tail < shortest - head and local[-1 - tail] == upstream[-1 - tail]:
                tail += 1
        middle = slice(head, len(local) - tail), slice(head, len(upstream) - tail)
        block = [*self._line("<", self.labels.local), *self._whole(local[middle[0]])]
        if self.style != "merge":
            block += [*self._line("|", self.labels.original), *self._whole(sides.original)]
        block += [*self._line("=", ""), *self._whole(upstream[middle[1]])]
        block += self._line(">", self.labels.upstream)
        return [*self._whole(out), *local[:head], *block, *local[len(local) - tail :]]

    def _line(self, mark: str, label: str) -> list[str]:
        return [mark * self.size + (f" {label}" if label else "") + self.newline]

    def _whole(self, lines: Sequence[str]) -> list[str]:
        """The lines, the last one ended."""
        if lines and not lines[-1].endswith("\n"):
            return [*lines[:-1], lines[-1] + self.newline]
        return list(lines)
