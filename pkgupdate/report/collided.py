"""Places where both sides changed the same thing: their values, cut to what differs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from itertools import groupby
from typing import Final, NamedTuple, TypeAlias

from pkgupdate.document.alignment import align
from pkgupdate.document.values import MaybeValue, Missing
from pkgupdate.merge.decisions import Decision, Rule
from pkgupdate.merge.text.diff import differing_words
from pkgupdate.printable import printable
from pkgupdate.regex import regex
from pkgupdate.report.brief import VERSIONED, as_texts, field_name
from pkgupdate.report.display import (
    ABSENT,
    WHOLE,
    around_words,
    as_yaml,
    common_start,
    cut_alike,
    one_line,
    shares,
    text_lines,
    without_common_comment,
    without_common_indent,
    without_common_lines,
)
from pkgupdate.report.message import COMMENTS, PLAIN, outcome, shown
from pkgupdate.report.report import Item, Report
from pkgupdate.secrets import HIDDEN

_SOME: Final = 10
"""So many lines of a text are shown that nobody loses."""
_MANY: Final = 30
"""Of a text that somebody loses, so many lines are shown, or else all that they edited."""
_LONG_VALUE: Final = 250
"""Characters of a value that is told on one line."""
LONG_VALUES: Final = 3 * _LONG_VALUE
"""Characters of all sides of a collision together, where they are no texts of several lines."""

_LONG_WORDS: Final = 300
"""Of sides that are longer together, only words that differ are shown, with some beside them."""

_PART = regex(r"[\w.+-]+|[^\w\s]")
"""What is marked as different within a word, such as a label's value in a query."""

ALIKE: Final = "only what is hidden differs"

Marks: TypeAlias = "Mapping[str, Sequence[tuple[int, int]]]"
"""Spans in the texts of values, by their names."""


class Compared(NamedTuple):
    """A place where sides collide: their values by name, and the name of what stands."""

    winner: str
    values: dict[str, MaybeValue]


def compared(item: Item) -> Compared:
    """What collided, value beside value; of texts the lines that did."""
    decision = item.decision
    sides = {"original": decision.original, "upstream": decision.upstream, "local": decision.local}
    if item.winner == "merged":
        sides["result"] = decision.result
    winner = "result" if item.winner == "merged" else item.winner
    if decision.ruling and decision.ruling.is_open:  # nothing stands yet
        winner = ""
    values = list(sides.values())
    lost = [sides[name] for name in ("upstream", "local") if name != winner]
    if decision.subject not in COMMENTS and any(map(_is_long, lost)):
        values = _as_lines(values)
    bare = [v.removesuffix("\n") if isinstance(v, str) else v for v in values]
    is_bare = decision.is_about_lines and len(set(map(repr, bare))) == len(set(map(repr, values)))
    values = bare if is_bare else without_common_lines(values)
    if decision.is_about_lines:
        values = without_common_indent(values)
    values = without_common_comment(values)
    return Compared(winner, dict(zip(sides, values, strict=True)))


def _is_long(value: MaybeValue) -> bool:
    """Is it a map or a list that no line can show?"""
    return isinstance(value, dict | list) and len(one_line(value, WHOLE)) > _LONG_VALUE


def _as_lines(values: Iterable[MaybeValue]) -> list[MaybeValue]:
    """The values as texts of YAML."""
    return [v if isinstance(v, Missing) else as_yaml(v).removesuffix("\n") for v in values]


def value_lines(
    decision: Decision, stretch: Compared, room: int = LONG_VALUES
) -> dict[str, list[str]]:
    """What each side has there, by its name: the lines of a text, or a value on one line.

    Of what is lost, all edits are there. Of long texts that stand, or that both sides left behind,
    some lines are.
    Other values are cut at the same places if together they have more characters than there is room
    for: to the words that differ, or else to where they begin to differ.
    """
    whole = {name: shown(decision, value, WHOLE) for name, value in stretch.values.items()}
    present = {name: text for name, text in whole.items() if text != ABSENT}
    lost = present.keys() - {"original", stretch.winner}
    is_cut = False
    if sum(map(len, whole.values())) > min(room, _LONG_WORDS) and len(present) > 1:
        words = around_words(list(present.values()), room)
        if is_cut := bool(words) and sum(map(len, words)) <= max(room, _LONG_WORDS):
            whole |= zip(present, words, strict=True)
    listed = {name: text_lines(value) for name, value in stretch.values.items()}
    if not is_cut and sum(map(len, whole.values())) > room:
        widths = shares(list(map(len, present.values())), room)
        wide = {
            name: max(width, _LONG_VALUE if name in lost else 0)
            for name, width in zip(present, widths, strict=True)
            if not listed[name]
        }
        whole |= zip(wide, cut_alike([whole[name] for name in wide], [*wide.values()]), strict=True)
    found = {}
    for name, lines in listed.items():
        lines = lines or [whole[name]]
        if len(lines) > (_MANY if name in lost else _SOME + 1):
            before = listed["original" if name != "original" else stretch.winner]
            lines = _edits(lines, before or [])
            if name not in lost and len(lines) > _MANY:
                lines = [*lines[:_SOME], f"… and {len(lines) - _SOME} more lines"]
        found[name] = lines
    return found


