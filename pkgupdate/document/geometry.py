"""Locate the entries of a document in its text: lines, columns and comments.

A block entry owns whole lines: its *head* (comments above, see `head_comment_start`),
its first line up to the value and the *line* comment, the lines of its value, and its *foot*
(comments below it that are indented deeper than the entry). Everything is computed on demand from
the spans of the nodes; nothing here scans the whole document.
"""

import re

from pkgupdate.document.nodes import Collection, Mapping, Node, Scalar, Sequence, is_block
from pkgupdate.util.regex import regex

_BLANK = " \t\r\n"
_REST_OF_LINE = regex(r"[ \t]*(?:[ \t]#[^\n]*|(?<=[\s:-])#[^\n]*)?\r?$", re.MULTILINE)
_COMMENT_OR_BLANK = regex(r"([ \t]*)(#[^\n]*)?\r?(?:\n|\Z)")
# Possessive, as are all patterns that span lines: backtracking costs memory for each line.
_BLANK_LINES = regex(r"(?:[ \t]*\r?\n)*+")
_PROPERTY = regex(r"(?:!<[^>\s]*>|[&!][^ \t\r\n,\]}]*)[ \t\r\n]*")
_LINE_COMMENT = regex(r"[ \t]#[^\r\n]*")

_END_MARKER = regex(r"^\.\.\.(?=[ \t\r\n]|\Z)", re.MULTILINE)


class SpliceError(Exception):
    """An edit cannot be spliced safely; a fallback writer must handle it."""


