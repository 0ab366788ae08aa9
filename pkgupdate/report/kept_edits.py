"""The local edits that an update keeps: the fields to name, and counts of the others."""

from collections import Counter
from collections.abc import Sequence
from typing import Final, NamedTuple

from pkgupdate.document.values import MISSING, MaybeValue
from pkgupdate.merge.decisions import Decision, Kind, Rule, Subject
from pkgupdate.report.brief import (
    importance_key,
    note_items,
    short_field_name,
    value_list_name,
    value_text,
)
from pkgupdate.report.display import count, shorten_value
from pkgupdate.report.message import COMMENTS, is_note_only
from pkgupdate.report.report import EditedLines, Item, Report, merged_edits
from pkgupdate.secrets.printable import printable

_MAX_NAMED: Final = 5
_VALUE_WIDTH: Final = 40


class KeptEdits(NamedTuple):
    """named: the edits to show by field. counted: the others, as in ``2 comments``."""

    named: Sequence[Item]
    counted: Sequence[str]


def kept_edits(report: Report) -> KeptEdits:
    """Sort the edits that the last line of a report counts as kept. Each is in one place."""
    in_notes = {item.decision.key for item in note_items(report)}
    kept = (item for item in report.items_of_kind(Kind.KEPT) if not item.decision.check)
    fields: list[Item] = []
    others: Counter[tuple[str, str]] = Counter()
    for item in (*kept, *merged_edits(report.items)):
        decision = item.decision
        is_noted = decision.key in in_notes and decision.kind is Kind.KEPT
        if item.edited_text:
            fields.append(item)
        elif is_noted and (decision.subject in COMMENTS or is_note_only(decision)):
            others["finding under Notes", "findings under Notes"] += 1
        elif nouns := _counted_as(decision):
            others[nouns] += 1
        else:
            fields.append(item)
    most = _MAX_NAMED + 1 if len(fields) == _MAX_NAMED + 1 else _MAX_NAMED
    if len(fields) > most:
        fields.sort(key=lambda item: importance_key(item.decision))
    counted = [count(len(fields) - most, "more field")] if len(fields) > most else []
    counted += (count(number, *nouns) for nouns, number in others.items())
    if report.private_edits:
        counted.append(f"{count(report.private_edits, 'edit')} of private files")
    if neighbours := report.kept_neighbours:
        counted.append(f"{count(neighbours, 'other resource')} in these files")
    return KeptEdits(fields[:most], counted)


def _counted_as(decision: Decision) -> tuple[str, str] | None:
    """Return the singular and plural for an edit that is not worth naming."""
    if decision.subject in COMMENTS:
        return "comment", "comments"
    if decision.subject is Subject.ORDER or is_note_only(decision):
        return "change of layout", "changes of layout"
    if decision.rule is Rule.DERIVED or decision.is_beside_merge:
        return "value from your setters or rules", "values from your setters or rules"
    return None


def edited_place(item: Item) -> Decision:
    """Return a decision whose path is that of the edit, which may be a text around the item."""
    decision = item.decision
    if item.edited_text:
        return decision._replace(path=decision.text or (), text=None, subject=Subject.VALUE)
    return decision


def describe_edit(item: Item) -> str:
    """Name the field of a kept edit and its masked value: ``replicas 5``."""
    decision = edited_place(item)
    if decision.subject is Subject.MODE:
        return f"mode {decision.local}"
    field = short_field_name(decision) if decision.path else "content"
    if item.edited_text:
        return f"{field} {_describe_lines(item.edited_text)}"
    if list_name := value_list_name(decision):  # only its value identifies such an item
        is_removed = decision.local is MISSING
        value = _short_value(decision, decision.original if is_removed else decision.local)
        return f"{list_name} {value}{' removed' if is_removed else ''}"
    return f"{field} {_edited_value(decision)}".rstrip()


def _edited_value(decision: Decision) -> str:
    if decision.local is MISSING:
        return "removed"
    if decision.is_whole:  # its values are hashes
        return "(merged with upstream's change)" if decision.kind is Kind.APPLIED else ""
    if all(isinstance(text, str) and "\n" in text for text in (decision.original, decision.local)):
        return _describe_lines(EditedLines.of_decision(decision))
    # An image keeps the local registry, but gets upstream's tag.
    return _short_value(decision, decision.result)


def _short_value(decision: Decision, value: MaybeValue) -> str:
    return shorten_value(value_text(decision, value), _VALUE_WIDTH)


def _describe_lines(edit: EditedLines) -> str:
    if edit.added == 1 and edit.removed <= 1 and edit.first_added:
        return shorten_value(printable(edit.first_added), _VALUE_WIDTH)
    return f"(+{edit.added} -{edit.removed} lines)" if edit.added or edit.removed else "(edited)"
