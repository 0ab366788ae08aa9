"""The private values in the files that a program was given, for masking its error messages.

A run that fails has no result in which to follow them, so every value of such a file counts,
unless a public file has it too. Keys stay readable, so that the message still says what to fix.
"""

from base64 import b64encode
from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.secrets.masks import Masks
from pkgupdate.secrets.numbers import is_hidden_number, is_public_number, spellings_in_messages
from pkgupdate.sources.fragments import find_fragments
from pkgupdate.sources.known_text import MIN_DISTINCTIVE, WORD, KnownText
from pkgupdate.util.file_names import MANIFEST_SUFFIXES

_CONSTANTS: Final = ("true", "false", "null")


def masks_of_inputs(private: Mapping[str, bytes], public: Iterable[str]) -> Masks:
    """Return the masks for a program's private files, by name. public: its other inputs."""
    known = KnownText(public)
    values = {value for name, content in private.items() for value in _values(name, content)}
    texts = {value for value in values if value not in known}
    # A template may split a value, such as a URL, before it refuses a part.
    words = {word for text in texts for word in WORD.findall(text) if len(word) >= MIN_DISTINCTIVE}
    encoded = {b64encode(text.encode(errors="replace")).decode() for text in texts}
    numbers = filter(is_hidden_number, texts)
    reformatted = {spelling for number in numbers for spelling in spellings_in_messages(number)}
    return Masks(frozenset(texts | encoded | reformatted | (words - known.words)))


def _values(name: str, content: bytes) -> Iterator[str]:
    for fragment in find_fragments(name, FileState.whole(FileKind.FILE, content)):
        text = fragment.text
        is_short_number = is_public_number(text) and not is_hidden_number(text)
        is_type = fragment.steps in (("apiVersion",), ("kind",))
        if fragment.is_comment or is_short_number or is_type or text.lower() in _CONSTANTS:
            continue
        yield text
        if not name.endswith(MANIFEST_SUFFIXES) and (value := text.partition("=")[2].strip()):
            yield value  # of a line in an env file
