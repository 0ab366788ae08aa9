"""Determine which lines are nested below a line, in indented text that may have template tags."""

from collections.abc import Iterable
from typing import Final

from pkgupdate.document.template_tags import TAG, is_statement
from pkgupdate.util.regex import regex

_MARGIN: Final = regex(r"[ \t]*(?:- +)*")
"""A key that starts a list item is as deep as the item's other keys."""
_LACKS_VALUE: Final = regex(r":(?: +[|>][-+\d]*)?(?: +#.*)?\s*\Z")


def starts_nested(header: str, lines: Iterable[str]) -> bool:
    """Return whether the first of `lines` that has content belongs to the line `header`.

    Comments and template statements have no content, and any indentation.

    >>> starts_nested("  args:", ["{{- if .Values.serve }}", "    - serve"])
    True
    >>> starts_nested("  args:", ["  - serve"]), starts_nested("  args:", ["{{ toYaml .Args }}"])
    (True, True)
    >>> starts_nested("- name: web", ["  image: web:1"]), starts_nested("args: []", ["- serve"])
    (False, False)
    """
    line = next(filter(_has_content, lines), None)
    if line is None:
        return False
    content = line.lstrip()
    lacks_value = bool(_LACKS_VALUE.search(header))
    if TAG.match(content):  # it may indent its own output
        return lacks_value
    margin = _MARGIN.match(header)
    assert margin
    indent = len(line) - len(content)
    if indent == margin.end():
        return lacks_value and content.split()[0] == "-"
    return indent > margin.end()


def _has_content(line: str) -> bool:
    rest = TAG.sub(lambda tag: "" if is_statement(tag[0]) else tag[0], line).strip()
    return bool(rest) and not rest.startswith("#")
