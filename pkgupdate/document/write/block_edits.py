"""Changes of one block collection as splices of whole lines."""

from bisect import bisect_left

from pkgupdate.document.geometry import Geometry
from pkgupdate.document.nodes import Collection, Mapping
from pkgupdate.document.write.changeset import Changes
from pkgupdate.document.write.edits import InsertEntry
from pkgupdate.document.write.fragment import Fragment, FragmentBuilder
from pkgupdate.document.write.render import indented
from pkgupdate.document.write.splices import Piece, Span, Splices, merge_ranges
from pkgupdate.util.lines import plain_lines


class BlockEditor:
    """Deletes, inserts and reorders the entries of one non-empty block collection."""

    def __init__(
        self,
        geometry: Geometry,
        builder: FragmentBuilder,
        splices: Splices,
        changes: Changes,
        depth: int,
    ) -> None:
        self.geometry = geometry
        self.builder = builder
        self.splices = splices
        self.changes = changes
        self.collection = changes.collection
        self.depth = depth
        self.column = geometry.column(geometry.entry_start(self.collection, 0))
        self.compact = not geometry.is_on_own_line(self.collection, 0)

    def apply_block_edits(self) -> None:
        """Add the splices for deletes, inserts and the order."""
        if self.changes.is_reordered or (self.compact and self._changes_first_entry()):
            self._rewrite_all_entries()
            return
        self._delete_entries()
        self._insert_entries()

    def entries_moved_to_dash_line(self) -> set[int]:
        """Return the entries that move onto a dash's line; their head comments move too."""
        if not self.compact or not (self.changes.is_reordered or self._changes_first_entry()):
            return set()
        first = self.changes.final_entries()[:1]
        return {slot for slot in first if isinstance(slot, int)}

    def _changes_first_entry(self) -> bool:
        """Return whether a compact collection gets a different first entry."""
        slots = self.changes.final_entries()
        return not slots or slots[0] != 0

    def _join_lines(self, lines: list[str]) -> str:
        return "".join(line + self.geometry.newline for line in lines)

    def _build_fragment(self, insert: InsertEntry) -> Fragment:
        return self.builder.build_entry(insert.content, insert.key, self.collection)

    def _insert_entries(self) -> None:
        for anchor, inserts in self.changes.insertions_by_predecessor():
            fragments = [self._build_fragment(insert) for insert in inserts]
            if not fragments:
                continue
            position, blanks_before, blanks_after = self._insertion_position(anchor, fragments)
            lines = [""] * blanks_before
            for number, fragment in enumerate(fragments):
                if number:
                    lines += [""] * fragment.blanks_before
                lines += indented(fragment.entry, self.column)
            lines += [""] * blanks_after
            self.splices.replace_range(
                position, position, self._join_lines(lines), depth=self.depth
            )

    def _insertion_position(self, anchor: int, new: list[Fragment]) -> tuple[int, int, int]:
        """Return where new entries go, and how many blank lines they bring before and after them.

        anchor: the entry that they follow, -1 if they come first.
        """
        geometry, collection, live = self.geometry, self.collection, self.changes.surviving_indexes
        if anchor < 0:
            first = live[0] if live else 0
            before, after = (0, new[-1].blanks_after) if live else (new[0].blanks_before, 0)
            head = geometry.own_head_comment_start(collection, first)
            above = head if collection is geometry.root else geometry.blank_lines_start(head, 0)
            if not first and live and after and not new[0].blanks_before and above < head:
                return above, 0, 0  # the blank lines that are there come after them
            return head, before, after
        end, before, after = geometry.entry_end(collection, anchor), new[0].blanks_before, 0
        if anchor + 1 in live:
            head = geometry.head_comment_start(collection, anchor + 1)
            if end == head:
                after = new[-1].blanks_after
            elif before and not new[-1].blanks_after and head == geometry.blank_lines_end(end):
                return head, 0, 0  # the blank lines that are there come before them
        return end, before, after

    def _delete_entries(self) -> None:
        """Delete entries with their own comments, so that no two gaps of blank lines remain.

        A replacement entry brings its own blank lines, so the old ones are removed.
        """
        geometry, collection, text = self.geometry, self.collection, self.geometry.text
        live = self.changes.surviving_indexes
        first = live[0] if live else len(collection.entries)
        followed = {
            anchor for anchor, inserts in self.changes.insertions_by_predecessor() if inserts
        }
        last_end = geometry.blank_lines_end(
            geometry.entry_end(collection, len(collection.entries) - 1)
        )
        ends_document = last_end >= len(text) or text.startswith("...", last_end)
        ranges: list[tuple[int, int]] = []
        is_parted = False  # is there a gap, or nothing, above the entries that go here?
        for index in sorted(self.changes.deletes):
            start = geometry.own_head_comment_start(collection, index)
            end = geometry.entry_end(collection, index)
            after = geometry.blank_lines_end(end)
            lowest = geometry.entry_end(collection, index - 1) if index else 0
            before = geometry.blank_lines_start(start, lowest)
            is_next = index - 1 in self.changes.deletes and before == lowest
            is_parted = before < start or start == 0 or (is_next and is_parted)
            opens = index < first and collection is not geometry.root
            is_last = index > (live[-1] if live else len(collection.entries) - 2)
            ends_here = is_last and collection is not geometry.root
            if ends_here or (index > first and live[bisect_left(live, index) - 1] in followed):
                ranges.append((before, start))
            elif is_last and ends_document:
                ranges.append((before if live and index >= first else start, start))
            elif is_parted or opens:
                ranges.append((end, after))
            ranges.append((start, end))
        # Gap and entry stay apart: an outer collection may insert something just between them.
        for start, end in merge_ranges(sorted(ranges)):
            self.splices.replace_range(start, end, depth=self.depth)

    def _rewrite_all_entries(self) -> None:
        """Rewrite all entries as moved spans, leaving the gaps between them in place."""
        geometry, collection = self.geometry, self.collection
        count = len(collection.entries)
        start = (
            geometry.entry_start(collection, 0)
            if self.compact
            else geometry.own_head_comment_start(collection, 0)
        )
        end = geometry.entry_end(collection, count - 1)
        gaps, last_gap = self._gaps_between_entries()
        pieces: list[Piece] = []
        above: list[str] = []
        keeps = False  # does the entry before end in a scalar that would swallow blank lines?
        for number, slot in enumerate(self.changes.final_entries()):
            beside_dash = self.compact and number == 0
            if isinstance(slot, InsertEntry):
                fragment = self._build_fragment(slot)
                lines = fragment.entry
                if beside_dash:
                    above += lines[: fragment.heads]
                    lines = lines[fragment.heads :]
                elif number:
                    pieces.append(geometry.newline * fragment.blanks_before)
                text = self._join_lines(indented(lines, self.column))
                pieces.append(text[self.column :] if beside_dash else text)
            else:
                gap = gaps.pop(0)
                if beside_dash:
                    above += [
                        x.strip()
                        for piece in gap
                        if isinstance(piece, str)
                        for x in plain_lines(piece)
                    ]
                else:
                    pieces += self._gap_without_blank_lines(gap) if keeps else gap
                pieces += self._moved_entry_spans(slot, beside_dash, above)
                keeps = geometry.keeps_blank_lines(collection.entries[slot].value)
        pieces += [piece for gap in gaps for piece in gap] + last_gap
        self.splices.replace_range(start, end, *pieces, depth=self.depth)
        if above:
            line = geometry.line_start(start)
            pad = len(geometry.text[line:start]) - len(geometry.text[line:start].lstrip(" "))
            self.splices.replace_range(
                line, line, self._join_lines(indented(above, pad)), depth=self.depth, leads=True
            )

    def _moved_entry_spans(self, index: int, beside_dash: bool, above: list[str]) -> list[Piece]:
        geometry, collection = self.geometry, self.collection
        start, tail = geometry.entry_start(collection, index), geometry.entry_end(collection, index)
        if beside_dash:
            lines = self.changes.comments.get((index, "head"))
            if index and lines is None:
                head = geometry.lines(
                    geometry.head_comment_start(collection, index), geometry.line_start(start)
                )
                lines = tuple(line.strip() for line in head)
            above += lines or ()
            return [Span(start, tail)]
        if self.compact and index == 0:
            return [" " * self.column, Span(start, tail)]
        return [Span(geometry.own_head_comment_start(collection, index), tail)]

    def _gap_without_blank_lines(self, gap: list[Piece]) -> list[Piece]:
        texts = [p if isinstance(p, str) else self.geometry.text[p.start : p.end] for p in gap]
        return [self._join_lines([x for text in texts for x in plain_lines(text) if x.strip()])]

    def _gaps_between_entries(self) -> tuple[list[list[Piece]], list[Piece]]:
        """Return the gap before each surviving entry, and the trailing gap.

        Comments of gaps around deleted entries stay; their blank lines go.
        """
        geometry, collection = self.geometry, self.collection
        gaps: list[list[Piece]] = []
        pending: list[Piece] = []
        for index in range(len(collection.entries)):
            begin = geometry.entry_end(collection, index - 1) if index else 0
            finish = geometry.head_comment_start(collection, index) if index else 0
            if index in self.changes.deletes or not gaps:
                comments = [x for x in geometry.lines(begin, finish) if x.strip()]
                if comments:
                    pending.append(self._join_lines(comments))
                if index in self.changes.deletes:
                    continue
                gap: list[Piece] = []
            else:
                gap = [Span(begin, finish)] if finish > begin else []
            gaps.append(pending + gap)
            pending = []
        return gaps, pending


def empty_collection_text(collection: Collection) -> str:
    """Return how an empty collection of this kind is written."""
    return "{}" if isinstance(collection, Mapping) else "[]"
