"""A whole YAML file: split into documents by text alone, parsed only where needed, joined again.

No scalar can contain a line that begins with ``---`` or ``...`` at column 0, so cutting there
needs no parser.
"""

import re
from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from itertools import accumulate, pairwise
from typing import Final

from pkgupdate.document.document import BOM, Document, close_block_scalar, last_block_scalar
from pkgupdate.document.parse import MAX_DEPTH, parse_tree
from pkgupdate.errors import DocumentError
from pkgupdate.util.limits import LIMITS
from pkgupdate.util.regex import regex
from pkgupdate.util.text_cache import TextCache, once_per_text

# A pattern is found several times faster by a first character than by `^`, in large texts.
_MARKER = regex(r"\n(---|\.\.\.)(?=[ \t\r\n]|\Z)")
_NO_CONTENT = regex(r"(?:[ \t]*(?:#[^\n]*)?\r?(?:\n|\Z))*+\Z")
_PRELUDE = regex(r"(?:[ \t]*(?:[#%][^\n]*)?\r?\n)*+")
_START = regex(rf"(?P<before>{_PRELUDE.pattern})---(?:(?P<nothing>[ \t]*\r?(?:\n|\Z))|(?=[ \t\r]))")
_MARKER_LINE = regex(r"---[ \t]*\r?\n")
_ENDS = regex(r"(?:---|\.\.\.)(?=[ \t\r\n]|\Z)")
_END_ONLY = regex(r"\.\.\.[ \t]*(?:#[^\n]*)?\r?\n")
_NOTHING = regex(r"[ \t]*(?:#[^\n]*)?\r?\n")
_DIRECTIVES = regex(r"(?:[ \t]*(?:#[^\n]*)?\r?\n)*+%")
_ALIAS = regex(r"\*(?<=[\s,:\[{]\*)[\w-]")
_ANCHOR = regex(r"&(?<=[\s,:\[{]&)[\w-]")
_INDENT = regex(r"\n *")
_STRIDE = 8
_PAIRS = (b"[]", b"{}")
_NOT_BRACKETS = bytes(range(256)).translate(None, b"".join(_PAIRS))
_NO_CONTENT_TO_END = regex(
    r"(?:[ \t]*(?:#[^\n]*)?\r?(?:\n|\Z))*+(?:\Z|^\.\.\.(?:[ \t][^\n]*)?\r?(?:\n|\Z))", re.MULTILINE
)


def has_start_marker(text: str) -> bool:
    """Return whether the text (without BOM) begins with a ``---`` line.

    Comments, directives and blank lines may come before it.
    """
    return _START.match(text) is not None


def has_directives(text: str) -> bool:
    """Return whether the text (without BOM) begins with directives such as ``%YAML 1.2``."""
    return _DIRECTIVES.match(text) is not None


def strip_start_marker(text: str) -> str:
    """Return the text (without BOM) without the ``---`` line that it begins with.

    The line stays where it holds more than the marker, or ends directives.
    """
    marker = _START.match(text)
    if marker is None or marker["nothing"] is None or has_directives(text):
        return text
    return marker["before"] + text[marker.end() :]


def split_header(text: str) -> tuple[str, str]:
    """Return a file's header and the rest of its text.

    The header is the byte order mark, a ``---`` line that comes first, and all comments above the
    first line of the first document: they belong to the file. Directives, and comments without a
    document below, are not a header.
    """
    bom = BOM if text.startswith(BOM) else ""
    marker = _MARKER_LINE.match(text, len(bom))
    end = _leading_comments_end(text, marker.end() if marker else len(bom))
    if end == len(text) or _DIRECTIVES.match(text, len(bom)) or (marker and _ENDS.match(text, end)):
        end = len(bom)
    return text[:end], text[end:]


def prepend_header(header: str, text: str) -> str:
    """Prepend a file header (see `split_header`) without duplicating the ``---`` line.

    text: without a byte order mark.
    """
    bom = BOM if header.startswith(BOM) else ""
    if has_start_marker(header[len(bom) :]) and has_start_marker(text):
        header = bom + strip_start_marker(header[len(bom) :])
    return header + text


class Part:
    """One document of a stream; `text` includes its ``---`` line and a byte order mark."""

    def __init__(self, text: str, name: str, first_line: int) -> None:
        self.text = text
        self.name = name
        self.first_line = first_line
        self.was_parsed = False

    @cached_property
    def document(self) -> Document:
        """The parsed document. Raises DocumentError with file and line."""
        self.was_parsed = True
        return Document(self.text, name=self.name, first_line=self.first_line)

    def forget_document(self) -> None:
        """Free the memory of the parsed document; asking for it parses again."""
        vars(self).pop("document", None)

    @cached_property
    def is_empty(self) -> bool:
        """Whether the part has only comments, directives and blank lines."""
        text = self.text.removeprefix(BOM)
        position = _leading_comments_end(text)
        if text.startswith("---", position):
            position += 3
        return _NO_CONTENT_TO_END.match(text, position) is not None


