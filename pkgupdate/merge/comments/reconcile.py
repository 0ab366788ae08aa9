"""What decisions tell of comments, once lines had a say in where they stand.

Each has to be true of the file that is written, and what lines alone did has to be told, too.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from pkgupdate.document.values import MISSING, MaybeValue, Value
from pkgupdate.merge.comments.examples import left_out
from pkgupdate.merge.comments.gaps import is_comment, line_counts
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import Case, judge, remark
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome

BLOCKS: Final = (Subject.COMMENT_HEAD, Subject.COMMENT_FOOT)


def confirmed_decisions(decisions: Iterable[Decision], before: str, after: str) -> list[Decision]:
    """The decisions but for those on comments that the file does not bear out.

    before, after: the text of the file. What one of them takes away and another one brings moved.
    """
    decisions = list(decisions)
    if not any(decision.subject in BLOCKS for decision in decisions):
        return decisions
    was, now = line_counts(before), line_counts(after)
    changes = {
        id(d): (_block(d.local) - _block(d.result), _block(d.result) - _block(d.local))
        for d in decisions
        if d.subject in BLOCKS
    }
    gone = {line for lost, _ in changes.values() for line in lost}
    moved = {line for _, new in changes.values() for line in new} & gone

    def is_true(decision: Decision) -> bool:
        if decision.subject not in BLOCKS:
            return True
        if decision.kind is Kind.KEPT:
            return all(now[line] >= count for line, count in _block(decision.local).items())
        lost, new = changes[id(decision)]
        return all(line in moved or now[line] < was[line] for line in lost) and all(
            line in moved or now[line] > was[line] for line in new
        )

    told = Counter(
        line
        for decision in decisions
        if decision.subject in BLOCKS and decision.kind is not Kind.KEPT
        for line in changes[id(decision)][1].elements()
    )
    untold = now - was - told

    def parts(decision: Decision) -> Iterator[Decision]:
        """Of upstream's lines that were to stay out, some may have arrived."""
        theirs = _block(decision.upstream) - _block(decision.original)
        arrived: list[Value] = [line for line in theirs if untold[line]]
        if decision.subject not in BLOCKS or decision.kind is not Kind.KEPT or not arrived:
            yield decision
            return
        before = decision.original
        yield decision._replace(kind=Kind.APPLIED, upstream=arrived, local=before, result=arrived)
        left: list[Value] = [line for line in theirs if line not in arrived]
        if left:
            yield decision._replace(upstream=left)

    return [part for decision in decisions if is_true(decision) for part in parts(decision)]


def line_merge_decisions(
    place: Place,
    texts: Sides[str],
    merged: str,
    text: str,
    decisions: Sequence[Decision],
    policy: Policy,
) -> list[Decision] | None:
    """What became of comments by lines alone, so that no decision about fields tells it.

    merged: what fields gave; text: the file now; decisions: those about fields. None: the policy
    keeps out what lines brought.
    """
    told = _told(decisions)
    found = [
        remark(Case(place, (), Subject.COMMENT_FOOT, sides.map(_value)), Rule.COMMENT, "")
        for sides in left_out(texts, text)
        if not told.keys() >= {*sides.upstream} - {*sides.original}
    ]
    now, fields, numbers = line_counts(text), line_counts(merged), texts.map(line_counts)
    gone = (numbers.original - numbers.upstream) & (numbers.local - now) & fields
    new = (numbers.upstream - numbers.original) & (now - numbers.local) & (now - fields)
    before, after = (_value(filter(is_comment, lines - told)) for lines in (gone, new))
    if before is after:
        return found
    outcome = Outcome(Kind.APPLIED, Rule.COMMENT_LINES, "upstream")
    case = Case(place, (), Subject.COMMENT_HEAD, Sides(before, after, before))
    verdict = judge(outcome, policy, case)
    return [*found, verdict.decision()] if verdict.winner == "upstream" else None


def _told(decisions: Sequence[Decision]) -> Counter[str]:
    """The lines of comments that decisions tell."""
    told: Counter[str] = Counter()
    for decision in decisions:
        if decision.subject in BLOCKS:
            told |= _block(decision.original) | _block(decision.upstream)
    return told


def _value(lines: Iterable[str]) -> MaybeValue:
    return [*lines] or MISSING


def _block(comment: MaybeValue) -> Counter[str]:
    lines = comment if isinstance(comment, list) else []
    return Counter(line for line in lines if isinstance(line, str) and line)
