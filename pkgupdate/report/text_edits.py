"""Show a collision in a long text as each side's change to the original.

  upstream    containers:
            + - name: proxy
> local     - replicas: 1
            + replicas: 3
"""

from collections.abc import Iterator, Sequence
from typing import Final

from pkgupdate.document.alignment import align
from pkgupdate.document.values import MaybeValue, Missing
from pkgupdate.merge.decisions import Decision, Rule
from pkgupdate.report.collided import ComparedValues, value_lines
from pkgupdate.report.display import count
from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.secrets.printable import printable

_MAX_COPIED_LINES: Final = 9
"""Texts with this many lines in all are easier to read whole."""
_MAX_USED_LINES: Final = 10
"""The lines shown of the change that is used. One that is lost is in no file, and stays whole."""
_MAX_REMOVED_RUN: Final = 3


def side_edits(decision: Decision, collision: ComparedValues) -> dict[str, list[str]]:
    """Return the signed lines of each side except the original; nothing if whole values suit."""
    if decision.rule is Rule.PIPELINE_REPLACED:
        return {}
    texts = {side: _lines(value) for side, value in collision.values.items()}
    sides = {side: lines for side, lines in texts.items() if lines is not None}
    if len(sides) < len(texts) or sum(map(len, sides.values())) <= _MAX_COPIED_LINES:
        return {}
    original = sides.pop("original")
    # Hidden lines look equal, so a comparison would miss their changes.
    if not original or original in sides.values() or any(HIDDEN in line for line in original):
        return {}
    edits = {}
    for side, lines in sides.items():
        edit = _dedented(list(_signed_lines(original, lines)))
        edits[side] = _limited(edit, _MAX_USED_LINES) if side == collision.winner else edit
    # Each side of a complete rewrite would repeat the original.
    copies = value_lines(decision, collision)
    is_shorter = sum(map(len, edits.values())) <= sum(map(len, copies.values()))
    return edits if is_shorter else {}


def _lines(value: MaybeValue) -> list[str] | None:
    if isinstance(value, Missing):
        return []
    return value.split("\n") if isinstance(value, str) else None


def _signed_lines(old: Sequence[str], new: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Yield the changed lines. Only an insertion needs the line above it as context."""
    old_start = new_start = 0
    shown_until: int | None = None
    for old_end, new_end in (*align(old, new), (len(old), len(new))):
        removed, added = old[old_start:old_end], new[new_start:new_end]
        if removed or added:
            context = [] if removed else old[:old_start][-1:]
            if shown_until is not None and old_start - len(context) > shown_until:
                yield "…", ""
            yield from ((" ", line) for line in context)
            yield from _removed_lines(removed)
            yield from (("+", line) for line in added)
            shown_until = old_end
        old_start, new_start = old_end + 1, new_end + 1


def _removed_lines(lines: Sequence[str]) -> Iterator[tuple[str, str]]:
    shown = lines if len(lines) <= _MAX_REMOVED_RUN + 1 else lines[:_MAX_REMOVED_RUN]
    yield from (("-", line) for line in shown)
    if omitted := len(lines) - len(shown):
        yield f"- … and {omitted} more lines", ""


def _dedented(lines: Sequence[tuple[str, str]]) -> list[str]:
    indents = (len(line) - len(line.lstrip(" ")) for _, line in lines if line.strip())
    margin = min(indents, default=0)
    return [f"{sign} {_visible(line[margin:])}".rstrip() for sign, line in lines]


def _visible(line: str) -> str:
    trimmed = line.rstrip(" ")
    return printable(trimmed) + "␣" * (len(line) - len(trimmed))


def _limited(lines: list[str], most: int) -> list[str]:
    if len(lines) <= most + 1:
        return lines
    return [*lines[:most], f"… and {count(len(lines) - most, 'more line')} of this change"]
