"""Turn the merged YAML of a template back into a template, or raise UnsafeTemplate.

The nodes before and after the merge are matched. Each hidden line then goes between the same
surviving nodes as before, and each block is kept as narrow as its entries allow.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from itertools import accumulate, filterfalse, pairwise, takewhile
from typing import Final, NamedTuple, TypeAlias

from pkgupdate.document import nodes
from pkgupdate.document.alignment import align
from pkgupdate.document.document import BOM, Document
from pkgupdate.document.nodes import Mapping, Node, Scalar, is_block, key_data
from pkgupdate.document.stream import (
    Part,
    Stream,
    has_start_marker,
    split_header,
    strip_start_marker,
)
from pkgupdate.document.template import (
    Hidden,
    Template,
    UnsafeTemplate,
)
from pkgupdate.document.template_tags import TAG, count_tags
from pkgupdate.document.values import Value
from pkgupdate.lines import detect_newline, indent_width, is_blank_or_comment, lines_of
from pkgupdate.regex import regex

_INDENT: Final = regex(r"indent\b\D{1,9}(\d{1,3})")
"""The filters `indent 8`, `nindent 8` and `indent(width=8)`."""
_PLAIN: Final = regex(r"[\w./:@=+-]*")
ListMatcher: TypeAlias = Callable[[list[Value], list[Value]], dict[int, int]]
"""Maps the old positions of a list's items to the new ones."""


class _Span(NamedTuple):
    """The first and last line of an entry or value, before the merge and after it."""

    start: int
    end: int
    new_start: int
    new_end: int
    is_leaf: bool = False


class Restored(NamedTuple):
    """A merged template, with the lines that need a review.

    enclosed: new entries that a local block now encloses.
    uneven: statements between a branch that changed and a branch that did not.
    """

    text: str
    enclosed: Sequence[int] = ()
    uneven: Sequence[int] = ()


def rebuild_template(
    template: Template,
    header: str,
    kept: Sequence[str | None],
    added: Sequence[tuple[int, str]],
    match_items: ListMatcher,
) -> Restored:
    """Rebuild a template from its merged header and documents.

    kept: the new text of each document of the template's YAML; None if it was deleted.
    added: the new documents, each with the index of its predecessor, or -1.
    match_items: the merge's list matcher, which this layer cannot import.
    """
    before, body = split_header(template.yaml.removeprefix(BOM))
    rebuilt = _TemplateRebuilder(template, before, header.removeprefix(BOM), match_items)
    parts = Stream(body, first_line=before.count("\n"), has_header=False).parts
    starts = [rebuilt.add_document(*pair) for pair in zip(parts, kept, strict=True)]
    positions = rebuilt.hidden_line_positions()
    rows = _interleave_hidden_lines(rebuilt.lines_with_original_tags(), template.hidden, positions)
    ends = [*starts[1:], len(rebuilt.lines)]
    rows = _insert_new_documents(rows, starts[0], ends, added, rebuilt.newline)
    texts = [t if t.endswith("\n") else t + rebuilt.newline for t, _, _ in rows[:-1]]
    text = "".join(texts) + rows[-1].text
    if _lines_after_trim_tags(text) != _lines_after_trim_tags(template.source.removeprefix(BOM)):
        raise UnsafeTemplate
    numbers = [*zip(rows, accumulate((t.count("\n") for t in texts), initial=1), strict=True)]
    enclosed, uneven = (
        set(rebuilt.new_lines_inside_blocks(positions)),
        set(rebuilt.unevenly_changed_branches(positions)),
    )
    return Restored(
        BOM * template.source.startswith(BOM) + text,
        [number for row, number in numbers if not row.hidden and row.line in enclosed],
        [number for row, number in numbers if row.hidden in uneven],
    )