class Stream:
    """A file as a list of documents; joining the unchanged `parts` gives the same text.

    has_header: the text begins with the file's header, if there is one (see `split_header`).
    """

    def __init__(
        self, text: str, *, name: str = "", first_line: int = 1, has_header: bool = True
    ) -> None:
        self.text = text
        self.name = name
        self.has_header = has_header
        self.newline = "\r\n" if "\r\n" in text[: text.find("\n") + 1] else "\n"
        self.parts = [Part(piece, name, first_line + above) for piece, above in _documents(text)]

    def check_limits(self) -> Stream:
        """Check the size limits and return self. Call this before copying unparsed documents.

        Raises DocumentError `too-large` if a document is over a limit.
        """
        if not _may_be_too_large(self.text):
            return self
        for part in self.parts:
            try:
                parse_tree(part.text.removeprefix(BOM))
            except DocumentError as error:
                if error.code == "too-large":
                    _ = part.document  # raises the same, with file and line
        return self

    def render(
        self,
        replacements: Mapping[int, str | None],
        additions: Iterable[tuple[int, str]] = (),
        order: Sequence[int] | None = None,
    ) -> str:
        """Return the file's text after these changes, leaving all other bytes unchanged.

        replacements: part index to its new text, None to delete the part with its separator. A new
            text gets (or loses) the byte order mark and ``---`` line that the old one has (not).
        additions: (index, text of a document): inserted after that part, -1 for the very start;
            several at one place keep their order. A ``---`` line is added where one is needed.
        order: the surviving parts in their new order.
        """
        texts: list[str | None] = [part.text for part in self.parts]
        for i, new in replacements.items():
            texts[i] = None if new is None else self._copy_document_prefix(i, new)
        added = [
            (after, self._with_start_marker(self._with_file_line_endings(text)))
            for after, text in additions
        ]
        everything = list(range(len(texts)))
        sequence = [i for i in (everything if order is None else order) if texts[i] is not None]
        if not added and sequence == everything:
            for i in replacements:  # after a ``...`` line, the next document may have no marker
                before, after = texts[i], texts[i + 1] if i + 1 < len(texts) else None
                if (
                    before
                    and after
                    and _has_end_marker(self.parts[i].text) > _has_end_marker(before)
                ):
                    texts[i + 1] = _with_separator(after, self.newline)
            return "".join(text for text in texts if text is not None)
        header, texts[0] = self._split_file_header(texts[0])
        pieces: list[str] = []
        following = self._additions_by_predecessor(added, sequence)
        for i, position in enumerate([-1, *sequence]):
            text = texts[position] if i else None
            if text is not None and (text.strip() or not added):
                pieces.append(text if position or not pieces else self._with_start_marker(text))
            pieces += following[position]
        return self._join_documents(header, pieces) if pieces else ""

    def _copy_document_prefix(self, index: int, new: str) -> str:
        """Give a document's new text the byte order mark and ``---`` line of the old one."""
        old = self.parts[index].text
        text = new.removeprefix(BOM)
        if has_start_marker(old.removeprefix(BOM)):
            text = self._with_start_marker(text)
        elif not index:
            text = strip_start_marker(text)
        if index + 1 < len(self.parts):
            text = _with_final_newline(text, text, self.newline)
        return (BOM if old.startswith(BOM) else "") + text

    @staticmethod
    def _additions_by_predecessor(
        added: list[tuple[int, str]], surviving: list[int]
    ) -> Mapping[int, list[str]]:
        """Return the added documents by the surviving part that they follow, -1: none."""
        parts = sorted(surviving)
        following = defaultdict(list)
        for after, text in added:
            place = bisect_right(parts, after)
            following[parts[place - 1] if place else -1].append(text)
        return following

    def _split_file_header(self, text: str | None) -> tuple[str, str | None]:
        """Split off the top comments, which belong to the file rather than its first document.

        `text` is the new text of the first part, None if that is deleted.
        """
        if not self.has_header:
            return "", text
        header, body = split_header(self.parts[0].text if text is None else text)
        if self.text.startswith(BOM) and not header.startswith(BOM):
            header = BOM + header
        return header, None if text is None else body

    def _join_documents(self, header: str, pieces: list[str]) -> str:
        """Concatenate documents, separated by ``---`` or ``...`` lines."""
        marked = has_start_marker(self.text.removeprefix(BOM))
        last = pieces[0]
        if not marked or has_start_marker(header.removeprefix(BOM)):
            last = strip_start_marker(last)
        else:
            last = self._with_start_marker(last)
        out = prepend_header(header, last)
        for piece in pieces[1:]:
            out = _with_final_newline(out, last, self.newline)
            if not _has_end_marker(out):
                out += "..." + self.newline if has_directives(piece) else ""
                piece = self._with_start_marker(piece)
            out += piece
            last = piece
        if self.text.endswith("\n") or not self.text.strip():
            return _with_final_newline(out, last, self.newline)
        open_end = out.removesuffix("\n").removesuffix("\r")
        return out if open_end.endswith("\n") or _ends_in_block_scalar(last) else open_end

    def _with_start_marker(self, text: str) -> str:
        """Return a document with a ``---`` line."""
        return text if has_start_marker(text) else "---" + self.newline + text

    def _with_file_line_endings(self, text: str) -> str:
        lines = text.removeprefix(BOM).replace("\r\n", "\n")
        return lines if self.newline == "\n" else lines.replace("\n", self.newline)


