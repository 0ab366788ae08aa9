"""Prepare the values of a collision for display, trimmed to their differences."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from itertools import groupby
from typing import Final, NamedTuple

from pkgupdate.advice import command
from pkgupdate.document.alignment import align
from pkgupdate.document.values import MaybeValue, Missing
from pkgupdate.merge.decisions import Decision, Rule
from pkgupdate.merge.text.diff import differing_words
from pkgupdate.report.brief import VERSIONED, as_multiline_texts, field_name
from pkgupdate.report.display import (
    ABSENT,
    WHOLE,
    as_yaml,
    cut_at_same_offsets,
    divide_width,
    excerpt_differing_words,
    marked_lines,
    one_line,
    without_common_comment,
    without_common_indent,
    without_common_lines,
)
from pkgupdate.report.images import image_spans, versions_of_one_image
from pkgupdate.report.message import COMMENTS, describe_outcome, format_value, is_plain_collision
from pkgupdate.report.report import Item, Report
from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.secrets.printable import printable
from pkgupdate.util.prefixes import common_prefix_length
from pkgupdate.util.regex import regex

_CONTEXT_LINES: Final = 10
"""Lines shown of the original or winning text."""
_MAX_LINES: Final = 30
"""A losing text with more lines is reduced to its edits."""
_LONG_VALUE: Final = 250
"""The longest value shown on one line, in characters."""
LONG_VALUES: Final = 3 * _LONG_VALUE
"""The character budget for all single-line values of a collision."""

_LONG_WORDS: Final = 300
"""Above this combined length, only differing words and their context are shown."""

_PART = regex(r"[\w.+-]+|[^\w\s]")
"""The unit highlighted within a word, such as a label value in a query."""

ALIKE: Final = "only hidden values differ"

_SHORT_VALUE: Final = 40
"""Two replacements of a value up to this length are easy to compare without highlighting."""

type Marks = Mapping[tuple[str, int], Sequence[tuple[int, int]]]
"""Highlighted spans, by side and line."""


class ComparedValues(NamedTuple):
    """The values of a collision by side, and the winning side."""

    winner: str
    values: dict[str, MaybeValue]


def compared_values(item: Item, offers: Mapping[str, MaybeValue] | None = None) -> ComparedValues:
    """Return the values of a collision, reducing multi-line strings to the colliding lines.

    offers: further values by their label. One that is the result takes its place.
    """
    decision, winner = item.decision, item.winner
    sides = {"original": decision.original, "upstream": decision.upstream, "local": decision.local}
    sides |= offers or {}
    if winner == "merged":
        winner = next((name for name in offers or () if sides[name] == decision.result), "result")
        sides[winner] = decision.result
    if decision.ruling and decision.ruling.is_open:  # no winner yet
        winner = ""
    values = list(sides.values())
    lost = [sides[name] for name in ("upstream", "local") if name != winner]
    if decision.subject not in COMMENTS and any(map(_is_too_long_for_line, lost)):
        values = _as_yaml_texts(values)
    bare = [v.removesuffix("\n") if isinstance(v, str) else v for v in values]
    is_bare = decision.is_about_lines and len(set(map(repr, bare))) == len(set(map(repr, values)))
    values = bare if is_bare else without_common_lines(values)
    if decision.is_about_lines:
        values = without_common_indent(values)
    values = without_common_comment(values)
    return ComparedValues(winner, dict(zip(sides, values, strict=True)))


def _is_too_long_for_line(value: MaybeValue) -> bool:
    """Return whether a map or list is too long for one line."""
    return isinstance(value, dict | list) and len(one_line(value, WHOLE)) > _LONG_VALUE


def _as_yaml_texts(values: Iterable[MaybeValue]) -> list[MaybeValue]:
    """Format the values as YAML."""
    return [v if isinstance(v, Missing) else as_yaml(v).removesuffix("\n") for v in values]


def value_lines(
    decision: Decision, collision: ComparedValues, room: int = LONG_VALUES
) -> dict[str, list[str]]:
    """Return the display lines of each side.

    A losing text shows all its edits; other long texts are abridged. Single-line values that
    together exceed `room` are cut at the same positions, around their differences.
    """
    whole = {name: format_value(decision, value, WHOLE) for name, value in collision.values.items()}
    present = {name: text for name, text in whole.items() if text != ABSENT}
    lost = present.keys() - {"original", collision.winner}
    is_cut = False
    if sum(map(len, whole.values())) > min(room, _LONG_WORDS) and len(present) > 1:
        words = excerpt_differing_words(list(present.values()), room)
        if is_cut := bool(words) and sum(map(len, words)) <= max(room, _LONG_WORDS):
            whole |= zip(present, words, strict=True)
    listed = {name: marked_lines(value) for name, value in collision.values.items()}
    if not is_cut and sum(map(len, whole.values())) > room:
        widths = divide_width(list(map(len, present.values())), room)
        wide = {
            name: max(width, _LONG_VALUE if name in lost else 0)
            for name, width in zip(present, widths, strict=True)
            if not listed[name]
        }
        whole |= zip(
            wide, cut_at_same_offsets([whole[name] for name in wide], [*wide.values()]), strict=True
        )
    found = {}
    for name, lines in listed.items():
        lines = lines or [whole[name]]
        if len(lines) > (_MAX_LINES if name in lost else _CONTEXT_LINES + 1):
            # An open collision has no winner to compare the original with.
            before = listed.get("original" if name != "original" else collision.winner)
            lines = _edited_lines_with_context(lines, before or [])
            if name not in lost and len(lines) > _MAX_LINES:
                lines = [*lines[:_CONTEXT_LINES], f"… and {len(lines) - _CONTEXT_LINES} more lines"]
        found[name] = lines
    return found


def differing_tags(decision: Decision, collision: ComparedValues) -> dict[str, list[str]]:
    """Return each side's tag or digest if the images differ in nothing else."""
    images = [value for value in collision.values.values() if isinstance(value, str)]
    if field_name(decision.path) not in VERSIONED or len(images) < len(collision.values):
        return {}
    if versions := versions_of_one_image(images):
        return {side: [version] for side, version in zip(collision.values, versions, strict=True)}
    if any(any(image_spans(image)) for image in images):
        return {}
    start = images[0][: common_prefix_length(images)]
    name = start[: max(start.rfind(":"), start.rfind("@")) + 1]
    if not name or any("/" in image[len(name) :] for image in images):
        return {}
    return {side: [printable(str(v)[len(name) :])] for side, v in collision.values.items()}


