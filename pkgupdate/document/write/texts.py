"""Write multi-line strings, preserving their formatting.

A changed string keeps its scalar style, and unchanged lines keep their whitespace, folds and
escapes. New lines follow the style of their neighbours.
"""

import json
import re
from collections import defaultdict
from collections.abc import Mapping
from itertools import chain
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.document.alignment import align
from pkgupdate.document.nodes import Collection, Scalar
from pkgupdate.document.parse import parse_tree
from pkgupdate.errors import DocumentError
from pkgupdate.util.lines import indent_width, lines_of
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

_MUST_BE_ESCAPED = regex("[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028\u2029\ud800-\udfff\ufeff\ufffe\uffff]")
"""All but YAML's printable characters; U+2028 and U+2029 are line breaks to some readers.

A byte order mark is printable, but must be escaped in a scalar (YAML 1.2.2, rule `nb-char`).
"""
_BREAKS = regex("\n+")
_HEADER = regex(r"[|>](?:([1-9])[-+]?|[-+]?([1-9])?)(?=\s|\Z)")
_HEADER_INDENT = regex(r"^([|>][-+]?)[1-9]")
_END_IN_QUOTES = regex(r"(\\(?:n|x0[aA]|u000[aA]|U0000000[aA])|(?<=\n)[ \t]*\n)|\\[\s\S]")
_ESCAPED_BREAK = regex(r"\\\n[ \t]*")


class Written(NamedTuple):
    """A scalar as written in its source.

    text: its value.
    lines: its source without anchor or tag, starting at the quote or block header.
    column: the column of its entry.
    is_parted: whether a blank line follows it.
    """

    style: str
    text: str
    lines: list[str]
    column: int
    is_parted: bool = True

    @classmethod
    def from_entry(cls, document: Document, collection: Collection, index: int) -> Written:
        """Return the scalar that is the value of an entry."""
        geometry, node = document.geometry, collection.entries[index].value
        assert isinstance(node, Scalar)
        source = geometry.text[geometry.offset_after_properties(node) : node.end].lstrip()
        lines = source.replace("\r\n", "\n").split("\n")
        column = geometry.column(geometry.entry_start(collection, index))
        below = geometry.line_end(node.end)
        is_parted = geometry.blank_lines_end(below) > below
        return cls(node.style, node.text, lines, column, is_parted)

    def text_with_source_breaks(self) -> str:
        """Return the content with the source's line breaks, or '' if no line is folded."""
        layout = _ScalarLayout.from_scalar(self) if self.style not in ("|", '"') else None
        if layout is None or all(len(lines) == 1 for lines in layout.lines):
            return ""
        pairs = zip(layout.gaps, [*layout.lines, []], strict=True)
        return "\n".join(line for gap, lines in pairs for line in [*map(str.strip, gap), *lines])

    def value_from_folded_text(self, content: str) -> str | None:
        """Reverse `text_with_source_breaks`; None if the content is invalid."""
        indent = " " * (self.column + 2)
        lines = [indent + line if line else "" for line in content.split("\n")]
        if self.style == ">":
            lines = [_HEADER_INDENT.sub(r"\g<1>2", self.lines[0]), *lines]
        else:
            lines = [self.style + lines[0].lstrip(), *lines[1:]]
            lines[-1] += self.style
        try:
            (root,) = parse_tree(" " * self.column + "- " + "\n".join(lines) + "\n").roots
        except DocumentError:
            return None
        (text,) = root.data if isinstance(root.data, list) and len(root.data) == 1 else (None,)
        if not isinstance(text, str):
            return None
        return text.removesuffix("\n") if _lacks_final_newline(self) else text

    def has_same_source_text(self, other: Written) -> bool:
        """Return whether both have the same source text, ignoring their entries' indents."""
        (first, *rest), (other_first, *other_rest) = self.lines, other.lines
        return first == other_first and [line[self.column :] for line in rest] == [
            line[other.column :] for line in other_rest
        ]


