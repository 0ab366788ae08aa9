"""Three-way merge of lines, for multi-line strings and text files.

Edits of different lines combine, even adjacent ones. Insertions at one point, and edits that
overlap or touch an insertion, form a hunk. A colliding hunk is split at lines that can be matched
by their key, and only the parts that both sides changed collide. Parts that are valid only together
stay one: a rewritten line and its new block, a pair of brackets, or a template's `if` and `end`.
"""

import json
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain, islice
from typing import TYPE_CHECKING, Final, Literal, NamedTuple

from pkgupdate.document.template_tags import count_closed_and_open_blocks
from pkgupdate.document.values import MISSING, Missing
from pkgupdate.merge.decisions import FreeValue, Kind
from pkgupdate.merge.policy import OnConflict
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff import (
    PLACINGS,
    LineEdit,
    Piece,
    align_insertions,
    apply_line_edits,
    can_slide_over_change,
    diff_line_edits,
    shift_ambiguous_edits,
    split_edit,
)
from pkgupdate.merge.text.nesting import starts_nested
from pkgupdate.merge.three_way import Winner, decide_three_way, includes_changes
from pkgupdate.util.lines import detect_newline, lines_of
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.merge.text.additions import TextAdditions
    from pkgupdate.merge.text.spacing import Spacing

type MarkerStyle = Literal["merge", "diff3", "zdiff3"]
type _Balance = Callable[[Iterable[str]], Counter[str]]
"""Counts what some lines open, minus what they close."""

_LABELS = Sides("original", "upstream", "local")
_COMMA: Final = regex(r"(,?)(?=\s*\Z)")


class Hunk(NamedTuple):
    """A collision, starting at the 1-based `line` of the merged text."""

    line: int
    original: str
    upstream: str
    local: str

    def format_answer(self, answer: FreeValue) -> str:
        """Return the user's text, with a final newline if the hunk has one."""
        text = "" if isinstance(answer.value, Missing) else str(answer.value)
        end = "\n" if (self.local or self.upstream).endswith("\n") else ""
        return text.removesuffix("\n") + end if text else ""


class TextMerge(NamedTuple):
    """The merged text, and the hunks in it that collided (in order)."""

    text: str
    collisions: tuple[Hunk, ...]

    def text_with_winners(self, winners: Iterable[Winner | FreeValue]) -> str:
        """Apply one winner per hunk to a merge in which local won."""
        lines, newline = lines_of(self.text), detect_newline(self.text)
        for hunk, winner in reversed(list(zip(self.collisions, winners, strict=True))):
            if winner == "local":
                continue
            start = hunk.line - 1
            end = start + len(lines_of(hunk.local))
            new = hunk.upstream if winner == "upstream" else hunk.format_answer(winner)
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
    additions: TextAdditions | None = None,
) -> TextMerge:
    """Merge three texts by line, keeping local line endings. The final newline merges separately.

    markers: write Git's conflict markers in place of the `on_conflict` winner.
    adds_beside: let an insertion combine with the other side's edit of an adjacent line.
    additions: settles what both sides added to a config text, and collects what to report. In such
        a text, a change of only the spaces between words yields to an edit.
    """
    newline = detect_newline(local)
    ends = [text.endswith("\n") for text in (original, upstream, local)]
    if original and upstream and local and not all(ends):
        merged = merge_lines(
            *(
                text if end else text + (detect_newline(text) if "\n" in text else newline)
                for text, end in zip((original, upstream, local), ends, strict=True)
            ),
            on_conflict=on_conflict,
            markers=markers,
            labels=labels,
            marker_size=marker_size,
            adds_beside=adds_beside,
            additions=additions,
        )
        has_end = ends[2] if ends[0] == ends[1] else ends[1]
        if has_end or (markers and merged.collisions):
            return merged
        return merged._replace(text=merged.text.removesuffix("\n").removesuffix("\r"))
    converts = _has_other_line_endings(original, upstream, local)
    texts = Sides(original, upstream, local)
    merged = _merge_text_lines(
        *texts.map(lambda text: lines_of(text.replace("\r\n", "\n") if converts else text)),
        on_conflict=on_conflict,
        markers=markers
        and _ConflictMarkers(markers, labels, marker_size, "\n" if converts else newline),
        adds_beside=adds_beside,
        additions=additions,
    )
    return merged._replace(text=merged.text.replace("\n", newline)) if converts else merged


def _has_other_line_endings(original: str, upstream: str, local: str) -> bool:
    """Return whether local uses one line ending throughout, and another version differs."""
    newline = detect_newline(local)
    differs = any(t and ("\r\n" in t) != (newline == "\r\n") for t in (original, upstream))
    return differs and local.count("\n") == local.count(newline)


