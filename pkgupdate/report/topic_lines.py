"""Fit the summary by topic into a terminal.

What runs is always shown, and takes no room from the rest. What has no room is counted.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from rich.text import Text

from pkgupdate.report.entries import Topic
from pkgupdate.report.fitting import Page
from pkgupdate.report.notation import PLAIN, Phrase
from pkgupdate.report.phrases import join_phrases
from pkgupdate.report.topics import TopicRow, TopicSummary
from pkgupdate.util.regex import regex

_LABELS: Final[dict[Topic, str]] = {
    Topic.VERSIONS: "Images",
    Topic.SETTINGS: "Settings",
    Topic.MOVED: "Moved",
    Topic.OTHER: "Other",
    Topic.ROUTINE: "Routine",
}
_FIRST_LINES: Final = {
    Topic.REMOVED: 3,
    Topic.REMOVED_SETTINGS: 4,
    Topic.ADDED: 2,
    Topic.SETTINGS: 6,
}
"""These topics grow to that many lines, in this order, before any other grows."""
_MAX_LINES: Final = {
    Topic.SETTINGS: 12,
    Topic.SCHEMAS: 7,
    Topic.MOVED: 3,
    Topic.OTHER: 8,
    Topic.SWITCHED_OFF: 3,
    Topic.CHART_FILES: 2,
    Topic.SAMPLES: 8,
}
"""These are of no more use for being longer."""
_FILE_LISTS: Final = (Topic.SWITCHED_OFF, Topic.CHART_FILES)
"""These change nothing that runs, so they are cut even in a small update."""
_PER_TURN: Final = 3
"""A row shows this many changes before the next row shows any."""
_WORD: Final = regex(r"… and \d+ more|(?:[+-] )?\S+")
"""A sign stays with its change."""
_NARROW: Final = 72
"""Below this width, a topic's changes stand below its label."""


class TopicLines(NamedTuple):
    """is_cut: some changes had no room."""

    lines: list[Text]
    is_cut: bool


class _Excerpt:
    """The part of one topic that is shown. It starts with what is never cut, or with one change."""

    def __init__(self, rows: Sequence[TopicRow], page: Page, *, is_whole: bool) -> None:
        self._rows, self._page = rows, page
        places = [(r, p) for r, row in enumerate(rows) for p in range(len(row.phrases))]
        self._order = sorted(places, key=self._rank)
        required = sum(phrase.is_required for row in rows for phrase in row.phrases)
        self._shown = len(places) if is_whole else max(required, 1)
        self.lines = self._render(self._shown)
        self._free_lines = len(self.lines) if required or is_whole else 0
        self._fill(len(self.lines))

    @property
    def is_whole(self) -> bool:
        return self._shown >= len(self._order)

    @property
    def room(self) -> int:
        """The lines that it takes from the other topics."""
        return len(self.lines) - self._free_lines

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

    def _rank(self, place: tuple[int, int]) -> tuple[bool, bool, int]:
        row, position = self._rows[place[0]], place[1]
        phrase = row.phrases[position]
        turn = position // _PER_TURN if row.title else 0
        return not phrase.is_required, phrase.is_minor, turn

    def _render(self, number: int) -> list[Text]:
        chosen: dict[int, list[Phrase]] = defaultdict(list)
        for row, position in sorted(self._order[:number]):
            chosen[row].append(self._rows[row].phrases[position])
        texts = [self._row_text(self._rows[row], phrases) for row, phrases in chosen.items()]
        if omitted := sum(self._rows[row].resources for row, _ in self._order[number:]):
            texts[-1].append(f" … and {omitted} more", "dim")
        return [line for text in texts for line in self._page.wrap(text, 2, _WORD)]

    def _row_text(self, row: TopicRow, phrases: Sequence[Phrase]) -> Text:
        listed = join_phrases(phrases, len(phrases), PLAIN.separator)
        return Text.assemble((f"{row.title}:", "bold"), " ", listed) if row.title else Text(listed)


def render_topics(
    summary: TopicSummary, page: Page, room: int, *, is_small: bool = False
) -> TopicLines:
    """Render each topic beside its label. room: the lines for what may be cut."""
    routine = "; ".join(filter(None, (summary.routine.crds, summary.routine.rest)))
    rows = dict(summary.rows)
    if routine:
        rows[Topic.ROUTINE] = [TopicRow("", [Phrase("", routine, is_essential=True)])]
    labels = {topic: _LABELS.get(topic, topic.value) for topic in rows}
    is_narrow = page.width < _NARROW
    column = 4 if is_narrow else max(map(len, labels.values()), default=0) + 4
    inner = Page(page.width - column)
    excerpts = {
        topic: _Excerpt(its_rows, inner, is_whole=is_small and topic not in _FILE_LISTS)
        for topic, its_rows in rows.items()
    }
    _share_room(excerpts, room)
    lines: list[Text] = []
    for topic, excerpt in excerpts.items():
        lines += _beside_label(labels[topic], excerpt.lines, column, is_narrow=is_narrow)
    return TopicLines(lines, not all(excerpt.is_whole for excerpt in excerpts.values()))


def _beside_label(label: str, lines: list[Text], column: int, *, is_narrow: bool) -> Iterator[Text]:
    head = Text.assemble("  ", (label, "bold cyan"))
    if is_narrow:
        yield head
        head = Text()
    for line in lines:
        yield head + " " * (column - len(head.plain)) + line
        head = Text()


def _share_room(excerpts: dict[Topic, _Excerpt], room: int) -> None:
    """Let what goes and comes grow first, then whichever topic has least, and the samples last."""

    def turn(topic: Topic) -> tuple[bool, bool, int]:
        taken = excerpts[topic].room
        comes_first = taken < _FIRST_LINES.get(topic, 0)
        return topic is Topic.SAMPLES, not comes_first, 0 if comes_first else taken

    growing = list(excerpts)
    while growing:
        topic = min(growing, key=turn)
        spare_lines = room - sum(excerpt.room for excerpt in excerpts.values())
        own_room = _MAX_LINES.get(topic, room) - excerpts[topic].room
        if not excerpts[topic].grow(min(spare_lines, own_room)):
            growing.remove(topic)