def is_printable(text: str) -> bool:
    """Return whether the text can be written in YAML without escapes."""
    return _MUST_BE_ESCAPED.search(text) is None


def _needs_no_new_escapes(text: str, old: str) -> bool:
    """Return whether `text` adds no characters to `old` that need escaping."""
    return set(_MUST_BE_ESCAPED.findall(text)) <= set(_MUST_BE_ESCAPED.findall(old))


def double_quoted(text: str) -> str:
    """Return the text in double quotes, on one line; also valid JSON."""
    quoted = json.dumps(text, ensure_ascii=False)
    return _MUST_BE_ESCAPED.sub(lambda match: f"\\u{ord(match[0]):04x}", quoted)


def literal_block_lines(text: str) -> list[str] | None:
    """Format a string as a literal block scalar at column 0; None if quotes are better."""
    if re.search(r"[ \t]$", text, re.MULTILINE):
        return None  # blanks at the end of a line are seen in quotes only, and easily lost
    return format_in_old_style(text, Written("|", "", ["|"], 0))


def format_in_old_style(text: str, old: Written, other: Written | None = None) -> list[str] | None:
    """Format a string in the style of `old`; return None if that is impossible.

    other: a second scalar whose formatting is reused for the lines that it shares.
    """
    lines: list[str] | None = None  # a value that was on one line becomes a block scalar
    if old.style == '"':
        lines = _double_quoted_lines(text, old, other)
    elif _needs_no_new_escapes(text, old.text) and (old.style in ("|", ">") or len(old.lines) > 1):
        lines = _format_scalar_lines(text, old, other)
    return lines if lines and _parses_to_same_text(text, lines, old) else None


def _parses_to_same_text(text: str, lines: list[str], old: Written) -> bool:
    end = "" if _lacks_final_newline(old) and not text.endswith("\n") else "\n"
    try:
        roots = parse_tree(" " * old.column + "- " + "\n".join(lines) + end).roots
    except DocumentError:
        return False
    return len(roots) == 1 and roots[0].data == [text]


class _TextParts(NamedTuple):
    """The lines of a text that are not empty, and the number of line breaks around them.

    breaks: before each part, and after the last. In quotes and in plain style, where a text cannot
    begin or end with a break, an empty part stands there instead.
    """

    texts: list[str]
    breaks: list[int]

    @classmethod
    def from_text(cls, text: str, is_block: bool) -> _TextParts:
        """Split a string into its lines or paragraphs."""
        before = after = 0
        if is_block:
            body = text.lstrip("\n")
            before, text = len(text) - len(body), body.rstrip("\n")
            after = len(body) - len(text)
        breaks = [len(run) for run in _BREAKS.findall(text)]
        return cls(_BREAKS.split(text), [before, *breaks, after])

    def empty_lines(self, index: int, style: str) -> int:
        """Return how many empty lines the source has before a part, or after the last."""
        breaks = self.breaks[index]
        if index == 0:
            return breaks
        if index == len(self.texts):
            return max(0, breaks - 1)
        keeps_break = style == "|" or _keeps_line_break(style, *self.texts[index - 1 : index + 1])
        return breaks - 1 if keeps_break else breaks


def _keeps_line_break(style: str, above: str, below: str) -> bool:
    """Return whether a folded scalar keeps this line break because of extra indentation."""
    return style == ">" and (above[:1] in (" ", "\t") or below[:1] in (" ", "\t"))


