"""Replace one-word strings without parsing the document again."""

from collections.abc import Sequence
from typing import Final

from pkgupdate.document.document import BOM, Document
from pkgupdate.document.nodes import Scalar
from pkgupdate.document.values import parse_plain_scalar
from pkgupdate.document.write.edits import Edit, FromData, SetValue
from pkgupdate.util.regex import regex

_WORD: Final = regex(r"(?:--)?[A-Za-z](?:[A-Za-z0-9_./:@=-]*[A-Za-z0-9])?")
"""A string that needs no quotes or escapes in a block collection."""


def replace_words(document: Document, edits: Sequence[Edit]) -> str | None:
    """Return the edited text; None unless every edit replaces one word with another.

    Such an edit cannot change the structure, so the result needs none of `apply_edits`' checks.
    """
    replacements = []
    for edit in edits:
        if not isinstance(edit, SetValue) or not isinstance(edit.content, FromData):
            return None
        old, new = edit.collection.entries[edit.index].value, edit.content.data
        if edit.collection.flow or not isinstance(old, Scalar) or not isinstance(new, str):
            return None
        is_bare = document.text[old.start : old.end] == f"{old.style}{old.text}{old.style}"
        is_word = _WORD.fullmatch(new) and isinstance(parse_plain_scalar(new), str)
        if not (old.text and is_bare and is_word):
            return None
        replacements.append((old.start, old.end, f"{old.style}{new}{old.style}"))
    pieces = [BOM] if document.bom else []
    position = 0
    for start, end, word in sorted(replacements):
        pieces += [document.text[position:start], word]
        position = end
    return "".join(pieces) + document.text[position:]
