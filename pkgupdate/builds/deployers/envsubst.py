"""Find the text that Flux's `postBuild` substitutes or rejects.

    >>> for use in find_uses("${A} $B $${C} ${D:-${E}} $$ ${f.g}"):
    ...     print(use.kind.name, use.text)
    REQUIRED A
    OPTIONAL D
    REQUIRED E
    DOLLARS $$
    INVALID ${f.g}

Flux accepts only a part of the shell's syntax. Source: envsubst/parse in fluxcd/pkg.
"""

import re
from enum import Enum, auto
from typing import Final, NamedTuple

from pkgupdate.util.regex import regex

_MAX_DEPTH: Final = 100
_MAX_INVALID: Final = 1000
"""Each invalid expression may be read to the end of the text."""

_START: Final = regex(r"\$\$\{?|\$\{")
_EXCERPT: Final = regex(r"\$\{[^\s{}\"'\\]{0,40}\}?")
_NAME: Final = regex(r"\w+")
_LENGTH: Final = regex(r"#(\w+)")
_DEFAULT: Final = regex(r"=|:[-=?+]")
_CASE: Final = regex(r"[,^]{1,2}")
_TRIM: Final = regex(r"##?|%%?")
_REPLACE: Final = regex(r"/[/#%]?")
_COLON: Final = regex(r":")
_COLONS: Final = regex(r":+")
_SLASHES: Final = regex(r"/+")
_OPEN: Final = regex(r"\$\{")
_CLOSE: Final = regex(r"\}")
_TEXT: Final = regex(r"(?:(?!\$\{)[^}])+")
_OFFSET: Final = regex(r"(?:(?!\$\{)[^:}])+")
_SOUGHT: Final = regex(r"(?:\$\$|\\[/\\]|(?!\$\{)[^/])+")
_REPLACEMENT: Final = regex(r"(?:\$\$|\\[/\\]|(?!\$\{)[^}])+")


class UseKind(Enum):
    """What Flux does with a piece of text."""

    REQUIRED = auto()
    """A variable without a default. Flux fails if it is not defined."""
    OPTIONAL = auto()
    """A variable with a default."""
    DOLLARS = auto()
    """A `$$` that escapes no `${`. Flux writes one `$`."""
    INVALID = auto()
    """A `${` that does not parse. Flux fails."""


class Use(NamedTuple):
    """A variable's name, or else the start of the text."""

    kind: UseKind
    text: str

    @property
    def is_variable(self) -> bool:
        """Whether `text` is a name."""
        return self.kind in (UseKind.REQUIRED, UseKind.OPTIONAL)

    @property
    def excerpt(self) -> str:
        """What a message shows of it."""
        return f"${{{self.text}}}" if self.is_variable else self.text


def find_uses(text: str) -> list[Use]:
    """Return each use in a text. Unlike Flux, this goes on after an invalid one."""
    uses: list[Use] = []
    position = invalid = 0
    while invalid < _MAX_INVALID and (start := _START.search(text, position)):
        position = start.end()
        if start[0] == "$$":
            uses.append(Use(UseKind.DOLLARS, "$$"))
        elif start[0] == "${":
            parser = _Parser(text, position)
            try:
                parser.expression(depth=0)
            except _InvalidError:
                excerpt = _EXCERPT.match(text, start.start())
                uses.append(Use(UseKind.INVALID, excerpt[0] if excerpt else "${"))
                invalid += 1
            else:
                uses += parser.uses
                position = parser.position
    return uses


class _InvalidError(Exception):
    """Flux cannot parse the expression."""


class _Parser:
    """Reads one expression, from after its `${`."""

    def __init__(self, text: str, position: int) -> None:
        self._text = text
        self.position = position
        self.uses: list[Use] = []

    def expression(self, depth: int) -> None:
        if depth > _MAX_DEPTH:
            raise _InvalidError
        if length := self._take(_LENGTH):
            self.uses.append(Use(UseKind.REQUIRED, length[1]))
            self._expect(_CLOSE)
            return
        name = self._expect(_NAME)[0]
        if self._take(_DEFAULT):
            self.uses.append(Use(UseKind.OPTIONAL, name))
            while not self._take(_CLOSE):
                self._argument(_TEXT, depth)
            return
        self.uses.append(Use(UseKind.REQUIRED, name))
        self._operation(depth)
        self._expect(_CLOSE)

    def _operation(self, depth: int) -> None:
        """Read what follows the name in `${A:1:2}`, `${A/a/b}`, `${A#a}` or `${A^^}`."""
        if self._take(_COLON):
            self._argument(_OFFSET, depth)
            if self._take(_COLONS):
                self._argument(_TEXT, depth)
        elif self._take(_REPLACE):
            self._argument(_SOUGHT, depth)
            self._expect(_SLASHES)
            if not _CLOSE.match(self._text, self.position):
                self._argument(_REPLACEMENT, depth)
        elif self._take(_TRIM):
            self._argument(_TEXT, depth)
        else:
            self._take(_CASE)

    def _argument(self, text: re.Pattern[str], depth: int) -> None:
        """An argument is either text or one expression."""
        if self._take(_OPEN):
            self.expression(depth + 1)
        else:
            self._expect(text)

    def _take(self, token: re.Pattern[str]) -> re.Match[str] | None:
        match = token.match(self._text, self.position)
        if match:
            self.position = match.end()
        return match

    def _expect(self, token: re.Pattern[str]) -> re.Match[str]:
        match = self._take(token)
        if match is None:
            raise _InvalidError
        return match
