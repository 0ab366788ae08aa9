"""Read the comments of an entry or a document."""

import re
from bisect import bisect_right
from collections.abc import Sequence
from typing import Literal, NamedTuple

from pkgupdate.document.geometry import Geometry, SpliceError
from pkgupdate.document.nodes import Collection, Mapping, Node
from pkgupdate.document.nodes import Sequence as List
from pkgupdate.util.regex import regex

_BEFORE_COMMENT = frozenset(" \t\r\n,[]{}\"'")
_REST_OF_LINE = regex(r"[ \t]*(?:(,)[ \t]*)?(#[^\r\n]*)?(?=\r?\n)")
_COMMENT_LINES = regex(r"(?:[ \t]*#[^\n]*\n)*+")


type CommentPlace = Literal["head", "line", "foot", "opening", "closing"]
"""As in `Comments`."""


class Comments(NamedTuple):
    """The comments of one entry; each text begins with ``#``, `line` is '' if there is none.

    head: lines above (see `Geometry.head_comment_start`); an empty one stands for blank lines
        between or below them.
    line: beside the value or the ``key:``.
    foot: lines below the value that are indented deeper than the entry.
    opening: after the opening bracket of a flow collection that continues below.
    closing: lines between the last entry of a flow collection and its closing bracket.

    An entry of a flow collection over several lines has them, too: above its line, and after it
    and its comma.
    """

    head: tuple[str, ...] = ()
    line: str = ""
    foot: tuple[str, ...] = ()
    opening: str = ""
    closing: tuple[str, ...] = ()


NO_COMMENTS = Comments()


def entry_comments(geometry: Geometry, collection: Collection, index: int) -> Comments:
    """Return the comments of an entry."""
    value = collection.entries[index].value
    opening = _span_text(geometry, opening_comment_span(geometry, value))
    closing = _span_lines(geometry, closing_comment_span(geometry, value))
    if collection.flow:
        if "#" not in geometry.text[collection.start : collection.end]:
            return NO_COMMENTS
        above, beside = (
            flow_comment_span(geometry, collection, index, p) for p in ("head", "line")
        )
        return Comments(
            _span_lines(geometry, above), _span_text(geometry, beside), (), opening, closing
        )
    try:
        head = [line.strip() for line in block_comment_lines(geometry, collection, index, "head")]
        span = geometry.line_comment(collection, index)
        foot = block_comment_lines(geometry, collection, index, "foot")
    except SpliceError:
        return NO_COMMENTS
    return Comments(
        tuple(line for i, line in enumerate(head) if line or head[i - 1]),
        _span_text(geometry, span),
        tuple(line.strip() for line in foot if line.strip()),
        opening,
        closing,
    )


def line_comment(geometry: Geometry, collection: Collection, index: int) -> str:
    """Return the comment beside an entry, without searching for its other comments."""
    if collection.flow:
        return entry_comments(geometry, collection, index).line
    try:
        return _span_text(geometry, geometry.line_comment(collection, index))
    except SpliceError:
        return ""


def block_comment_lines(
    geometry: Geometry, collection: Collection, index: int, place: CommentPlace
) -> list[str]:
    """Return the `head` or `foot` lines of a block entry as written. Raises SpliceError."""
    if place == "foot":
        start = geometry.entry_content_end(collection, index)
        return geometry.lines(start, geometry.entry_end(collection, index))
    if not geometry.is_on_own_line(collection, index):
        return []
    end = geometry.line_start(geometry.entry_start(collection, index))
    return geometry.lines(geometry.head_comment_start(collection, index), end)


def _span_text(geometry: Geometry, span: tuple[int, int] | None) -> str:
    return geometry.text[slice(*span)].rstrip() if span else ""


def _span_lines(geometry: Geometry, span: tuple[int, int] | None) -> tuple[str, ...]:
    return tuple(line.strip() for line in geometry.lines(*span)) if span else ()


