"""Match the `pattern` of a CRD in bounded time.

The API server uses RE2, whose time is linear. Python backtracks, so that `^([a-z0-9]+[-.]?)+$`
never finishes on a long name with a final `_`. RE2's binding has no wheels for musl, so Alpine
would need a compiler. The timeout of the `regex` package does not cover compiling, where
`((a{1000}){1000}){10}` takes over a gigabyte, and an interval timer works only in the main thread.
So Python only parses the pattern and matches single characters, and this module follows all
positions in the text at once, as the bits of an integer.

Python's parser is private. If a release changes it, patterns go unchecked, and the tests fail.
"""

import re
import warnings
from functools import lru_cache
from typing import Any, Final

from pkgupdate.util.regex import regex

MAX_WORK: Final = 200_000
"""The steps for one value. A step on a long text counts once for each 4,096 characters."""
_NOT_PYTHON: Final = regex(r"\[:\^?\w+:\]|\\[pPQz]")
"""RE2 syntax that Python's regular expressions lack or read differently."""
_FLAGS_AFTER_ANCHOR: Final = regex(r"\A\^(\(\?[is]+\))")
_CHARACTERS: Final = ("LITERAL", "NOT_LITERAL", "ANY", "IN")
_parser: Final[Any] = getattr(re, "_parser", None)
_compiler: Final[Any] = getattr(re, "_compiler", None)


class _Undecided(Exception):
    """The pattern is not RE2, or takes too many steps."""


@lru_cache(maxsize=1024)  # resources repeat values such as `5m`
def matches_pattern(pattern: str, text: str) -> bool | None:
    """Return whether an RE2 pattern matches somewhere in the text; None if that is unknown."""
    if _NOT_PYTHON.search(pattern):
        return None
    try:
        nodes = _parse(pattern)
        everywhere = (2 << len(text)) - 1
        return bool(_Search(text).follow(nodes, everywhere, nodes.state.flags))
    except _Undecided, re.error, RecursionError, OverflowError, ValueError:
        return None
    except AttributeError, TypeError:  # this Python's parser is different
        return None


@lru_cache(maxsize=256)
def _parse(pattern: str) -> Any:
    # RE2 allows flags anywhere, and Python only at the start. Before `^`, they mean the same.
    pattern = _FLAGS_AFTER_ANCHOR.sub(r"\1^", pattern)
    with warnings.catch_warnings(action="ignore"):  # about syntax that Python may give a meaning
        return _parser.parse(pattern, re.ASCII)  # as in RE2, `\d` and `\w` are ASCII


class _Search:
    """A set of positions is an integer, whose bit n stands for the place before character n."""

    def __init__(self, text: str) -> None:
        self._text = text
        self._work = 0
        self._positions: dict[int, int] = {}

    def follow(self, nodes: Any, positions: int, flags: int) -> int:
        """Return where a sequence of nodes can end if it starts at one of the positions."""
        self._count(1)
        for node in nodes:
            if not positions:
                break
            positions = self._follow_node(node, positions, flags)
        return positions

    def _follow_node(self, node: Any, positions: int, flags: int) -> int:
        self._count(1 + (len(self._text) >> 12))
        operator, argument = node
        if operator.name in _CHARACTERS:
            return (positions & self._matching_positions(node, flags)) << 1
        if operator.name == "AT":
            return positions & self._matching_positions(node, flags)
        if operator.name == "SUBPATTERN":
            _, added_flags, removed_flags, nodes = argument
            return self.follow(nodes, positions, (flags | added_flags) & ~removed_flags)
        if operator.name == "BRANCH":
            ends = 0
            for alternative in argument[1]:
                ends |= self.follow(alternative, positions, flags)
            return ends
        if operator.name in ("MAX_REPEAT", "MIN_REPEAT"):
            return self._repeat(argument, positions, flags)
        raise _Undecided  # lookaround or a backreference, which the server refuses

    def _repeat(self, repetition: Any, positions: int, flags: int) -> int:
        least, most, nodes = repetition
        for _ in range(least):
            positions = self.follow(nodes, positions, flags)
        reached = positions
        for _ in range(most - least):
            # An earlier arrival at a position had more repetitions left, so only new ones count.
            positions = self.follow(nodes, positions, flags) & ~reached
            if not positions:
                break
            reached |= positions
        return reached

    def _matching_positions(self, node: Any, flags: int) -> int:
        """Return the positions at which one character or anchor matches."""
        if id(node) not in self._positions:
            self._count(len(self._text) >> 4)
            if node[1] is _parser.AT_END and not flags & re.MULTILINE:
                return 1 << len(self._text)  # Python's `$` also matches before a final newline
            single = _compiler.compile(_parser.SubPattern(_parser.State(), [node]), flags)
            bits = ["0"] * (len(self._text) + 1)
            for match in single.finditer(self._text):
                bits[match.start()] = "1"
            self._positions[id(node)] = int("".join(reversed(bits)), 2)
        return self._positions[id(node)]

    def _count(self, steps: int) -> None:
        self._work += steps
        if self._work > MAX_WORK:
            raise _Undecided
