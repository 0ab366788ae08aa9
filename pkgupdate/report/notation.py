"""How the summary of an update writes words and values: as Markdown, or for a terminal."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final, NamedTuple

from pkgupdate.report.markup import escape, escape_name, inline_code
from pkgupdate.secrets.printable import printable


class Notation(NamedTuple):
    """text, code, name: each makes text from a package safe to print. strong: stresses our words.

    values_width: the character budget for the two values of a change.
    separator: between changes that have no first words in common.
    """

    text: Callable[[str], str]
    code: Callable[[str], str]
    name: Callable[[str], str]
    strong: Callable[[str], str]
    minus: str
    values_width: int
    separator: str


MARKDOWN: Final = Notation(
    escape, inline_code, escape_name, "**{}**".format, "\N{MINUS SIGN}", 80, ", "
)
PLAIN: Final = Notation(printable, printable, printable, str, "-", 60, "; ")