def comment_span(
    geometry: Geometry, collection: Collection, index: int, place: CommentPlace
) -> tuple[int, int] | None:
    """Return where a comment in a flow collection is, or would be; None without room."""
    if place == "opening":
        return opening_comment_span(geometry, collection.entries[index].value)
    if place == "closing":
        return closing_comment_span(geometry, collection.entries[index].value)
    return flow_comment_span(geometry, collection, index, place)


def opening_comment_span(geometry: Geometry, value: Node) -> tuple[int, int] | None:
    """Return where the comment after the opening bracket of a value is, or would be.

    None if there is no room: the value is not a flow collection, or continues after the bracket.
    """
    if not isinstance(value, Mapping | List) or not value.flow:
        return None
    bracket = geometry.offset_after_properties(value)
    while geometry.text[bracket].isspace():
        bracket += 1
    rest = _REST_OF_LINE.match(geometry.text, bracket + 1)
    return _comment_range(rest) if rest and geometry.text[bracket] in "[{" else None


def closing_comment_span(geometry: Geometry, value: Node) -> tuple[int, int] | None:
    """Return where the comment lines above the closing bracket of a value are, or would be.

    None if there is no room: the value is not a flow collection with its bracket on a new line.
    """
    if not isinstance(value, Mapping | List) or not value.flow:
        return None
    if value.entries:
        rest = _REST_OF_LINE.match(
            geometry.text, geometry.flow_entry_end(value, len(value.entries) - 1)
        )
        above = rest.end() if rest else None
    else:
        opening = opening_comment_span(geometry, value)
        above = opening[1] if opening else None
    if above is None:
        return None
    below = _COMMENT_LINES.match(geometry.text, geometry.line_end(above))
    return below.span() if below else None


def flow_comment_span(
    geometry: Geometry, collection: Collection, index: int, place: CommentPlace
) -> tuple[int, int] | None:
    """Return where a comment of an entry of a flow collection is, or would be; None without room.

    For those above, this is a range of whole lines.
    """
    if place == "head":
        if not geometry.is_on_own_line(collection, index):
            return None
        lowest = geometry.flow_entry_end(collection, index - 1) if index else collection.start
        end = start = geometry.line_start(geometry.entry_start(collection, index))
        while (above := geometry.line_start(start - 1)) > lowest and _COMMENT_LINES.fullmatch(
            geometry.text, above, end
        ):
            start = above
        return start, end
    rest = _REST_OF_LINE.match(geometry.text, geometry.flow_entry_end(collection, index))
    return _comment_range(rest) if rest and place == "line" else None


def _comment_range(rest: re.Match[str]) -> tuple[int, int]:
    return rest.span(2) if rest[2] else (rest.end(), rest.end())


def all_comments(text: str, hashes: Sequence[tuple[int, int]]) -> list[tuple[int, str]]:
    """Return the offset and text of every comment in the text, in order. hashes: see `Tree`."""
    starts = [start for start, _ in hashes]
    found: list[tuple[int, str]] = []
    i = text.find("#")
    while i >= 0:
        k = bisect_right(starts, i) - 1
        inside = k >= 0 and i < hashes[k][1]
        if inside and not _is_in_block_header(text, hashes[k][0], i):
            i = text.find("#", hashes[k][1])
        elif i == 0 or text[i - 1] in _BEFORE_COMMENT:
            end = text.find("\n", i)
            end = len(text) if end < 0 else end
            found.append((i, text[i:end].rstrip()))
            i = text.find("#", end)
        else:
            i = text.find("#", i + 1)
    return found


def _is_in_block_header(text: str, start: int, position: int) -> bool:
    """Return whether `position` is in the header of the block scalar at `start`."""
    line = text[start:position]
    return (
        "\n" not in line
        and line.rstrip()[-1:] in tuple("|>+-0123456789")
        and (line.lstrip()[:1] in tuple("|>&!"))
    )
