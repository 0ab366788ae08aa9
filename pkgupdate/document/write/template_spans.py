"""Where the lines of a template's YAML are after a merge, indexed by where they were before."""

from bisect import bisect_left
from collections.abc import Sequence
from itertools import accumulate
from typing import NamedTuple


class Span(NamedTuple):
    """The first and last line of an entry or value, before the merge and after it."""

    start: int
    end: int
    new_start: int
    new_end: int
    is_leaf: bool = False


class SpanIndex:
    """Finds the merged lines around an old line, without visiting every span each time."""

    def __init__(self, spans: Sequence[Span], line_count: int) -> None:
        by_start = sorted(spans, key=lambda span: span.start)
        new_starts = [span.new_start for span in by_start]
        self._starts = [span.start for span in by_start]
        self._last_start_above = list(accumulate(new_starts, max, initial=-1))
        self._first_start_below = list(accumulate(reversed(new_starts), min, initial=line_count))
        self._first_start_below.reverse()

        self._by_end = sorted(spans, key=lambda span: span.end)
        self._ends = [span.end for span in self._by_end]
        leaf_ends = (span.new_end if span.is_leaf else -1 for span in self._by_end)
        self._last_leaf_end_above = list(accumulate(leaf_ends, max, initial=-1))
        self._progress: dict[int, tuple[int, int]] = {}

        # Children are recorded after their parents, so the innermost span wins.
        self._at_line = {line: span for span in spans for line in (span.start, span.end)}

    def innermost_at(self, line: int) -> Span | None:
        """Return the innermost span that began or ended in an old line."""
        return self._at_line.get(line)

    def bounds(self, line: int, block_start: int) -> tuple[int, int]:
        """Return the positions that keep a hidden line of a block between the same nodes.

        It stays below the start of every entry above it, and below the end of leaves and of the
        entries that began in its block. Calls must come in the order of `line`.
        """
        started = bisect_left(self._starts, line)
        ended = bisect_left(self._ends, line)
        last_above = max(
            self._last_start_above[started],
            self._last_leaf_end_above[ended],
            self._last_end_in_block(block_start, ended),
        )
        return last_above + 1, self._first_start_below[started]

    def _last_end_in_block(self, block_start: int, ended: int) -> int:
        """Continue where the block's previous hidden line stopped: one `if` may wrap the file."""
        nothing_read = bisect_left(self._ends, block_start), -1
        read, last_end = self._progress.get(block_start, nothing_read)
        for span in self._by_end[read:ended]:
            if span.start >= block_start:
                last_end = max(last_end, span.new_end)
        self._progress[block_start] = max(read, ended), last_end
        return last_end
