"""Write and parse conflict markers.

Merging once with each side winning gives two texts that differ only at collisions. Those
differences are the smallest possible conflict blocks, and taking the same side in every block
reproduces one of the two texts.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from pkgupdate.document.alignment import Pairs, align
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff3 import MarkerStyle
from pkgupdate.util.lines import lines_of
from pkgupdate.util.regex import regex

GIT_SIDES = Sides("base", "theirs", "ours")
"""Git's names for the versions, with the current branch as local."""
UNKNOWN_ORIGINAL = "(not known)"
"""Stands for the merge base's text of a conflict block. Questions omit it."""


@dataclass(frozen=True, slots=True)
class MarkerForm:
    """How markers look. labels: original for the base, upstream for theirs, local for ours."""

    style: MarkerStyle = "merge"
    size: int = 7
    labels: Sides[str] = GIT_SIDES


@dataclass(frozen=True, slots=True)
class DiffBlock:
    """One pair of line ranges in which ours and theirs differ (half-open, 0-based)."""

    ours: tuple[int, int]
    theirs: tuple[int, int]


def differing_blocks(ours: Sequence[str], theirs: Sequence[str]) -> list[DiffBlock]:
    """Return the ranges in which two lists of lines differ, in order."""
    blocks = []
    i = j = 0
    for a, b in [*align(ours, theirs), (len(ours), len(theirs))]:
        if a > i or b > j:
            blocks.append(DiffBlock((i, a), (j, b)))
        i, j = a + 1, b + 1
    return blocks


def join_blocks(blocks: Sequence[DiffBlock], span: tuple[int, int]) -> list[DiffBlock]:
    """Combine the blocks that touch a range of our lines."""
    inside = [b for b in blocks if b.ours[0] <= span[1] and b.ours[1] >= span[0]]
    if len(inside) < 2:
        return list(blocks)
    first, last = inside[0], inside[-1]
    whole = DiffBlock((first.ours[0], last.ours[1]), (first.theirs[0], last.theirs[1]))
    at = blocks.index(first)
    return [*blocks[:at], whole, *blocks[at + len(inside) :]]


def write_conflict_markers(
    texts: Sides[str], form: MarkerForm, spans: Sequence[tuple[int, int]] = ()
) -> tuple[str, int]:
    """Mark the differences between two merge results; return the text and the block count.

    texts: the base, shown in diff3 styles, and the results with upstream and with local winning.
    spans: ranges of local lines whose differences form a single block.
    """
    base, theirs, ours = (lines_of(text) for text in texts)
    blocks = differing_blocks(ours, theirs)
    for joined in spans:
        blocks = join_blocks(blocks, joined)
    newline = "\r\n" if ours and ours[0].endswith("\r\n") else "\n"
    anchors = [] if form.style == "merge" else [align(ours, base), align(theirs, base)]
    out: list[str] = []
    position = 0
    for block in blocks:
        out += ours[position : block.ours[0]]
        _end_last_line(out, newline)
        out.append(_marker_line("<", form.size, form.labels.local, newline))
        out += _with_final_newline(ours[slice(*block.ours)], newline)
        if form.style != "merge":
            out.append(_marker_line("|", form.size, form.labels.original, newline))
            span = _base_span(len(base), anchors, block)
            out += _with_final_newline(base[span.start : span.stop], newline)
        out.append(_marker_line("=", form.size, "", newline))
        out += _with_final_newline(theirs[slice(*block.theirs)], newline)
        out.append(_marker_line(">", form.size, form.labels.upstream, newline))
        position = block.ours[1]
    out += ours[position:]
    return "".join(out), len(blocks)


def _base_span(length: int, anchors: Sequence[Pairs], block: DiffBlock) -> range:
    """Return the base lines between the matched lines that surround a block."""
    start, end = 0, length
    for pairs, (first, last) in zip(anchors, (block.ours, block.theirs), strict=True):
        start = max([start, *(b + 1 for a, b in pairs if a < first)])
        end = min([end, *(b for a, b in pairs if a >= last)])
    return range(start, end)


