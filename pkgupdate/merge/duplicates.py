"""The decisions that carry a `possible-duplicate` warning from the merge to the report."""

from collections.abc import Iterable

from pkgupdate.document.values import MISSING
from pkgupdate.field_paths import format_path
from pkgupdate.merge.decisions import Decision, Rule
from pkgupdate.merge.judge import Case, note_decision
from pkgupdate.merge.sides import Sides

UNNAMED = "both sides added nearly the same thing to this value"
"""The message for a secret value."""


def duplicate_warning(case: Case, message: str) -> Decision:
    """Build the note that becomes the warning."""
    case = case._replace(values=Sides(MISSING, MISSING, MISSING))
    note = note_decision(case, Rule.AMBIGUOUS, UNNAMED if case.is_secret else message)
    return note._replace(check="possible-duplicate")


def nested_duplicate_warnings(decisions: Iterable[Decision], depth: int = 0) -> tuple[str, ...]:
    """Restate the warnings inside a value for the value itself, whose path has length `depth`."""
    return tuple(f"at `{format_path(d.path[depth:])}`, {d.note}" for d in decisions if d.check)
