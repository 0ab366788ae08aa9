"""What people may answer to a collision, at a terminal and in a browser."""

from __future__ import annotations

from contextlib import suppress
from typing import Final

from pkgupdate.document.document import Document
from pkgupdate.document.values import MaybeValue, Missing
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Choice, Decision, DecisionKey, FreeValue, Subject
from pkgupdate.merge.policy import Target
from pkgupdate.paths import Path, positions_in
from pkgupdate.report.message import winner_of

_TEXT_OR_NUMBER: Final = ("port", "targetPort", "maxSurge", "maxUnavailable", "minAvailable")
"""Fields of a `spec` that have the type IntOrString in Kubernetes, where `"1"` is not `1`."""

NOTHING_TELLS: Final = "nothing but its position tells this item, so protect its list"


def are_alike(one: Decision, other: Decision) -> bool:
    """Are they of one kind, so that one answer may do for both?"""
    return (one.rule, one.subject) == (other.rule, other.subject)


def to_protect(decision: Decision) -> Decision:
    """The decision that `protect` is an answer to: of a part of a text, that about all of it."""
    if decision.text is None or decision.config_format:
        return decision
    subject = Subject.VALUE if decision.text else Subject.FILE
    return decision._replace(subject=subject, path=decision.text, text=None)


def answer_to(decision: Decision, choice: Choice, *, is_done: bool) -> tuple[DecisionKey, Choice]:
    """What an answer is for a merge. That a text is protected is one to all of it, and to no part.

    is_done: was the update carried out? Then all else in the text stays as it is now.
    """
    if choice != "protect":
        return decision.key, choice
    return (decision.key, "local") if is_done else (to_protect(decision).key, choice)


def place_to_protect(decision: Decision) -> Target:
    """What is to stay local for good if the answer says so.

    Items of lists go by what tells them, if anything does; see `list_around`.
    """
    path = list(to_protect(decision).path)
    for position, key in zip(positions_in(tuple(path)), decision.keys, strict=False):
        path[position] = key or path[position]
    return Target(decision.resource or decision.file, tuple(path))


def list_around(target: Target) -> Target | None:
    """The list that can be protected in place of one of its items; None if the place itself can.

    Upstream may put another item where one is that nothing tells but its position.
    """
    positions = positions_in(target.path)
    return target._replace(path=target.path[: positions[0]]) if positions else None


def draft(decision: Decision) -> MaybeValue:
    """The value with which a person begins to write another one.

    Where parts of both sides were combined, nothing of that is lost.
    """
    if winner_of(decision) == "merged":
        return decision.result
    return decision.upstream if isinstance(decision.local, Missing) else decision.local


def draft_of_result(decision: Decision) -> MaybeValue:
    """The same where the merge was carried out: the value that stands in the file, if one does."""
    return draft(decision) if isinstance(decision.result, Missing) else decision.result


def can_be_written(decision: Decision) -> bool:
    """Can a person write a value in place of those of the sides?"""
    return decision.subject is Subject.VALUE or decision.is_about_lines


def read_value(
    written: str,
    decision: Decision,
    *,
    are_lines: bool = False,
    known: str = "",
    first_line: int = 1,
) -> FreeValue | str:
    """The value that somebody wrote in place of a decision's, or what is wrong with it.

    It has to be of the kind (map, list, or neither) that one of the sides has, and text where they
    have text: Kubernetes refuses a number as an annotation. are_lines: the values are lines of a
    file as they stand there, and so is what was written. known: what stands there now, if it was
    shown; else a comment beside a single value stays. first_line: its number where it is corrected.
    """
    sides = [s for s in (decision.upstream, decision.local) if not isinstance(s, Missing)]
    is_yaml = decision.resource and all(map(_is_yaml, sides)) if are_lines else False
    if (decision.is_about_lines or are_lines) and not is_yaml:  # of any text
        return FreeValue(written)
    if decision.config_format not in ("", "toml"):  # these formats have only strings
        return FreeValue(_config_value(written))
    try:
        document = Document(written, first_line=first_line)
        values = [_parsed(side) if are_lines else side for side in sides]
    except DocumentError as e:
        line = f", line {e.where.line}" if "\n" in written.strip() else ""
        return f"this is not YAML{line}: {e.why or e.what}"
    if document.root is None:
        return "nothing was written"
    kinds = set(map(_kind, values))
    if _kind(document.data) not in kinds:
        return f"this is {_kind(document.data)}, and the sides have {' or '.join(sorted(kinds))}"
    is_text = all(isinstance(value, str) for value in values)
    if is_text and not isinstance(document.data, str) and not _takes_numbers(decision.path):
        return "the sides have text here, and this is none: put it in quotes"
    if are_lines:
        return FreeValue(written)
    is_value_alone = not (known or document.all_comments or isinstance(document.data, dict | list))
    return FreeValue(document.data, "" if is_value_alone else written)


def _config_value(written: str) -> str:
    """Return the typed text, without the YAML quoting that a draft may have."""
    with suppress(DocumentError):
        if written.startswith(("'", '"', "|")) and isinstance(data := Document(written).data, str):
            return data
    return written.strip()


def _takes_numbers(path: Path) -> bool:
    return path[:1] == ("spec",) and path[-1] in _TEXT_OR_NUMBER and "metadata" not in path


def _is_yaml(lines: MaybeValue) -> bool:
    """Are these lines fields or items, and not some of a text?"""
    try:
        return isinstance(_parsed(lines), dict | list)
    except DocumentError:
        return False


def _parsed(lines: MaybeValue) -> MaybeValue:
    return Document(lines).data if isinstance(lines, str) else lines


def _kind(value: MaybeValue) -> str:
    names = {dict: "a map", list: "a list"}
    return next((name for kind, name in names.items() if isinstance(value, kind)), "a single value")
