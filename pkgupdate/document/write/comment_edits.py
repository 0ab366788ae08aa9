"""Setting and removing the comments of an entry."""

from typing import Final

from pkgupdate.document.entry_comments import (
    CommentPlace,
    closing_comment_span,
    flow_comment_span,
    opening_comment_span,
)
from pkgupdate.document.geometry import Geometry, SpliceError, is_block_scalar
from pkgupdate.document.nodes import Collection, Mapping, Sequence, is_block
from pkgupdate.document.write.render import UnalignedLine, indented
from pkgupdate.document.write.splices import Splices

_DEEPER: Final = 2
"""The indentation of a comment alone in brackets, seen from the closing one."""


def pad_line_comment(comment: str, gap: str = " ") -> str:
    """Prefix a line comment with `gap` unless it has its own leading whitespace."""
    return comment if comment[:1].isspace() else gap + comment


def foot_lines(lines: tuple[str, ...], usual: int, limit: int | None) -> tuple[str, ...]:
    """Indent a comment relative to the entry above: `usual`, unless a line has its own indent."""
    placed = tuple(
        line if isinstance(line, UnalignedLine) or not line else UnalignedLine(usual, line)
        for line in lines
    )
    return _limit_first_line(placed, limit)


def _limit_first_line(lines: tuple[str, ...], limit: int | None) -> tuple[str, ...]:
    """Move the first line left to `limit`, so that it does not continue a block scalar."""
    if limit is None or not lines or not isinstance(lines[0], UnalignedLine):
        return lines
    return UnalignedLine(min(lines[0].width, limit), lines[0].text), *lines[1:]


class CommentEditor:
    """Edits comments of the entries of one collection."""

    def __init__(
        self,
        geometry: Geometry,
        splices: Splices,
        collection: Collection,
        depth: int,
    ) -> None:
        self.geometry = geometry
        self.splices = splices
        self.collection = collection
        self.depth = depth

    def set_comment(self, index: int, place: CommentPlace, lines: tuple[str, ...]) -> None:
        """Write the comment `lines` (none: remove it) of entry `index`."""
        if place in ("opening", "closing"):
            value = self.collection.entries[index].value
            assert isinstance(value, Mapping | Sequence)
            CommentEditor(self.geometry, self.splices, value, self.depth).set_bracket_comment(
                place, lines
            )
        elif self.collection.flow:
            self._set_flow_comment(index, place, lines)
        elif place == "head":
            self._set_head_comment(index, lines)
        elif place == "line":
            self._set_line_comment(index, lines)
        else:
            self._set_foot_comment(index, lines)

    def set_bracket_comment(self, place: CommentPlace, lines: tuple[str, ...]) -> None:
        """Write the comment lines after the opening or above the closing bracket."""
        collection = self.collection
        if place == "opening":
            self._set_end_of_line_comment(opening_comment_span(self.geometry, collection), lines)
        else:
            span = closing_comment_span(self.geometry, collection)
            if collection.entries:
                last = self.geometry.entry_start(collection, len(collection.entries) - 1)
                column = self._indent_at_offset(last)
            else:
                column = self._indent_at_offset(collection.end - 1) + _DEEPER
            self._set_comment_lines(span, lines, column)

    def _add_splice(self, start: int, end: int, text: str, leads: bool = False) -> None:
        self.splices.replace_range(start, end, text, depth=self.depth, leads=leads)

    def _join_lines(self, lines: tuple[str, ...], column: int) -> str:
        return "".join(line + self.geometry.newline for line in indented(list(lines), column))

    def _set_flow_comment(self, index: int, place: CommentPlace, lines: tuple[str, ...]) -> None:
        span = flow_comment_span(self.geometry, self.collection, index, place)
        if place == "line":
            self._set_end_of_line_comment(span, lines)
        else:
            column = self._indent_at_offset(self.geometry.entry_start(self.collection, index))
            self._set_comment_lines(span, lines, column)

    def _indent_at_offset(self, position: int) -> int:
        """Return how far the line of a position is indented."""
        before = self.geometry.text[self.geometry.line_start(position) : position]
        return len(before) - len(before.lstrip())

    def _set_comment_lines(
        self, span: tuple[int, int] | None, lines: tuple[str, ...], column: int
    ) -> None:
        if span is None:
            raise SpliceError("no line available for the comment")
        self._add_splice(*span, self._join_lines(lines, column), leads=True)

    def _set_end_of_line_comment(
        self, span: tuple[int, int] | None, lines: tuple[str, ...]
    ) -> None:
        """Write a comment at the end of a line."""
        if span is None:
            raise SpliceError("no line available for the comment")
        start, end = span
        text = lines[0] if lines else ""
        if text[:1].isspace() or (start < end and not text):
            start -= len(self.geometry.spaces_before(start))
        elif start == end and not self.geometry.spaces_before(start):
            text = pad_line_comment(text) if text else ""
        self._add_splice(start, end, text)

    def _set_head_comment(self, index: int, lines: tuple[str, ...]) -> None:
        geometry = self.geometry
        start = geometry.entry_start(self.collection, index)
        line = geometry.line_start(start)
        if geometry.is_on_own_line(self.collection, index):
            head = geometry.head_comment_start(self.collection, index)
            column = geometry.column(start)
            if index:
                lines = _limit_first_line(lines, self._comment_limit(index - 1))
            self._add_splice(head, line, self._join_lines(lines, column), leads=True)
        else:  # beside a dash: the comment goes above the line
            before = geometry.text[line:start]
            column = len(before) - len(before.lstrip(" "))
            self._add_splice(line, line, self._join_lines(lines, column), leads=True)

    def _set_line_comment(self, index: int, lines: tuple[str, ...]) -> None:
        geometry, collection = self.geometry, self.collection
        span = geometry.line_comment(collection, index)
        if span:
            self._set_end_of_line_comment(span, lines)
        elif lines:
            value = collection.entries[index].value
            if is_block(value) and not geometry.is_on_own_line(value, 0):
                start = geometry.entry_start(collection, index)  # `- name: x` has no place for it
                line = geometry.line_start(start)
                column = geometry.column(start) if geometry.is_on_own_line(collection, index) else 0
                self._add_splice(
                    line, line, self._join_lines((lines[0].lstrip(),), column), leads=True
                )
                return
            position = geometry.line_comment_offset(collection, index)
            rest = geometry.text[position : geometry.line_end(position)].rstrip("\r\n")
            start, end = (position + len(text) for text in (rest.rstrip(), rest))
            self._add_splice(start, end, pad_line_comment(lines[0]))

    def _set_foot_comment(self, index: int, lines: tuple[str, ...]) -> None:
        geometry, collection = self.geometry, self.collection
        start = geometry.entry_content_end(collection, index)
        end = geometry.entry_end(collection, index)
        value = collection.entries[index].value
        column = geometry.column(geometry.entry_start(collection, index))
        usual = 2
        if is_block(value):
            usual = max(1, geometry.column(geometry.entry_start(value, 0)) - column)
        limit = self._comment_limit(index)
        lines = foot_lines(lines, usual if limit is None else 1, limit)
        self._add_splice(start, end, self._join_lines(lines, column))

    def _comment_limit(self, index: int) -> int | None:
        """If an entry ends with a block scalar, return the deepest indent that is outside it."""
        outer = self.geometry.column(self.geometry.entry_start(self.collection, index))
        collection = self.collection
        while is_block(value := collection.entries[index].value):
            collection, index = value, len(value.entries) - 1
        if not is_block_scalar(value):
            return None
        return self.geometry.column(self.geometry.entry_start(collection, index)) - outer + 1
