"""Make comment decisions agree with the written file after comments were merged by line."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from pkgupdate.document.values import MISSING, MaybeValue, Value
from pkgupdate.merge.comments.gaps import is_comment, line_counts
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import Case, note_decision, pick_winner
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome

BLOCKS: Final = (Subject.COMMENT_HEAD, Subject.COMMENT_FOOT)


def drop_stale_decisions(decisions: Iterable[Decision], before: str, after: str) -> list[Decision]:
    """Drop the comment decisions that the change from `before` to `after` contradicts."""
    decisions = list(decisions)
    if not any(decision.subject in BLOCKS for decision in decisions):
        return decisions
    was, now = line_counts(before), line_counts(after)
    changes = {
        id(d): (
            _count_comment_lines(d.local) - _count_comment_lines(d.result),
            _count_comment_lines(d.result) - _count_comment_lines(d.local),
        )
        for d in decisions
        if d.subject in BLOCKS
    }
    removed = {line for lost, _ in changes.values() for line in lost}
    moved = {line for _, new in changes.values() for line in new} & removed

    def matches_merged_text(decision: Decision) -> bool:
        if decision.subject not in BLOCKS:
            return True
        if decision.kind is Kind.KEPT:
            return all(
                now[line] >= count for line, count in _count_comment_lines(decision.local).items()
            )
        lost, new = changes[id(decision)]
        return all(line in moved or now[line] < was[line] for line in lost) and all(
            line in moved or now[line] > was[line] for line in new
        )

    reported = Counter(
        line
        for decision in decisions
        if decision.subject in BLOCKS and decision.kind is not Kind.KEPT
        for line in changes[id(decision)][1].elements()
    )
    unreported = now - was - reported

    def split_decision(decision: Decision) -> Iterator[Decision]:
        """Split off the upstream lines that the line merge applied after all."""
        theirs = _count_comment_lines(decision.upstream) - _count_comment_lines(decision.original)
        applied: list[Value] = [line for line in theirs if unreported[line]]
        if decision.subject not in BLOCKS or decision.kind is not Kind.KEPT or not applied:
            yield decision
            return
        before = decision.original
        yield decision._replace(kind=Kind.APPLIED, upstream=applied, local=before, result=applied)
        left: list[Value] = [line for line in theirs if line not in applied]
        if left:
            yield decision._replace(upstream=left)

    return [
        part
        for decision in decisions
        if matches_merged_text(decision)
        for part in split_decision(decision)
    ]


def line_merge_decisions(
    place: Place,
    texts: Sides[str],
    merged: str,
    text: str,
    decisions: Sequence[Decision],
    policy: Policy,
) -> list[Decision] | None:
    """Report the comment changes in `text` that `merged`, the field merge, did not make.

    Return None if the policy withholds them.
    """
    from pkgupdate.merge.comments.examples import omitted_examples

    reported = _reported_lines(decisions)
    found = [
        note_decision(
            Case(place, (), Subject.COMMENT_FOOT, sides.map(_lines_as_value)), Rule.COMMENT, ""
        )
        for sides in omitted_examples(texts, text)
        if not reported.keys() >= {*sides.upstream} - {*sides.original}
    ]
    now, fields, numbers = line_counts(text), line_counts(merged), texts.map(line_counts)
    removed = (numbers.original - numbers.upstream) & (numbers.local - now) & fields
    new = (numbers.upstream - numbers.original) & (now - numbers.local) & (now - fields)
    before, after = (
        _lines_as_value(filter(is_comment, lines - reported)) for lines in (removed, new)
    )
    if before is after:
        return found
    outcome = Outcome(Kind.APPLIED, Rule.COMMENT_LINES, "upstream")
    case = Case(place, (), Subject.COMMENT_HEAD, Sides(before, after, before))
    verdict = pick_winner(outcome, policy, case)
    return [*found, verdict.decision()] if verdict.winner == "upstream" else None


def _reported_lines(decisions: Sequence[Decision]) -> Counter[str]:
    """Count the comment lines that the decisions mention."""
    reported: Counter[str] = Counter()
    for decision in decisions:
        if decision.subject in BLOCKS:
            reported |= _count_comment_lines(decision.original) | _count_comment_lines(
                decision.upstream
            )
    return reported


def _lines_as_value(lines: Iterable[str]) -> MaybeValue:
    return [*lines] or MISSING


def _count_comment_lines(comment: MaybeValue) -> Counter[str]:
    lines = comment if isinstance(comment, list) else []
    return Counter(line for line in lines if isinstance(line, str) and line)
