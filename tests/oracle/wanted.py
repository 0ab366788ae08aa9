"""The expected result: its lines, and the few places where several layouts are correct."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby, takewhile
from typing import NamedTuple, Protocol, TypeAlias


@dataclass(frozen=True)
class Gap:
    """Upstream deleted something here that had `blanks` blank lines above it.

    The blank lines above and below it now part the same two neighbours, and the merge rules do not
    say which of the two gaps stays. Any number from the smaller to the larger one is right.
    """

    blanks: int


Line: TypeAlias = str | Gap


class Wanted(NamedTuple):
    """The merged text: its lines (the last one is what follows the last line end)."""

    lines: Sequence[Line]
    newline: str = "\n"
    bom: str = ""

    @property
    def text(self) -> str:
        """The text with all edits, and the gaps as upstream has them."""
        return self.bom + self.newline.join(line for line in self.lines if isinstance(line, str))

    def allows(self, text: str) -> bool:
        """Is this text right?"""
        if text == self.text:
            return True
        if not text.startswith(self.bom):
            return False
        got = text[len(self.bom) :].split(self.newline)
        # A line of blanks may be one between two entries, or the end of the text above.
        return self._fits(got, lambda line: not line) or self._fits(got, str.isspace)

    def _fits(self, got: Sequence[str], is_blank: Callable[[str], bool]) -> bool:
        position = 0
        groups = groupby(
            self.lines, lambda line: isinstance(line, Gap) or not line or is_blank(line)
        )
        runs = [(is_gap, list(group)) for is_gap, group in groups]
        for (is_gap, run), (_, following) in zip(runs, [*runs[1:], (False, [])], strict=True):
            size = len(run)
            if is_gap:
                gaps = [line.blanks for line in run if isinstance(line, Gap)]
                gaps.append(size - len(gaps))
                size = _blanks(got[position:]) - _blanks(following)
                if not min(gaps) <= size <= max(gaps):
                    return False
            elif got[position : position + size] != run:
                return False
            position += size
        return position == len(got)


def _blanks(lines: Sequence[Line]) -> int:
    """How many lines without text they begin with."""
    return sum(1 for _ in takewhile(lambda line: isinstance(line, str) and not line.strip(), lines))


class Case(Protocol):
    """Three versions of a file, and what has to come out of their merge."""

    def sides(self) -> tuple[str, str, str]:
        """Original, upstream and local."""

    def wanted(self) -> Wanted:
        """The merged text."""

    def is_read_from(self, text: str) -> bool:
        """Do PyYAML and ruamel.yaml read the right values from this text?"""

    def is_sound(self) -> bool:
        """Are all versions legal, and do they mean what they are to mean?"""

    def smaller(self, start: int = 0) -> Iterator[Case]:
        """Yield copies of the case with one part removed, beginning at part `start`."""