def _merge_text_lines(
    original: list[str],
    upstream: list[str],
    local: list[str],
    *,
    on_conflict: OnConflict,
    markers: _ConflictMarkers | None,
    adds_beside: bool,
    additions: TextAdditions | None,
) -> TextMerge:
    regions = _regions_with_fewest_conflicts(original, upstream, local)
    if additions and any(region.collides for region in regions):
        from pkgupdate.merge.text.spacing import spacing_of_config

        if spacing := spacing_of_config(additions.name, Sides(original, upstream, local)):
            regions = _regions_with_fewest_conflicts(original, upstream, local, spacing)
    if markers is None:
        for balance in (_bracket_balance, _template_block_balance):
            regions = _balance_regions(original, regions, balance)
    pieces = [*_merged_text_segments(original, _merge_trailing_commas(regions), adds_beside)]
    if additions:
        pieces = additions.apply_addition_rule(pieces, Sides(original, upstream, local))
    out: list[str] = []
    collisions: list[Hunk] = []
    for piece in pieces:
        if sides := piece.collision:
            line, parts = len(out) + 1, sides.map("".join)
            if collisions and collisions[-1].line == line:  # adjacent to the previous collision
                _, *before = collisions.pop()
                parts = Sides(*(a + b for a, b in zip(before, parts, strict=True)))
            collisions.append(Hunk(line, *parts))
            piece.lines = getattr(sides, _hunk_winner(sides, on_conflict)[0])
        if sides and markers is not None:
            out = markers.write_conflict(out, sides)
        else:
            out += piece.lines
    merge = TextMerge("".join(out), tuple(collisions))
    if collisions and markers is None:
        sides = Sides(tuple(original), tuple(upstream), tuple(local))
        if not _keeps_json_valid(sides, merge, on_conflict):
            text = "".join(
                sides.upstream if _hunk_winner(sides, on_conflict)[0] == "upstream" else local
            )
            return TextMerge(text, (Hunk(1, *sides.map("".join)),))
    return merge


def _merged_text_segments(
    original: list[str], regions: list[_Region], adds_beside: bool
) -> Iterator[Piece]:
    """Yield the entire merged text in pieces. A collision holds the local lines."""
    position = 0
    for start, end, sides in regions:
        yield Piece(tuple(original[position:start]))
        position = end
        winner, collides = _hunk_winner(sides, OnConflict.RULES)
        if collides and adds_beside and (both := surround_with_additions(*sides)):
            yield Piece(both)
        elif collides:
            yield Piece(sides.local, "local", sides)
        else:
            known = Counter(sides.local if winner == "upstream" else sides.upstream)
            for line in getattr(sides, winner):
                known[line] -= 1
                yield Piece((line,), winner if known[line] < 0 else "")
    yield Piece(tuple(original[position:]))


def _keeps_json_valid(
    sides: Sides[tuple[str, ...]], merge: TextMerge, on_conflict: OnConflict
) -> bool:
    """Return False if the inputs are JSON but the result, for either winner, is not."""
    if not all(map(_is_json, sides.map("".join))):
        return True
    wins = on_conflict is OnConflict.LOCAL
    other = merge.text_with_winners(["upstream"] * len(merge.collisions)) if wins else merge.text
    return _is_json(merge.text) and _is_json(other)


def _is_json(text: str) -> bool:
    if not text.lstrip().startswith(("{", "[")):
        return False
    try:
        json.loads(text)
    except ValueError, RecursionError:
        return False
    return True


class _Region(NamedTuple):
    """Original lines `start:end`, and each side's version of them."""

    start: int
    end: int
    sides: Sides[tuple[str, ...]]

    @property
    def collides(self) -> bool:
        """Whether the sides changed the region differently."""
        return _hunk_winner(self.sides, OnConflict.RULES)[1]


def _regions_with_fewest_conflicts(
    original: list[str], upstream: list[str], local: list[str], spacing: Spacing | None = None
) -> list[_Region]:
    """Return the changed regions, sliding ambiguous edits if that avoids all collisions."""
    found: list[_Region] = []
    first: list[list[LineEdit]] = []
    unplaced = [diff_line_edits(original, side) for side in (upstream, local)]
    for placing in PLACINGS:
        edits = align_insertions(
            original, [shift_ambiguous_edits(original, s, placing) for s in unplaced]
        )
        if edits == first:
            continue
        first = first or edits
        if any(
            can_slide_over_change(original, set(now) - set(before), others)
            for now, before, others in zip(edits, first, reversed(first), strict=True)
        ):
            continue
        regions = list(_changed_regions(original, edits[0], edits[1], spacing))
        if not any(region.collides for region in regions):
            return regions
        found = found or regions
    return found


