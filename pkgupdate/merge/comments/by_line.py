"""Position comments and blank lines as a line merge would, keeping the field merge's data.

The field merge must guess which entry owns a comment; a line merge does not. Where the line merge
collides or is ambiguous, the field merge's text is used up to the next common line.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from functools import partial
from itertools import groupby, takewhile
from operator import ne
from typing import Final

from pkgupdate.document.alignment import align
from pkgupdate.document.document import BOM
from pkgupdate.document.stream import Stream, split_header, strip_start_marker
from pkgupdate.document.values import Missing, Value
from pkgupdate.errors import DocumentError
from pkgupdate.merge.comments.attachment import became_json
from pkgupdate.merge.comments.examples import apply_upstream_examples
from pkgupdate.merge.comments.gaps import (
    content_lines,
    entry_name,
    fill_comment_gaps,
    has_full_line_comment,
    is_comment,
    is_content_line,
    line_counts,
)
from pkgupdate.merge.comments.reconcile import BLOCKS
from pkgupdate.merge.decisions import Decision, Kind, Rule, Subject
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import to_hashable
from pkgupdate.merge.text.diff import ambiguously_placed_lines, diff_line_edits
from pkgupdate.merge.text.diff3 import Hunk, TextMerge, merge_lines
from pkgupdate.merge.three_way import Winner
from pkgupdate.util.lines import lines_of
from pkgupdate.util.regex import regex

_DECIDED: Final = (Rule.CHOICE, Rule.POLICY_RULE)
_QUOTE: Final = regex("[\"']")
_BLANK: Final = regex(r"\n[ \t]*+\r?(?=\n)")
_GAP: Final = regex(r"\n(?:(?:[ \t\r]*+(?:#.*)?|(?:---|\.\.\.)[ \t]+#.*)\n)++")
_YAML: Final = regex(r"(?m)^(?:- |[^\s#:]+:(?:\s|$))")
"""A line that starts a map entry or list item."""


def needs_comment_line_merge(texts: Sides[str], merged: str) -> bool:
    """Return whether a line merge could improve the comments or blank lines of `merged`.

    Usually it cannot, which is much cheaper to test than to merge.
    """
    texts, bare = texts.map(lambda text: text.removeprefix(BOM)), merged.removeprefix(BOM)
    return any(map(has_full_line_comment, texts)) or has_unexplained_spacing(texts, bare)


def has_unchanged_comments(*texts: str) -> bool:
    """Return whether all texts have the same comments and blank lines between the same lines."""
    first, *others = map(_blank_lines_with_context, texts)
    return all(gaps == first for gaps in others)


def has_unexplained_spacing(texts: Sides[str], merged: str) -> bool:
    """Return whether `merged` has more or fewer blank lines than the versions account for."""
    original, upstream, local = texts.map(_count_blank_lines)
    usual = (original, upstream, local, upstream + local - original)
    return not min(usual) <= _count_blank_lines(merged) <= max(usual)


def _blank_lines_with_context(text: str) -> list[str]:
    text = f"\n{text}\n"
    return [
        text[text.rfind("\n", 0, gap.start()) + 1 : text.find("\n", gap.end())]
        for gap in _GAP.finditer(text, endpos=len(text) - text.endswith("\n\n"))
    ]


def merge_comments_by_line(
    texts: Sides[str],
    merged: str,
    decisions: Sequence[Decision],
    policy: Policy,
    untouched: Sequence[str] = (),
) -> list[str] | None:
    """Return the header and documents with comments merged by line, or None to keep `merged`.

    untouched: local documents without decisions, which must stay byte for byte.
    """
    if not policy.refinements.merges_comments or became_json(texts.original, texts.upstream):
        return None
    if not needs_comment_line_merge(texts, merged):
        return None
    found = _best_line_merge(texts, merged, decisions, policy, untouched)
    found = found or _restore_lost_comments(texts, merged, decisions, untouched)
    text = "".join(found) if found else merged
    if (
        any(map(_blocks_comment_line_merge, decisions))
        or (full := apply_upstream_examples(texts, text)) == text
    ):
        return found
    own = line_counts(texts.local) - line_counts(texts.original)
    if any(line_counts(full)[line] < line_counts(text)[line] for line in own):
        return found
    return _split_if_same_data(full, merged, untouched, to_hashable) or found


def _best_line_merge(
    texts: Sides[str],
    merged: str,
    decisions: Sequence[Decision],
    policy: Policy,
    untouched: Sequence[str],
) -> list[str] | None:
    """Return the best line-merged candidate that has the same data as `merged`, or None."""
    mark = BOM if merged.startswith(BOM) else ""
    texts, merged = texts.map(lambda text: text.removeprefix(BOM)), merged.removeprefix(BOM)
    has_odd_spacing = has_unexplained_spacing(texts, merged)
    if any(map(_blocks_comment_line_merge, decisions)):
        return None
    lines = merge_lines(*texts, on_conflict=OnConflict.LOCAL)
    files = {"", *(decision.file for decision in decisions)}  # other files are irrelevant
    is_chosen = any(file in files for file, *_ in policy.choices)
    is_ruled = any(decision.ruling for decision in decisions)
    is_decided = is_chosen or is_ruled or policy.on_conflict is not OnConflict.RULES
    has_order = any(hunk.original for hunk in lines.collisions) or any(
        decision.subject is Subject.ORDER for decision in decisions
    )
    # After an explicit decision, strings must match exactly, including their comments.
    fingerprint = (
        to_hashable
        if is_decided
        else partial(
            _fingerprint, merged=_embedded_yaml_fingerprints(decisions), is_ordered=has_order
        )
    )
    lost = _detached_comments(texts, merged, lines)
    doubled = _comments_above_repeated_lines(texts, merged)
    unplaced = ambiguously_placed_lines(*texts, belongs=is_comment) & line_counts(merged).keys()
    unplaced |= lost | doubled
    filled = fill_comment_gaps(merged, lines, unplaced)
    expected, common = (
        _expected_comment_counts(texts, filled, lost),
        _common_comment_counts(texts, doubled),
    )
    if missing := {line for line, count in expected.items() if line_counts(filled)[line] < count}:
        filled = fill_comment_gaps(merged, lines, unplaced, frozenset(missing))
    other = _CommentedLines(merged)
    resolved = _resolve_like_field_merge(lines, merged)
    filled = _copy_indentation(merged, _drop_orphaned_comments(filled, texts))
    candidates = [filled, merged, resolved] if lines.collisions else [filled, resolved, merged]
    for text in sorted(candidates, key=lambda text: _count_comment_errors(text, expected, doubled)):
        one = _CommentedLines(text)
        has_same_content = Counter(one.others) == Counter(other.others)
        # A clean line merge may bring upstream's formatting along with its comments.
        if not (has_same_content or (text is resolved and not lines.collisions)):
            continue
        if not _keeps_comments(texts, text, merged, common):
            continue
        is_same = one.comments == other.comments
        if one.others == other.others:  # among equal lines, trust the field merge's placement
            is_same = one.by_next == other.by_next
        if is_same and (text is merged or not has_odd_spacing):
            return None
        if verified := _split_if_same_data(mark + text, merged, untouched, fingerprint):
            return verified
    return None


def _copy_indentation(merged: str, text: str) -> str:
    """Copy the indentation of the field merge to the matching lines of `text`."""
    lines, others = lines_of(text), lines_of(merged)
    if Counter(lines) == Counter(others):
        return text
    for i, j in align([line.strip() for line in lines], [line.strip() for line in others]):
        if lines[i].strip():
            lines[i] = others[j]
    return "".join(lines)


def _resolve_like_field_merge(lines: TextMerge, merged: str) -> str:
    """Resolve line collisions for the side that the field merge chose, using its quoting."""
    now = line_counts(merged)

    def pick_winner(hunk: Hunk) -> Winner:
        theirs, ours = (content_lines(lines_of(side)) for side in (hunk.upstream, hunk.local))
        is_local = all(now[line] for line in ours) and not theirs
        return "upstream" if all(now[line] for line in theirs) and not is_local else "local"

    winners = map(pick_winner, lines.collisions)
    by_unquoted = {_QUOTE.sub("", line): line for line in content_lines(lines_of(merged))}
    found = []
    for line in lines_of(lines.text_with_winners(winners)):
        bare = line.strip()
        if is_content_line(line) and not now[bare]:
            line = line.replace(bare, by_unquoted.get(_QUOTE.sub("", bare), bare))
        found.append(line)
    return "".join(found)


def _expected_comment_counts(texts: Sides[str], merged: str, lost: set[str]) -> dict[str, int]:
    """Return how often each comment should appear. `lost` are comments on deleted entries."""
    now, numbers = line_counts(merged), texts.map(line_counts)
    expected = {}
    for line in filter(is_comment, numbers.original | numbers.upstream | numbers.local):
        before, theirs, ours = (number[line] for number in numbers)
        both = max(0, theirs + ours - before)
        if theirs == ours:
            both = min(max(now[line], ours), both) if ours > before else ours
        expected[line] = 0 if line in lost else both
    return expected


def _count_comment_errors(text: str, expected: Mapping[str, int], doubled: set[str]) -> int:
    """Count missing and surplus comments, except those in `doubled`."""
    now = line_counts(text)
    return sum(abs(now[line] - count) for line, count in expected.items() if line not in doubled)


def _drop_orphaned_comments(text: str, texts: Sides[str]) -> str:
    """Remove comments that upstream deleted together with the first entry of their paragraph."""
    original, upstream, local = texts.map(line_counts)
    now, before = (Counter(map(str.rstrip, lines_of(t))) for t in (text, texts.local))
    orphans: set[str] = set()
    for has_text, lines in groupby(lines_of(texts.local), key=lambda line: not line.isspace()):
        paragraph = [line.rstrip() for line in lines]
        first = next((line for line in paragraph if has_text and is_content_line(line)), None)
        if first and now[first] < before[first]:
            stays = (
                line for line in paragraph if is_content_line(line) and now[line] >= before[line]
            )
            own = takewhile(partial(ne, next(stays, None)), paragraph)
            orphans.update(line.strip() for line in own if is_comment(line))
    orphans = {line for line in orphans if original[line] == local[line] and not upstream[line]}
    if orphans.isdisjoint(now := line_counts(text)):
        return text
    kept: list[str] = []
    follows_orphan = False
    for line in lines_of(text):
        if line.strip() in orphans:
            follows_orphan = True
        elif not (follows_orphan and line.isspace() and kept and kept[-1].isspace()):
            kept.append(line)
            follows_orphan = False
    return "".join(kept)


def _detached_comments(texts: Sides[str], merged: str, lines: TextMerge) -> set[str]:
    """Return inserted comments whose entry was deleted, leaving them above a different entry."""
    known = {
        (comment, entry_name(line))
        for text in texts
        for comment, line in _comments_with_next_line(text)
    }
    now = line_counts(merged)
    names = {*map(entry_name, now)}
    stay = {comment for comment, name in known if name in names}
    lost = {
        comment
        for comment, line in _comments_with_next_line(lines.text)
        if not now[comment] and comment not in stay and (comment, entry_name(line)) not in known
    }
    lost &= _attached_comments(texts.upstream) | _attached_comments(texts.local)
    if not lost:
        return lost
    before = lines_of(texts.original)
    return lost & {
        line.strip()
        for text in (texts.upstream, texts.local)
        for edit in diff_line_edits(before, lines_of(text))
        if edit.start == edit.end
        for line in edit.lines
    }


def _attached_comments(text: str) -> set[str]:
    """Return the comments with no blank line between them and the next content line."""
    found = set()
    is_separated = True
    for line in reversed(lines_of(text)):
        is_separated = line.isspace() or (is_separated and not is_content_line(line))
        if is_comment(line) and not is_separated:
            found.add(line.strip())
    return found


def _restore_lost_comments(
    texts: Sides[str], merged: str, decisions: Sequence[Decision], untouched: Sequence[str]
) -> list[str] | None:
    """Repair unchanged comments that the field merge lost or duplicated; None if there are none.

    Skipped if the user or a policy rule deleted something, which may have owned the comment.
    """
    if any(d.rule in _DECIDED and isinstance(d.result, Missing) for d in decisions):
        return None
    if not has_full_line_comment(texts.local):
        return None
    now = line_counts(merged)
    common = _common_comment_counts(texts, _comments_above_repeated_lines(texts, merged))
    lost = Counter({line: count - now[line] for line, count in common.items()})
    if not any(lost.values()):
        return None
    local, lines = lines_of(texts.local), lines_of(merged)
    places = dict(align([*map(_line_key, local)], [*map(_line_key, lines)]))
    inserted: dict[int, list[str]] = defaultdict(list)
    last = -1
    for index, line in enumerate(local):
        if index in places:
            last = places[index]
        elif lost[line.strip()] > 0:
            lost[line.strip()] -= 1
            inserted[last].append(line)
    known = {*places.values()}
    for index, line in enumerate(lines):
        if index not in known and lost[line.strip()] < 0:
            lost[line.strip()] += 1
            lines[index] = ""
    text = "".join("".join((line, *inserted[i])) for i, line in enumerate(["", *lines], -1))
    return _split_if_same_data(text, merged, untouched, to_hashable)


def _line_key(line: str) -> str:
    """Identify a line regardless of its value."""
    return line.strip() if is_comment(line) else line.partition(":")[0]


def _blocks_comment_line_merge(decision: Decision) -> bool:
    """Return whether a line merge of comments could override this decision."""
    is_open = decision.kind is not Kind.COLLISION and decision.rule not in _DECIDED
    is_protected = decision.merge_kind is Kind.WITHHELD
    return is_protected or (decision.subject in BLOCKS and not is_open)


def _split_if_same_data(
    text: str, merged: str, untouched: Sequence[str], fingerprint: Callable[[Value], Hashable]
) -> list[str] | None:
    """Split a text into header and documents; None if its data differs from `merged`."""
    header, rest = split_header(text)
    documents = _restore_untouched_documents([part.text for part in Stream(rest).parts], untouched)
    data = _data_fingerprint(header + "".join(documents or ()), fingerprint)
    is_same = data is not None and data == _data_fingerprint(merged, fingerprint)
    return [header, *documents] if documents and is_same else None


def _restore_untouched_documents(
    documents: list[str], untouched: Sequence[str]
) -> list[str] | None:
    """Restore the exact local text of untouched documents; None if one cannot be found."""
    bare = [strip_start_marker(document) for document in documents]
    kept = [strip_start_marker(document) for document in untouched]
    for document in (Counter(kept) - Counter(bare)).elements():
        places = [
            place
            for place, other in enumerate(bare)
            if other not in kept and _significant_lines(other) == _significant_lines(document)
        ]
        place = places[0] if len(places) == 1 else -1
        if place < 0 or not documents[place].endswith(bare[place]):
            return None
        if document.endswith("\n") != bare[place].endswith("\n"):
            return None
        documents[place] = documents[place].removesuffix(bare[place]) + document
        bare[place] = document
    return documents


def _keeps_comments(texts: Sides[str], text: str, merged: str, common: Mapping[str, int]) -> bool:
    """Return whether a candidate keeps all unchanged comments and the new lines in `merged`."""
    now, before = line_counts(text), line_counts(merged)
    original, *sides = texts.map(line_counts)
    new = {line for side in sides for line in side if line and side[line] > original[line]}
    return all(now[line] == count for line, count in common.items()) and all(
        now[line] >= min(before[line], 1) for line in new
    )


def _common_comment_counts(texts: Sides[str], doubled: set[str]) -> dict[str, int]:
    """Count the comments that occur equally often in all versions, except those in `doubled`."""
    original, upstream, local = texts.map(line_counts)
    return {
        line: count
        for line, count in local.items()
        if is_comment(line) and original[line] == upstream[line] == count and line not in doubled
    }


def _comments_above_repeated_lines(texts: Sides[str], merged: str) -> set[str]:
    """Return the comments above lines that occur more often in `merged` than in any version."""
    now, numbers = line_counts(merged), texts.map(line_counts)
    return {
        comment
        for comment, line in _comments_with_next_line(merged)
        if line and now[line] > max(number[line] for number in numbers)
    }


def _comments_with_next_line(text: str) -> set[tuple[str, str]]:
    """Pair each comment with the next content line."""
    found: set[tuple[str, str]] = set()
    below = ""
    for line in reversed(_significant_lines(text)):
        if is_comment(line):
            found.add((line, below))
        else:
            below = line
    return found


def _significant_lines(text: str) -> list[str]:
    """Return the stripped lines, without blank lines and document separators."""
    return [line.strip() for line in lines_of(text) if line.strip() not in ("", "---")]


def _count_blank_lines(text: str) -> int:
    return len(_BLANK.findall(f"\n{text}"))


class _CommentedLines:
    """A file's comment lines and other lines.

    comments: each with its next line and, in a list, its previous line.
    by_next: the same, unordered and without previous lines.
    """

    def __init__(self, text: str) -> None:
        lines = _significant_lines(text)
        around = zip(["", *lines], lines, [*lines[1:], ""], strict=False)
        self.comments = [
            (above if below.startswith("- ") else "", line, below)
            for above, line, below in around
            if is_comment(line)
        ]
        self.by_next = Counter(lines[1:] for lines in self.comments)
        self.others = [line for line in lines if not is_comment(line)]


def _data_fingerprint(text: str, fingerprint: Callable[[Value], Hashable]) -> Hashable | None:
    """Fingerprint the data and inline comments of all documents; None if they do not parse."""
    try:
        documents = [part.document for part in Stream(text).parts if not part.is_empty]
    except DocumentError:
        return None
    return frozenset(
        Counter(
            (
                fingerprint(d.data),
                frozenset(line for line in content_lines(lines_of(d.text)) if "#" in line),
            )
            for d in documents
        ).items()
    )


def _embedded_yaml_fingerprints(decisions: Iterable[Decision]) -> frozenset[Hashable]:
    """Fingerprint the embedded YAML strings that both sides changed."""
    found = (d.result for d in decisions if d.rule is Rule.YAML and isinstance(d.result, str))
    return frozenset(
        data for text in found if (data := _data_fingerprint(text, to_hashable)) is not None
    )


def _fingerprint(value: Value, merged: frozenset[Hashable], *, is_ordered: bool) -> Hashable:
    """Return a hashable value that ignores comments in the `merged` embedded YAML strings."""
    fingerprint = partial(_fingerprint, merged=merged, is_ordered=is_ordered)
    if isinstance(value, dict):
        return frozenset((key, fingerprint(item)) for key, item in value.items())
    if isinstance(value, list):
        items = [*map(fingerprint, value)]
        return ("[]", *(items if is_ordered else [frozenset(Counter(items).items())]))
    if isinstance(value, str) and "\n" in value and _YAML.search(value):
        data = _data_fingerprint(value, to_hashable)
        return data if data in merged else value
    return to_hashable(value)
