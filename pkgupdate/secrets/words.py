"""List the secrets of a program's input files, in the forms in which its messages quote them."""

import json
from base64 import b64encode
from collections.abc import Iterable, Iterator
from typing import Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.secrets.documents import hide_secrets, secret_spans
from pkgupdate.secrets.lines import unescape_text
from pkgupdate.util.regex import regex
from pkgupdate.util.text_cache import once_per_text

_SHORTEST: Final = 4
"""Shorter words also occur by chance."""
# Go escapes backslashes, quotes, `<`, `>` and `&`, so the text between them is found on its own.
_WORD: Final = regex(rf"""[^\s"',=:\[\]{{}}\\<>&]{{{_SHORTEST},}}""")
_GO_ESCAPES: Final = str.maketrans({char: f"\\u{ord(char):04x}" for char in "<>&"})


def secret_words(files: Iterable[bytes], secret_files: Iterable[bytes] = ()) -> set[str]:
    """Return the values for `sanitize_program_output`. secret_files: entirely secret ones."""
    words: set[str] = set()
    for text in map(decode_lenient, secret_files):
        words |= _words_of(text)
        words.update(line.partition("=")[2].strip() for line in text.split("\n"))
    words.update(*map(_masked_words, files))
    return {form for word in words if len(word) >= _SHORTEST for form in _quoted_forms(word)}


@once_per_text
def _masked_words(content: bytes) -> set[str]:
    text = decode_lenient(content)
    # Not `Mask`, which would also hide the error messages that a chart builds with `printf`.
    shown = hide_secrets(text)
    if shown == text:
        return set()
    values = (text[start:end] for start, end in secret_spans(text) or ())
    return (_words_of(text) - _words_of(shown)) | {value for value in values if value not in shown}


def _words_of(text: str) -> set[str]:
    return {*_WORD.findall(text), *_WORD.findall(unescape_text(text))}


def _quoted_forms(value: str) -> Iterator[str]:
    """Yield a value as it is, in base64, and inside a JSON string or a quoted JSON document."""
    yield b64encode(value.encode(errors="replace")).decode()
    yield value
    escaped = json.dumps(value, ensure_ascii=False)[1:-1]
    for form in (escaped, escaped.translate(_GO_ESCAPES)):
        yield form
        yield json.dumps(form, ensure_ascii=False)[1:-1]
