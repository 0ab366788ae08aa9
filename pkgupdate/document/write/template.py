"""Turn the merged YAML of a template back into a template, or raise UnsafeTemplate.

The nodes before and after the merge are matched. Each hidden line then goes between the same
surviving nodes as before, and each block is kept as narrow as its entries allow.
"""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import filterfalse, takewhile
from typing import Final, NamedTuple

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
from pkgupdate.document.write.template_spans import Span, SpanIndex
from pkgupdate.document.write.template_whitespace import keep_lines_apart, trims_after, trims_before
from pkgupdate.util.lines import detect_newline, indent_width, is_blank_or_comment, lines_of
from pkgupdate.util.regex import regex

_INDENT: Final = regex(r"indent\b\D{1,9}(\d{1,3})")
"""The filters `indent 8`, `nindent 8` and `indent(width=8)`."""
_PLAIN: Final = regex(r"[\w./:@=+-]*")
type ListMatcher = Callable[[list[Value], list[Value]], dict[int, int]]
"""Maps the old positions of a list's items to the new ones."""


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
    old_header, body = split_header(template.yaml.removeprefix(BOM))
    rebuilt = _TemplateRebuilder(template, old_header, header.removeprefix(BOM), match_items)
    parts = Stream(body, first_line=old_header.count("\n"), has_header=False).parts
    starts = [rebuilt.add_document(*pair) for pair in zip(parts, kept, strict=True)]
    positions = rebuilt.hidden_line_positions()
    rows = _interleave_hidden_lines(rebuilt.lines_with_original_tags(), template.hidden, positions)
    ends = [*starts[1:], len(rebuilt.lines)]
    rows = _insert_new_documents(rows, starts[0], ends, added, rebuilt.newline)
    texts = [_with_final_newline(row.text, rebuilt.newline) for row in rows[:-1]]
    texts.append(rows[-1].text)
    texts = keep_lines_apart(template.source.removeprefix(BOM), texts, rebuilt.newline)
    text = "".join(texts)
    if template.source.startswith(BOM):
        text = BOM + text

    enclosed_lines = set(rebuilt.new_lines_inside_blocks(positions))
    uneven_statements = set(rebuilt.unevenly_changed_branches(positions))
    enclosed, uneven = [], []
    number = 1
    for row, row_text in zip(rows, texts, strict=True):
        if row.hidden in uneven_statements:
            uneven.append(number)
        elif not row.hidden and row.line in enclosed_lines:
            enclosed.append(number)
        number += row_text.count("\n")
    return Restored(text, enclosed, uneven)


