"""Verify that an assembled file contains exactly its merged documents.

Each document is verified when it is merged, but that does not cover joining them. To be an
independent check, this module shares no code with the writer.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from enum import Enum

from pkgupdate.advice import PKG, command
from pkgupdate.errors import Location, WriteCheckError

_BOM = "\ufeff"


def check_joined_documents(path: str, text: str, documents: Sequence[str]) -> None:
    """Check that `text` is the concatenation of `documents`; the first is the file header.

    Exactly one ``---`` or ``...`` line must separate documents. Apart from these lines and the BOM,
    no character may differ. The text must end with a newline exactly if the last document does; an
    empty last document allows either. Raises WriteCheckError `write-check`.
    """
    text = text.removeprefix(_BOM)
    end = len(text)
    # The last document has a line end, even if the file does not.
    written = [document for document in documents if "\n" in document]
    line_ends = sorted(
        {
            _line_end(document, newline)
            for document in written
            for newline in (document.find("\n"), document.rfind("\n"))
        }
    )
    text += _line_end(written[-1], written[-1].rfind("\n")) if written else "\n"
    position = 0
    above = _Above.NOTHING
    for number, document in enumerate(documents):
        if not document.strip():
            position += len(document) if text.startswith(document, position) else 0
            continue
        if above is _Above.MARKER and _is_empty(document):
            above = _Above.NOTHING
        found = _document_text_at_offset(document, text, position, above, line_ends or ["\n"])
        if found is None:
            place = f"document {number}" if number else "the top of the file"
            raise write_check_error(path, f"{place} would differ from the merge result")
        position += len(found)
        above = _classify_previous_document(found, is_top=not number)
    if position not in (end, len(text)):
        raise write_check_error(path, "it would hold more than its documents")
    last = documents[-1] if documents else ""
    if position > end and text[end - 1 : end] == "\n":
        raise write_check_error(path, "it would lose a line at its end")
    if last and last.endswith("\n") != (position <= end):
        has = "no newline" if position > end else "an unexpected newline"
        raise write_check_error(path, f"its last line would have {has}")


def check_joined_segments(path: str, text: str, pieces: Iterable[str]) -> None:
    """Check that `text` is the concatenation of `pieces`. Raises WriteCheckError."""
    if text != "".join(pieces):
        raise write_check_error(path, "it would differ from the chosen lines and their context")


def expected_documents(
    documents: Sequence[str],
    changed: Mapping[int, str | None],
    added: Iterable[tuple[int, str]],
    *,
    has_header: bool = True,
    order: Sequence[int] | None = None,
) -> tuple[str, ...]:
    """Return the expected documents of a file after changes (None deletes) and additions.

    added: each text with the index of the document that it follows, or -1 for the top.
    has_header: the first document still includes the file header, which always stays at the top.
    order: the indexes of all documents, if they are reordered.

    A trailing empty document means that the final newline is optional: when documents are added or
    removed, the file keeps its previous ending if possible.
    """
    texts = [changed.get(index, text) for index, text in enumerate(documents)]
    first = texts[0]
    top = _leading_comments(documents[0] if first is None else first) if has_header else ""
    if first is not None:
        texts[0] = first.removeprefix(_BOM)[len(top) :]
    following: dict[int, list[str]] = {}
    line_end = _line_end(documents[0], documents[0].find("\n"))
    for index, text in added:
        lines = text.replace("\r\n", "\n").replace("\n", line_end)
        following.setdefault(index, []).append(lines)
    found = [*following.get(-1, ())]
    for index in order or range(len(texts)):
        if (kept := texts[index]) is not None:
            found.append(kept)
        found += following.get(index, ())
    if not found:
        return ()
    is_joined = following or None in texts or order
    is_open = not (documents[-1].endswith("\n") and found[-1].endswith("\n"))
    return (top, *found, "") if is_joined and is_open else (top, *found)


class _Above(Enum):
    """The content before a document, which determines whether it needs a ``---`` line."""

    NOTHING = "no value: it needs none"
    MARKER = "such a line above the comments at the top: there must not be another"
    END = "a ``...`` line: it needs none, and may have one"
    DOCUMENT = "a value: there has to be one"


def _classify_previous_document(document: str, *, is_top: bool) -> _Above:
    """Classify a document (or the header, if `is_top`) as the predecessor of the next."""
    if _has_end_marker(document):
        return _Above.END
    if not _is_empty(document):
        return _Above.DOCUMENT
    is_marked = is_top and _without_start_marker(document) != document
    return _Above.MARKER if is_marked else _Above.NOTHING


def _line_end(text: str, newline: int) -> str:
    """Return the line ending at this position; LF if there is none."""
    return "\r\n" if newline > 0 and text[newline - 1] == "\r" else "\n"


def _document_text_at_offset(
    document: str, text: str, position: int, above: _Above, line_ends: Sequence[str]
) -> str | None:
    """Return the form of the document that appears at `position`, if any."""
    for form in _allowed_document_texts(document, above, line_ends):
        if text.startswith(form, position):
            return form
    if not document.endswith("\n"):
        for form in _allowed_document_texts(document, above, line_ends):
            closed = _with_strip_indicator(form, text[position:])
            if text.startswith(closed, position):
                return closed
    return None


def _allowed_document_texts(
    document: str, above: _Above, line_ends: Sequence[str]
) -> Iterator[str]:
    """Yield the valid forms of a document after `above`, the likeliest first."""
    whole = document.removeprefix(_BOM)
    for end in line_ends if whole and not whole.endswith("\n") else ("",):
        text = whole + end
        bare = _without_start_marker(text)
        opening = text[_comments_end(text) :][:3]
        if above in (_Above.NOTHING, _Above.END) or (above is _Above.DOCUMENT and opening == "---"):
            yield text
        if above in (_Above.NOTHING, _Above.MARKER):
            yield bare
        if above is not _Above.MARKER:
            mark = "..." if opening.startswith("%") else "---"
            yield from (f"{mark}{line_end}{bare}" for line_end in line_ends)


def _is_empty(document: str) -> bool:
    """Return whether the document has only comments, blank lines and an optional ``---``."""
    bare = _without_start_marker(document.removeprefix(_BOM))
    return _comments_end(bare) == len(bare)


def _has_end_marker(document: str) -> bool:
    """Return whether the document ends with ``...``, ignoring comments and blank lines."""
    end = document.rfind("\n...")
    return end >= 0 and _comments_end(document, document.find("\n", end + 1) + 1) == len(document)


def _with_strip_indicator(document: str, text: str) -> str:
    """Return the document with ``-`` after a ``|`` or ``>``, if that is where it differs from the
    text.

    A text in a block scalar that ended with the file has no line end, and gets none that way.
    """
    same = next((i for i, (a, b) in enumerate(zip(document, text, strict=False)) if a != b), 0)
    if not document[:same].endswith(("|", ">")):
        return document
    indicators, rest = document[same : same + 2], document[same + 2 :]
    return f"{document[:same]}-{indicators.replace('+', '')}{rest}"


def _without_start_marker(document: str) -> str:
    """Return the document without the ``---`` line that it begins with."""
    start = _comments_end(document)
    end = document.find("\n", start) + 1
    return document[:start] + document[end:] if document[start:end].rstrip() == "---" else document


def _leading_comments(document: str) -> str:
    """Return the comments above a document, also below a ``---`` line that comes first.

    None if there is nothing else, or if directives follow.
    """
    text = document.removeprefix(_BOM)
    first, _, _ = text.partition("\n")
    end = _comments_end(text, len(first) + 1 if first.rstrip() == "---" else 0)
    return "" if text[end : end + 1] in ("", "%") else text[:end]


def _comments_end(text: str, start: int = 0) -> int:
    """Return the offset of the first content line at or after `start`."""
    while start < len(text):
        end = text.find("\n", start) + 1 or len(text)
        if text[start:end].strip() and not text[start:end].lstrip().startswith("#"):
            break
        start = end
    return start


def write_check_error(path: str, why: str) -> WriteCheckError:
    """Return the error for a file whose new content does not match the decisions."""
    return WriteCheckError(
        "write-check",
        "the new content of a file is not what the merge decided, so nothing was written",
        where=Location(path),
        why=why,
        hint="this is a bug in pkgupdate, please report it; as a workaround, "
        f"`{command('protect', PKG, path)}` leaves the file out of updates",
    )