def _changed_regions(
    original: list[str], upstream: list[LineEdit], local: list[LineEdit], spacing: Spacing | None
) -> Iterator[_Region]:
    """Yield the changed regions in order, with collisions minimized and adjacent ones joined."""
    split = spacing.split_edit if spacing else split_edit

    def split_all(edits: list[LineEdit]) -> list[LineEdit]:
        return [part for edit in edits for part in split(original, edit)]

    for hunk in _group_overlapping_edits(upstream, local):
        region = _make_region(original, *hunk)
        if not region.collides:
            yield region
            continue
        by_line = (split_all(side) for side in hunk)
        parts: list[_Region] = []
        for edits in _group_overlapping_edits(*by_line):
            region = _make_region(original, *edits)
            if spacing and region.collides:
                region = region._replace(sides=spacing.settle(region.sides))
            if parts and _is_block_of_rewritten_line(original, parts[-1], region, edits):
                region = _join_regions(parts.pop(), region)
            if parts and parts[-1].end == region.start and parts[-1].collides and region.collides:
                region = _join_regions(parts.pop(), region)
            parts.append(region)
        yield from parts


def _is_block_of_rewritten_line(
    original: list[str], above: _Region, region: _Region, edits: Sequence[list[LineEdit]]
) -> bool:
    """Return whether a collision would separate a rewritten line from its new or removed block.

    If upstream turns `args: [a]` into `args:` and `- a`, a local `args: [b]` must not get the item.

    edits: upstream's and the local ones in `region`.
    """
    is_agreed = above.sides.upstream == above.sides.local
    if above.end != region.start or is_agreed or not (above.collides or region.collides):
        return False
    if not above.sides.original:
        return False
    old_line = above.sides.original[-1]
    if starts_nested(old_line, islice(original, region.end, None)):  # a part of the block stays
        return False
    had_block = starts_nested(old_line, region.sides.original)
    for lines, block, own in zip(above.sides[1:], region.sides[1:], edits, strict=True):
        is_rewritten = bool(lines) and lines[-1] != old_line
        replaces_block = any(not edit.is_known for edit in own)
        if is_rewritten and replaces_block and (had_block or starts_nested(lines[-1], block)):
            return True
    return False


def _make_region(original: list[str], upstream: list[LineEdit], local: list[LineEdit]) -> _Region:
    start = min(edit.start for edit in upstream + local)
    end = max(edit.end for edit in upstream + local)
    sides = (apply_line_edits(original, edits, start, end) for edits in (upstream, local))
    return _Region(start, end, Sides(tuple(original[start:end]), *sides))


def _balance_regions(
    original: list[str], regions: list[_Region], balance: _Balance
) -> list[_Region]:
    """Join regions so that the text stays balanced whichever side wins a collision."""
    if not any(region.collides for region in regions):
        return regions
    found = regions.copy()
    while run := _regions_to_join(found, balance):
        first, *others = found[run.start : run.stop]
        for region in others:
            between = tuple(original[first.end : region.start])
            unchanged = _Region(first.end, region.start, Sides(between, between, between))
            first = _join_regions(_join_regions(first, unchanged), region)
        found[run.start : run.stop] = [first]
    return found


def _regions_to_join(regions: Sequence[_Region], balance: _Balance) -> range | None:
    """Return the shortest balanced run of regions around the first unbalanced collision."""
    depths = [Counter[str]()]
    for _, _, (_, upstream, local) in regions:
        depths.append(Counter(depths[-1]))
        depths[-1].update(balance(upstream))
        depths[-1].subtract(balance(local))
    if depths[-1] != depths[0]:  # the inputs themselves are unbalanced
        return None
    for number, region in enumerate(regions):
        if depths[number] != depths[number + 1] and region.collides:
            runs = (
                range(start, end)
                for end in range(number + 1, len(depths))
                for start in range(number + 1)
                if depths[start] == depths[end]
            )
            return min(runs, key=len)
    return None


def _bracket_balance(lines: Iterable[str]) -> Counter[str]:
    """Count opening minus closing brackets of each kind."""
    counts = Counter(chain.from_iterable(lines))
    return Counter({pair: counts[pair[0]] - counts[pair[1]] for pair in ("{}", "[]", "()")})


def _template_block_balance(lines: Iterable[str]) -> Counter[str]:
    """Count tags such as `{{ if }}` minus their `{{ end }}`."""
    closed, opened = count_closed_and_open_blocks("".join(lines))
    return Counter(blocks=opened - closed)


