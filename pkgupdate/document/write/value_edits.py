"""Replacing the value of one block entry: its key, its line comment and its anchor stay."""

from pkgupdate.document.entry_comments import CommentPlace
from pkgupdate.document.geometry import Geometry, is_block_scalar
from pkgupdate.document.nodes import Collection, Mapping, Sequence, is_block
from pkgupdate.document.write.comment_edits import foot_lines, pad_line_comment
from pkgupdate.document.write.fragment import Fragment, FragmentBuilder
from pkgupdate.document.write.render import UnalignedLine, indented
from pkgupdate.document.write.splices import Splices
from pkgupdate.util.lines import indent_width
from pkgupdate.util.regex import regex

_HEADER = regex(r"[|>][-+0-9]*")


class ValueEditor:
    """Replaces one value in block context."""

    def __init__(
        self,
        geometry: Geometry,
        builder: FragmentBuilder,
        splices: Splices,
        depth: int,
        comments: dict[tuple[int, CommentPlace], tuple[str, ...]],
    ) -> None:
        """`comments`: pending comment edits of the collection; those written here are removed."""
        self.geometry = geometry
        self.builder = builder
        self.splices = splices
        self.depth = depth
        self.comments = comments

    def _add_splice(self, start: int, end: int, text: str) -> None:
        self.splices.replace_range(start, end, text, depth=self.depth)

    def _join_lines(self, lines: list[str]) -> str:
        return "".join(line + self.geometry.newline for line in lines)

    def _inline_text(self, new: Fragment, anchor: str, column: int) -> str:
        first, *rest = _without_anchor(new.inline, anchor)
        rest = rest if new.is_placed else indented(rest, column)
        return self.geometry.newline.join([first, *rest])

    def replace_value(self, collection: Collection, index: int, new: Fragment) -> None:
        """Put `new` in place of the value of entry `index`."""
        geometry = self.geometry
        value = collection.entries[index].value
        lead = geometry.indicator_end_offset(collection, index)
        column = geometry.column(geometry.entry_start(collection, index))
        has_moved = bool(value.anchor) and self.builder.intent.anchors.is_anchor_moved(value)
        anchor = f"&{value.anchor} " if value.anchor and not has_moved else ""
        keeps_tag = new.is_placed or not value.tag
        if is_block_scalar(value) and keeps_tag and _HEADER.match("".join(new.inline[:1])):
            self._replace_block_scalar(collection, index, new)
            return
        simple = not new.is_block_scalar and not is_block_scalar(value)
        if new.inline and not is_block(value) and simple:
            self._replace_inline(value.start, value.end, lead, anchor, new, column)
            return
        if new.lines and is_block(value) and not (value.tag or new.properties or has_moved):
            self._replace_block_collection(collection, index, value, new)
            return
        self._replace_entire_value(collection, index, anchor, new)

    def _replace_inline(
        self, start: int, end: int, lead: int, anchor: str, new: Fragment, column: int
    ) -> None:
        text = (anchor + self._inline_text(new, anchor, column)).rstrip(" ")
        if end > start and text:
            self._add_splice(start, end, text)
        else:
            self._add_splice(lead, max(lead, end), " " + text if text else "")

    def _replace_block_scalar(self, collection: Collection, index: int, new: Fragment) -> None:
        """Replace one block scalar with another, keeping the comment on its header."""
        geometry = self.geometry
        value = collection.entries[index].value
        header = _HEADER.search(geometry.text, geometry.offset_after_properties(value))
        new_header = _HEADER.match(new.inline[0])
        assert header and new_header
        below = geometry.line_end(header.start())
        if header[0] != new_header[0]:
            self._add_splice(*header.span(), new_header[0])
        lines = new.inline[1:]
        if not new.is_placed:
            column = geometry.column(geometry.entry_start(collection, index))
            lines = indented(
                lines, column + self._extra_indent_for_foot_comments(collection, index, lines)
            )
        self._add_splice(
            below, geometry.entry_content_end(collection, index), self._join_lines(lines)
        )

    def _replace_block_collection(
        self, collection: Collection, index: int, value: Collection, new: Fragment
    ) -> None:
        """Replace one block collection with another, keeping the key's line."""
        geometry = self.geometry
        first = geometry.entry_start(value, 0)
        end = geometry.entry_end(collection, index)
        if geometry.is_on_own_line(value, 0):
            start = geometry.line_end(geometry.first_line_end(collection, index))
            column = geometry.column(geometry.entry_start(collection, index))
            indent = self._block_value_indent(collection, new)
            lines = indented(new.lines, column + indent)
            self._add_splice(
                start, end, self._join_lines(lines + self._foot_comments(collection, index, indent))
            )
            return
        column = geometry.column(first)
        indent = column - geometry.column(geometry.entry_start(collection, index))
        lines = indented(new.lines, column) + self._foot_comments(collection, index, indent)
        if new.lines[0].startswith("#"):
            lead = geometry.indicator_end_offset(collection, index)
            self._add_splice(lead, end, geometry.newline + self._join_lines(lines))
        else:
            self._add_splice(first, end, self._join_lines(lines)[column:])

    def _replace_entire_value(
        self, collection: Collection, index: int, anchor: str, new: Fragment
    ) -> None:
        """Rewrite everything after the ``:`` or dash, keeping the line comment."""
        geometry = self.geometry
        value = collection.entries[index].value
        lead = geometry.indicator_end_offset(collection, index)
        column = geometry.column(geometry.entry_start(collection, index))
        note = self._line_comment(collection, index)
        end = below = geometry.line_end(max(value.end, lead))
        foot: list[str] = []
        if is_block(value) or new.lines or (index, "foot") in self.comments:
            if new.lines:
                indent = self._block_value_indent(collection, new)
            else:
                indent = 1 if new.is_block_scalar else 2
            is_multiline = bool(new.lines) or new.is_block_scalar
            foot = self._foot_comments(collection, index, indent, is_multiline=is_multiline)
            end = below = geometry.entry_end(collection, index)
        if new.lines:
            if not is_block(value) and not foot:
                below = self._block_value_offset(end, new)
            text = self._new_lines(collection, column, anchor, note, new) + self._join_lines(foot)
        else:
            first, *rest = _without_anchor(new.inline, anchor)
            if new.is_block_scalar:
                first = first.partition(" #")[0]  # the comment is not part of the value
            first = f" {anchor}{first}".rstrip(" ")
            if rest and not new.is_block_scalar:
                rest[-1] += note
            else:
                first += note
            if new.is_block_scalar and not foot and not is_block(value):
                rest = indented(rest, self._extra_indent_for_foot_comments(collection, index, rest))
            text = self._join_lines([first, *indented(rest, column), *foot])
        if below > end:
            first, text = text.split(geometry.newline, 1)
            self._add_splice(below, below, text)
            text = first + geometry.newline
        self._add_splice(lead, end, text)

    def _block_value_offset(self, position: int, new: Fragment) -> int:
        """Return the offset for a block value, reusing existing blank lines below its key."""
        geometry = self.geometry
        end = geometry.blank_lines_end(position)
        while position < end and not new.lines[0]:
            position = geometry.line_end(position)
            del new.lines[0]
        return position

    def _new_lines(
        self,
        collection: Collection,
        column: int,
        anchor: str,
        note: str,
        new: Fragment,
    ) -> str:
        properties = " ".join(filter(None, (anchor.strip(), _drop_anchor(new.properties, anchor))))
        bare = not note and not properties and not new.lines[0].startswith("#")
        if isinstance(collection, Sequence) and bare:
            width = max(2, self.builder.style_in_collection(collection).after_dash or 2)
            lines = indented(new.lines, width)
            lines = [lines[0][1:], *indented(lines[1:], column)]
            return self._join_lines(lines)
        indent = column + self._block_value_indent(collection, new)
        properties = " " + properties if properties else ""
        return (
            properties
            + note
            + self.geometry.newline
            + self._join_lines(indented(new.lines, indent))
        )

    def _extra_indent_for_foot_comments(
        self, collection: Collection, index: int, lines: list[str]
    ) -> int:
        """Return how much further right a block scalar must be than comments that stay below it."""
        geometry = self.geometry
        begin = geometry.entry_content_end(collection, index)
        foot = geometry.lines(begin, geometry.entry_end(collection, index))
        column = geometry.column(geometry.entry_start(collection, index))
        widest = max((len(line) - len(line.lstrip()) - column for line in foot if line), default=0)
        own = min((indent_width(line) for line in lines if line), default=0)
        return 0 if own > widest else widest - own + 2

    def _block_value_indent(self, collection: Collection, new: Fragment) -> int:
        """Return the columns from the entry to its new block value; never less than YAML needs."""
        if isinstance(collection, Mapping):
            is_list = new.lines and isinstance(new.data, list)
            return max(new.indent, 0 if is_list else 1)
        return max(2, self.builder.style_in_collection(collection).after_dash or 2)

    def _line_comment(self, collection: Collection, index: int) -> str:
        """Return the line comment that the new value keeps or gets, with the gap before it."""
        geometry = self.geometry
        span = geometry.line_comment(collection, index)
        gap = old = ""
        if span is not None:
            gap, old = geometry.spaces_before(span[0]), geometry.text[slice(*span)]
        pending = self.comments.pop((index, "line"), None)
        if pending is None:
            return gap + old
        return pad_line_comment(pending[0], gap or " ") if pending else ""

    def _foot_comments(
        self, collection: Collection, index: int, indent: int, *, is_multiline: bool = True
    ) -> list[str]:
        """Return the new comments below a value, or else the existing ones."""
        geometry = self.geometry
        begin, end = (
            geometry.entry_content_end(collection, index),
            geometry.entry_end(collection, index),
        )
        column = geometry.column(geometry.entry_start(collection, index))
        here = tuple(
            UnalignedLine(indent_width(line) - column, line.strip())
            for line in geometry.lines(begin, end)
            if line.strip()
        )
        lines = self.comments.pop((index, "foot"), here)
        usual = max(indent, 1)
        return indented(list(foot_lines(lines, usual, usual if is_multiline else None)), column)


def _without_anchor(lines: list[str], anchor: str) -> list[str]:
    """Drop the value's own anchor if it gets the local `anchor`."""
    if not anchor or not lines[0].startswith("&"):
        return lines
    return [lines[0].partition(" ")[2], *lines[1:]]


def _drop_anchor(properties: str, anchor: str) -> str:
    if not anchor:
        return properties
    return " ".join(word for word in properties.split() if not word.startswith("&"))
