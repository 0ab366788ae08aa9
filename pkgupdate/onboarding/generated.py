"""Mark the text that `setup` writes, so that a later run replaces it only if nobody edited it."""

import hashlib
from typing import Final

from pkgupdate.util.regex import regex

_END: Final = "# End of pkgupdate setup."
_START: Final = "# Written by pkgupdate setup"
_BLOCK: Final = regex(
    rf"(?ms)^{_START} \(1:(?P<digest>[0-9a-f]+)\)[^\n]*\n(?P<body>.*?)^{_END}(?:\r?\n|\Z)"
)
"""The number is the format's version. A block of a later format counts as edited."""


def marked(body: str) -> str:
    """Return YAML between the two comments."""
    start = f"{_START} (1:{_digest(body)}). You may edit it; setup then leaves it alone."
    return f"{start}\n{body}{_END}\n"


def has_mark(text: str) -> bool:
    """Return whether `setup` once wrote a part of the text."""
    return _START in text


def split_around_block(text: str) -> tuple[str, str] | None:
    """Return what precedes and follows the marked block; None if it is missing or edited."""
    block = _BLOCK.search(text)
    if block is None or block["digest"] != _digest(block["body"]):
        return None
    return text[: block.start()], text[block.end() :]


def _digest(body: str) -> str:
    """Git may convert line ends at checkout, which is no edit."""
    return hashlib.sha256(body.replace("\r\n", "\n").encode()).hexdigest()[:12]