def _may_be_too_large(text: str) -> bool:
    """Check cheaply whether a document could exceed a limit.

    Depth is the sum of indentation and bracket nesting, so one of them must reach half the limit.
    """
    half = MAX_DEPTH // 2
    if len(text) > min(LIMITS.max_yaml_size, 2 * LIMITS.max_values):
        return True
    if _has_indentation_levels(text, half) or "- " * (half // 2) in text:
        return True
    if "&" in text and "*" in text and _ALIAS.search(text) and _ANCHOR.search(text):
        return True
    brackets = text.encode(errors="replace").translate(None, _NOT_BRACKETS)
    return len(brackets) >= half and sum(_bracket_depth(brackets, pair) for pair in _PAIRS) >= half


def _with_separator(document: str, newline: str) -> str:
    """Prepend the marker that a document needs after one without an end marker."""
    if has_directives(document):
        return f"...{newline}{document}"
    if has_start_marker(document):
        return document
    return f"---{newline}{document}"


def _has_indentation_levels(text: str, count: int) -> bool:
    """Return whether entries may begin in at least `count` different columns."""
    may_be_indented = " " * (count // _STRIDE) in text[::_STRIDE]  # ten times faster to search
    if not may_be_indented or " " * count not in text:
        return False
    return "- - " in text or len({*_INDENT.findall(text)}) >= count


def _bracket_depth(brackets: bytes, pair: bytes) -> int:
    """Return the maximum bracket depth, counting brackets in strings and comments too."""
    others = b"".join(_PAIRS).replace(pair, b"")
    steps = brackets.translate(bytes.maketrans(pair, b"\x01\xff"), others)  # signed: 1 and -1
    return max(accumulate(memoryview(steps).cast("b"), initial=0))


def _leading_comments_end(text: str, start: int = 0) -> int:
    """Return the end of the comments, directives and blank lines that begin at `start`."""
    match = _PRELUDE.match(text, start)
    return match.end() if match else start


def _with_final_newline(text: str, last_part: str, newline: str) -> str:
    """Append a newline to `text`, which ends with `last_part`, without changing any value."""
    if not text or text.endswith("\n") or text == BOM:
        return text
    if _ends_in_block_scalar(last_part):
        closed = close_block_scalar(Document(last_part))
        return text.removesuffix(last_part) + closed + newline
    return text + newline


def _has_end_marker(text: str) -> bool:
    """Return whether the text ends with ``...``, ignoring comments and blank lines."""
    end = len(text)
    while end:
        start = text.rfind("\n", 0, end - 1) + 1
        if not _NOTHING.fullmatch(text, start, end):
            return _END_ONLY.fullmatch(text, start, end) is not None
        end = start
    return False


def _ends_in_block_scalar(text: str) -> bool:
    try:
        return last_block_scalar(Document(text)) is not None
    except DocumentError:
        return False


@once_per_text
def _documents(text: str) -> list[tuple[str, int]]:
    """Return each document with the number of lines above it."""
    pieces = _split_documents(text)
    lines_above = accumulate((piece.count("\n") for piece in pieces[:-1]), initial=0)
    return list(zip(pieces, lines_above, strict=True))


def _split_documents(text: str) -> list[str]:
    """Cut before each ``---`` that starts a further document, and after ``...`` before more."""
    cuts: list[int] = []
    start = 1 if text.startswith(BOM) else 0
    ended = -1  # end of the last `...` line, if no document has begun since
    for match in _MARKER.finditer("\n" + text):
        position = match.start()  # of the marker in `text`: the match begins a character earlier
        if ended >= 0:
            if _has_content(text, ended, position):
                cuts.append(ended)
                start = ended
                ended = -1
            elif match[1] == "---":
                cuts.append(ended)
                start, ended = position, -1
                continue
        if match[1] == "...":
            line_end = text.find("\n", position)
            ended = len(text) if line_end < 0 else line_end + 1
        elif position > start and not _has_only_comments(text, start, position):
            cuts.append(position)
            start = position
    if ended >= 0 and _has_content(text, ended, len(text)):
        cuts.append(ended)
    edges = [0, *cuts, len(text)]
    return [text[a:b] for a, b in pairwise(edges)]


def _has_only_comments(text: str, start: int, end: int) -> bool:
    return _PRELUDE.fullmatch(text, start, end) is not None


def _has_content(text: str, start: int, end: int) -> bool:
    return _NO_CONTENT.match(text[start:end]) is None


_STREAMS: Final[TextCache[Stream]] = TextCache(capacity=4_000_000)
"""An update renders several versions, which share most of their files."""


def shared_stream(text: str, path: str) -> Stream:
    """Return a file's documents, which are parsed once for all readers of a pipeline."""
    return _STREAMS.get((path, text), len(text), lambda: Stream(text, name=path))
