"""Changes of one flow collection: `{a: 1, b: 2}` and `[x, y]`."""

import re
from functools import cached_property

from pkgupdate.document.entry_comments import (
    closing_comment_span,
    flow_comment_span,
    opening_comment_span,
)
from pkgupdate.document.geometry import Geometry, SpliceError
from pkgupdate.document.nodes import Mapping, Sequence
from pkgupdate.document.write.changeset import Changes
from pkgupdate.document.write.comment_edits import CommentEditor, pad_line_comment
from pkgupdate.document.write.edits import FromEntry, InsertEntry
from pkgupdate.document.write.fragment import Fragment, FragmentBuilder
from pkgupdate.document.write.json_style import is_json, key_separator
from pkgupdate.document.write.render import flow_text, indent_by_level, multiline_flow_lines
from pkgupdate.document.write.splices import Piece, Span, Splices
from pkgupdate.util.regex import regex

_COMMA = regex(r"\s*,")
_REST_OF_LINE = regex(r"[ \t]*(,?)[ \t]*(#[^\r\n]*)?(?=\r?\n)")
_LEFT = regex(r"\s*,[ \t]*")
_SEPARATOR = regex(r"\s*,\s*")


class FlowEditor:
    """Edits the entries of one flow collection, with its own spacing."""

    def __init__(
        self,
        geometry: Geometry,
        builder: FragmentBuilder,
        splices: Splices,
        changes: Changes,
        depth: int,
    ) -> None:
        self.geometry = geometry
        self.builder = builder
        self.splices = splices
        self.changes = changes
        self.collection = changes.collection
        self.depth = depth

    def apply_flow_edits(self, *, keeps_comments: bool = False) -> None:
        """Add the splices for values, deletes, inserts and the order.

        keeps_comments: keep the comments at the brackets when all entries are deleted.
        """
        comment_editor = CommentEditor(self.geometry, self.splices, self.collection, self.depth + 1)
        for (index, place), lines in self.changes.comments.items():
            comment_editor.set_comment(index, place, lines)
        structural = self.changes.inserts or self.changes.deletes or self.changes.is_reordered
        for index, content in self.changes.sets.items():
            new = self.builder.build_value(content, self.collection, index)
            self._set_entry_text(
                index, self._render_value(new, self._line_indent(self._entry_start(index)))
            )
        if not structural:
            return
        single_pair = (
            self.geometry.text[self._opening_bracket_offset()] not in "{["
        )  # `[a: 1]` holds a map
        if single_pair:
            self._add_splice(self._entry_start(0), self._entry_start(0), "{")
        if (
            not self.changes.surviving_indexes
            and not self.changes.inserts
            and self._has_brackets_on_own_lines()
        ):
            self._delete_all_entries(keeps_comments)
        elif not self.changes.surviving_indexes:
            self._replace_all_entries(single_pair)
        elif self.changes.is_reordered:
            self._rewrite_all_entries()
        else:
            self._delete_entries()
            self._insert_entries()
        if single_pair:
            self._add_splice(self._entry_end(0), self._entry_end(0), "}")

    def _opening_bracket_offset(self) -> int:
        """Return the offset of the opening bracket."""
        position = self.geometry.offset_after_properties(self.collection)
        while self.geometry.text[position].isspace():
            position += 1
        return position

    def _add_splice(self, start: int, end: int, *pieces: Piece, extra: int = 0) -> None:
        self.splices.replace_range(start, end, *pieces, depth=self.depth + extra)

    def _entry_start(self, index: int) -> int:
        return self.geometry.entry_start(self.collection, index)

    def _entry_end(self, index: int) -> int:
        return self.geometry.flow_entry_end(self.collection, index)

    def _set_entry_text(self, index: int, text: str) -> None:
        entry = self.collection.entries[index]
        value = entry.value
        if value.end > value.start:
            anchor = f"&{value.anchor} " if value.anchor else ""
            self._add_splice(value.start, value.end, anchor + text, extra=3)
            return
        if entry.key is None:
            raise SpliceError("an empty item of a flow list")
        try:
            lead = self.geometry.indicator_end_offset(self.collection, index)
        except SpliceError:
            self._add_splice(entry.key.end, entry.key.end, ": " + text, extra=3)
        else:
            self._add_splice(lead, lead, " " + text, extra=3)

    def _render_entry(self, insert: InsertEntry, line_indent: str) -> str:
        """Return a new entry on a line that begins with this indent."""
        new = self.builder.build_entry(insert.content, insert.key, self.collection)
        value = self._render_value(new, line_indent)
        if not isinstance(self.collection, Mapping):
            return value
        return new.flow_key + self._key_separator + value

    def _render_value(self, new: Fragment, line_indent: str) -> str:
        """Render a new value, on several lines if its source or its neighbours use several."""
        geometry, lines = self.geometry, new.spread or [new.flow]
        is_collection = isinstance(new.data, dict | list)
        if self._key_separator == ":":  # it is minified
            is_rendered = is_collection and (new.spread or not new.is_own_text)
            lines = [flow_text(new.data, json_style=True, gap="") if is_rendered else new.flow]
        elif is_collection and not new.is_own_text and not new.spread and self._is_multiline():
            json_style = is_json(self.builder.target, self.collection)
            lines = multiline_flow_lines(new.data, json_style, 2)
        if not lines[0]:
            raise SpliceError("content without a form for flow collections")
        if is_collection and len(lines) > 1:
            lines = indent_by_level(lines, self._indent_step())
        return geometry.newline.join(
            [lines[0], *(line and line_indent + line for line in lines[1:])]
        )

    @cached_property
    def _key_separator(self) -> str:
        return key_separator(self.builder.target, self.collection)

    def _indent_step(self) -> str:
        """Return the indent step of this collection or an ancestor; empty if unknown."""
        collection, parents = self.collection, self.builder.intent.parents
        while collection.flow:
            for index in range(len(collection.entries)):
                if self.geometry.is_on_own_line(collection, index):
                    outer = self._line_indent(collection.start)
                    inner = self._line_indent(self.geometry.entry_start(collection, index))
                    return inner.removeprefix(outer)
            if id(collection) not in parents:
                break
            collection = parents[id(collection)][0]
        return ""

    def _is_multiline(self) -> bool:
        """Return whether nested collections, or else the entries, span several lines."""
        values = [entry.value for entry in self.collection.entries]
        inner = [v for v in values if isinstance(v, Mapping | Sequence) and v.entries]
        if inner:
            return any("\n" in self.geometry.text[v.start : v.end] for v in inner)
        return bool(values) and self.geometry.is_on_own_line(self.collection, 0)

    def _line_indent(self, position: int) -> str:
        """Return the spaces before the text of the line of a position."""
        start = self.geometry.line_start(position)
        line = self.geometry.text[start : self.geometry.line_end(position)]
        return line[: len(line) - len(line.lstrip())]

    def _entry_separator(self) -> str:
        """Return the separator between this collection's entries."""
        text, count = self.geometry.text, len(self.collection.entries)
        if count > 1:
            between = text[self._entry_end(0) : self._entry_start(1)]
            if _SEPARATOR.fullmatch(between):
                return between
            if self._is_alone_on_line(0) and self._is_alone_on_line(
                1
            ):  # with a comment between them
                return "," + self.geometry.newline + self._entry_indent()
        elif count == 1:
            opening = text[self.collection.start : self._entry_start(0)]
            if "\n" in opening and "#" not in opening:
                return "," + opening[opening.index("\n") - opening.count("\r") :]
        return self._inherited_separator()

    def _inherited_separator(self) -> str:
        """Return the single-line separator of an ancestor, or of the new entries' source."""
        models, parents = [], self.builder.intent.parents
        outer = self.collection
        while id(outer) in parents and (outer := parents[id(outer)][0]).flow:
            models.append((self.geometry, outer))
        for insert in self.changes.inserts:
            if isinstance(insert.content, FromEntry) and insert.content.collection.flow:
                models.append((insert.content.document.geometry, insert.content.collection))
        for geometry, model in models:
            if len(model.entries) > 1:
                between = geometry.text[
                    geometry.flow_entry_end(model, 0) : geometry.entry_start(model, 1)
                ]
                return between if re.fullmatch(r" *, *", between) else ", "
        return ", "

    def _has_brackets_on_own_lines(self) -> bool:
        """Return whether neither bracket shares a line with an entry."""
        ends = (opening_comment_span, closing_comment_span)
        return all(span(self.geometry, self.collection) is not None for span in ends)

    def _delete_all_entries(self, keeps_comments: bool) -> None:
        """Delete all entries with their comments."""
        geometry = self.geometry
        opening = opening_comment_span(geometry, self.collection)
        closing = closing_comment_span(geometry, self.collection)
        assert opening and closing
        below = geometry.line_end(opening[1])
        self._add_splice(below, closing[0])
        if not keeps_comments:
            self._add_splice(opening[1], below)
            self._add_splice(closing[1], self.collection.end - 1)

    def _replace_all_entries(self, single_pair: bool) -> None:
        """Replace all entries."""
        inserts = sorted(self.changes.inserts, key=lambda insert: insert.after)
        if self.collection.entries and inserts and self._is_alone_on_line(0):
            self._replace_entries_by_line(inserts)
            return
        line_indent, separator = self._line_indent(self.collection.start), self._entry_separator()
        separator = ", " if "\n" in separator else separator
        here = self.geometry.text[self.collection.start : self.collection.end]
        keeps_layout = bool(self.collection.entries) and "\n" not in here
        text = separator.join(self._render_entry(insert, line_indent) for insert in inserts)
        if single_pair or (text and keeps_layout):
            self._add_splice(self._entry_start(0), self._entry_end(-1), text)
        else:
            start = self._opening_bracket_offset() + 1
            end = self.collection.end - 1
            first = self._entry_start(0) if self.collection.entries else end
            if "#" in self.geometry.text[start:first]:  # that comment stays
                start = first
                if not self.collection.entries:
                    start = end = self.geometry.line_start(end)
                    text = f"{line_indent}  {text}" + self.geometry.newline
            self._add_splice(start, end, text)

    def _replace_entries_by_line(self, inserts: list[InsertEntry]) -> None:
        """Replace all entries with new ones, one per line."""
        geometry, indent = self.geometry, self._entry_indent()
        separator = self._entry_separator()
        gap = separator if "\n" in separator else "," + geometry.newline + indent
        head = flow_comment_span(geometry, self.collection, 0, "head")
        assert head
        end = self._entry_end(-1)
        rest = _REST_OF_LINE.match(geometry.text, end)
        text, note = indent, ""
        for number, insert in enumerate(inserts):
            text += _separator_with_comment(gap, note) if number else ""
            text += self._head_comments(insert, gap) + self._render_entry(insert, indent)
            note = self._line_comment(insert, gap)
        if rest:
            end, text = rest.end(), text + rest[1] + note
        self._add_splice(head[0], end, text)

    def _insert_entries(self) -> None:
        live = self.changes.surviving_indexes
        for anchor, inserts in self._insertions_by_index():
            if anchor < 0:
                self._insert_before(inserts, live[0])
                continue
            text, line_indent, note = "", self._line_indent(self._entry_start(anchor)), ""
            for insert in inserts:
                gap = self._separator_for_insertion(insert)
                line_indent = gap.rpartition("\n")[2] if "\n" in gap else line_indent
                text += _separator_with_comment(gap, note)
                text += self._head_comments(insert, gap) + self._render_entry(insert, line_indent)
                note = self._line_comment(insert, gap)
            self._insert_after(anchor, text, note)

    def _insert_before(self, inserts: list[InsertEntry], index: int) -> None:
        """Insert entries before entry `index` and its head comments."""
        start = self._entry_start(index)
        line_indent = self._line_indent(start)
        gaps = [self._separator_for_insertion(insert) for insert in inserts]
        text = "".join(
            self._head_comments(insert, gap)
            + self._render_entry(insert, line_indent)
            + _separator_with_comment(gap, self._line_comment(insert, gap))
            for insert, gap in zip(inserts, gaps, strict=True)
        )
        head = flow_comment_span(self.geometry, self.collection, index, "head")
        if head and all("\n" in gap for gap in gaps):
            start = head[0]
            text = line_indent + text[: text.rindex("\n") + 1]
        self._add_splice(start, start, text)

    def _head_comments(self, insert: InsertEntry, gap: str) -> str:
        """Return the head comments of a new entry that is on its own line."""
        content = insert.content
        if "\n" not in gap or not isinstance(content, FromEntry) or not content.collection.flow:
            return ""
        if is_json(self.builder.target, self.collection):
            return ""
        geometry = content.document.geometry
        span = flow_comment_span(geometry, content.collection, content.index, "head")
        lines = geometry.lines(*span) if span else []
        return "".join(line.lstrip() + gap[gap.index("\n") - gap.count("\r") :] for line in lines)

    def _line_comment(self, insert: InsertEntry, gap: str) -> str:
        """Return a new entry's inline comment, with the spaces before it."""
        content = insert.content
        if "\n" not in gap or not isinstance(content, FromEntry):
            return ""
        geometry, place = content.document.geometry, (content.collection, content.index)
        if content.collection.flow:
            start, end = flow_comment_span(geometry, *place, "line") or (0, 0)
        else:
            start, end = geometry.line_comment(*place) or (0, 0)
        if start == end or is_json(self.builder.target, self.collection):
            return ""
        before = geometry.text[geometry.line_start(start) : start]
        return (before[len(before.rstrip()) :] or " ") + geometry.text[start:end].rstrip()

    def _insert_after(self, index: int, text: str, note: str) -> None:
        """Insert entries after entry `index`, below its comment if they start a new line.

        note: the line comment of the last new entry.
        """
        end = self._entry_end(index)
        rest = _REST_OF_LINE.match(self.geometry.text, end)
        is_cut = index + 1 in self.changes.deletes and not self._is_alone_on_line(index + 1)
        if rest is None or is_cut or text[1:].lstrip(" \t\r")[:1] != "\n":
            self._add_splice(end, end, text)
        elif rest[1]:
            is_last = index == self.changes.surviving_indexes[-1]
            ends_bare = is_last and not _COMMA.match(self.geometry.text, self._entry_end(-1))
            comma = "" if ends_bare else ","
            self._add_splice(rest.end(), rest.end(), text[1:] + comma + note)
        else:
            self._add_splice(end, end, ",", extra=2)  # before a comment that arrives there
            self._add_splice(rest.end(), rest.end(), text[1:] + note)

    def _separator_for_insertion(self, insert: InsertEntry) -> str:
        """Return the separator between a new entry and its neighbour.

        In a collection over several lines it has a line of its own if it had one in its source.
        """
        content, text = insert.content, self.geometry.text
        if (
            isinstance(content, FromEntry)
            and "\n" in text[self.collection.start : self._entry_end(-1)]
        ):
            source, geometry = content.collection, content.document.geometry
            if source.flow and "\n" in geometry.text[source.start : source.end]:
                if not geometry.is_on_own_line(source, content.index):
                    return ", "
                return "," + self.geometry.newline + self._entry_indent()
        return self._entry_separator()

    def _entry_indent(self) -> str:
        """Return the spaces before the entries that have a line of their own."""
        places = range(len(self.collection.entries))
        alone = (i for i in places if self.geometry.is_on_own_line(self.collection, i))
        index = next(alone, None)
        if index is None:
            return " " * self.geometry.column(self._entry_start(0))
        return self._line_indent(self._entry_start(index))

    def _delete_entries(self) -> None:
        last = self.changes.surviving_indexes[-1]
        geometry, text = self.geometry, self.geometry.text
        for index in sorted(self.changes.deletes):
            if self._is_alone_on_line(index):
                head = flow_comment_span(geometry, self.collection, index, "head")
                assert head
                self._add_splice(head[0], geometry.line_end(self._entry_end(index)))
            elif (
                index < last and "#" in text[self._entry_end(index) : self._entry_start(index + 1)]
            ):
                rest = _LEFT.match(text, self._entry_end(index))  # the comment is about others, too
                self._add_splice(
                    self._entry_start(index), rest.end() if rest else self._entry_end(index)
                )
            elif index < last:
                self._add_splice(self._entry_start(index), self._entry_start(index + 1))
            elif "#" in text[self._entry_end(index - 1) : self._entry_start(index)]:
                rest = _COMMA.match(text, self._entry_end(index))
                self._add_splice(
                    self._entry_start(index), rest.end() if rest else self._entry_end(index)
                )
            else:
                self._add_splice(self._entry_end(index - 1), self._entry_end(index))
        final = len(self.collection.entries) - 1
        if (
            final > last
            and self._is_alone_on_line(last + 1)
            and not _COMMA.match(text, self._entry_end(final))
        ):
            comma = _COMMA.match(text, self._entry_end(last))
            if comma and last not in dict(self._insertions_by_index()):
                self._add_splice(self._entry_end(last), comma.end())

    def _is_alone_on_line(self, index: int) -> bool:
        """Return whether the entry is alone on its line, apart from a comment."""
        is_alone = _REST_OF_LINE.match(self.geometry.text, self._entry_end(index)) is not None
        return is_alone and self.geometry.is_on_own_line(self.collection, index)

    def _insertions_by_index(self) -> list[tuple[int, list[InsertEntry]]]:
        """Group new entries by the index that they follow (-1 for the start)."""
        return [
            (anchor, inserts)
            for anchor, inserts in self.changes.insertions_by_predecessor()
            if inserts
        ]

    def _rewrite_all_entries(self) -> None:
        count = len(self.collection.entries)
        if all(map(self._is_alone_on_line, range(count))):
            self._reorder_entry_lines()
            return
        gaps = [
            self.geometry.text[self._entry_end(i) : self._entry_start(i + 1)]
            for i in range(count - 1)
        ]
        pieces: list[Piece] = []
        for number, slot in enumerate(self.changes.final_entries()):
            if number:
                pieces.append(gaps[number - 1] if number <= len(gaps) else self._entry_separator())
            if isinstance(slot, InsertEntry):
                pieces.append(self._render_entry(slot, self._line_indent(self._entry_start(0))))
            else:
                pieces.append(Span(self._entry_start(slot), self._entry_end(slot)))
        self._add_splice(self._entry_start(0), self._entry_end(count - 1), *pieces)

    def _reorder_entry_lines(self) -> None:
        """Reorder entries that are on separate lines, together with their comments."""
        geometry, text, indent = self.geometry, self.geometry.text, self._entry_indent()
        ends_bare = _COMMA.match(text, self._entry_end(-1)) is None
        slots = list(self.changes.final_entries())
        spans = []
        for index in range(len(self.collection.entries)):
            head = flow_comment_span(geometry, self.collection, index, "head")
            rest = _REST_OF_LINE.match(text, self._entry_end(index))
            assert head and rest
            spans.append((head[0], self._entry_end(index), rest.end()))
        pieces: list[Piece] = []
        for number, slot in enumerate(slots):
            comma = "" if ends_bare and number == len(slots) - 1 else ","
            if isinstance(slot, InsertEntry):
                gap = "," + geometry.newline + indent
                entry = self._head_comments(slot, gap) + self._render_entry(slot, indent)
                pieces.append(indent + entry + comma + self._line_comment(slot, gap))
            else:
                start, end, below = spans[slot]
                behind = _COMMA.match(text, end, below)
                note = text[behind.end() if behind else end : below]
                new = self.changes.comments.get((slot, "line"))
                if new is not None:
                    gap = note[: len(note) - len(note.lstrip())]
                    note = pad_line_comment(new[0], gap or " ") if new else ""
                pieces += [Span(start, end), comma + note]
            if number < len(slots) - 1:
                pieces.append(geometry.newline)
        self._add_splice(spans[0][0], spans[-1][2], *pieces)


def _separator_with_comment(gap: str, note: str) -> str:
    """Insert a line comment into a separator."""
    return re.sub(r"(?=\r?\n)", lambda _: note, gap, count=1)
