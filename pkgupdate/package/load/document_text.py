"""Split a document's text into significant content, margins and metadata."""

import re
from typing import NamedTuple

from pkgupdate.document.document import BOM, Document
from pkgupdate.document.merge_comment import strip_merge_comment
from pkgupdate.document.stream import has_start_marker, strip_start_marker
from pkgupdate.errors import DocumentError
from pkgupdate.util.lines import match_line_endings
from pkgupdate.util.regex import regex

# A blank line or a comment does not end the block, and its last line may have no line break.
_METADATA = regex(
    r"^metadata:[ \t]*(?:#[^\n]*)?\r?\n(?:(?:(?:#[^\n]*|\r?)\n)*+[ \t][^\n]*\n?)*+", re.MULTILINE
)
_BLOCK_SCALAR = regex(r"[|>][-+0-9]*[ \t]*(?:#[^\n]*)?(?:\n|\Z)")
_DISABLED_DOCUMENTS = regex(r"\A(?:(?:#[^\n]*+|(?:---)?\r?)\n)*# ?---\r?\n")
_TOP = regex(r"(?:\r?\n)*+(?:---[ \t]*\r?\n)?(?:\r?\n)*+")


def normalize_document_text(text: str) -> str:
    """Strip separators, byte order mark, CRs, outer blank lines and the merge comment."""
    core = strip_merge_comment(text.removeprefix(BOM))
    core = core.replace("\r\n", "\n") if "\r" in core else core
    core = strip_start_marker(core).lstrip("\n")
    if len(core) != len(core.rstrip("\n")) + 1 and _BLOCK_SCALAR.search(core):
        return core  # trailing newlines may belong to a block scalar
    return _strip_document_end(core) + "\n"


def apply_local_margins(text: str, original: str, local: str) -> str:
    """Apply local changes of outer blank lines and line endings to upstream's new text."""
    text, original = (match_line_endings(local, other) for other in (text, original))
    if original == local:
        return text
    (top, end), before, now = map(_document_margins, (text, original, local))
    if now.top != before.top and not has_start_marker(text[len(top) :]):
        text = now.top + text[len(top) :]
    if now.end != before.end:
        ended = text.removesuffix(end) + now.end
        text = ended if _has_same_data(text, ended) else text
    return text


def has_local_margin_changes(original: str, local: str) -> bool:
    """Return whether local changed a document's margins or line endings."""
    return _document_margins(original) != _document_margins(local)


class _Margins(NamedTuple):
    """The `---` and blank lines before a document, and the line breaks after it."""

    top: str
    end: str


def _document_margins(text: str) -> _Margins:
    top = _TOP.match(text)
    return _Margins(top[0] if top else "", text[len(_strip_document_end(text)) :])


def _strip_document_end(text: str) -> str:
    """Strip trailing line breaks and `...`."""
    return text.rstrip("\r\n").removesuffix("\n...").rstrip("\r\n")


def _has_same_data(text: str, ended: str) -> bool:
    """Return whether changing the trailing newlines leaves every block scalar unchanged."""
    if not _BLOCK_SCALAR.search(text):
        return True
    try:
        return Document(text).data == Document(ended).data
    except DocumentError:
        return False


def without_disabled_documents(text: str) -> str:
    r"""Strip the documents that were commented out above this one.

    >>> without_disabled_documents("# kind: Job\n# ---\n# ours\nkind: Pod\n")
    '# ours\nkind: Pod\n'
    """
    return _DISABLED_DOCUMENTS.sub("", text)


def split_after_metadata(text: str) -> tuple[str, str]:
    """Split a document after its `metadata` block; without one, the second part is empty."""
    match = _METADATA.search(text)
    end = match.end() if match else len(text)
    return text[:end], text[end:]
