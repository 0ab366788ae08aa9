"""Sanitize untrusted text for terminals and CI logs.

Names, values, refs, commit subjects and the messages of programs and servers may hold control
characters, invisible ones, credentials, or lines that a CI runner takes for commands.
"""

import os
import re
from collections.abc import Callable, Iterable
from typing import Protocol

from pkgupdate.secrets.credentials import find_credentials, find_output_credentials
from pkgupdate.util.lines import plain_lines

# Patterns are compiled at first use: most runs need none of them.

REDACTED = "***"
_INVISIBLE = {
    *"\u034f\u115f\u1160\u17b4\u17b5\u2800\u3164\uffa0",
    *map(chr, range(0x180B, 0x1810)),
    *map(chr, range(0xE0100, 0xE01F0)),
}
"""Invisible characters that Python considers printable."""

_OBJECT_ID = r"[\da-f]{40}|[\da-f]{64}"
_NAMES_SECRET = r"(?i)token|secret|passw|credential|key|auth(?!or)"
"""Names of environment variables whose values are never printed."""
_SHORTEST_SECRET = 6

_LAYOUT = {ord("\n"): None, ord("\t"): None}
BLANKS = "[\\t\\xa0\\u2002-\\u200a\\u202f\\u3000]"
"""Whitespace characters that are safe to print."""
_KEPT = rf"(\r?\n|{BLANKS}|\x1b\[[\d;]{{1,12}}m)"
"""The sequences that `escape_controls` preserves: whitespace and colour codes."""

_COMMAND = r"(?m)^(?P<margin>[ \t]*):(?=:[A-Za-z].*::)|#(?=#\w*\[)"
"""GitHub reads `::name …::` at the start of a line, and, as others do, `##name[` anywhere."""


class PrivateTexts(Protocol):
    """Values that no shared output may show; `Masks` are such."""

    def hide(self, message: str) -> str:
        """Return a message without them."""


def printable(text: str) -> str:
    """Escape the invisible and control characters in `text`."""
    if text.isprintable() and (text.isascii() or _INVISIBLE.isdisjoint(text)):
        return text
    return "".join(
        char
        if char.isprintable() and char not in _INVISIBLE
        else char.encode("unicode_escape", "surrogatepass").decode()
        for char in text
    )


def redact(
    text: str, secrets: Iterable[str] = (), *, mark: Callable[[str], str] = lambda _: ""
) -> str:
    """Remove URL credentials, private keys, recognizable tokens and each of `secrets`.

    mark: returns the placeholder for a credential.
    """
    for secret in sorted(_with_url_decoded(secrets), key=len, reverse=True):
        text = text.replace(secret, REDACTED)
    pieces, position = list[str](), 0
    for start, end, is_userinfo in find_credentials(text):
        label = mark(text[start:end])
        pieces += (text[position:start], label or ("" if is_userinfo else REDACTED))
        position = end
        if is_userinfo and not label:
            position += len("@")
    return "".join([*pieces, text[position:]]) if pieces else text


def _with_url_decoded(secrets: Iterable[str]) -> set[str]:
    found = set(secrets)
    if found:
        from urllib.parse import unquote

        found |= {unquote(secret) for secret in found}
    return found


def sanitize_lines(text: str, secrets: Iterable[str] = ()) -> str:
    """Return several lines of a program's output, redacted and printable, blank lines dropped."""
    lines = plain_lines(redact(text, secrets).replace("\r", "\n"))
    return "\n".join(printable(line.expandtabs(2).rstrip()) for line in lines if line.strip())


def sanitize_program_output(
    text: str,
    secrets: Iterable[str] = (),
    *,
    shows_object_ids: bool = False,
    private: PrivateTexts | None = None,
) -> str:
    """Sanitize the messages of any external program, which may print its logins and its input.

    secrets: the secret values that it was given; `secrets/words.py` finds those of files.
    shows_object_ids: for Git, whose hashes would count as tokens.
    private: the values of the ignored and encrypted files that it was given. A bot posts errors.

    Never pass the data that a program returns, only its messages.
    """
    if private:
        text = private.hide(text)
    text = sanitize_lines(text, [*secrets, *environment_secrets()])
    spans = [(start, end) for start, end, _ in find_output_credentials(text)]
    if shows_object_ids:
        spans = [
            (start, end) for start, end in spans if not re.fullmatch(_OBJECT_ID, text[start:end])
        ]
    return replace_spans(text, spans, lambda _: REDACTED)


def replace_spans(text: str, spans: Iterable[tuple[int, int]], label: Callable[[str], str]) -> str:
    """Replace each range by its label. Of nested ranges, the outer one counts."""
    pieces, position = list[str](), 0
    for start, end in sorted(spans, key=lambda span: (span[0], -span[1])):
        start = max(start, position)
        if start < end:
            pieces += (text[position:start], label(text[start:end]))
            position = end
    return "".join([*pieces, text[position:]])


def environment_secrets() -> list[str]:
    """Return the values of environment variables that look like credentials."""
    return [
        value
        for name, value in os.environ.items()
        if re.search(_NAMES_SECRET, name) and len(value) >= _SHORTEST_SECRET
    ]


def escape_ci_commands(text: str, number: str = r"\u0023", colon: str = r"\u003a") -> str:
    """Disable CI workflow commands in `text` by escaping their `#` or `:`."""
    return re.sub(
        _COMMAND,
        lambda match: number if match["margin"] is None else match["margin"] + colon,
        text,
    )


def escape_controls(text: str) -> str:
    """Escape terminal controls and CI workflow commands in complete lines, keeping colours.

    Callers apply `printable` to each value; this catches sequences that only appear in whole lines.
    The escapes used for commands are valid in JSON and YAML.
    """
    text = escape_ci_commands(text)
    if text.isascii() and text.translate(_LAYOUT).isprintable():
        return text
    pieces = re.split(_KEPT, text)
    pieces[::2] = map(printable, pieces[::2])
    return "".join(pieces)