def _with_final_newline(text: str, newline: str) -> str:
    return text if text.endswith("\n") else text + newline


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
        self._spans = [Span(i, i, j, j) for i, j in align(lines_of(old_header), lines_of(header))]
        self._added: list[tuple[int, Span]] = []
        self._sources: list[tuple[int, int, int, str]] = []
        self.lines: list[str] = lines_of(header)
        self.newline = detect_newline(template.source)

    def add_document(self, part: Part, text: str | None) -> int:
        """Append the new text of a document, and return its first line."""
        old_start, new_start = part.first_line, len(self.lines)
        old_lines = lines_of(part.text)
        has_hidden = self._has_hidden_lines(old_start - 1, old_start + len(old_lines))
        marker = f"---{self.newline}" if has_start_marker(part.text) else ""
        if text is None:  # a condition may rely on the separator
            text = marker if has_hidden else ""
        elif has_start_marker(text) != bool(marker):
            text = marker + strip_start_marker(text)
        new_lines = lines_of(text)
        self.lines += new_lines
        if marker and text:
            old_marker = old_start + _start_marker_index(old_lines)
            new_marker = new_start + _start_marker_index(new_lines)
            self._spans.append(Span(old_marker, old_marker, new_marker, new_marker))
        if has_hidden or TAG.search(part.text):
            self._before, self._after = part.document, Document(text, first_line=new_start)
            old_root, new_root = self._before.root, self._after.root
            if old_root and new_root:
                self._record_entry_position(old_root, new_root, self._line_span(old_root, new_root))
        elif text:  # a document without tags moves as one piece
            old_end, new_end = old_start + len(old_lines) - 1, len(self.lines) - 1
            self._spans.append(Span(old_start, old_end, new_start, new_end, is_leaf=True))
        return new_start

    def _has_hidden_lines(self, after: int, until: int) -> bool:
        return bisect_right(self._hidden_lines, after) < bisect_right(self._hidden_lines, until)

    def _line_span(self, old: Node, new: Node) -> Span:
        before, after = self._before.line_number, self._after.line_number
        return Span(before(old.start), before(old.end), after(new.start), after(new.end))

    def _record_entry_position(self, old: Node, new: Node, span: Span) -> None:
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
            # Statements inside a block scalar can be placed only if its lines are the same.
            self._require_unchanged(span)
            for new_line, old_line in enumerate(range(span.start, span.end + 1), span.new_start):
                self._spans.append(Span(old_line, old_line, new_line, new_line))
        if isinstance(old, Scalar) and isinstance(new, Scalar):
            self._record_unquoted_source(old, new, span)

    def _record_unquoted_source(self, old: Scalar, new: Scalar, span: Span) -> None:
        """Plan to remove the quotes that were added to read an expression as YAML."""
        source = self._template.quoted.get((span.start, self._before.geometry.column(old.start)))
        if not source or not TAG.search(new.text):
            return
        is_plain = old.text in source and _PLAIN.fullmatch(TAG.sub("", new.text))
        needs_no_quotes = is_plain or new.text == old.text
        if span.new_start != span.new_end or not needs_no_quotes:
            raise UnsafeTemplate
        column = self._after.geometry.column(new.start)
        written = source.replace(old.text, new.text)
        self._sources.append((span.new_start, column, column + new.end - new.start, written))

    def _match_entries(self, old: nodes.Collection, new: nodes.Collection, parent: Span) -> None:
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
        lost_ends = [entry.value.end for i, entry in enumerate(old.entries) if i not in pairs]
        last_lost_line = self._before.line_number(max(lost_ends, default=0))
        may_have_lost_conditional = self._has_hidden_lines(parent.start, last_lost_line)
        if added and not isinstance(old, Mapping) and may_have_lost_conditional:
            raise UnsafeTemplate  # the new item may be a conditional one that upstream edited
        for j in added:
            if count_tags(new.entries[j].value.data).keys() & self._tags:
                raise UnsafeTemplate
            self._added.append((_entry_line(self._after, new, j), parent))

    def _require_unchanged(self, span: Span) -> None:
        if self._old[span.start : span.end + 1] != self.lines[span.new_start : span.new_end + 1]:
            raise UnsafeTemplate

    def hidden_line_positions(self) -> list[int]:
        """Return, for each hidden line, the number of merged lines before it."""
        if self._pinned:
            raise UnsafeTemplate  # an entry was deleted, but its alternative was not
        positions = []
        block_starts = [len(self._old)]  # the first item stands for "outside all blocks"
        floor = 0
        spans = SpanIndex(self._spans, len(self.lines))
        # Above `{{- if … -}}`, a new header comment would be joined to the first line of YAML.
        top = [hidden.text for hidden in self._template.hidden if hidden.line == 0]
        stays_at_top = any(map(trims_after, top))
        for hidden in self._template.hidden:
            block_start = block_starts[-max(hidden.closes, 1)]
            low, high = spans.bounds(hidden.line, block_start)
            # A block stays narrow: it opens as late and closes as early as it can. Comments and
            # blank lines that were inside it stay inside.
            if hidden.line == 0 and stays_at_top and self._has_only_trivia(low, high):
                position = low
            elif hidden.opens and not hidden.closes and not hidden.emits:
                old_trivia = _count_trivia(self._old, range(hidden.line, len(self._old)))
                new_trivia = _count_trivia(self.lines, reversed(range(low, high)))
                position = max(high - min(old_trivia, new_trivia), floor)
            else:
                if hidden.emits:
                    low = self._move_below_new_children(hidden, spans, low, high)
                old_trivia = _count_trivia(self._old, reversed(range(hidden.line)))
                new_trivia = _count_trivia(self.lines, range(low, high))
                position = floor = max(low + min(old_trivia, new_trivia), floor)
            if not low <= position <= high:
                raise UnsafeTemplate  # entries moved across the statement
            positions.append(position)
            del block_starts[len(block_starts) - hidden.closes :]
            block_starts += [hidden.line] * hidden.opens
        # Hidden lines keep their order, so an opening that came late yields to the next line.
        for index in reversed(range(len(positions) - 1)):
            positions[index] = min(positions[index], positions[index + 1])
        return positions

    def _has_only_trivia(self, start: int, end: int) -> bool:
        return not _without_trivia(self.lines[start:end])

    def _move_below_new_children(
        self, hidden: Hidden, spans: SpanIndex, low: int, high: int
    ) -> int:
        """Move a line that renders entries below the new children of the entry before it."""
        above = hidden.line - 1 - _count_trivia(self._old, reversed(range(hidden.line)))
        span = spans.innermost_at(above)
        if above >= 0 and (span is None or not (span.is_leaf or span.start == above)):
            raise UnsafeTemplate
        if span and self._old[above].rstrip().endswith(":"):
            self._require_unchanged(Span(above, above, span.new_start, span.new_start))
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
        changed_above: dict[Hidden, bool] = {}
        for opener, closer, lines in self._template_blocks(positions):
            before = _without_trivia(self._old[opener.line : closer.line])
            if not before:
                continue
            is_changed = before != _without_trivia(self.lines[lines])
            changed_above[closer] = is_changed
            # An `else` closes one branch and opens the next.
            if opener in changed_above and changed_above[opener] != is_changed:
                yield opener

    def new_lines_inside_blocks(self, positions: list[int]) -> Iterator[int]:
        """Yield the lines of new entries that lie in a block although their parent does not."""
        added = sorted(self._added)
        added_lines = [line for line, _ in added]
        for _, _, block in self._template_blocks(positions):
            first, last = (
                bisect_left(added_lines, block.start),
                bisect_left(added_lines, block.stop),
            )
            for line, parent in added[first:last]:
                if parent.new_start < block.start or parent.new_end >= block.stop:
                    yield line

    def lines_with_original_tags(self) -> list[str]:
        """Return the merged lines with the expressions as the user wrote them."""
        lines = self.lines.copy()
        for number, start, end, source in sorted(self._sources, reverse=True):
            lines[number] = lines[number][:start] + source + lines[number][end:]
        return [self._template.indented.get(line, line) for line in lines]


