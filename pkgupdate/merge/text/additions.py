"""Settle the lines that both sides added to a config text.

Different statements at one point both stay. Within one section or block, wherever the two sides put
it, an equal statement stays once, and an option with two values collides. Statements that may
repeat both stay, and are reported if they are nearly the same.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from functools import cached_property
from itertools import accumulate, chain, islice, product
from typing import Final

from pkgupdate.matching.thresholds import MAJORITY, MAX_ITEM_PAIRS
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff import Piece, indent_level
from pkgupdate.merge.text.outline import (
    OutlineEntry,
    closes_and_opens_block,
    in_profile_table,
    is_config_text,
    parse_outline,
    strip_comment,
)
from pkgupdate.merge.three_way import Winner
from pkgupdate.util.regex import regex

_TEMPLATE_STATEMENT: Final = regex(r"\{\{-?\s*(?:if|else|range|with|end)\b|\{%|<%")
_SEPARATOR: Final = regex(r"\s*[=:]\s*|\s+")
_SUBJECT: Final = regex(r"[\"']?([^\s=]+)[\s=]+\S")
"""What a repeated option is about, as in `Environment=LANG=C` or `add_header Vary Origin`."""


class TextAdditions:
    """The additions in one merge of the file or string `name`. Pass it to `merge_lines`.

    winner: the side that wins by default. Two values of one option collide at its line.
    """

    def __init__(self, name: str, winner: Winner = "local") -> None:
        self._winner = winner
        self.name = name.rpartition("/")[2]
        self._is_flat = in_profile_table("flat_name", self.name)
        self._texts: Sides[list[str]] = Sides([], [], [])
        self._pieces: list[Piece] = []
        self._unordered: list[list[Piece]] = []
        self._duplicates: list[tuple[str, Piece, Piece]] = []

    def apply_addition_rule(self, pieces: list[Piece], texts: Sides[list[str]]) -> list[Piece]:
        """Return the pieces with the rule for additions applied, if the text is a config text."""
        is_edited = bool(texts.original)  # two texts that were written independently do not combine
        if not is_edited or not all(is_config_text(self.name, lines) for lines in texts[1:]):
            return pieces
        self._texts = texts
        self._pieces = [*self._keep_both_insertions(pieces)]
        if self._settle_same_key_additions():
            self._duplicates.clear()
            self._settle_same_key_additions()
        return self._pieces

    def _settle_same_key_additions(self) -> bool:
        """Settle the additions with one key. Return whether two new sections were joined."""
        owners = [piece for piece in self._pieces for _ in piece.lines]
        lines = [line for piece in self._pieces for line in piece.lines]
        has_branches = any(map(_TEMPLATE_STATEMENT.search, lines))
        is_joined = False
        for ours, theirs in self._same_key_additions(parse_outline(lines), owners):
            own, other = (_entry_pieces_with_comments(entry, owners) for entry in (ours, theirs))
            is_same = self._normalized_statement(lines, ours) == self._normalized_statement(
                lines, theirs
            )
            may_repeat = self._key_may_repeat(ours)
            if may_repeat and not is_same and not _are_similar(ours, theirs):
                continue
            if has_branches or not (own and other) or (may_repeat and not is_same):
                self._duplicates.append((ours.key, owners[ours.start], owners[theirs.start]))
            elif not is_same and ours.key.startswith("["):
                body = owners[theirs.start + 1 : theirs.end]
                _join_duplicate_statements(own, other[: len(other) - len(body)], None)
                self._pieces = [piece for piece in self._pieces if piece not in body]
                end = self._pieces.index(own[-1]) + 1
                self._pieces[end:end], is_joined = body, True
            else:
                _join_duplicate_statements(own, other, None if is_same else self._winner)
        return is_joined

    def notes_and_warnings(self) -> tuple[str, tuple[str, ...]]:
        """Return a note about guessed orders, and a warning for each near duplicate."""
        starts = accumulate((len(piece.lines) for piece in self._pieces), initial=1)
        line = dict(zip(self._pieces, starts, strict=False))
        kept = (
            [p for p in run if p.added_by and strip_comment(p.lines[0])] for run in self._unordered
        )
        starts_of_runs = [str(line[run[0]]) for run in kept if run]
        note = ""
        if starts_of_runs:
            places = ", ".join(starts_of_runs[:5])
            more = ", …" if len(starts_of_runs) > 5 else ""
            note = f"both sides added lines at one point; check the order at line {places}{more}"
        return note, tuple(
            f"both sides added `{key}`: local at line {line[ours]}, upstream at line {line[theirs]}"
            for key, ours, theirs in self._duplicates
        )

    def _keep_both_insertions(self, pieces: list[Piece]) -> Iterator[Piece]:
        """Replace each collision of two self-contained insertions with both, local first."""
        ends_statements = any(strip_comment(line).endswith(";") for line in self._texts.local)
        above = ""
        for number, piece in enumerate(pieces):
            order: Sequence[str] = ()
            if (sides := piece.collision) and not sides.original and not above.endswith("\\"):
                rest = chain.from_iterable(p.lines for p in islice(pieces, number + 1, None))
                below = next(filter(strip_comment, rest), "[end]")
                if all(
                    _are_complete_statements(side, below, ends_statements) for side in sides[1:]
                ):
                    order = _safe_insertion_order(sides)
            for side in order:
                run = [Piece((line,), side) for line in getattr(sides, side)]
                if side == "upstream":
                    self._unordered.append(run)
                yield from run
            if not order:
                yield piece
            above = strip_comment(piece.lines[-1]) if piece.lines else above

    def _same_key_additions(
        self, root: OutlineEntry, owners: list[Piece]
    ) -> Iterator[tuple[OutlineEntry, OutlineEntry]]:
        """Yield the local and upstream additions that have one parent and one key."""
        for parent in root.self_and_descendants():
            added: dict[tuple[str, str], list[OutlineEntry]] = defaultdict(list)
            for entry in parent.children:
                if entry.key and (side := owners[entry.start].added_by):
                    added[self._normalize_key(entry), side].append(entry)
            for (key, side), ours in added.items():
                theirs = added.get((key, "upstream"), []) if side == "local" else []
                pairs = islice(product(ours, theirs), MAX_ITEM_PAIRS)
                yield from (pair for pair in pairs if all(owners[e.start].added_by for e in pair))

    def _normalize_key(self, entry: OutlineEntry) -> str:
        """Normalize a key. MySQL, for one, reads `max-connections` as `max_connections`."""
        if self._is_flat:
            return _SEPARATOR.split(entry.key)[0]
        return entry.key if " " in entry.key else entry.key.lower().replace("-", "_")

    def _normalized_statement(self, lines: list[str], entry: OutlineEntry) -> list[str]:
        """Return a statement without comments or spacing, and with a normalized key."""
        if self._is_flat:  # a `#` may be part of the value
            return _SEPARATOR.split("".join(lines[entry.start : entry.end]).strip(), maxsplit=1)
        rest = " ".join(map(strip_comment, lines[entry.start + 1 : entry.end]))
        return f"{entry.value} {rest}".split()

    @cached_property
    def _repeated_keys(self) -> set[str]:
        """The keys that some version already repeats within a section or block."""
        parents = (
            parent for text in self._texts for parent in parse_outline(text).self_and_descendants()
        )
        counts = (Counter(map(self._normalize_key, parent.children)) for parent in parents)
        return {key for count in counts for key in count if count[key] > 1}

    def _key_may_repeat(self, entry: OutlineEntry) -> bool:
        key, directives = self._normalize_key(entry), ("repeated_directive", "ordered_directive")
        tables = ("repeated_option",) if entry.is_assignment else directives
        is_known = any(in_profile_table(table, key) for table in tables)
        return not self._is_flat and (is_known or key in self._repeated_keys)


def _are_complete_statements(lines: Sequence[str], below: str, ends_statements: bool) -> bool:
    """Return whether inserted lines are whole statements that leave the line `below` in its block.

    ends_statements: the text ends each statement with a semicolon.
    """
    code = [*filter(None, map(strip_comment, lines))]
    if not code:
        return True
    steps = (
        step for closes, opens in map(closes_and_opens_block, code) for step in (-closes, opens)
    )
    depths = [*accumulate(steps)]
    last = code[-1][-1]
    is_complete = last in ";}" if ends_statements else last not in "\\,[("
    keys = (e.key.replace("-", "_") for e in parse_outline(lines).children if not e.is_assignment)
    return (
        is_complete
        and min(depths) == depths[-1] == 0
        and indent_level(below) <= min(map(indent_level, filter(strip_comment, lines)))
        and not any(map(_TEMPLATE_STATEMENT.search, lines))
        and not any(
            in_profile_table(f"{t}_directive", key) for key in keys for t in ("ordered", "final")
        )
    )


def _safe_insertion_order(sides: Sides[tuple[str, ...]]) -> Sequence[str]:
    """Return an order of two insertions in which the second does not become part of the first."""
    upstream, local = ([*map(indent_level, filter(strip_comment, side))] for side in sides[1:])
    if not (upstream and local) or upstream[0] <= min(local):
        return "local", "upstream"
    return ("upstream", "local") if local[0] <= min(upstream) else ()


def _entry_pieces_with_comments(entry: OutlineEntry, owners: list[Piece]) -> list[Piece]:
    """Return an entry's pieces with the comments added above it; none if it is not all new."""
    start, side = entry.start, owners[entry.start].added_by
    if any(p.added_by != side or p.collision for p in owners[start : entry.end]):
        return []
    while start and (above := owners[start - 1]).added_by == side and not above.collision:
        if strip_comment(above.lines[0]) or above.lines[0].isspace():
            break
        start -= 1
    return owners[start : entry.end]


def _join_duplicate_statements(
    local: list[Piece], upstream: list[Piece], collides_at: Winner | None
) -> None:
    """Remove upstream's copy of a statement, or replace both copies with one collision."""
    theirs, ours = (tuple(piece.lines[0] for piece in side) for side in (upstream, local))
    for piece in upstream + local if collides_at else upstream:
        piece.lines, piece.added_by = (), ""
    if collides_at:
        piece = (local if collides_at == "local" else upstream)[0]
        piece.lines, piece.collision = ours, Sides((), theirs, ours)


def _are_similar(one: OutlineEntry, other: OutlineEntry) -> bool:
    """Return whether two statements with a repeatable key are about the same thing."""
    if one.children and other.children:
        ours, theirs = ({(e.key.lower(), e.value) for e in b.children} for b in (one, other))
        is_other = any(in_profile_table("block_identity", key) for key, _ in ours ^ theirs)
        return not is_other and len(ours & theirs) >= MAJORITY * min(len(ours), len(theirs))
    a, b = (_SUBJECT.match(entry.value) for entry in (one, other))
    return bool(a and b and a[1] == b[1])
