"""Recognize the comments that `kpt pkg get` drops, so that they count as nobody's edit."""

from collections import Counter
from typing import Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.values import MISSING, MaybeValue
from pkgupdate.merge.decisions import Decision, Kind, Subject
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.normalize import IDENTIFIER, drop_comments_lost_by_kpt
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.tree import Tree
from pkgupdate.util.lines import plain_lines

_AROUND_ANNOTATIONS: Final = (
    (("metadata",), Subject.COMMENT_FOOT),
    (("metadata", "annotations"), Subject.COMMENT_LINE),
    (("metadata", "annotations"), Subject.COMMENT_FOOT),
)


def is_where_kpt_annotates(decision: Decision) -> bool:
    """Return whether a decision is about a comment that kpt's own annotation displaces."""
    return (decision.path, decision.subject) in _AROUND_ANNOTATIONS


def without_comments_lost_by_kpt(decisions: list[Decision], trees: Sides[Tree]) -> list[Decision]:
    """Leave out the decisions that only keep such a loss."""
    files = {decision.file for decision in decisions if _keeps_removed_comment(decision)}
    lost_lines = {
        file: _lines_that_kpt_drops(_text_of(trees.original, file))
        for file in files
        if IDENTIFIER in _text_of(trees.local, file)
    }

    def is_lost_by_kpt(decision: Decision) -> bool:
        if not _keeps_removed_comment(decision):
            return False
        if file_type(decision.file) is Route.KPTFILE:  # kpt writes it without any comment
            return decision.local is MISSING
        if decision.file not in lost_lines:
            return False
        if is_where_kpt_annotates(decision):
            return decision.local is MISSING
        removed = _comment_lines(decision.original) - _comment_lines(decision.local)
        return removed <= lost_lines[decision.file]

    return [d for d in decisions if not is_lost_by_kpt(d)] if files else decisions


def _keeps_removed_comment(decision: Decision) -> bool:
    """If upstream changed the comment, the report must still say that this is left out."""
    is_kept_comment = decision.kind is Kind.KEPT and decision.subject.value.startswith("comment")
    if not is_kept_comment or decision.upstream != decision.original:
        return False
    return _comment_lines(decision.local) < _comment_lines(decision.original)


def _comment_lines(comment: MaybeValue) -> set[str]:
    return {str(line).strip() for line in comment} if isinstance(comment, list) else set()


def _lines_that_kpt_drops(text: str) -> set[str]:
    before = Counter(map(str.strip, plain_lines(text)))
    after = Counter(map(str.strip, plain_lines(drop_comments_lost_by_kpt(text))))
    return set(before - after)


def _text_of(tree: Tree, path: str) -> str:
    return decode_lenient(tree.read(path)) if path in tree.entries else ""