class _TemplateRebuilder:
    """The surviving documents of a template, with the new location of each of their nodes."""

    def __init__(
        self, template: Template, old_header: str, header: str, match_items: ListMatcher
    ) -> None:
        self._template = template
        self._match_items = match_items
        self._old = lines_of(template.yaml.removeprefix(BOM))
        self._tags = count_tags(template.source).keys()
        self._pinned = set(template.pinned)
        self._hidden_lines = [hidden.line for hidden in template.hidden]
        self._spans = [_Span(i, i, j, j) for i, j in align(lines_of(old_header), lines_of(header))]
        self._added: list[tuple[int, _Span]] = []
        self._sources: list[tuple[int, int, int, str]] = []
        self.lines: list[str] = lines_of(header)
        self.newline = detect_newline(template.source)

    def add_document(self, part: Part, text: str | None) -> int:
        """Append the new text of a document, and return its first line."""
        start, first, lines = len(self.lines), part.first_line, lines_of(part.text)
        has_hidden = self._has_hidden_lines(first - 1, first + len(lines))
        marker = f"---{self.newline}" * has_start_marker(part.text)
        if text is None:  # a condition may rely on the separator
            text = marker * has_hidden
        elif has_start_marker(text) != bool(marker):
            text = marker + strip_start_marker(text)
        self.lines += lines_of(text)
        if marker and text:
            old, new = ([t[:3] for t in side].index("---") for side in (lines, lines_of(text)))
            self._spans.append(_Span(first + old, first + old, start + new, start + new))
        if has_hidden or TAG.search(part.text):
            self._before, self._after = part.document, Document(text, first_line=start)
            if self._before.root and self._after.root:
                roots = self._before.root, self._after.root
                self._record_entry_position(*roots, self._line_span(*roots))
        elif text:
            self._spans.append(
                _Span(first, first + len(lines) - 1, start, len(self.lines) - 1, True)
            )
        return start

    def _has_hidden_lines(self, after: int, until: int) -> bool:
        return bisect_right(self._hidden_lines, after) < bisect_right(self._hidden_lines, until)

    def _line_span(self, old: Node, new: Node) -> _Span:
        before, after = self._before.line_number, self._after.line_number
        return _Span(before(old.start), before(old.end), after(new.start), after(new.end))

    def _record_entry_position(self, old: Node, new: Node, span: _Span) -> None:
        """Record the new position of an entry and its descendants."""
        self._spans.append(span)
        if not is_block(old) or not is_block(new):
            self._match_leaf(old, new)
        if isinstance(old, Mapping | nodes.Sequence) and isinstance(new, type(old)):
            self._match_entries(old, new, span)
        elif count_tags(new.data).keys() & self._tags and type(old) is not type(new):
            raise UnsafeTemplate

    def _match_leaf(self, old: Node, new: Node) -> None:
        span = self._line_span(old, new)._replace(is_leaf=True)
        self._spans.append(span)
        if self._has_hidden_lines(span.start, span.end):
            self._require_unchanged(span)
            lines = enumerate(range(span.start, span.end + 1), span.new_start)
            self._spans += (_Span(line, line, moved, moved) for moved, line in lines)
        source = self._template.quoted.get((span.start, self._before.geometry.column(old.start)))
        if source and isinstance(old, Scalar) and isinstance(new, Scalar) and TAG.search(new.text):
            is_plain = old.text in source and _PLAIN.fullmatch(TAG.sub("", new.text))
            if span.new_start != span.new_end or not (is_plain or new.text == old.text):
                raise UnsafeTemplate
            column = self._after.geometry.column(new.start)
            written = source.replace(old.text, new.text)
            self._sources.append((span.new_start, column, column + new.end - new.start, written))

    def _match_entries(self, old: nodes.Collection, new: nodes.Collection, parent: _Span) -> None:
        pairs = _matching_entry_indexes(old, new, self._match_items)
        for i, j in pairs.items():
            before, after = old.entries[i], new.entries[j]
            if before.key and after.key:
                self._match_leaf(before.key, after.key)
            start = self._before.geometry.entry_start(old, i)
            span = self._line_span(before.value, after.value)._replace(
                start=self._before.line_number(start), new_start=_entry_line(self._after, new, j)
            )
            if (pin := (span.start, self._before.geometry.column(start))) in self._pinned:
                self._require_unchanged(span)
                self._pinned.remove(pin)
            self._record_entry_position(before.value, after.value, span)
        added = sorted(set(range(len(new.entries))).difference(pairs.values()))
        lost = (entry.value.end for i, entry in enumerate(old.entries) if i not in pairs)
        last = self._before.line_number(max(lost, default=0))
        if added and not isinstance(old, Mapping) and self._has_hidden_lines(parent.start, last):
            raise UnsafeTemplate  # the new item may be a conditional one that upstream edited
        for j in added:
            if count_tags(new.entries[j].value.data).keys() & self._tags:
                raise UnsafeTemplate
            self._added.append((_entry_line(self._after, new, j), parent))

    def _require_unchanged(self, span: _Span) -> None:
        if self._old[span.start : span.end + 1] != self.lines[span.new_start : span.new_end + 1]:
            raise UnsafeTemplate

    def hidden_line_positions(self) -> list[int]:
        """Return, for each hidden line, the number of merged lines before it."""
        if self._pinned:
            raise UnsafeTemplate  # an entry was deleted, but its alternative was not
        found, blocks, floor = [], [len(self._old)], 0
        for hidden in self._template.hidden:
            low, high = self._hidden_line_bounds(hidden.line, blocks[-max(hidden.closes, 1)])
            if hidden.opens and not hidden.closes and not hidden.emits:
                trivia = _count_leading_trivia(self._old[hidden.line :])
                position = max(
                    high - min(trivia, _count_leading_trivia(self.lines[low:high][::-1])), floor
                )
            else:
                low = self._move_below_new_children(hidden, low, high) if hidden.emits else low
                trivia = _count_leading_trivia(self._old[: hidden.line][::-1])
                position = floor = max(
                    low + min(trivia, _count_leading_trivia(self.lines[low:high])), floor
                )
            if not low <= position <= high:
                raise UnsafeTemplate  # entries moved across the statement
            found.append(position)
            blocks[len(blocks) - hidden.closes :] = [hidden.line] * hidden.opens
        return [*accumulate(reversed(found), min)][::-1]

    def _hidden_line_bounds(self, line: int, block: int) -> tuple[int, int]:
        """Return the positions that keep a hidden line of a block between the same nodes."""
        ends = (
            s.new_end if s.end < line and (s.is_leaf or s.start >= block) else s.new_start
            for s in self._spans
            if s.start < line
        )
        starts = (s.new_start for s in self._spans if s.start >= line)
        return max(ends, default=-1) + 1, min(starts, default=len(self.lines))

    def _move_below_new_children(self, hidden: Hidden, low: int, high: int) -> int:
        """Move a line that renders entries below the new children of the entry before it."""
        above = hidden.line - 1 - _count_leading_trivia(self._old[: hidden.line][::-1])
        span = next((s for s in reversed(self._spans) if above in (s.start, s.end)), None)
        if above >= 0 and (span is None or not (span.is_leaf or span.start == above)):
            raise UnsafeTemplate
        if span and self._old[above].rstrip().endswith(":"):
            self._require_unchanged(_Span(above, above, span.new_start, span.new_start))
        width = _INDENT.search(hidden.text)
        column = int(width[1]) if width else indent_width(hidden.text)
        new = [i for i in range(low, high) if not is_blank_or_comment(self.lines[i])]
        children = [*takewhile(lambda i: indent_width(self.lines[i]) > column, new)]
        if children and not column and TAG.match(hidden.text):
            raise UnsafeTemplate  # the indentation of its output is unknown
        return children[-1] + 1 if children else low

    def _template_blocks(self, positions: list[int]) -> Iterator[tuple[Hidden, Hidden, slice]]:
        """Yield the statements around each block or branch, and its merged lines."""
        opened: list[tuple[Hidden, int]] = []
        for hidden, position in zip(self._template.hidden, positions, strict=True):
            for opener, start in [opened.pop() for _ in range(hidden.closes)]:
                yield opener, hidden, slice(start, position)
            opened += [(hidden, position)] * hidden.opens

    def unevenly_changed_branches(self, positions: list[int]) -> Iterator[Hidden]:
        """Yield each `else` with YAML on both sides, of which the merge changed only one."""
        was_changed: dict[Hidden, bool] = {}
        for opener, closer, lines in self._template_blocks(positions):
            if before := [*filterfalse(is_blank_or_comment, self._old[opener.line : closer.line])]:
                was_changed[closer] = before != [
                    *filterfalse(is_blank_or_comment, self.lines[lines])
                ]
                if was_changed.get(opener, was_changed[closer]) != was_changed[closer]:
                    yield opener

    def new_lines_inside_blocks(self, positions: list[int]) -> Iterator[int]:
        """Yield the lines of new entries that lie in a block although their parent does not."""
        blocks = [(lines.start, lines.stop) for *_, lines in self._template_blocks(positions)]
        for line, parent in self._added:
            if any(
                a <= line < b and (parent.new_start < a or parent.new_end >= b) for a, b in blocks
            ):
                yield line

    def lines_with_original_tags(self) -> list[str]:
        """Return the merged lines with the expressions as the user wrote them."""
        lines = self.lines.copy()
        for number, start, end, source in sorted(self._sources, reverse=True):
            lines[number] = lines[number][:start] + source + lines[number][end:]
        return [self._template.indented.get(line, line) for line in lines]


