"""Whether a file is a Git filter's ciphertext, which this clone cannot read.

    the file                                                   is locked
    starts with the header of git-crypt, age or the like       yes
    is a manifest or env file, and holds only base64 or hex    yes, although that parses as YAML
    is a manifest or env file, and holds random bytes          yes
    has any other name, and no header                          no: it may be a plain key
    was encrypted by SOPS                                      no: see `encryption.py`

Only the content decides, since a fleet, a hook and the function have no work tree to ask.

>>> encoded = b"bmN2SXJlZnZiYTogaTEKeHZhcTogRnJwZXJnCg==\\n"
>>> is_locked("secret.yaml", encoded), is_locked("token", encoded)
(True, False)
"""

from typing import Final

from pkgupdate import profiles
from pkgupdate.document.encoding import decode, decode_lenient
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.regex import regex

UNLOCK: Final = "unlock this clone, as with `git-crypt unlock`"

_NAMES_WITH_KEYS: Final = (*MANIFEST_SUFFIXES, "Kptfile", ".env")
_LINES_WITHOUT_KEYS: Final = regex(r"(?:[\w+/:;$-]++(?<!:)={0,2}(?:[\r\n]++|\Z))++")
"""A label may precede the encoded bytes, as in `vault:v1:…`."""
_PLACEHOLDER: Final = b"pkgupdate-"
"""A stored base has only such a digest of a file that it masks entirely."""
_ENCODED_BYTES: Final = regex(r"[A-Za-z0-9+/]{32}")
_CONTROL_CHARACTER: Final = regex(r"[\x01-\x08\x0e-\x1a]")
_MIN_CONTROL_CHARACTERS: Final = 3
"""Every twelfth random byte is one. A text in Latin-1 has none."""


def is_locked(name: str, content: bytes) -> bool:
    """Return whether a file is ciphertext as a whole, so that nothing can be read or merged."""
    if b"apiVersion" in content:  # spares most runs the list of headers
        return False
    if has_cipher_header(content):
        return True
    if not name.endswith(_NAMES_WITH_KEYS) or content.startswith(_PLACEHOLDER):
        return False
    text = decode(content)
    if text is None:
        return len(_CONTROL_CHARACTER.findall(decode_lenient(content))) >= _MIN_CONTROL_CHARACTERS
    return bool(_LINES_WITHOUT_KEYS.fullmatch(text) and _ENCODED_BYTES.search(text))


def readable_text(name: str, content: bytes) -> str | None:
    """Return a file's text, or None if it is binary or locked."""
    return None if is_locked(name, content) else decode(content)


def has_cipher_header(content: bytes) -> bool:
    """Return whether a known program encrypted a file. Without a header, it may be only encoded."""
    headers = profiles.names("privacy", "ciphertext")
    return content.startswith(tuple(header.encode() for header in headers))
