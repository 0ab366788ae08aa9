"""Read a Go or Jinja template as YAML: hide its statements and quote its expressions.

A quoted expression is a string with the text that the user wrote, so decisions, policies and
reports need no translation. `write/template.py` turns the merged YAML back into a template.
"""

import json
from bisect import bisect_left
from collections.abc import Iterator
from contextlib import suppress
from typing import Final, NamedTuple

from pkgupdate.document.document import BOM, Document
from pkgupdate.document.nodes import Mapping, Node, Scalar, key_data, walk_nodes
from pkgupdate.document.stream import Part, Stream
from pkgupdate.document.template_tags import TAG, count_closed_and_open_blocks, is_statement
from pkgupdate.errors import DocumentError
from pkgupdate.util.lines import indent_width, is_blank_or_comment, lines_of
from pkgupdate.util.regex import regex
from pkgupdate.util.text_cache import once_per_text

_BLANK: Final = "\ue000"
"""Replaces each character of a tag while the parser locates the scalars."""
_TAGS_ONLY: Final = regex(rf"\s*(#\s*)?{_BLANK}[\s{_BLANK}]*")
_LEAD: Final = regex(r" *(?:- +)*")
_NO_VALUE: Final = regex(r"(?:[^#]*?:|[ -]*-)(?: +([|>])[-+0-9]*)?(?: +#.*)?\s*")
"""A line whose value starts on the next line. The group is a block scalar's indicator."""


class UnsafeTemplate(Exception):
    """The statements or expressions of a template cannot be verified to stay in place."""


class Hidden(NamedTuple):
    """Template lines that are left out of the YAML.

    line: the number of YAML lines before them.
    closes, opens: see `count_closed_and_open_blocks`.
    emits: they render text, which belongs to the YAML before them.
    """

    text: str
    line: int
    closes: int = 0
    opens: int = 0
    emits: bool = False


class Template(NamedTuple):
    """A template and its YAML. Lines count from 0.

    quoted: the source of each scalar that was quoted, by its line and column in `yaml`.
    indented: the source of each expression line that was indented below its key.
    pinned: the line and column of each entry that has an alternative in a hidden branch.
    """

    source: str
    yaml: str
    hidden: list[Hidden]
    quoted: dict[tuple[int, int], str]
    indented: dict[str, str]
    pinned: set[tuple[int, int]]


class _Line(NamedTuple):
    """A line, or several that one tag spans. `blanked` is None if the line is hidden."""

    text: str
    blanked: str | None
    source: str = ""
    pinned: int | None = None


@once_per_text
def is_template(text: str) -> bool:
    """Return whether tags make a text invalid YAML, or parse as a map that is used as a key."""
    has_tags = "{{" in text or "{%" in text or "{#" in text
    return has_tags and any(TAG.search(p.text) and not _is_yaml(p) for p in Stream(text).parts)


def read_template(source: str) -> Template | None:
    """Return a template's YAML, or None if the text around its tags is not YAML."""
    if _BLANK in source:
        return None
    with suppress(UnsafeTemplate, DocumentError):
        lines = [*_classify_lines(source.removeprefix(BOM))]
        _hide_else_branch_keys(lines)
        template = _build_template(source, lines)
        if all(map(_is_yaml, Stream(template.yaml).parts)):
            return template
    return None


def _is_yaml(part: Part) -> bool:
    try:
        root = part.document.root
    except DocumentError:
        return False
    if not root or "{{" not in part.text:
        return True
    maps = (node for node in walk_nodes(root) if isinstance(node, Mapping))
    return not any(isinstance(entry.key, Mapping) for node in maps for entry in node.entries)


def _classify_lines(text: str) -> Iterator[_Line]:
    """Decide for each line whether it is YAML. Block scalars keep the tags indented in them."""
    blanked = lines_of(TAG.sub(lambda tag: _BLANK * len(tag[0]), text))
    position, above, block = 0, "", None
    for number, blank in enumerate(blanked):
        line, position = text[position : position + len(blank)], position + len(blank)
        tags, only = TAG.findall(line), _TAGS_ONLY.fullmatch(blank)
        if block is not None and (not line.strip() or indent_width(line) > block):
            above = "" if line.strip() else above
            yield _Line(line, line)
        elif only and (count_closed_and_open_blocks(line) != (0, 0) or not only[1]):
            is_value = not any(map(is_statement, tags)) and _key_has_no_literal_value(
                above, blanked, number
            )
            if is_value:
                pad = " " * (_key_column(above) + 2 - indent_width(line))
                pad, above = pad if len(pad) > 1 else "", ""
                yield _Line(pad + line, pad + blank, line if pad else "")
            else:
                yield _Line(line, None)
        elif is_blank_or_comment(line):
            yield _Line(line, line)
        elif count_closed_and_open_blocks(line) != (0, 0) or (
            blank.lstrip()[0] == _BLANK and is_statement(tags[0])
        ):
            raise UnsafeTemplate
        else:
            above, empty = blank, _NO_VALUE.fullmatch(blank)
            block = _key_column(blank) if empty and empty[1] else None
            yield _Line(line, blank)