class Geometry:
    """Positions in the text of one document; `text` always ends with a newline.

    heads: where the comments of some entries of the root begin (see `Document.with_head_offsets`).
    """

    def __init__(
        self, text: str, root: Node | None, newline: str, heads: dict[int, int] | None = None
    ) -> None:
        is_ended = not text or text.endswith("\n")
        self.text = text if is_ended else text.removesuffix("\r") + newline
        self.root = root
        self.newline = newline
        self.heads = heads or {}
        self._tails: dict[tuple[int, int], int] = {}

    def line_start(self, position: int) -> int:
        """Return the offset of the first character of the line of `position`."""
        return self.text.rfind("\n", 0, position) + 1

    def line_end(self, position: int) -> int:
        """Return the offset just after the newline that ends the line of `position`."""
        i = self.text.find("\n", position)
        return len(self.text) if i < 0 else i + 1

    def column(self, position: int) -> int:
        """Code points between the start of the line and `position`."""
        return position - self.line_start(position)

    def lines(self, start: int, end: int) -> list[str]:
        """Return the lines of a range, without their line endings."""
        if end <= start:
            return []
        return self.text[start:end].replace("\r\n", "\n").removesuffix("\n").split("\n")

    def keeps_blank_lines(self, node: Node) -> bool:
        """Return whether the node ends in a ``|+`` scalar, which owns trailing blank lines."""
        while isinstance(node, Mapping | Sequence) and node.entries:
            node = node.entries[-1].value
        if not is_block_scalar(node):
            return False
        header = self.text[self.offset_after_properties(node) : self.line_end(node.start)]
        return "+" in header.partition("#")[0]

    def blank_lines_end(self, position: int) -> int:
        """Return the end of the blank lines that begin at `position` (the start of a line)."""
        match = _BLANK_LINES.match(self.text, position)
        return match.end() if match else position

    def blank_lines_start(self, position: int, lowest: int) -> int:
        """Return the start of the blank lines that end at `position` (the start of a line)."""
        while position > lowest:
            start = self.line_start(position - 1)
            if start < lowest or self.text[start:position].strip():
                break
            position = start
        return position

    def content_end_offset(self) -> int:
        """Return where the content of the document ends: at its ``...`` line, else at the end."""
        match = _END_MARKER.search(self.text)
        return match.start() if match else len(self.text)

    def entry_start(self, collection: Collection, index: int) -> int:
        """Return where an entry starts: at its key (or ``?``), its dash, or in a flow list its
        value.
        """
        entry = collection.entries[index]
        if entry.key is not None:
            start = entry.key.start
            before = self.text[self.line_start(start) : start]
            if not collection.flow and before.rstrip()[-1:] == "?":
                return self.line_start(start) + len(before.rstrip()) - 1
            return start
        if collection.flow:
            return entry.value.start
        previous = collection.entries[index - 1].value.end if index else collection.start
        return self._find_indicator("-", previous)

    def indicator_end_offset(self, collection: Collection, index: int) -> int:
        """Return the offset just after the ``:`` or ``-`` of an entry."""
        entry = collection.entries[index]
        if entry.key is None:
            return self.entry_start(collection, index) + 1
        return self._find_indicator(":", entry.key.end) + 1

    def _find_indicator(self, mark: str, position: int) -> int:
        """Return the first `mark` at or after a position, over spaces, comments and node
        properties.
        """
        text = self.text
        while True:
            char = text[position : position + 1]
            if char == mark:
                return position
            if char == "#":
                position = self.line_end(position)
            elif char and char in _BLANK:
                position += 1
            elif char and char in "&!":
                while text[position] not in _BLANK:
                    position += 1
            else:
                raise SpliceError(f"no {mark!r} where one is expected")

    def offset_after_properties(self, node: Node) -> int:
        """Return the offset after the anchor and tag of a node, white space not included."""
        position = end = node.start
        for _ in range(bool(node.anchor) + bool(node.tag)):
            if match := _PROPERTY.match(self.text, position):
                position, end = match.end(), match.start() + len(match[0].rstrip(_BLANK))
        return end

    def is_on_own_line(self, collection: Collection, index: int) -> bool:
        """Return whether only whitespace precedes the entry on its line."""
        start = self.entry_start(collection, index)
        return not self.text[self.line_start(start) : start].strip()

    def flow_entry_end(self, collection: Collection, index: int) -> int:
        """Return where an entry of a flow collection ends, its comma not included."""
        entry = collection.entries[index]
        if entry.key is None or entry.value.end > entry.value.start:
            return entry.value.end
        end = max(entry.key.end, entry.value.end)  # `key: ,` has to keep a blank after the colon
        return end + 1 if self.text[end - 1 : end + 1] == ": " else end

    def first_line_end(self, collection: Collection, index: int) -> int:
        """Return the end of the content on the line that ends with the ``:`` or ``-`` and
        properties.
        """
        value = collection.entries[index].value
        lead = self.indicator_end_offset(collection, index)
        return self.offset_after_properties(value) if value.anchor or value.tag else lead

    def entry_content_end(self, collection: Collection, index: int) -> int:
        """Return the end (after the newline) of the lines of a block entry, its foot not
        included.
        """
        value = collection.entries[index].value
        if is_block(value):
            return self.entry_end(value, len(value.entries) - 1)
        last = (
            value.end if value.end > value.start else self.indicator_or_key_end(collection, index)
        )
        if not is_block_scalar(value) and not _REST_OF_LINE.match(self.text, last):
            raise SpliceError("text after the value")
        return self.line_end(last)

    def indicator_or_key_end(self, collection: Collection, index: int) -> int:
        """Return the end of the indicator, or of an explicit key that has no ``:``."""
        entry = collection.entries[index]
        try:
            return self.indicator_end_offset(collection, index)
        except SpliceError:
            if entry.key is None or entry.value.end > entry.value.start:
                raise
            return entry.key.end

    def entry_end(self, collection: Collection, index: int) -> int:
        """Return the end (after the newline) of all lines that a block entry owns."""
        key = id(collection), index
        if key not in self._tails:
            self._tails[key] = self._find_trailing_comments_end(collection, index)
        return self._tails[key]

    def _find_trailing_comments_end(self, collection: Collection, index: int) -> int:
        end = position = self.entry_content_end(collection, index)
        column = self.column(self.entry_start(collection, index))
        while position < len(self.text):
            match = _COMMENT_OR_BLANK.match(self.text, position)
            if not match or (match[2] and len(match[1]) <= column):
                break
            position = match.end()
            if match[2]:
                end = position
            position = self.blank_lines_end(position)
        return end

    def head_comment_start(self, collection: Collection, index: int) -> int:
        """Return the start of the comments above a block entry that has a line of its own.

        These are the comment lines directly above it and, except the first entry of the root, the
        blocks of comments above those that blank lines set apart from the entry before.
        """
        if collection is self.root and index in self.heads:
            return self.heads[index]
        position = self.line_start(self.entry_start(collection, index))
        lowest = self.entry_end(collection, index - 1) if index else 0
        head = self._comment_block_start(position, lowest)
        while index or collection is not self.root:
            gap = self.blank_lines_start(head, lowest)
            above = self._comment_block_start(gap, lowest)
            if gap == head or above == gap or (index and above == lowest):
                break
            head = above
        return head

    def _comment_block_start(self, position: int, lowest: int) -> int:
        """Return the start of the comment lines that end at `position` (the start of a line)."""
        while position > lowest:
            start = self.line_start(position - 1)
            match = _COMMENT_OR_BLANK.match(self.text, start)
            if start < lowest or not match or not match[2]:
                break
            position = start
        return position

    def own_head_comment_start(self, collection: Collection, index: int) -> int:
        """Like `head_comment_start`, but the first entry's comments may be the document's."""
        if index == 0 and collection is self.root and index not in self.heads:
            return self.line_start(self.entry_start(collection, index))
        return self.head_comment_start(collection, index)

    def spaces_before(self, position: int) -> str:
        """Return the spaces before a position, on its line."""
        before = self.text[self.line_start(position) : position]
        return before[len(before.rstrip()) :]

    def line_comment(self, collection: Collection, index: int) -> tuple[int, int] | None:
        """Return the span of the comment beside the value (or the ``key:``, or a block scalar's
        header).
        """
        value = collection.entries[index].value
        position = self.line_comment_offset(collection, index)
        match = _LINE_COMMENT.search(self.text, position, self.line_end(position))
        if not match:
            return None
        if is_block(value) and self.entry_start(value, 0) < match.start():
            return None
        return match.start() + 1, match.end()

    def line_comment_offset(self, collection: Collection, index: int) -> int:
        """Return the offset after which a block entry's line comment goes."""
        value = collection.entries[index].value
        if is_block(value):
            return self.first_line_end(collection, index)
        if is_block_scalar(value):
            return self.offset_after_properties(value)
        return max(value.end, self.indicator_or_key_end(collection, index))


def is_block_scalar(node: Node) -> bool:
    """Return whether the node is a literal or folded block scalar."""
    return isinstance(node, Scalar) and node.style in ("|", ">")