class _ScalarLayout(NamedTuple):
    """How the parts of a text are written.

    lines: of each part, without the indent; a part may be folded. gaps: the empty lines before each
    part, and after the last.
    """

    texts: list[str]
    lines: list[list[str]]
    gaps: list[list[str]]
    indent: int

    @classmethod
    def from_scalar(cls, written: Written) -> _ScalarLayout:
        """Read the layout of a scalar that is not in double quotes."""
        style, (first, *rest) = written.style, written.lines
        is_block = style in ("|", ">")
        texts = _TextParts.from_text(written.text, is_block).texts
        indent = _content_indent(written, texts)
        if not is_block:
            rest = [" " * indent + first[len(style) :], *rest]
            rest[-1] = rest[-1][: len(rest[-1]) - len(style)]
        lines: list[list[str]] = []
        gaps: list[list[str]] = [[]]
        for number, line in enumerate(rest):
            content = line[indent:]
            is_edge = not is_block and number in (0, len(rest) - 1)
            if not is_edge and not (content if is_block else content.strip()):
                gaps[-1].append(line)
            elif (
                lines
                and style != "|"
                and not gaps[-1]
                and not _keeps_line_break(style, lines[-1][-1], content)
            ):
                lines[-1].append(content)
            else:
                lines.append([content])
                gaps.append([])
        if len(lines) != len(texts):
            return cls([], [], [[]], indent)
        return cls(texts, lines, gaps, indent)


def _content_indent(written: Written, texts: list[str]) -> int:
    """Return the column of the content."""
    header = _HEADER.match(written.lines[0])
    if header and (header[1] or header[2]):
        return written.column + int(header[1] or header[2])
    widths = [indent_width(line) for line in written.lines[1:] if line.strip(" ")]
    if not widths:
        return written.column + 2
    return widths[0] if header else min(widths)


def _format_scalar_lines(text: str, old: Written, other: Written | None) -> list[str] | None:
    """Return the lines of a text in any style but double quotes."""
    style, is_block = old.style, old.style in ("|", ">")
    parts, layout = _TextParts.from_text(text, is_block), _ScalarLayout.from_scalar(old)
    formatted: dict[str, list[str]] = {}
    gaps: dict[str, list[str]] = {}
    if other and other.style == style:
        theirs = _ScalarLayout.from_scalar(other)
        formatted = dict(zip(theirs.texts, theirs.lines, strict=True))
        shift = layout.indent - theirs.indent
        gaps = {
            text: [" " * (len(line) + shift) if line else "" for line in gap]
            for text, gap in zip(theirs.texts, theirs.gaps, strict=False)
        }
    known = defaultdict(set)
    folds = (*layout.lines, *formatted.values()) if style != "|" else ()
    for line in chain.from_iterable(folds):
        known[line.partition(" ")[0]].add(line)
    matches = {new: old for old, new in align(layout.texts, parts.texts)}
    empty = _blank_lines_between_parts(parts, style, layout, matches)
    lines: list[str] = []
    for index, part in enumerate(parts.texts):
        if index in matches:
            own = layout.lines[matches[index]]
        else:
            written = part.replace("'", "''") if style == "'" else part
            own = formatted.get(part) or _fold_paragraph(written, known)
            if part in gaps and len(gaps[part]) == len(empty[index]):
                empty[index] = gaps[part]
        lines += empty[index]
        lines += [" " * layout.indent + line for line in own]
    if is_block:
        header = _block_scalar_header(old, parts, layout.indent - old.column)
        return [header, *lines, *empty[-1]] if header else None
    lines[0] = style + lines[0][layout.indent :]
    lines[-1] += style
    return lines


def _fold_paragraph(text: str, known: Mapping[str, set[str]]) -> list[str]:
    """Fold a paragraph, reusing known source lines where they occur.

    known: these lines by their first word.
    """
    lines: list[str] = []
    start = at = 0
    words = f"{text} "
    while known and at < len(text):
        end = words.index(" ", at)
        here = (x for x in known.get(text[at:end], ()) if words.startswith(f"{x} ", at))
        if line := max(here, key=len, default=""):
            lines += [text[start : at - 1], line] if start < at else [line]
            start = at = at + len(line) + 1
        else:
            at = end + 1
    return [*lines, text[start:]] if start < len(text) else lines