def tags_alone(decision: Decision, stretch: Compared) -> dict[str, list[str]]:
    """The tags and digests of each side, by its name, if nothing else of an image differs."""
    images = [value for value in stretch.values.values() if isinstance(value, str)]
    if field_name(decision.path) not in VERSIONED or len(images) < len(stretch.values):
        return {}
    start = images[0][: common_start(images)]
    name = start[: max(start.rfind(":"), start.rfind("@")) + 1]
    if not name or any("/" in image[len(name) :] for image in images):
        return {}
    return {side: [printable(str(v)[len(name) :])] for side, v in stretch.values.items()}


def _edits(lines: Sequence[str], before: Sequence[str]) -> list[str]:
    """The lines that are new in a text, each with its neighbours; others are counted."""
    known = {place for _, place in align(before, lines)}
    near = {i + beside for i in range(len(lines)) if i not in known for beside in (-1, 0, 1)}
    shown: list[str] = []
    for is_near, group in groupby(range(len(lines)), near.__contains__):
        row = [lines[i] for i in group]
        shown += row if is_near or len(row) == 1 else [f"… {len(row)} lines of the original"]
    return shown


def marked_words(
    decision: Decision, values: Mapping[str, MaybeValue], shown: Mapping[str, Sequence[str]]
) -> Marks:
    """Which words, or parts of them, differ in texts of one line, by the names of the values."""
    sides = ("original", "upstream", "local")
    if decision.rule is Rule.EDIT_EDIT or not all(
        isinstance(values[side], str) and len(shown[side]) == 1 for side in sides
    ):
        return {}
    texts = [shown[side][0] for side in sides]
    if not any(differing_words(*texts)):
        return {}
    spans = differing_words(*texts, word=_PART)
    return dict(zip(sides, map(_joined, texts, spans), strict=True))


def _joined(text: str, spans: Iterable[tuple[int, int]]) -> list[tuple[int, int]]:
    """The spans, as one where only a sign like `=` is between them."""
    found: list[tuple[int, int]] = []
    for start, end in spans:
        if found and start - found[-1][1] < 2 and text[start - 1 : start].strip():
            start = found.pop()[0]
        found.append((start, end))
    return found


def urgency(item: Item) -> int:
    """Which collisions are shown first if there is no room for all: images, fields, then texts."""
    decision = item.decision
    if field_name(decision.path) in VERSIONED:
        return 0
    is_text = decision.text is not None or decision.is_about_lines
    return 2 if is_text or as_texts(decision.upstream, decision.local) else 1


def values_elsewhere(report: Report) -> str:
    """What to say of collisions that a report has no room for: who shows their values now."""
    is_done = report.packages and not report.dry_run
    shown_by = "`pkgupdate choose` shows" if is_done else "-v, --format json and `review` show"
    return f"more, whose values {shown_by}"


def has_values(decision: Decision) -> bool:
    """Are there values of a collision to be shown, and not stand-ins or secrets alone?"""
    return not decision.is_whole and not decision.upstream == decision.local == HIDDEN


def looks_alike(decision: Decision) -> bool:
    """Do the values of the sides differ in nothing that is shown, but in a password, say?"""
    is_same = has_values(decision) and decision.upstream == decision.local
    return is_same and HIDDEN in str(decision.local)


def beside_values(item: Item) -> str:
    """What is to be said of a collision beside its values; nothing where they tell it."""
    words = outcome(item.decision, item.winner)
    if not has_values(item.decision):
        return words if item.decision.is_whole else f"{words}; hidden"
    if looks_alike(item.decision):
        return f"{words}; {ALIKE}"
    if item.decision.ruling:
        return words
    return "" if words in PLAIN else words