def _marker_line(mark: str, size: int, label: str, newline: str) -> str:
    return mark * size + (f" {label}" if label else "") + newline


def _with_final_newline(lines: list[str], newline: str) -> list[str]:
    whole = list(lines)
    _end_last_line(whole, newline)
    return whole


def _end_last_line(lines: list[str], newline: str) -> None:
    if lines and not lines[-1].endswith("\n"):
        lines[-1] += newline


@dataclass(frozen=True, slots=True)
class Conflict:
    """A conflict block: its 0-based line range, including markers, and each side's text.

    base: None if the block does not show it.
    """

    start: int
    end: int
    ours: str
    base: str | None
    theirs: str


MARK = "<<<"
"""The shortest opening marker. The attribute `conflict-marker-size` sets the actual length."""

_BEGIN = regex(rf"({MARK}+)(?: [^\n]*)?\r?\n")


def read_conflicts(text: str) -> Iterator[Conflict]:
    """Yield the complete conflict blocks in order. Nested blocks are part of the outer one."""
    lines = lines_of(text)
    at = 0
    while at < len(lines):
        begin = _BEGIN.fullmatch(lines[at])
        found = _read_block(lines, at, len(begin[1])) if begin else None
        if found:
            yield found
        at = found.end if found else at + 1


def has_conflict_markers(text: str) -> bool:
    """Return whether a text contains a complete conflict block."""
    return MARK in text and next(read_conflicts(text), None) is not None


def resolve_conflicts_with_side(text: str, side: str) -> str:
    """Replace every conflict block with its `ours`, `theirs` or `base` lines."""
    return "".join(lines_of_side(text, side)[0])


def lines_of_side(text: str, side: str) -> tuple[list[str], list[tuple[int, int]]]:
    """Return the lines of one side's text, and the half-open range of each block in them."""
    lines = lines_of(text)
    out: list[str] = []
    spans: list[tuple[int, int]] = []
    position = 0
    for conflict in read_conflicts(text):
        out += lines[position : conflict.start]
        start = len(out)
        out += lines_of(getattr(conflict, side) or "")
        spans.append((start, len(out)))
        position = conflict.end
    return [*out, *lines[position:]], spans


def base_spans_of_conflicts(text: str, base: str) -> list[range]:
    """Return the lines of the merge base that lie where each conflict block does."""
    lines = lines_of(base)
    (ours, first), (theirs, second) = (lines_of_side(text, side) for side in ("ours", "theirs"))
    anchors = [align(ours, lines), align(theirs, lines)]
    return [_base_span(len(lines), anchors, block) for block in map(DiffBlock, first, second)]


def _read_block(lines: list[str], start: int, size: int) -> Conflict | None:
    """Parse the block that begins on line `start`; None if it is incomplete."""
    parts: dict[str, list[str]] = {"ours": []}
    side = "ours"
    depth = 0
    for at in range(start + 1, len(lines)):
        mark = _marker_character(lines[at], size)
        if mark == "<":
            depth += 1
        elif mark == ">" and depth:
            depth -= 1
        elif mark == "|" and not depth and side == "ours":
            side = "base"
            parts[side] = []
            continue
        elif mark == "=" and not depth and side != "theirs":
            side = "theirs"
            parts[side] = []
            continue
        elif mark == ">":
            if side != "theirs":
                return None
            text = {name: "".join(part) for name, part in parts.items()}
            return Conflict(start, at + 1, text["ours"], text.get("base"), text["theirs"])
        parts[side].append(lines[at])
    return None


def _marker_character(line: str, size: int) -> str:
    """Return a line's marker character; empty if it is not a marker of this size."""
    body = line.rstrip("\r\n")
    for mark in "<|=>":
        if body.startswith(mark * size) and body[size : size + 1] in ("", " "):
            return mark
    return ""
