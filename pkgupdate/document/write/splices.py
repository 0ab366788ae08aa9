"""Replace ranges of a text, including ranges that move and contain further edits."""

from dataclasses import dataclass, field
from typing import NamedTuple

from pkgupdate.document.document import Document
from pkgupdate.document.geometry import SpliceError
from pkgupdate.errors import DocumentError, Location


class Span(NamedTuple):
    """A range of the old text that moves; edits inside it move along."""

    start: int
    end: int


type Piece = str | Span


class Splice(NamedTuple):
    """Put `pieces` in place of the range from `start` to `end`.

    depth: nesting depth of what is edited. Of several insertions at one offset the deepest comes
        first: what ends a nested collection precedes what follows the outer entry.
    leads: an insertion that belongs to what follows it, not to what precedes it.
    """

    start: int
    end: int
    pieces: tuple[Piece, ...]
    depth: int = 0
    leads: bool = False


@dataclass(slots=True)
class Splices:
    """The splices of one text."""

    text: str
    items: list[Splice] = field(default_factory=list)

    def replace_range(
        self, start: int, end: int, *pieces: Piece, depth: int = 0, leads: bool = False
    ) -> None:
        """Replace a range (an empty one: insert)."""
        self.items.append(Splice(start, end, pieces, depth, leads))

    def apply(self) -> str:
        """Return the new text. Raises SpliceError where ranges overlap."""
        return _apply_splices(self.text, 0, len(self.text), self.items)


def _apply_splices(text: str, start: int, end: int, splices: list[Splice]) -> str:
    """Return the text from `start` to `end` with all these splices, which lie in it."""
    moves = [s for s in splices if any(isinstance(piece, Span) for piece in s.pieces)]
    if moves:
        outer = min(moves, key=lambda s: s.depth)
        inner = [s for s in splices if s is not outer and _is_inside_moved_text(s, outer)]
        rest = [s for s in splices if s is not outer and not _is_inside_moved_text(s, outer)]
        moved = "".join(
            piece
            if isinstance(piece, str)
            else _apply_splices(text, *piece, [s for s in inner if _is_within_span(s, piece)])
            for piece in outer.pieces
        )
        flat = Splice(outer.start, outer.end, (moved,), outer.depth, outer.leads)
        return _apply_splices(text, start, end, [*rest, flat])
    out: list[str] = []
    position = start
    order = sorted(
        range(len(splices)),
        key=lambda i: (
            splices[i].start,
            splices[i].end > splices[i].start,
            splices[i].leads,
            -splices[i].depth,
            i,
        ),
    )
    for i in order:
        splice = splices[i]
        if splice.start < position:
            raise SpliceError("overlapping edits")
        out.append(text[position : splice.start])
        out += [piece for piece in splice.pieces if isinstance(piece, str)]
        position = splice.end
    out.append(text[position:end])
    return "".join(out)


def _is_inside_moved_text(splice: Splice, outer: Splice) -> bool:
    """Return whether a splice lies in the text that `outer` moves."""
    return splice.depth > outer.depth and splice.start >= outer.start and splice.end <= outer.end


def _is_within_span(splice: Splice, span: Span) -> bool:
    """Return whether a splice belongs to a span; `leads` decides for insertions at its edges."""
    if splice.start < span.start or splice.end > span.end:
        return False
    if splice.start == splice.end:
        if splice.leads:
            return splice.start < span.end
        return splice.start > span.start
    return True


def merge_ranges(ranges: list[tuple[int, int]]) -> list[tuple[int, int]]:
    """Return the sorted ranges, overlapping ones joined."""
    merged: list[tuple[int, int]] = []
    for start, end in ranges:
        if merged and start < merged[-1][1]:
            merged[-1] = (merged[-1][0], max(end, merged[-1][1]))
        else:
            merged.append((start, end))
    return merged


def edit_failed_error(document: Document, position: int) -> DocumentError:
    """Return the error for an edit that no writer can make."""
    return DocumentError(
        "edit-failed",
        "this YAML document cannot be changed without risk to the rest of it",
        where=Location(document.name, document.line_number(position)),
        why="a line ends in a lone carriage return or another rare line break"
        if document.has_unusual_line_breaks
        else "no way of writing the change reads back as intended and keeps all comments",
        hint="write that part of the file in plain block style, or make the change by hand",
    )