def _edited_lines_with_context(lines: Sequence[str], before: Sequence[str]) -> list[str]:
    """Return the new lines with one line of context, counting the omitted lines."""
    known = {place for _, place in align(before, lines)}
    near = {i + beside for i in range(len(lines)) if i not in known for beside in (-1, 0, 1)}
    shown: list[str] = []
    for is_near, group in groupby(range(len(lines)), near.__contains__):
        row = [lines[i] for i in group]
        shown += row if is_near or len(row) == 1 else [f"… {len(row)} lines of the original"]
    return shown


def differing_word_spans(
    decision: Decision, values: Mapping[str, MaybeValue], shown: Mapping[str, Sequence[str]]
) -> Marks:
    """Return the differing spans in the displayed lines of strings."""
    sides = ("original", "upstream", "local")
    if not all(isinstance(values[side], str) for side in sides):
        return {}
    texts = ["\n".join(shown[side]) for side in sides]
    is_short = decision.rule is Rule.EDIT_EDIT and max(map(len, texts)) <= _SHORT_VALUE
    is_abridged = any(marked_lines(values[side]) not in ([], shown[side]) for side in sides)
    if is_short or is_abridged or not any(differing_words(*texts)):
        return {}
    marks = defaultdict(list)
    for side, text, spans in zip(sides, texts, differing_words(*texts, word=_PART), strict=True):
        for start, end in _join_spans(text, spans):
            offset = text.rfind("\n", 0, start) + 1
            marks[side, text.count("\n", 0, start)].append((start - offset, end - offset))
    return marks


def _join_spans(text: str, spans: Iterable[tuple[int, int]]) -> list[tuple[int, int]]:
    """Join spans that are separated only by punctuation such as `=`."""
    found: list[tuple[int, int]] = []
    for start, end in spans:
        if found and start - found[-1][1] < 2 and text[start - 1 : start].strip():
            start = found.pop()[0]
        found.append((start, end))
    return found


def urgency_key(item: Item) -> int:
    """Return a sort key that puts images first, then other fields, then text."""
    decision = item.decision
    if field_name(decision.path) in VERSIONED:
        return 0
    is_text = decision.text is not None or decision.is_about_lines
    return 2 if is_text or as_multiline_texts(decision.upstream, decision.local) else 1


def omitted_collisions_hint(report: Report) -> str:
    """Explain where to find the collisions that a report omits."""
    is_done = report.packages and not report.dry_run
    shown_by = (
        f"`{command('choose', report.address)}`" if is_done else "-v, --format json or `review`"
    )
    return f"more (see {shown_by})"


def has_values(decision: Decision) -> bool:
    """Return whether a collision has values to show, rather than hashes or only secrets."""
    return not decision.is_whole and not decision.upstream == decision.local == HIDDEN


def differs_only_in_hidden_values(decision: Decision) -> bool:
    """Return whether the sides differ only in hidden values."""
    is_same = has_values(decision) and decision.upstream == decision.local
    return is_same and HIDDEN in str(decision.local)


def collision_explanation(item: Item) -> str:
    """Return the explanation for a collision; empty if its values make the outcome clear."""
    words = describe_outcome(item.decision, item.winner)
    if not has_values(item.decision):
        return words if item.decision.is_whole else f"{words}; hidden"
    if differs_only_in_hidden_values(item.decision):
        return f"{words}; {ALIKE}"
    return "" if is_plain_collision(item.decision, item.winner) else words
