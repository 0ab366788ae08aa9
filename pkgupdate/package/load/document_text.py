"""The text of one document of a file: what counts of it, what is around that, and its metadata."""

from __future__ import annotations

import re
from typing import NamedTuple

from pkgupdate.document.document import BOM, Document
from pkgupdate.document.merge_comment import without_mark
from pkgupdate.document.stream import has_marker, without_marker
from pkgupdate.errors import DocumentError
from pkgupdate.lines import with_line_ends_of
from pkgupdate.regex import regex

_METADATA = regex(r"^metadata:[ \t]*(?:#[^\n]*)?\r?\n(?:[ \t][^\n]*\n)*", re.MULTILINE)
_BLOCK_SCALAR = regex(r"[|>][-+0-9]*[ \t]*(?:#[^\n]*)?(?:\n|\Z)")
_TOP = regex(r"(?:\r?\n)*(?:---[ \t]*\r?\n)?(?:\r?\n)*")


def core_text(text: str) -> str:
    """The text without what may differ from file to file.

    That is separators, byte order mark, line ends, surrounding blank lines and the merge comment.
    """
    core = without_mark(text.removeprefix(BOM))
    core = core.replace("\r\n", "\n") if "\r" in core else core
    core = without_marker(core).lstrip("\n")
    if len(core) != len(core.rstrip("\n")) + 1 and _BLOCK_SCALAR.search(core):
        return core  # how it ends may be part of a text in it
    return _without_end(core) + "\n"


def with_local_margins(text: str, original: str, local: str) -> str:
    """Upstream's new text of a document, with what was changed here around the old one.

    That is blank lines above and below it, the end of its last line, and how lines end.
    """
    text, original = (with_line_ends_of(local, other) for other in (text, original))
    if original == local:
        return text
    (top, end), before, now = map(_margins, (text, original, local))
    if now.top != before.top and not has_marker(text[len(top) :]):
        text = now.top + text[len(top) :]
    if now.end != before.end:
        ended = text.removesuffix(end) + now.end
        text = ended if _has_same_data(text, ended) else text
    return text


def has_own_margins(original: str, local: str) -> bool:
    """Did anybody change here what stands around a document, or how its lines end?"""
    return _margins(original) != _margins(local)


class _Margins(NamedTuple):
    """What stands around the text of a document: its ``---`` line and blank lines, and its end."""

    top: str
    end: str


def _margins(text: str) -> _Margins:
    top = _TOP.match(text)
    return _Margins(top[0] if top else "", text[len(_without_end(text)) :])


def _without_end(text: str) -> str:
    """The text up to the end of its last line, without ``...`` and blank lines."""
    return text.rstrip("\r\n").removesuffix("\n...").rstrip("\r\n")


def _has_same_data(text: str, ended: str) -> bool:
    """Does a text with another end mean the same? The end may be part of a block scalar."""
    if not _BLOCK_SCALAR.search(text):
        return True
    try:
        return Document(text).data == Document(ended).data
    except DocumentError:
        return False


def cut_metadata(text: str) -> tuple[str, str]:
    """The text up to the end of its metadata, and the rest; no rest where they are in no block."""
    match = _METADATA.search(text)
    end = match.end() if match else len(text)
    return text[:end], text[end:]
