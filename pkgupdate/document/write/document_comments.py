"""Comments that belong to a document rather than to one of its entries.

The *header* is everything above the first entry, such as a licence; if a ``---`` line divides it,
only the part above that line. The *end* comment follows the last entry. A document that is a single
flow collection also has comments at its brackets.
"""

import re
from collections.abc import Iterable

from pkgupdate.document.document import Document
from pkgupdate.document.entry_comments import closing_comment_span, opening_comment_span
from pkgupdate.document.geometry import Geometry, SpliceError
from pkgupdate.document.nodes import Mapping, Node, Sequence, is_block
from pkgupdate.document.stream import has_directives
from pkgupdate.document.write.comment_edits import CommentEditor
from pkgupdate.document.write.edits import DocumentCommentPlace, SetDocumentComment
from pkgupdate.document.write.splices import Splices, edit_failed_error
from pkgupdate.document.write.verify import same_value
from pkgupdate.util.regex import regex

_START_LINE = regex(r"^---(?=[ \t\r\n]|\Z)", re.MULTILINE)
_COMMENT_LINES = regex(r"^[ \t]*#.*(?:\n(?:[ \t]*\r?\n)*+[ \t]*#.*)*+\n?", re.M)


def document_comment(document: Document, place: DocumentCommentPlace) -> tuple[str, ...]:
    """Return a document comment's lines, including any blank lines between them."""
    if place in ("opening", "closing"):
        span = _bracket_comment_span(document, place)
        return tuple(line.strip() for line in document.geometry.lines(*span)) if span else ()
    return tuple(line.strip() for line in outer_comment_lines(document, place))


def outer_comment_lines(document: Document, place: DocumentCommentPlace) -> list[str]:
    """Return the lines of the `header` or `end` comment as written."""
    first, last = _comment_lines_range(document.geometry, *_comment_area(document, place))
    return document.geometry.lines(first, last)


def can_hold_comment(document: Document, place: DocumentCommentPlace) -> bool:
    """Return whether the document has a line for this comment."""
    return place in ("header", "end") or _bracket_comment_span(document, place) is not None


def _bracket_comment_span(
    document: Document, place: DocumentCommentPlace
) -> tuple[int, int] | None:
    if document.root is None or document.has_unusual_line_breaks:
        return None
    return (opening_comment_span if place == "opening" else closing_comment_span)(
        document.geometry, document.root
    )


def is_separated_by_blank_line(document: Document, place: DocumentCommentPlace) -> bool:
    """Return whether a blank line separates the comment from the entries."""
    start, end = _comment_area(document, place)
    first, last = _comment_lines_range(document.geometry, start, end)
    between = slice(start, first) if place == "end" else slice(last, end)
    return "\n" in document.geometry.text[between]


def owns_first_comment(document: Document) -> bool:
    """Return whether the comment directly above the first entry is part of the header."""
    start, end = header_range(document)
    return 0 not in document.geometry.heads and (
        end == start or _START_LINE.match(document.text, end) is None
    )


def header_range(document: Document) -> tuple[int, int]:
    """Return the range of comment and blank lines that may hold the header."""
    return _comment_area(document, "header")


def set_document_comments(
    text: str, edits: Iterable[SetDocumentComment], header_end: int | None = None
) -> str:
    """Return the text (without BOM) with these comments.

    header_end: where the comments begin that belong to the first entry, if some do.
    Raises DocumentError `edit-failed`.
    """
    for edit in edits:
        document = Document(text)
        if edit.place == "header" and header_end is not None:
            document = document.with_head_offsets({0: header_end})
        new = _set_comment(document, edit)
        if not text.endswith("\n"):
            new = new.removesuffix(document.newline)
        if not same_value(Document(new).data, document.data):
            raise edit_failed_error(document, 0)
        text = new
    return text


def _set_comment(document: Document, edit: SetDocumentComment) -> str:
    geometry = document.geometry
    if edit.place in ("opening", "closing"):
        assert isinstance(document.root, Mapping | Sequence)
        splices = Splices(geometry.text)
        CommentEditor(geometry, splices, document.root, 0).set_bracket_comment(
            edit.place, edit.lines
        )
        return splices.apply()
    text, newline = geometry.text, geometry.newline
    start, end = _comment_area(document, edit.place)
    first, last = _comment_lines_range(geometry, start, end)
    lines = "".join(line + newline for line in edit.lines)
    is_new = first == last
    if edit.place == "end":
        if is_new and edit.is_parted:
            lines = newline + lines
        if not edit.lines:
            first = geometry.blank_lines_start(first, start)
    else:
        below = min(geometry.blank_lines_end(last), end)
        is_parted = edit.is_parted and not _START_LINE.match(text, end)
        if not edit.lines or (below > last) != is_parted:
            last = below
            if is_parted:
                lines += newline
    return text[:first] + (lines if edit.lines else "") + text[last:]


def _comment_area(document: Document, place: DocumentCommentPlace) -> tuple[int, int]:
    """Return the range of comment and blank lines that may hold the comment."""
    if document.root is None or document.has_unusual_line_breaks:
        return 0, 0
    try:
        return (_footer_range if place == "end" else _header_area)(document.geometry, document.root)
    except SpliceError:
        return 0, 0


def _footer_range(geometry: Geometry, root: Node) -> tuple[int, int]:
    if is_block(root):
        start = geometry.entry_end(root, len(root.entries) - 1)
    else:
        start = geometry.line_end(root.end)
    return start, max(start, geometry.content_end_offset())


def _header_area(geometry: Geometry, root: Node) -> tuple[int, int]:
    """Return the range above ``---`` if it has a comment, otherwise the range below."""
    body = geometry.heads.get(0, geometry.line_start(root.start))
    marker = _START_LINE.search(geometry.text, 0, root.start)
    if marker is None:
        return 0, body
    above = geometry.text[: marker.start()]
    if "#" in above and not has_directives(above):
        return 0, marker.start()
    start = geometry.line_end(marker.start())
    return start, max(start, body)


def _comment_lines_range(geometry: Geometry, start: int, end: int) -> tuple[int, int]:
    """Return the range from the first to the last comment line; empty if there is none."""
    match = _COMMENT_LINES.search(geometry.text, start, end)
    if match:
        return match.span()
    return start, start
