"""Find the literals in a template's actions that may be secret.

password: {{ .Values.db | default "s3cret" }}    `s3cret` is near a credential's name
image: {{ .Values.image | default "web" }}       `web` is not
"""

import re
from collections.abc import Iterator
from typing import Final

from pkgupdate.document.template_tags import TAG
from pkgupdate.secrets.credentials import password_name_pattern
from pkgupdate.secrets.lines import Span
from pkgupdate.util.regex import regex

_LITERAL: Final = regex(
    r"(\b(?:include|template|define|required|fail)\s+)?"
    r"""(?:"((?:[^"\\]|\\.)*+)"|`([^`]*+)`|'([^']*+)'|\b(\d{4,}+)\b)"""
)
"""A string or a long number. With the first group, it is a template's name or an error message."""
_COMMENT: Final = regex(r"\{\{-?\s*/\*|\{#")
_LABEL: Final = regex(r"\(hidden(?: \d+)?\)")
_NEAR: Final = 200
"""Characters between a name and its action. A dashboard may be one line with hundreds of tags."""


def literals_in_action(tag: re.Match[str]) -> Iterator[Span]:
    """`{{ $key := "s3cret" }}` has a secret, and `{{ include "app.name" . }}` has none."""
    if _COMMENT.match(tag[0]):
        yield tag.span()
        return
    for literal in _LITERAL.finditer(tag.string, *tag.span()):
        is_name_or_message = literal[1] is not None
        start, end = literal.span(literal.lastindex or 0)
        if not is_name_or_message and not _LABEL.fullmatch(tag.string, start, end):
            yield start, end


def literals_near_credential_names(text: str) -> Iterator[Span]:
    """The name is on the action's line, or ends the line before, as `define "db.password"` does."""
    for tag in TAG.finditer(text):
        literals = list(literals_in_action(tag))
        if literals and _is_near_credential_name(tag):
            yield from literals


def _is_near_credential_name(tag: re.Match[str]) -> bool:
    name_until_end = rf"(?i){password_name_pattern()}\b(?:[^\w\n]*+\n)?.*+\Z"
    before = tag.string[max(tag.start() - _NEAR, 0) : tag.start()]
    two_lines = "\n".join(before.split("\n")[-2:])
    return re.search(name_until_end, two_lines + tag[0]) is not None
