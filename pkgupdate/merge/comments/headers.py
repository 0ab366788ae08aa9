"""Split the comments at the top of a document into its header and the first entry's comment.

By default they are all header. If one side changed the first entry, the comments that stayed on top
reveal the boundary, and all versions are split there.
"""

from collections.abc import Sequence as Lines
from itertools import groupby
from typing import TYPE_CHECKING

from pkgupdate.document.alignment import align
from pkgupdate.document.geometry import SpliceError
from pkgupdate.document.nodes import Collection, Entry, is_block, key_data
from pkgupdate.document.values import Value
from pkgupdate.document.write.document_comments import header_range, owns_first_comment
from pkgupdate.merge.sides import Sides

if TYPE_CHECKING:
    from pkgupdate.document.document import Document


def _entry_identifier(entry: Entry) -> Value:
    """Identify an entry by its key, its `name` field or its value."""
    data = entry.value.data
    if entry.key is not None:
        return key_data(entry)
    return data.get("name", data) if isinstance(data, dict) else data


def align_header_boundaries(documents: Sides[Document | None]) -> Sides[Document | None]:
    """Return the versions with a common header boundary, if their first entries differ."""
    original, upstream, local = documents
    if original is None or upstream is None or local is None:
        return documents
    present = Sides(original, upstream, local)
    if not any("#" in d.text[: d.root.start] for d in present if d.root):
        return documents
    tops = [_Header(d, d.root) for d in present if d.root and is_block(d.root)]
    if len(tops) < len(present) or not all(map(owns_first_comment, present)):
        return documents
    first, *others = tops
    try:
        cuts = [cut for top in others if (cut := first.header_length(top)) is not None]
        if not cuts:
            return documents
        names, cut = [top.first for top in tops], min(cuts)
        heads = [
            {0: top.line_offset(first.map_header_boundary(top, cut))}
            | top.head_comment_offsets(names)
            for top in tops
        ]
    except SpliceError:  # an entry's line range is unknown
        return documents
    return Sides(*(d.with_head_offsets(head) for d, head in zip(present, heads, strict=True)))


class _Header:
    """The comment lines above the first entry of a document."""

    def __init__(self, document: Document, root: Collection) -> None:
        self.document = document
        self.entries = root.entries
        self.root = root
        self.start, self.end = header_range(document)
        self.lines = self._stripped_lines(self.start, self.end)
        self.first = _entry_identifier(root.entries[0])

    def _stripped_lines(self, start: int, end: int) -> list[str]:
        return [line.strip() for line in self.document.geometry.lines(start, end)]

    def line_offset(self, number: int) -> int:
        """Return the text offset of a line."""
        position = self.start
        for _ in range(number):
            position = self.document.geometry.line_end(position)
        return position

    def header_length(self, other: _Header) -> int | None:
        """Return the number of header lines, if `other` starts with a different entry."""
        if self.first == other.first:
            return None
        if (below := other.comments_above_entry(self.first)) is not None:
            return _count_header_lines(self.lines, other.lines, below)
        if (below := self.comments_above_entry(other.first)) is not None:
            return other.map_header_boundary(
                self, _count_header_lines(other.lines, self.lines, below)
            )
        return _count_header_lines(self.lines, other.lines, [])

    def comments_above_entry(self, name: Value) -> list[str] | None:
        """Return the comment lines above a later entry; None if there is no such entry."""
        geometry = self.document.geometry
        for index, start in self.head_comment_offsets([name]).items():
            return self._stripped_lines(
                start, geometry.line_start(geometry.entry_start(self.root, index))
            )
        return None

    def head_comment_offsets(self, names: Lines[Value]) -> dict[int, int]:
        """Map the indexes of the named later entries to the offsets of their head comments."""
        geometry = self.document.geometry
        return {
            index: geometry.blank_lines_end(geometry.entry_end(self.root, index - 1))
            for index, entry in enumerate(self.entries)
            if index and _entry_identifier(entry) in names
        }

    def map_header_boundary(self, other: _Header, cut: int) -> int:
        """Translate a boundary after `cut` lines to the other version."""
        lines = other.lines
        pairs = [(i, j) for i, j in align(self.lines, lines) if lines[j]]
        above = max((pair for pair in pairs if pair[0] < cut), default=(-1, -1))
        end = len(self.lines), len(lines)
        below = min((pair for pair in pairs if pair[0] >= cut), default=end)
        own, others = self.lines[above[0] + 1 : cut], self.lines[cut : below[0]]
        is_header, blocks = any(own), 0
        if self.first == other.first:  # else the lowest of the lines belong to a new entry
            between = lines[above[1] + 1 : below[1]]
            if (
                is_header
                and not any(others)
                and _count_comment_blocks(between) <= _count_comment_blocks(own)
            ):
                return below[1]  # all rewritten lines are header
            is_on_top = cut == 0 and below < end
            is_header, blocks = not any(others) and (is_header or is_on_top), others.count("")
        return _header_end_line(lines, above[1] + 1, below[1], blocks, is_header=is_header)


def _count_comment_blocks(lines: Lines[str]) -> int:
    """Count the comment blocks separated by blank lines."""
    return sum(has_text for has_text, _ in groupby(lines, key=bool))


def _count_header_lines(lines: Lines[str], above: Lines[str], below: Lines[str]) -> int:
    """Count the lines that stay on top when entries are inserted between `above` and `below`."""
    # Align from the end, so a comment stays with its entry even if a new entry repeats a line.
    found = align(lines[::-1], [*above, *below][::-1])
    last = len(lines) - 1, len(above) + len(below) - 1
    pairs = [(last[0] - i, last[1] - j) for i, j in found if lines[last[0] - i]]
    top = max((pair for pair in pairs if pair[1] < len(above)), default=(-1, -1))
    end = len(lines), len(above) + len(below)
    moved = min((pair for pair in pairs if pair[1] >= len(above)), default=end)
    is_header = any(above[top[1] + 1 :]) and not any(below[: moved[1] - len(above)])
    return _header_end_line(lines, top[0] + 1, moved[0], 0, is_header=is_header)


def _header_end_line(lines: Lines[str], start: int, end: int, skip: int, *, is_header: bool) -> int:
    """Return the header's end in `start:end`, excluding the last `skip + 1` blocks.

    If there are no further blocks, `is_header` decides for the entire range.
    """
    blanks = [i for i in range(start, end) if not lines[i] and any(lines[i:])]
    if len(blanks) > skip:
        cut = blanks[-1 - skip] + 1
    else:
        cut = end if is_header else start
    while cut < len(lines) and not lines[cut]:
        cut += 1
    return cut
