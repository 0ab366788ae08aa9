"""Comments where a merge by lines has them.

The merge by fields has to guess what a comment is about: a commented-out entry may belong to the
one above it, to the one below, or to neither. Lines need no guess. So comments and blank lines
stand where a merge of the file's lines has them. Where that collides, or leaves the place of a
comment open, what fields gave stands, up to the next line that both have. The data is that of the
fields anyway.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from functools import partial
from itertools import groupby, takewhile
from operator import ne
from typing import Final

from pkgupdate.document.alignment import align
from pkgupdate.document.document import BOM
from pkgupdate.document.stream import Stream, cut_header, without_marker
from pkgupdate.document.values import Missing, Value
from pkgupdate.errors import DocumentError
from pkgupdate.lines import lines_of
from pkgupdate.merge.comments.attachment import became_json
from pkgupdate.merge.comments.examples import with_examples
from pkgupdate.merge.comments.gaps import (
    COMMENT_LINE,
    entry_name,
    fill_open_places,
    is_comment,
    is_content,
    line_counts,
    sayings,
)
from pkgupdate.merge.comments.reconcile import BLOCKS
from pkgupdate.merge.decisions import Decision, Kind, Rule, Subject
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import freeze
from pkgupdate.merge.text.diff import edits_between, unplaced_lines
from pkgupdate.merge.text.diff3 import Hunk, TextMerge, merge_lines
from pkgupdate.merge.three_way import Winner
from pkgupdate.regex import regex

_DECIDED: Final = (Rule.CHOICE, Rule.POLICY_RULE)
_QUOTE: Final = regex("[\"']")
_BLANK: Final = regex(r"(?m)^[ \t]*\r?\n")
_YAML: Final = regex(r"(?m)^(?:- |[^\s#:]+:(?:\s|$))")
"""What a text has that is a map or a list: such a line, at least."""


def with_comments_by_lines(
    texts: Sides[str],
    merged: str,
    decisions: Sequence[Decision],
    policy: Policy,
    undecided: Sequence[str] = (),
) -> list[str] | None:
    """The header and the documents of a file, its comments by lines; None: what fields gave stands.

    merged: what they gave. undecided: local documents that nobody decided about: they stay as they
    are, byte for byte.
    """
    if not policy.refinements.merges_comments or became_json(texts.original, texts.upstream):
        return None
    found = _merged_by_lines(texts, merged, decisions, policy, undecided)
    found = found or _with_lost_comments(texts, merged, decisions, undecided)
    text = "".join(found) if found else merged
    if any(map(_is_about_comments, decisions)) or (full := with_examples(texts, text)) == text:
        return found
    own = line_counts(texts.local) - line_counts(texts.original)
    if any(line_counts(full)[line] < line_counts(text)[line] for line in own):
        return found
    return _proved(full, merged, undecided, freeze) or found


def _merged_by_lines(
    texts: Sides[str],
    merged: str,
    decisions: Sequence[Decision],
    policy: Policy,
    undecided: Sequence[str],
) -> list[str] | None:
    """The same, all its lines merged.

    None where anybody decided about comments, and where they collide.
    """
    mark = BOM if merged.startswith(BOM) else ""
    texts, merged = texts.map(lambda text: text.removeprefix(BOM)), merged.removeprefix(BOM)
    original, upstream, local = texts.map(_blank_lines)
    usual = (original, upstream, local, upstream + local - original)
    is_odd = not min(usual) <= _blank_lines(merged) <= max(usual)
    if not is_odd and not any(map(COMMENT_LINE.search, texts)):
        return None
    if any(map(_is_about_comments, decisions)):
        return None
    lines = merge_lines(*texts, on_conflict=OnConflict.LOCAL)
    files = {"", *(decision.file for decision in decisions)}  # answers elsewhere change nothing
    is_chosen = any(file in files for file, *_ in policy.choices)
    is_ruled = any(decision.ruling for decision in decisions)
    is_decided = is_chosen or is_ruled or policy.on_conflict is not OnConflict.RULES
    has_order = any(hunk.original for hunk in lines.collisions) or any(
        decision.subject is Subject.ORDER for decision in decisions
    )
    # What was decided of a text is all of it; so is what one side alone made of it.
    meaning_of = (
        freeze
        if is_decided
        else partial(_meaning, merged=_merged_texts(decisions), is_ordered=has_order)
    )
    lost = _without_subject(texts, merged, lines)
    doubled = _doubled(texts, merged)
    unplaced = unplaced_lines(*texts, belongs=is_comment) & line_counts(merged).keys()
    unplaced |= lost | doubled
    filled = fill_open_places(merged, lines, unplaced)
    wanted, common = _wanted(texts, filled, lost), _common(texts, doubled)
    if spare := {line for line, count in wanted.items() if line_counts(filled)[line] < count}:
        filled = fill_open_places(merged, lines, unplaced, frozenset(spare))
    other = _Lines(merged)
    answered = _answered(lines, merged)
    filled = _indented_as(merged, _without_orphans(filled, texts))
    candidates = [filled, merged, answered] if lines.collisions else [filled, answered, merged]
    for text in sorted(candidates, key=lambda text: _lacks(text, wanted, doubled)):
        one = _Lines(text)
        is_written_alike = Counter(one.others) == Counter(other.others)
        # Upstream's layout of equal values is the price for its comments, if lines merge cleanly.
        if not (is_written_alike or (text is answered and not lines.collisions)):
            continue
        if not _holds_all(texts, text, merged, common):
            continue
        is_same = one.comments == other.comments
        if one.others == other.others:  # of equal lines, fields know which one a comment is above
            is_same = one.by_next == other.by_next
        if is_same and (text is merged or not is_odd):
            return None
        if proved := _proved(mark + text, merged, undecided, meaning_of):
            return proved
    return None


def _indented_as(merged: str, text: str) -> str:
    """The text, whose lines have the indentation that fields gave them, comments included."""
    lines, others = lines_of(text), lines_of(merged)
    if Counter(lines) == Counter(others):
        return text
    for i, j in align([line.strip() for line in lines], [line.strip() for line in others]):
        if lines[i].strip():
            lines[i] = others[j]
    return "".join(lines)


def _answered(lines: TextMerge, merged: str) -> str:
    """The lines, in their own order, where they collide with the side that the merged text has.

    And with its quotes, as upstream's do not arrive where the value is the same.
    """
    now = line_counts(merged)

    def winner(hunk: Hunk) -> Winner:
        theirs, ours = (sayings(lines_of(side)) for side in (hunk.upstream, hunk.local))
        is_here = all(now[line] for line in ours) and not theirs
        return "upstream" if all(now[line] for line in theirs) and not is_here else "local"

    winners = map(winner, lines.collisions)
    spelled = {_QUOTE.sub("", line): line for line in sayings(lines_of(merged))}
    found = []
    for line in lines_of(lines.with_answers(winners)):
        bare = line.strip()
        if is_content(line) and not now[bare]:
            line = line.replace(bare, spelled.get(_QUOTE.sub("", bare), bare))
        found.append(line)
    return "".join(found)


def _wanted(texts: Sides[str], merged: str, lost: set[str]) -> dict[str, int]:
    """How often there has to be each comment by what the two sides did.

    Where both added one, the merged text tells whether it is the same. lost: comments on what is
    gone.
    """
    now, numbers = line_counts(merged), texts.map(line_counts)
    wanted = {}
    for line in filter(is_comment, numbers.original | numbers.upstream | numbers.local):
        before, theirs, ours = (number[line] for number in numbers)
        both = max(0, theirs + ours - before)
        if theirs == ours:
            both = min(max(now[line], ours), both) if ours > before else ours
        wanted[line] = 0 if line in lost else both
    return wanted


def _lacks(text: str, wanted: Mapping[str, int], doubled: set[str]) -> int:
    """How many comments are missing in a text, or too many, but for those on doubled lines."""
    now = line_counts(text)
    return sum(abs(now[line] - count) for line, count in wanted.items() if line not in doubled)


def _without_orphans(text: str, texts: Sides[str]) -> str:
    """The text without comments that upstream deleted with the entry that they stood at.

    That is the first one of their paragraph. Fields leave them, as an example below an entry might
    be about the next one.
    """
    original, upstream, local = texts.map(line_counts)
    now, before = (Counter(map(str.rstrip, lines_of(t))) for t in (text, texts.local))
    orphans: set[str] = set()
    for has_text, lines in groupby(lines_of(texts.local), key=lambda line: not line.isspace()):
        paragraph = [line.rstrip() for line in lines]
        first = next((line for line in paragraph if has_text and is_content(line)), None)
        if first and now[first] < before[first]:
            stays = (line for line in paragraph if is_content(line) and now[line] >= before[line])
            own = takewhile(partial(ne, next(stays, None)), paragraph)
            orphans.update(line.strip() for line in own if is_comment(line))
    orphans = {line for line in orphans if original[line] == local[line] and not upstream[line]}
    if orphans.isdisjoint(now := line_counts(text)):
        return text
    kept: list[str] = []
    is_behind = False
    for line in lines_of(text):
        if line.strip() in orphans:
            is_behind = True
        elif not (is_behind and line.isspace() and kept and kept[-1].isspace()):
            kept.append(line)
            is_behind = False
    return "".join(kept)


def _without_subject(texts: Sides[str], merged: str, lines: TextMerge) -> set[str]:
    """The new comments that went with what they were about: lines have them above something else.

    One that took the place of another line is about none.
    """
    known = {(comment, entry_name(line)) for text in texts for comment, line in _subjects(text)}
    now = line_counts(merged)
    names = {*map(entry_name, now)}
    stay = {comment for comment, name in known if name in names}
    lost = {
        comment
        for comment, line in _subjects(lines.text)
        if not now[comment] and comment not in stay and (comment, entry_name(line)) not in known
    }
    lost &= _attached(texts.upstream) | _attached(texts.local)
    if not lost:
        return lost
    before = lines_of(texts.original)
    return lost & {
        line.strip()
        for text in (texts.upstream, texts.local)
        for edit in edits_between(before, lines_of(text))
        if edit.start == edit.end
        for line in edit.lines
    }


def _attached(text: str) -> set[str]:
    """The comments that no blank line parts from the next line that says something."""
    found = set()
    is_parted = True
    for line in reversed(lines_of(text)):
        is_parted = line.isspace() or (is_parted and not is_content(line))
        if is_comment(line) and not is_parted:
            found.add(line.strip())
    return found


def _with_lost_comments(
    texts: Sides[str], merged: str, decisions: Sequence[Decision], undecided: Sequence[str]
) -> list[str] | None:
    """What fields gave, with each comment as often as all versions have it.

    One may be lost, or stand twice, where a side has it at another entry. It goes, or stays, where
    it is here. If a person deleted something, it may have been on that. None: it is so already.
    """
    if any(d.rule in _DECIDED and isinstance(d.result, Missing) for d in decisions):
        return None
    if not COMMENT_LINE.search(texts.local):
        return None
    now = line_counts(merged)
    common = _common(texts, _doubled(texts, merged))
    lost = Counter({line: count - now[line] for line, count in common.items()})
    if not any(lost.values()):
        return None
    local, lines = lines_of(texts.local), lines_of(merged)
    places = dict(align([*map(_place, local)], [*map(_place, lines)]))
    behind: dict[int, list[str]] = defaultdict(list)
    last = -1
    for index, line in enumerate(local):
        if index in places:
            last = places[index]
        elif lost[line.strip()] > 0:
            lost[line.strip()] -= 1
            behind[last].append(line)
    known = {*places.values()}
    for index, line in enumerate(lines):
        if index not in known and lost[line.strip()] < 0:
            lost[line.strip()] += 1
            lines[index] = ""
    text = "".join("".join((line, *behind[i])) for i, line in enumerate(["", *lines], -1))
    return _proved(text, merged, undecided, freeze)


def _place(line: str) -> str:
    """What a line is known by if its value may be another one."""
    return line.strip() if is_comment(line) else line.partition(":")[0]


def _is_about_comments(decision: Decision) -> bool:
    """Did anybody decide what becomes of comments?"""
    is_open = decision.kind is not Kind.COLLISION and decision.rule not in _DECIDED
    return decision.kind is Kind.WITHHELD or (decision.subject in BLOCKS and not is_open)


def _proved(
    text: str, merged: str, undecided: Sequence[str], meaning_of: Callable[[Value], Hashable]
) -> list[str] | None:
    """The header and the documents of a text; None if it does not mean what the merged one does."""
    header, rest = cut_header(text)
    documents = _with_undecided([part.text for part in Stream(rest).parts], undecided)
    data = _data(header + "".join(documents or ()), meaning_of)
    is_same = data is not None and data == _data(merged, meaning_of)
    return [header, *documents] if documents and is_same else None


def _with_undecided(documents: list[str], undecided: Sequence[str]) -> list[str] | None:
    """The documents, but the undecided ones among them as they are here; None: one is not there."""
    bare = [without_marker(document) for document in documents]
    kept = [without_marker(document) for document in undecided]
    for document in (Counter(kept) - Counter(bare)).elements():
        places = [
            place
            for place, other in enumerate(bare)
            if other not in kept and _written(other) == _written(document)
        ]
        place = places[0] if len(places) == 1 else -1
        if place < 0 or not documents[place].endswith(bare[place]):
            return None
        if document.endswith("\n") != bare[place].endswith("\n"):
            return None
        documents[place] = documents[place].removesuffix(bare[place]) + document
        bare[place] = document
    return documents


def _holds_all(texts: Sides[str], text: str, merged: str, common: Mapping[str, int]) -> bool:
    """Is each comment that all versions have as often there as in these?

    And what one side alone wrote, if the merged text has it? common: see `_common`.
    """
    now, before = line_counts(text), line_counts(merged)
    original, *sides = texts.map(line_counts)
    new = {line for side in sides for line in side if line and side[line] > original[line]}
    return all(now[line] == count for line, count in common.items()) and all(
        now[line] >= min(before[line], 1) for line in new
    )


def _common(texts: Sides[str], doubled: set[str]) -> dict[str, int]:
    """The comments that all versions have equally often, and how often; but see `_doubled`."""
    original, upstream, local = texts.map(line_counts)
    return {
        line: count
        for line, count in local.items()
        if is_comment(line) and original[line] == upstream[line] == count and line not in doubled
    }


def _doubled(texts: Sides[str], merged: str) -> set[str]:
    """The comments above lines that the merged text has more often than any version.

    Those at the end are above none.
    """
    now, numbers = line_counts(merged), texts.map(line_counts)
    return {
        comment
        for comment, line in _subjects(merged)
        if line and now[line] > max(number[line] for number in numbers)
    }


def _subjects(text: str) -> set[tuple[str, str]]:
    """The comments of a text, each with the next line that says something."""
    found: set[tuple[str, str]] = set()
    below = ""
    for line in reversed(_written(text)):
        if is_comment(line):
            found.add((line, below))
        else:
            below = line
    return found


def _written(text: str) -> list[str]:
    """The lines that say something, without what is layout around them."""
    return [line.strip() for line in lines_of(text) if line.strip() not in ("", "---")]


def _blank_lines(text: str) -> int:
    return len(_BLANK.findall(text))


class _Lines:
    """The lines of a file that are comments, and the others.

    comments: each with the next line, and in a list, which it parts, with the one above.
    by_next: the same in any order, without the ones above.
    """

    def __init__(self, text: str) -> None:
        lines = _written(text)
        around = zip(["", *lines], lines, [*lines[1:], ""], strict=False)
        self.comments = [
            (above if below.startswith("- ") else "", line, below)
            for above, line, below in around
            if is_comment(line)
        ]
        self.by_next = Counter(lines[1:] for lines in self.comments)
        self.others = [line for line in lines if not is_comment(line)]


def _data(text: str, meaning_of: Callable[[Value], Hashable]) -> Hashable | None:
    """What all documents mean, and say beside it, in any order; None: they cannot be read."""
    try:
        documents = [part.document for part in Stream(text).parts if not part.is_empty]
    except DocumentError:
        return None
    return frozenset(
        Counter(
            (
                meaning_of(d.data),
                frozenset(line for line in sayings(lines_of(d.text)) if "#" in line),
            )
            for d in documents
        ).items()
    )


def _merged_texts(decisions: Iterable[Decision]) -> frozenset[Hashable]:
    """What the texts mean that hold YAML, and that both sides changed."""
    found = (d.result for d in decisions if d.rule is Rule.YAML and isinstance(d.result, str))
    return frozenset(data for text in found if (data := _data(text, freeze)) is not None)


def _meaning(value: Value, merged: frozenset[Hashable], *, is_ordered: bool) -> Hashable:
    """A stand-in for a value that does not tell of comments in YAML that is a text.

    merged: what such texts mean that were put together; all others are as they are.
    is_ordered: does the order of lists count?
    """
    meaning_of = partial(_meaning, merged=merged, is_ordered=is_ordered)
    if isinstance(value, dict):
        return frozenset((key, meaning_of(item)) for key, item in value.items())
    if isinstance(value, list):
        items = [*map(meaning_of, value)]
        return ("[]", *(items if is_ordered else [frozenset(Counter(items).items())]))
    if isinstance(value, str) and "\n" in value and _YAML.search(value):
        data = _data(value, freeze)
        return data if data in merged else value
    return freeze(value)