def _merge_trailing_commas(regions: list[_Region]) -> list[_Region]:
    """Merge a trailing comma separately, or with the next region if that collides."""
    found: list[_Region] = []
    for region in reversed(regions):
        is_line = all(len(side) == 1 for side in region.sides)
        lines = [_COMMA.split(side[0], maxsplit=1) for side in region.sides] if is_line else []
        before, theirs, ours = (comma for _, comma, _ in lines) if lines else [""] * 3
        if theirs == ours:
            found.append(region)
        elif found and found[-1].start == region.end and found[-1].collides:
            found.append(_join_regions(region, found.pop()))
        else:
            comma = ours if theirs == before else theirs
            merged: list[tuple[str, ...]] = [(f"{body}{comma}{end}",) for body, _, end in lines]
            found.append(region._replace(sides=Sides(*merged)))
    return found[::-1]


def _join_regions(one: _Region, other: _Region) -> _Region:
    """Join two adjacent regions."""
    sides = zip(one.sides, other.sides, strict=True)
    return _Region(one.start, other.end, Sides(*(a + b for a, b in sides)))


def _hunk_winner(sides: Sides[tuple[str, ...]], on_conflict: OnConflict) -> tuple[Winner, bool]:
    """Return a hunk's winner and whether it collides. An empty side is a deletion."""
    outcome = decide_three_way(*(side or MISSING for side in sides))
    if outcome is None:
        return "local", False
    if outcome.kind is Kind.COLLISION:
        original, upstream, local = sides
        if _includes_change(original, upstream, local):
            return "local", False
        if _includes_change(original, local, upstream):
            return "upstream", False
    if outcome.kind is not Kind.COLLISION or on_conflict is OnConflict.RULES:
        return outcome.winner, outcome.kind is Kind.COLLISION
    return "upstream" if on_conflict is OnConflict.UPSTREAM else "local", True


def _includes_change(
    original: tuple[str, ...], one: tuple[str, ...], other: tuple[str, ...]
) -> bool:
    """Return whether `other` makes the same change as `one`, and possibly more."""
    if len(original) == len(one) == len(other):
        return includes_changes(original, one, other)
    return 0 < len(one) >= len(original) and other[: len(one)] == one


def surround_with_additions(
    original: tuple[str, ...], one: tuple[str, ...], other: tuple[str, ...]
) -> tuple[str, ...]:
    """Surround one side's edit with the other's additions; empty if both edited the lines."""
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


def _group_overlapping_edits(
    upstream: list[LineEdit], local: list[LineEdit]
) -> list[tuple[list[LineEdit], list[LineEdit]]]:
    """Group the edits of both sides that overlap or touch."""

    def sort_key(tagged: tuple[LineEdit, int]) -> tuple[int, bool, bool, int]:
        edit, _ = tagged
        return edit.start, edit.end > edit.start, edit.is_known, edit.end

    tagged = [(edit, 0) for edit in upstream] + [(edit, 1) for edit in local]
    hunks: list[tuple[list[LineEdit], list[LineEdit]]] = []
    end = -1
    inserts_at_end = is_known = False
    for edit, side in sorted(tagged, key=sort_key):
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


class _ConflictMarkers(NamedTuple):
    style: MarkerStyle
    labels: Sides[str]
    size: int
    newline: str

    def write_conflict(self, out: list[str], sides: Sides[tuple[str, ...]]) -> list[str]:
        """Append a hunk with conflict markers, leaving shared lines outside them."""
        head = tail = 0
        local, upstream = sides.local, sides.upstream
        if self.style != "diff3":
            shortest = min(len(local), len(upstream))
            while head < shortest and local[head] == upstream[head]:
                head += 1
            while tail < shortest - head and local[-1 - tail] == upstream[-1 - tail]:
                tail += 1
        middle = slice(head, len(local) - tail), slice(head, len(upstream) - tail)
        block = [
            *self._marker_line("<", self.labels.local),
            *self._with_final_newline(local[middle[0]]),
        ]
        if self.style != "merge":
            block += [
                *self._marker_line("|", self.labels.original),
                *self._with_final_newline(sides.original),
            ]
        block += [*self._marker_line("=", ""), *self._with_final_newline(upstream[middle[1]])]
        block += self._marker_line(">", self.labels.upstream)
        return [*self._with_final_newline(out), *local[:head], *block, *local[len(local) - tail :]]

    def _marker_line(self, mark: str, label: str) -> list[str]:
        return [mark * self.size + (f" {label}" if label else "") + self.newline]

    def _with_final_newline(self, lines: Sequence[str]) -> list[str]:
        """Ensure that the last line ends with a newline."""
        if lines and not lines[-1].endswith("\n"):
            return [*lines[:-1], lines[-1] + self.newline]
        return list(lines)
