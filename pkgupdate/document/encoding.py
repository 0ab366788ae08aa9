"""Decode and encode files: UTF-8, or UTF-16 with a byte order mark, as kubectl and kpt read."""

from codecs import BOM_UTF16_BE, BOM_UTF16_LE
from pathlib import Path
from typing import Final, Protocol

from pkgupdate.util.text_cache import once_per_text

UTF_8: Final = "utf-8"
_BY_MARK: Final = {BOM_UTF16_LE: "utf-16-le", BOM_UTF16_BE: "utf-16-be"}


def detect_encoding(data: bytes) -> str:
    """Return the encoding that the first bytes of a file announce."""
    return _BY_MARK.get(data[:2], UTF_8)


@once_per_text
def decode(data: bytes) -> str | None:
    """Return the text of a file, or None if it has invalid bytes or NUL characters.

    A UTF-8 byte order mark stays in the text. That of UTF-16 is part of the encoding.
    """
    try:
        text = data.decode(_detect_codec(data))
    except UnicodeDecodeError:
        return None
    return None if "\0" in text else text


def decode_utf8(data: bytes) -> str | None:
    """Return the text only if `str.encode` gives the same bytes back."""
    return decode(data) if detect_encoding(data) == UTF_8 else None


def decode_lenient(data: bytes) -> str:
    """Return the text of a file, with U+FFFD for each invalid byte."""
    return data.decode(_detect_codec(data), "replace")


class _File(Protocol):
    @property
    def content(self) -> bytes: ...


def file_text(file: _File | None) -> str:
    """Return a file's text for reading, as `decode_lenient` does. An absent file is empty."""
    return decode_lenient(file.content) if file else ""


def encode(text: str, encoding: str) -> bytes:
    """Return the bytes of a file in an encoding that `detect_encoding` returned."""
    return (text if encoding == UTF_8 else "\ufeff" + text.removeprefix("\ufeff")).encode(encoding)


def encode_like_previous(previous: bytes, content: bytes) -> bytes:
    """Give a file's new content the encoding of its previous content, unless it is binary."""
    encoding = detect_encoding(previous)
    text = None if encoding == detect_encoding(content) else decode(content)
    return content if text is None else encode(text, encoding)


def encode_for_file(file: Path, text: str) -> bytes:
    """Encode the new text of a file as the file is encoded now; UTF-8 if it does not exist."""
    return encode(text, detect_encoding(file.read_bytes()) if file.is_file() else UTF_8)


def decoding_problem(data: bytes) -> tuple[int, str]:
    """Return the line and a description of the first byte for which `decode` rejects a file."""
    try:
        before = data.decode(_detect_codec(data)).partition("\0")[0]
        problem = "a NUL character"
    except UnicodeDecodeError as error:
        before, byte = decode_lenient(data[: error.start]), data[error.start]
        problem = f"the byte 0x{byte:02X} ({chr(byte)!r} in Latin-1)"
    line = before.count("\n") + 1
    return line, f"it is not UTF-8 text: line {line} has {problem}"


def _detect_codec(data: bytes) -> str:
    return "utf-16" if data[:2] in _BY_MARK else UTF_8