def _blank_lines_between_parts(
    parts: _TextParts, style: str, layout: _ScalarLayout, matches: dict[int, int]
) -> list[list[str]]:
    """Return the empty lines before each part and after the last, as the old text has them."""
    ends = len(parts.texts), len(layout.texts)
    found: list[list[str]] = []
    above = -1
    for below, old in [*sorted(matches.items()), ends]:
        left = [line for gap in layout.gaps[above + 1 : old + 1] for line in gap]
        for index in range(len(found), below + 1):
            count = parts.empty_lines(index, style)
            taken = left[max(0, len(left) - count) :] if index == below else left[:count]
            left = left[count:]
            found.append(taken + [""] * (count - len(taken)))
        above = old
    return found


def _block_scalar_header(old: Written, parts: _TextParts, width: int) -> str:
    """Return a block scalar's header, preferably the old one; empty if none is valid."""
    match = _HEADER.match(old.lines[0])
    assert match
    before, breaks = match[0], parts.breaks[-1]
    indicator = match[1] or match[2] or (str(width) if parts.texts[0][:1] in (" ", "\t") else "")
    keeps = "+" in before or (breaks > 1 and not old.is_parted)
    if not parts.texts[0] or (breaks > 1 and not keeps) or len(indicator) > 1:
        return ""  # blank lines that follow in the document would become content
    if breaks or _lacks_final_newline(old):
        chomping = "+" if keeps else ""
    else:
        chomping = "-"
    header = old.style + indicator + chomping
    return before if sorted(before) == sorted(header) else header


def _lacks_final_newline(written: Written) -> bool:
    """Return whether this is a block scalar that ends its file without a newline."""
    header = _HEADER.match(written.lines[0])
    return bool(header and "-" not in header[0] and written.text[-1:] not in ("", "\n"))


def _double_quoted_lines(text: str, old: Written, other: Written | None) -> list[str]:
    """Format a double-quoted string, in which a source line may break anywhere."""
    before, after = lines_of(old.text), lines_of(text)
    chunks = _split_quoted_source(old)
    formatted = (
        dict(zip(lines_of(other.text), _split_quoted_source(other), strict=False)) if other else {}
    )
    matches = {new: old for old, new in align(before, after)} if len(chunks) == len(before) else {}
    breaks = [match[0] for _, chunk in chunks[1:] if (match := _ESCAPED_BREAK.match(chunk))]
    indent = next((indent for indent, _ in chunks if indent), " " * (old.column + 2))
    out = ""
    for index, line in enumerate(after):
        if index in matches:
            own, chunk = chunks[matches[index]]
        else:
            own, chunk = formatted.get(line, ("", ""))
            if not chunk or ("\n" in chunk and len(old.lines) == 1):
                own, chunk = "", double_quoted(line)[1:-1]
                if index and len(old.lines) > 1:
                    line_break = breaks[0] if breaks else ""
                    escape = "\\" if chunk[0] == " " else ""  # or it would count as indentation
                    chunk = line_break + escape + chunk
        if not out:
            chunk = _ESCAPED_BREAK.sub("", chunk, count=1) if chunk[:2] == "\\\n" else chunk
        if out.endswith("\n"):
            out += own or ("" if chunk[:1] == "\n" else indent)
        out += chunk
    return f'"{out}"'.split("\n")


def _split_quoted_source(written: Written) -> list[tuple[str, str]]:
    """Split double-quoted source at the value's newlines into (indent, text) pairs."""
    if written.style != '"':
        return []
    source = "\n".join(written.lines)[1:-1]
    ends = [match.end() for match in _END_IN_QUOTES.finditer(source) if match[1]]
    parts = [source[i:j] for i, j in zip([0, *ends], [*ends, len(source)], strict=True) if i < j]
    chunks = []
    for above, part in zip(["", *parts], parts, strict=False):
        body = part.lstrip(" \t") if above.endswith("\n") else part
        chunks.append((part[: len(part) - len(body)], body))
    return chunks
