"""Copy an entry or value to column 0, re-indented for the target document.

Works down the tree of the source: the text of scalars, keys and comments is copied verbatim,
while the indent of every block collection is the one that the target's style asks for. Where that
is the source's own, a collection without comments or anchors is moved as one text.
"""

from bisect import bisect_left

from pkgupdate.document.document import Document, edit_before_final_newline
from pkgupdate.document.geometry import SpliceError
from pkgupdate.document.nodes import Collection, Node, Scalar, Sequence, is_block
from pkgupdate.document.style import Style
from pkgupdate.document.write.intent import Intent
from pkgupdate.document.write.render import (
    UnalignedLine,
    dedented,
    flow_text,
    indent_by_level,
    indented,
)
from pkgupdate.util.lines import indent_width
from pkgupdate.util.regex import regex

_INDICATOR = regex(r"(?:[&!]\S*[ \t]+)*[|>][-+]?[1-9]")


class SourceCopier:
    """Copies parts of one document; `style` None keeps the indents of the source."""

    def __init__(
        self, source: Document, style: Style | None, intent: Intent, position: int
    ) -> None:
        """`intent` and `position`: the document that the parts go to, and where in it."""
        self.source = source
        self.geometry = source.geometry
        self.style = style
        self.intent = intent
        self.position = position
        self.closing = edit_before_final_newline(source)

    def can_copy_node(self, node: Node) -> bool:
        """Return whether a node can be copied with all its anchors and aliases."""
        return self.intent.anchors.can_copy_node(node, self.source, self.position)

    def entry_lines(self, collection: Collection, index: int) -> tuple[list[str], int]:
        """Return the lines of a block entry with its head comments, and how many of those there
        are.
        """
        geometry = self.geometry
        start = geometry.entry_start(collection, index)
        head: list[str] = []
        if geometry.is_on_own_line(collection, index):
            head = geometry.lines(
                geometry.own_head_comment_start(collection, index), geometry.line_start(start)
            )
        above = self._comment_lines(head, geometry.column(start))
        return above + self._entry_body_lines(collection, index), len(above)

    def blank_lines_around(self, collection: Collection, index: int) -> tuple[int, int]:
        """Return how many blank lines precede and follow the entry, between it and its
        neighbours.
        """
        geometry = self.geometry
        before = after = 0
        if index > 0:
            head = geometry.head_comment_start(collection, index)
            lowest = geometry.entry_end(collection, index - 1)
            before = len(geometry.lines(geometry.blank_lines_start(head, lowest), head))
        if index + 1 < len(collection.entries):
            tail = geometry.entry_end(collection, index)
            after = len(geometry.lines(tail, geometry.blank_lines_end(tail)))
        return before, after

    def value_lines(
        self, collection: Collection | None, index: int, node: Collection
    ) -> tuple[list[str], int]:
        """Return a block value at column 0, and how far it is indented from its entry in the
        source.

        The comments below it belong to the entry, and are not among the lines.
        """
        geometry = self.geometry
        column = geometry.column(geometry.entry_start(node, 0))
        if collection is None:
            return self.collection_lines(node), 0
        indent = column - geometry.column(geometry.entry_start(collection, index))
        return self._lines_above_first_entry(collection, index, node) + self.collection_lines(
            node
        ), indent

    def collection_lines(self, node: Collection) -> list[str]:
        """Return a block collection at column 0, without the comments above its first entry."""
        geometry = self.geometry
        column = geometry.column(geometry.entry_start(node, 0))
        if (text := self._verbatim_lines(node)) is not None:
            first, *rest = text
            return [first, *dedented(rest, column)]
        lines = self._entry_body_lines(node, 0)
        for index in range(1, len(node.entries)):
            gap = geometry.lines(
                geometry.entry_end(node, index - 1), geometry.head_comment_start(node, index)
            )
            lines += self._comment_lines(gap, column)
            lines += self.entry_lines(node, index)[0]
        return lines

    def _verbatim_lines(self, node: Collection) -> list[str] | None:
        """Return the lines of a block collection if it can be copied verbatim."""
        tree = self.source.tree
        if self.style is not None or tree.anchored or tree.aliases or self.closing:
            return None
        start = self.geometry.entry_start(node, 0)
        end = self.geometry.entry_end(node, len(node.entries) - 1)
        comments = self.source.all_comments
        after = bisect_left(comments, (start, ""))
        if after < len(comments) and comments[after][0] < end:
            return None
        return self.geometry.lines(start, end)

    def inline_lines(self, node: Node, column: int) -> list[str]:
        """Return a scalar, alias or flow collection; the lines after the first lose `column`
        columns.
        """
        if self.can_copy_node(node):
            first, *rest = self._source_text(node.start, node.end).split("\n")
            return self._reindent_value(node, column, [first, *dedented(rest, column)])
        return self._inline_text(node, node.end, column)

    def _source_text(self, start: int, end: int) -> str:
        """Return source text with aliases renamed to match the target's anchors.

        A block scalar that ends the source without a newline becomes ``|-``, since lines may
        follow.
        """
        text = self.geometry.text
        aliases = self.source.tree.aliases
        first, last = (
            bisect_left(aliases, at, key=lambda alias: alias.start) for at in (start, end)
        )
        changes = [
            (
                alias.start,
                alias.end,
                f"*{self.intent.anchors.alias_name(alias, self.source, self.position)}",
            )
            for alias in aliases[first:last]
        ]
        if self.closing and start <= self.closing[0] < end:
            changes.append(self.closing)
        pieces = []
        for begin, stop, new in changes:
            pieces += [text[start:begin], new]
            start = stop
        return "".join([*pieces, text[start:end]]).replace("\r\n", "\n")

    def _source_lines(self, start: int, end: int) -> list[str]:
        return self._source_text(start, end).removesuffix("\n").split("\n")

    def _inline_text(self, node: Node, end: int, column: int) -> list[str]:
        """Return the text of a node up to `end`, without anchors that cannot stay."""
        if self.can_copy_node(node):
            first, *rest = self._source_lines(node.start, end)
            return self._reindent_value(node, column, [first, *dedented(rest, column)])
        if isinstance(node, Scalar):
            first, *rest = self.geometry.lines(
                self.geometry.offset_after_properties(node), end
            ) or [""]
            return [f"{self.tag_and_anchor(node)} {first.strip()}".strip(), *dedented(rest, column)]
        value = self.intent.value_of_copied_node(node, self.source, self.position, {})
        return [flow_text(value) + self.geometry.text[node.end : end].rstrip()]

    def _reindent_value(self, node: Node, column: int, lines: list[str]) -> list[str]:
        """Re-indent a multi-line scalar or flow collection to the target's map indent.

        This applies only if it used the source's map indent and has no indentation indicator.
        `column` is the column of its key.
        """
        if self.geometry.text.startswith("- ", self.geometry.line_start(node.start) + column):
            return lines
        old, new = self.source.style.map_in_map, self.style.map_in_map if self.style else None
        widths = [indent_width(line) for line in lines[1:] if line.strip()]
        if not old or not new or not widths or widths[0] != old or _INDICATOR.match(lines[0]):
            return lines
        if not isinstance(node, Scalar):
            return indent_by_level(lines, " " * new)
        move = indented if new > old else dedented
        return [lines[0], *move(lines[1:], abs(new - old))]

    def tag_and_anchor(self, node: Node) -> str:
        """Return the tag of a block collection, and its anchor where that can stay."""
        text = self.geometry.text[node.start : self.geometry.offset_after_properties(node)]
        if node.anchor and not self.intent.anchors.keeps_anchor(node):
            text = " ".join(word for word in text.split() if not word.startswith("&"))
        if "\n" in text:
            raise SpliceError("properties on several lines")
        return text

    def _entry_body_lines(self, collection: Collection, index: int) -> list[str]:
        """Return the lines of a block entry, without head comments."""
        geometry = self.geometry
        key = collection.entries[index].key
        if key is not None and not self.can_copy_node(key):
            raise SpliceError("an alias or anchor in a key")
        start = geometry.entry_start(collection, index)
        column = geometry.column(start)
        lead = geometry.indicator_or_key_end(collection, index)
        first, *rest = self._source_lines(start, lead)
        lines = [first, *dedented(rest, column)]
        value = collection.entries[index].value
        if is_block(value):
            after = self._block_value(collection, index, lead, value)
        else:
            after = self._inline_value(collection, index, lead, column)
        lines[-1] += after[0]
        foot = geometry.lines(
            geometry.entry_content_end(collection, index), geometry.entry_end(collection, index)
        )
        return lines + after[1:] + self._comment_lines(foot, column)

    def _block_value(
        self, collection: Collection, index: int, lead: int, value: Collection
    ) -> list[str]:
        geometry = self.geometry
        start = geometry.entry_start(collection, index)
        first = geometry.entry_start(value, 0)
        inner = self.collection_lines(value)
        if not geometry.is_on_own_line(value, 0):
            gap = geometry.text[lead:first]
            if gap.strip():
                raise SpliceError("properties before a compact collection")
            width = len(gap) + 1
            if self.style and isinstance(collection, Sequence):
                width = max(2, self.style.indent(collection, value, width))
            return [" " * (width - 1) + inner[0], *indented(inner[1:], width)]
        rest = geometry.text[lead : geometry.line_end(lead)].rstrip("\r\n")
        if value.anchor or value.tag:
            end = geometry.offset_after_properties(value)
            if end > geometry.line_end(lead):
                raise SpliceError("properties on a line of their own")
            rest = f" {self.tag_and_anchor(value)}".rstrip()
            rest += geometry.text[end : geometry.line_end(lead)].rstrip("\r\n")
        width = geometry.column(first) - geometry.column(start)
        if self.style:
            width = self.style.indent(collection, value, width)
            width = max(width, 2) if isinstance(collection, Sequence) else width
        return [
            rest,
            *indented(self._lines_above_first_entry(collection, index, value) + inner, width),
        ]

    def _inline_value(
        self, collection: Collection, index: int, lead: int, column: int
    ) -> list[str]:
        geometry = self.geometry
        value = collection.entries[index].value
        end = geometry.entry_content_end(collection, index)
        gap = geometry.text[lead : value.start] if value.end > value.start else ""
        if "\n" in gap:
            if not self.can_copy_node(value):
                raise SpliceError("an anchor on a line of its own")
            first, *rest = self._source_lines(lead, end)
            return [first, *dedented(rest, column)]
        if self.style and isinstance(collection, Sequence) and value.end > value.start:
            gap = " " * max(1, (self.style.after_dash or len(gap) + 1) - 1)
        if value.end <= value.start:
            first, *rest = geometry.lines(lead, end) or [""]
            return [first.rstrip(), *dedented(rest, column)]
        first, *rest = self._inline_text(value, end, column)
        return [gap + first.lstrip(), *rest]

    def _lines_above_first_entry(
        self, collection: Collection, index: int, value: Collection
    ) -> list[str]:
        """Return the comment and blank lines between a key and the first entry of its block
        value.
        """
        geometry = self.geometry
        first = geometry.entry_start(value, 0)
        if not geometry.is_on_own_line(value, 0):
            return []
        begin = geometry.line_end(geometry.first_line_end(collection, index))
        return self._comment_lines(
            geometry.lines(begin, geometry.line_start(first)), geometry.column(first)
        )

    def _comment_lines(self, lines: list[str], column: int) -> list[str]:
        """Return comment and blank lines, indented relative to `column`."""
        relative: list[str] = []
        for line in lines:
            text = line.lstrip()
            width = len(line) - len(text) - column
            if not text:
                relative.append("")
            elif width < 0:
                relative.append(UnalignedLine(width, text))
            else:
                relative.append(" " * width + text)
        return relative
