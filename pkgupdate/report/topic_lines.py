"""Fit the summary by topic into a few lines of a terminal. What has no room is counted."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Final

from pkgupdate.report.entries import Topic
from pkgupdate.report.fitting import Page
from pkgupdate.report.notation import PLAIN
from pkgupdate.report.phrases import Phrase, join_phrases
from pkgupdate.report.styled import Text
from pkgupdate.report.topics import TopicRow, TopicSummary
from pkgupdate.util.regex import regex

_LABELS: Final[dict[Topic, str]] = {
    Topic.VERSIONS: "Images",
    Topic.SETTINGS: "Settings",
    Topic.MOVED: "Moved",
    Topic.OTHER: "Other",
    Topic.ROUTINE: "Routine",
}
_FIRST_LINES: Final = {Topic.REMOVED: 4, Topic.REMOVED_SETTINGS: 5, Topic.VERSIONS: 3}
"""These topics grow to that many lines, in this order, before any other grows."""
_MAX_LINES: Final = {Topic.OTHER: 6, Topic.SETTINGS: 9, Topic.SWITCHED_OFF: 3, Topic.CHART_FILES: 2}
"""These are of no more use for being longer."""
_PER_TURN: Final = 3
"""A row shows this many changes before the next row shows any."""
_WORD: Final = regex(r"… and \d+ more|(?:[+-] )?\S+")
"""A sign stays with its change."""
_NARROW: Final = 72
"""Below this width, a topic's changes stand below its label."""


class _Excerpt:
    """The part of one topic that is shown. It starts with the gained permissions, or one change."""

    def __init__(self, topic: Topic, rows: Sequence[TopicRow], page: Page) -> None:
        self._rows, self._page = rows, page
        self._about_omitted = ", with no gain" if topic is Topic.PERMISSIONS else ""
        places = [(r, p) for r, row in enumerate(rows) for p in range(len(row.phrases))]
        self._order = sorted(places, key=self._rank)
        gains = sum(phrase.is_gain for row in rows for phrase in row.phrases)
        self._shown = max(gains, 1)
        self.lines = self._render(self._shown)
        self._fill(len(self.lines))

    @property
    def is_whole(self) -> bool:
        return self._shown >= len(self._order)

    def grow(self, spare_lines: int) -> bool:
        """Show at least one more change if it fits, and return whether it did."""
        if self.is_whole or spare_lines <= 0:
            return False
        needed = len(self._render(self._shown + 1))
        if needed > len(self.lines) + spare_lines:
            return False
        self._fill(needed)
        return True

    def _fill(self, most_lines: int) -> None:
        while not self.is_whole and len(lines := self._render(self._shown + 1)) <= most_lines:
            self._shown, self.lines = self._shown + 1, lines

    def _rank(self, place: tuple[int, int]) -> tuple[bool, int]:
        row, position = self._rows[place[0]], place[1]
        turn = position // _PER_TURN if row.title else 0
        return not row.phrases[position].is_gain, turn

    def _render(self, number: int) -> list[Text]:
        chosen: dict[int, list[Phrase]] = defaultdict(list)
        for row, position in sorted(self._order[:number]):
            chosen[row].append(self._rows[row].phrases[position])
        texts = [self._row_text(self._rows[row], phrases) for row, phrases in chosen.items()]
        if omitted := sum(self._rows[row].resources for row, _ in self._order[number:]):
            texts[-1].append(f" … and {omitted} more{self._about_omitted}", "dim")
        return [line for text in texts for line in self._page.wrap(text, 2, _WORD)]

    def _row_text(self, row: TopicRow, phrases: Sequence[Phrase]) -> Text:
        listed = join_phrases(phrases, len(phrases), PLAIN.separator)
        return Text.assemble((f"{row.title}:", "bold"), " ", listed) if row.title else Text(listed)


def render_topics(summary: TopicSummary, page: Page, most_lines: int) -> Iterator[Text]:
    """Render each topic beside its label. Gained permissions may exceed `most_lines`."""
    routine = "; ".join(filter(None, (summary.routine.crds, summary.routine.rest)))
    rows = dict(summary.rows)
    if routine:
        rows[Topic.ROUTINE] = [TopicRow("", [Phrase("", routine)])]
    labels = {topic: _LABELS.get(topic, topic.value) for topic in rows}
    is_narrow = page.width < _NARROW
    column = 4 if is_narrow else max(map(len, labels.values()), default=0) + 4
    inner = Page(page.width - column)
    excerpts = {topic: _Excerpt(topic, its_rows, inner) for topic, its_rows in rows.items()}
    _share_room(excerpts, most_lines)
    for topic, excerpt in excerpts.items():
        head = Text.assemble("  ", (labels[topic], "bold cyan"))
        if is_narrow:
            yield head
            head = Text()
        for line in excerpt.lines:
            yield head + " " * (column - len(head.plain)) + line
            head = Text()


def _share_room(excerpts: dict[Topic, _Excerpt], most_lines: int) -> None:
    """Let the losses and images grow first, and then whichever topic is the shortest."""

    def turn(topic: Topic) -> tuple[bool, int]:
        length = len(excerpts[topic].lines)
        comes_first = length < _FIRST_LINES.get(topic, 0)
        return not comes_first, 0 if comes_first else length

    growing = list(excerpts)
    while growing:
        topic = min(growing, key=turn)
        spare_lines = most_lines - sum(len(excerpt.lines) for excerpt in excerpts.values())
        own_room = _MAX_LINES.get(topic, most_lines) - len(excerpts[topic].lines)
        if not excerpts[topic].grow(min(spare_lines, own_room)):
            growing.remove(topic)