def _entry_line(document: Document, collection: nodes.Collection, index: int) -> int:
    return document.line_number(document.geometry.entry_start(collection, index))


def _start_marker_index(lines: Sequence[str]) -> int:
    return [line[:3] for line in lines].index("---")


def _without_trivia(lines: Sequence[str]) -> list[str]:
    return list(filterfalse(is_blank_or_comment, lines))


def _count_trivia(lines: Sequence[str], numbers: Iterable[int]) -> int:
    """Count the blank lines and comments with which a run of line numbers begins."""
    trivia = takewhile(lambda number: is_blank_or_comment(lines[number]), numbers)
    return len(list(trivia))


def _matching_entry_indexes(
    old: nodes.Collection, new: nodes.Collection, match_items: ListMatcher
) -> dict[int, int]:
    """Match the entries of a collection before and after the merge, by index."""
    if isinstance(old, Mapping) and isinstance(new, Mapping):
        pairs = {}
        for old_index, entry in enumerate(old.entries):
            new_index = new.index(key_data(entry))
            if new_index >= 0:
                pairs[old_index] = new_index
        return pairs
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
    rows = []
    for hidden_line, position in zip(hidden, positions, strict=True):
        rows.append(_Row(hidden_line.text, position, hidden_line))
    rows += [_Row(text, number) for number, text in enumerate(lines)]
    # The sort is stable, so a hidden line stays before the merged line with its number.
    return sorted(rows, key=lambda row: row.line)


def _insert_new_documents(
    rows: list[_Row], top: int, ends: list[int], added: Sequence[tuple[int, str]], newline: str
) -> list[_Row]:
    """Insert each new document at the first separator after its predecessor outside all blocks."""
    outside = _rows_outside_blocks(rows)
    outside[ends[-1]] = len(rows)
    first = next((i for i, row in enumerate(rows) if row.hidden or row.line >= top), 0)
    # `{{-` would join a separator above it to the first line of the template.
    starts_with_trim = rows[first].hidden and trims_before(rows[first].text)
    separator = f"---{newline}"
    inserted: dict[int, list[_Row]] = defaultdict(list)
    for predecessor, text in added:
        text = _with_final_newline(text, newline)
        if predecessor < 0 and not starts_with_trim:
            inserted[first].append(_Row(strip_start_marker(text) + separator, -1))
            continue
        if not has_start_marker(text):
            text = separator + text
        index = next(outside[end] for end in ends[max(predecessor, 0) :] if end in outside)
        inserted[index].append(_Row(text, -1))
    result = []
    for index, row in enumerate(rows):
        result += [*inserted[index], row]
    return result + inserted[len(rows)]


def _rows_outside_blocks(rows: list[_Row]) -> dict[int, int]:
    """Map each merged line to the last row at it before which no block is open."""
    outside = {}
    depth = 0
    for index, row in enumerate(rows):
        if not depth:
            outside[row.line] = index
        if row.hidden:
            depth += row.hidden.opens - row.hidden.closes
    return outside