def _key_column(line: str) -> int:
    """Return the column of a line's key, or of its last dash if it has no key."""
    lead = _LEAD.match(line)
    column = lead.end() if lead else 0
    has_key = line[column:].strip()[:1] not in ("", "|", ">") or "-" not in line[:column]
    return column if has_key else line.rindex("-", 0, column)


def _key_has_no_literal_value(above: str, blanked: list[str], number: int) -> bool:
    """Return whether the key in the line `above` has no value except for this expression line."""
    if not _NO_VALUE.fullmatch(above):
        return False
    rest = (blanked[i] for i in range(number + 1, len(blanked)))
    below = next(
        (b for b in rest if not is_blank_or_comment(b) and not _TAGS_ONLY.fullmatch(b)), ""
    )
    return indent_width(below) + below.lstrip().startswith("- ") <= _key_column(above)


def _parse_nodes(lines: list[_Line]) -> Iterator[tuple[Document, Node]]:
    """Parse the blanked YAML, and yield its nodes. Lines count from 0."""
    for part in Stream("".join(line.blanked or "" for line in lines), first_line=0).parts:
        if root := part.document.root:
            yield from ((part.document, node) for node in walk_nodes(root))


def _hide_else_branch_keys(lines: list[_Line]) -> None:
    """Hide each entry that repeats a key after a statement, as an `else` branch does."""
    visible = [i for i, line in enumerate(lines) if line.blanked is not None]
    if len(visible) == len(lines):
        return
    for document, node in list(_parse_nodes(lines)):
        if not isinstance(node, Mapping) or not document.tree.repeated:
            continue
        for entry in node.entries:
            first = node.entries[node.index(key_data(entry))]
            if first is entry or not (first.key and entry.key) or _BLANK in str(entry.key.data):
                continue
            ends = first.key.start, entry.key.start, entry.value.end
            twin, start, end = map(document.line_number, ends)
            if visible[start] - visible[twin] > start - twin:
                column = document.geometry.column(first.key.start)
                lines[visible[twin]] = lines[visible[twin]]._replace(pinned=column)
                for i in visible[start : end + 1]:
                    lines[i] = _Line(lines[i].source or lines[i].text, None)


def _build_template(source: str, lines: list[_Line]) -> Template:
    visible = [i for i, line in enumerate(lines) if line.blanked is not None]
    texts, hidden, depth = [lines[i].text for i in visible], [], 0
    if any("\n" in text[:-1] for text in texts):
        raise UnsafeTemplate
    for i, (text, blanked, *_) in enumerate(lines):
        if blanked is None:
            closes, opens = count_closed_and_open_blocks(text)
            output = TAG.sub(lambda tag: "" if is_statement(tag[0]) else tag[0], text)
            hidden.append(
                Hidden(
                    text, bisect_left(visible, i), closes, opens, not is_blank_or_comment(output)
                )
            )
            if closes > depth:
                raise UnsafeTemplate
            depth += opens - closes
    if depth:
        raise UnsafeTemplate
    quoted = _quote_tagged_scalars(texts, lines)
    indented = {line.text: line.source for line in lines if line.source}
    pinned = {(n, at) for n, i in enumerate(visible) if (at := lines[i].pinned) is not None}
    yaml = BOM * source.startswith(BOM) + "".join(texts)
    return Template(source, yaml, hidden, quoted, indented, pinned)


def _quote_tagged_scalars(texts: list[str], lines: list[_Line]) -> dict[tuple[int, int], str]:
    """Quote, in `texts`, the one-line scalars in which YAML could misread a tag."""
    quoted, growth = {}, [0] * len(texts)
    for document, node in _parse_nodes(lines):
        if not isinstance(node, Scalar) or _BLANK not in node.text or node.style in ("|", ">"):
            continue
        number = document.line_number(node.start)
        start = document.geometry.column(node.start) + growth[number]
        line, end = texts[number], start + node.end - node.start
        tags = "".join(TAG.findall(line[start:end]))
        is_safe = node.style and node.style not in tags and "\\" not in tags
        if is_safe or document.line_number(node.end) > number:
            continue
        if node.anchor or node.tag or len(tags) != node.text.count(_BLANK):
            raise UnsafeTemplate
        characters = iter(tags)
        value = "".join(next(characters) if c == _BLANK else c for c in node.text)
        written = json.dumps(value, ensure_ascii=False)
        texts[number] = line[:start] + written + line[end:]
        quoted[number, start] = line[start:end]
        growth[number] += len(written) - (end - start)
    return quoted
