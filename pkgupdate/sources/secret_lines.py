"""Find secrets line by line, in YAML that is not parsed: templates, Markdown and large CRDs."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final

from pkgupdate.credentials import is_credential, is_flag_credential
from pkgupdate.secrets import looks_secret, secret_spans

_SECRET_DATA: Final = ("data", "stringData", "encryptedData", "literals")
_SECTION = re.compile(r".*+(?:\n(?![ \t>]*+(?:```|~~~)).*+)*+")
"""The lines up to the next fence of a Markdown code block."""
_LINE = re.compile(
    r"""(?m)^(?P<indent>[ \t>]*+(?:- +)?)(?:['"]?(?P<key>[\w./-]++)['"]?:(?!\S)[ \t]*+)?"""
    r"""['"]?(?P<value>(?:.*[^\s'",])?)"""
)
_NO_LITERAL = re.compile(r"""\W*|[|>][\d+-]*|\{[{%][^"'}]*\}\}?""")
"""Punctuation, a block scalar header, or a template expression without a string."""


def secret_lines(text: str, *, is_crd: bool = False) -> Iterator[tuple[int, int]]:
    """Yield the value of each line at or below a Secret's data or a credential's name.

    is_crd: `data` is a schema, even if a description mentions `kind: Secret`.
    """
    for section in _SECTION.finditer(text):
        has_secret = not is_crd and (looks_secret(section[0]) or "secretGenerator" in section[0])
        depth, previous = None, ""
        for line in _LINE.finditer(text, *section.span()):
            indent, key, value = len(line["indent"]), line["key"] or "", line["value"]
            is_statement = not key and value.startswith(("{{", "{%", "#"))
            if depth is not None and indent <= depth and (key or value) and not is_statement:
                depth = None
            if depth is None and (
                (has_secret and key in _SECRET_DATA) or _is_secret_value(previous, key, value)
            ):
                depth = indent
            if depth is not None and not _NO_LITERAL.fullmatch(value):
                yield line.span("value")
            previous = previous if is_statement else value


def _is_secret_value(previous: str, key: str, value: str) -> bool:
    """Return whether a line has a credential. previous: the value of the line before it."""
    if not value:
        return False
    if value.startswith(("{", "[")) and not value.startswith("{{"):
        return secret_spans(value) != []
    if not key:
        return previous.startswith("-") and is_flag_credential(previous, value)
    return is_credential(previous if key == "value" else key, value)
