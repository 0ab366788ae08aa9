"""The expected result: its lines, and the few places where several layouts are correct."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby, takewhile
from typing import NamedTuple, Protocol


@dataclass(frozen=True)
class Gap:
    """The position of an entry that upstream deleted, which had `blanks` blank lines above it.

    The blank lines above and below it now separate the same two entries, and the merge rules do not
    say which remain. Any count between the two is correct.
    """

    blanks: int


type Line = str | Gap


class Wanted(NamedTuple):
    """The expected lines; the last one is the text after the final newline."""

    lines: Sequence[Line]
    newline: str = "\n"
    bom: str = ""

    @property
    def text(self) -> str:
        """Render the text with all edits, using upstream's blank lines."""
        return self.bom + self.newline.join(line for line in self.lines if isinstance(line, str))

    def allows(self, text: str) -> bool:
        """Return whether the text is a correct result."""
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
    """Count the leading blank lines."""
    return sum(1 for _ in takewhile(lambda line: isinstance(line, str) and not line.strip(), lines))


class Case(Protocol):
    """Three versions of a file and their expected merge result."""

    def sides(self) -> tuple[str, str, str]:
        """Return the original, upstream and local texts."""

    def wanted(self) -> Wanted:
        """Return the expected text."""

    def is_read_from(self, text: str) -> bool:
        """Return whether PyYAML and ruamel.yaml read the expected values from the text."""

    def is_sound(self) -> bool:
        """Return whether all versions are valid and have their intended data."""

    def smaller(self, start: int = 0) -> Iterator[Case]:
        """Yield copies of the case with one part removed, beginning at part `start`."""
