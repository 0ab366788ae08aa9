"""The rules of `documents.py` for text that is not parsed: templates, Markdown and large CRDs.

They are heuristics that follow indentation. Other modules ask `documents.py`.
"""

import re
from collections.abc import Callable, Iterator
from typing import Final

from pkgupdate.secrets.clients import UnparsedCommands
from pkgupdate.secrets.credentials import (
    REFERENCE,
    is_credential,
    is_flag_credential,
    password_name_pattern,
)
from pkgupdate.util.regex import regex

type Span = tuple[int, int]

GENERATOR: Final = "secretGenerator"
STRING_DATA_POINTER: Final = "/stringData"
"""The start of a JSON patch's path into a Secret. No other built-in kind has this field."""
_SECRET_DATA: Final = ("data", "stringData", "encryptedData", "literals")
_ESCAPE = r"\\(?:x([\da-fA-F]{2})|u([\da-fA-F]{4})|U000([\da-fA-F]{5})|([/\"n])|\r?\n[ \t]*)"
_LOOKS_SECRET = (
    r"""\bkind["'\\\s]{0,9}:(?:[\s"'\\|>+\d-]{1,99}|[!&]\S{0,99}|\#[^\n]{0,199}|\{\{[^}]{0,99}\}\})"""
    r"{0,9}+(?:Secret(?:List)?\b|\*\w)"
    r"|PRIVATE KEY-----"
)
"""`kind:` followed by `Secret` or an alias (skipping quotes, tags and comments), or a PEM key."""
_LONG_PASSWORD = (
    r"NAME['\"]?:[ \t]{0,99}[|>]"
    r"|name['\"]?:[ \t]{0,99}['\"]?[\w.-]{0,99}NAME['\"]?[\s,]{1,99}"
    rf"['\"]?value['\"]?:(?!\s{{0,99}}['\"]?(?:{REFERENCE}))"
)
"""A password on a different line from its name. Matches lowercased text."""
_PASSWORD_LINE = rf"(?i)(NAME['\"]?:[ \t]+)(?!['\"]?(?:{REFERENCE}))([^\s#].*)"
"""A password line in text that cannot be parsed."""
_SECTION = regex(r".*+(?:\n(?![ \t>]*+(?:```|~~~)).*+)*+")
"""The lines up to the next fence of a Markdown code block."""
_LINE = regex(
    r"""(?m)^(?P<indent>[ \t>]*+(?:- +)?)(?:['"]?(?P<key>[\w./-]++)['"]?:(?!\S)[ \t]*+)?"""
    r"""['"]?(?P<value>(?:.*[^\s'",])?)"""
)
_NO_LITERAL = regex(r"""\W*|[|>][\d+-]*|\{[{%][^"'}]*\}\}?""")
"""Punctuation, a block scalar header, or a template expression without a string."""


def password_lines(text: str) -> Iterator[Span]:
    """Yield the rest of each line after a key such as `password:`."""
    for match in re.finditer(_expand_name_pattern(_PASSWORD_LINE), text):
        yield match.span(2)


def secret_lines(
    text: str,
    flow_has_secret: Callable[[str], bool],
    *,
    is_example: bool = False,
    is_crd: bool = False,
) -> Iterator[Span]:
    """Yield the value of each line at or below a Secret's data or a credential's name.

    flow_has_secret: judges a flow collection on one line, which can be parsed.
    is_example: all data near a Secret counts, as its `kind` may be anywhere in the section.
    is_crd: `data` is a schema, even if a description mentions `kind: Secret`.
    """
    for section in _SECTION.finditer(text):
        has_secret = is_example and (looks_secret(section[0]) or GENERATOR in section[0])
        depth, previous, generator = None, "", ""
        items: list[str] = []
        commands = UnparsedCommands("" if is_crd else section[0])
        for line in _LINE.finditer(text, *section.span()):
            indent, key, value = len(line["indent"]), line["key"] or "", line["value"]
            is_statement = not key and value.startswith(("{{", "{%", "#"))
            if depth is not None and indent <= depth and (key or value) and not is_statement:
                depth = None
            if key.endswith("Generator"):
                generator = key
            is_data = (
                (has_secret and key in _SECRET_DATA)
                or (generator == GENERATOR and key == "literals")
                or (not is_crd and key == "encryptedData")
                or commands.has_password(() if key else items, value)
            )
            if depth is None and (
                is_data or _is_secret_value(previous, key, value, flow_has_secret)
            ):
                depth = indent
            if depth is not None and not _NO_LITERAL.fullmatch(value):
                yield line.span("value")
            previous = previous if is_statement else value
            if key:
                items.clear()
            elif "-" in line["indent"] or (value and not is_statement):
                items.append(value)


def _is_secret_value(
    previous: str, key: str, value: str, flow_has_secret: Callable[[str], bool]
) -> bool:
    """Return whether a line has a credential. previous: the value of the line before it."""
    if key == "value" and previous.startswith(STRING_DATA_POINTER):
        return True
    if not value:
        return False
    if value.startswith(("{", "[")) and not value.startswith("{{"):
        # With its key, `secretGenerator: [{literals: [a=b]}]` is recognized too.
        return flow_has_secret(f"{key}: {value}" if key == GENERATOR else value)
    if not key:
        return previous.startswith("-") and is_flag_credential(previous, value)
    return is_credential(previous if key == "value" else key, value)


def looks_secret(text: str) -> bool:
    """Guess whether possibly invalid YAML contains secrets that span lines."""
    plain = unescape_text(text)
    return any(
        re.search(*pair)
        for pair in ((_LOOKS_SECRET, plain), (_expand_name_pattern(_LONG_PASSWORD), plain.lower()))
    )


def unescape_text(text: str) -> str:
    """Return the text as it reads with the escapes of quoted strings resolved."""

    def unescape_match(match: re.Match[str]) -> str:
        code = match[1] or match[2] or match[3]
        return chr(int(code, 16)) if code else (match[4] or "").replace("n", "\n")

    return re.sub(_ESCAPE, unescape_match, text) if "\\" in text else text


def _expand_name_pattern(pattern: str) -> str:
    """Replace NAME in a pattern by the names of credentials."""
    return pattern.replace("NAME", password_name_pattern())