def _entry_line(document: Document, collection: nodes.Collection, index: int) -> int:
    return document.line_number(document.geometry.entry_start(collection, index))


def _count_leading_trivia(lines: Sequence[str]) -> int:
    """Count the leading blank lines and comments."""
    return sum(1 for _ in takewhile(is_blank_or_comment, lines))


def _matching_entry_indexes(
    old: nodes.Collection, new: nodes.Collection, match_items: ListMatcher
) -> dict[int, int]:
    """Match the entries of a collection before and after the merge, by index."""
    if isinstance(old, Mapping) and isinstance(new, Mapping):
        found = ((i, new.index(key_data(entry))) for i, entry in enumerate(old.entries))
        return {i: j for i, j in found if j >= 0}
    old_items = [entry.value.data for entry in old.entries]
    new_items = [entry.value.data for entry in new.entries]
    return match_items(old_items, new_items)


class _Row(NamedTuple):
    """Text of the result. `line`: the merged line that it is or precedes; -1 in a new document."""

    text: str
    line: int
    hidden: Hidden | None = None


def _interleave_hidden_lines(
    lines: list[str], hidden: list[Hidden], positions: list[int]
) -> list[_Row]:
    rows = [_Row(h.text, position, h) for h, position in zip(hidden, positions, strict=True)]
    return sorted(rows + [_Row(t, i) for i, t in enumerate(lines)], key=lambda row: row.line)


