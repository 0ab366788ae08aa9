"""Keep the column of each comment line: in commented-out YAML, it gives the depth."""

from collections import Counter
from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.document.entry_comments import CommentPlace, block_comment_lines
from pkgupdate.document.geometry import SpliceError
from pkgupdate.document.values import Missing
from pkgupdate.document.write.document_comments import outer_comment_lines
from pkgupdate.document.write.edits import DocumentCommentPlace
from pkgupdate.document.write.render import UnalignedLine
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import Slot, SlotSides
from pkgupdate.util.lines import indent_width

if TYPE_CHECKING:
    from pkgupdate.document.document import Document


class _Block(NamedTuple):
    """The lines of one version of a comment as written, and the column of their entry."""

    lines: Sequence[str] = ()
    column: int = 0


def place_entry_comment(
    sides: SlotSides, place: CommentPlace, lines: Sequence[str]
) -> tuple[str, ...]:
    """Return the merged `head` or `foot` lines, each indented relative to the local entry."""
    return _place_lines(sides.map(lambda slot: _entry_block(slot, place)), lines)


def place_document_comment(
    documents: Sides[Document | None], place: DocumentCommentPlace, lines: Sequence[str]
) -> tuple[str, ...]:
    """Return the merged `header` or `end` lines with their indentation."""
    blocks = documents.map(lambda d: _Block(outer_comment_lines(d, place) if d else ()))
    return _place_lines(blocks, lines)


def _entry_block(slot: Slot | Missing, place: CommentPlace) -> _Block:
    if isinstance(slot, Missing) or slot.collection is None or slot.collection.flow:
        return _Block()
    geometry, entry = slot.document.geometry, (slot.collection, slot.position)
    try:
        column = geometry.column(geometry.entry_start(*entry))
        return _Block(block_comment_lines(geometry, *entry, place), column)
    except SpliceError:
        return _Block()


def _place_lines(blocks: Sides[_Block], lines: Sequence[str]) -> tuple[str, ...]:
    """Merge the indentation of each line three ways. Local wins if both sides changed it."""
    shifts = blocks.map(lambda block: _shifts_by_text(block, blocks.local.column))
    seen: Counter[str] = Counter()
    placed: list[str] = []
    for line in lines:
        text = line.strip()
        original, upstream, local = (side.get((text, seen[text])) for side in shifts)
        seen[text] += 1
        shift = upstream if local is None or (local == original and upstream is not None) else local
        placed.append(line if shift is None or not text else UnalignedLine(shift, line))
    return tuple(placed)


def _shifts_by_text(block: _Block, local_column: int) -> dict[tuple[str, int], int]:
    """Map each line, and its number among equal ones, to its distance from the local entry.

    A `#` in the first column stays there, however the local entry is indented.
    """
    seen: Counter[str] = Counter()
    shifts = {}
    for line in block.lines:
        text, width = line.strip(), indent_width(line)
        is_at_margin = width == 0 < block.column
        shifts[text, seen[text]] = -local_column if is_at_margin else width - block.column
        seen[text] += 1
    return shifts