def _insert_new_documents(
    rows: list[_Row], top: int, ends: list[int], added: Sequence[tuple[int, str]], newline: str
) -> list[_Row]:
    """Insert each new document at the first separator after its predecessor outside all blocks."""
    steps = (row.hidden.opens - row.hidden.closes if row.hidden else 0 for row in rows)
    depths = accumulate(steps, initial=0)
    outside = {
        row.line: i for i, (row, depth) in enumerate(zip(rows, depths, strict=False)) if not depth
    }
    outside[ends[-1]] = len(rows)
    first = next((i for i, row in enumerate(rows) if row.hidden or row.line >= top), 0)
    trims = rows[first].hidden and rows[first].text.lstrip()[2:3] == "-"
    new: dict[int, list[_Row]] = defaultdict(list)
    for after, text in added:
        text = text if text.endswith("\n") else text + newline
        if after < 0 and not trims:
            new[first].append(_Row(f"{strip_start_marker(text)}---{newline}", -1))
        else:
            index = next(outside[end] for end in ends[max(after, 0) :] if end in outside)
            new[index].append(_Row(f"---{newline}" * (not has_start_marker(text)) + text, -1))
    return [r for i, row in enumerate(rows) for r in (*new[i], row)] + new[len(rows)]


def _lines_after_trim_tags(text: str) -> list[tuple[int, bool, bool]]:
    """Describe the line after each tag that removes the whitespace which follows it."""
    lines = [*filter(str.strip, lines_of(text)), ""]
    return [
        (indent_width(below), below.startswith("---"), is_blank_or_comment(below))
        for line, below in pairwise(lines)
        if line.rstrip().endswith(("-}}", "-%}", "-#}"))
    ]
