"""Answers to collisions, shared by the terminal prompt and the review page."""

from contextlib import suppress
from pathlib import PurePath

from pkgupdate.advice import PKG, command
from pkgupdate.document.document import Document
from pkgupdate.document.values import MaybeValue, Missing
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Keyed, format_path
from pkgupdate.merge.decisions import Choice, Decision, DecisionKey, FreeValue, Rule, Subject
from pkgupdate.merge.policy import Target
from pkgupdate.merge.protection_targets import decision_to_protect
from pkgupdate.planning.field_types import type_problem
from pkgupdate.report.brief import resource_location, short_field_name
from pkgupdate.report.message import winner_name
from pkgupdate.review.typed_lines import EMPTY, lines_problem, with_indentation
from pkgupdate.secrets.printable import printable


def can_share_answer(one: Decision, other: Decision) -> bool:
    """Return whether two decisions have the same rule and subject, and can share an answer."""
    return (one.rule, one.subject) == (other.rule, other.subject)


def shared_field_name(decision: Decision) -> str:
    """Name a field as it is called in every resource and container; empty for a whole one.

    Lines count as the text that has them.
    """
    if decision.is_about_lines:
        text = decision.path[:-1]
        if not text:
            return printable(decision.file)
        decision = decision._replace(subject=Subject.VALUE, path=text, text=None)
    if decision.text is None:
        _, resource, path = resource_location(decision)
        for end in range(2, len(path)):
            if path[end - 2] in ("containers", "initContainers") and isinstance(
                path[end - 1], Keyed
            ):
                decision = decision._replace(resource=resource, path=path[end:])
    return short_field_name(decision) if decision.path else ""


def answer_to_choice(
    decision: Decision, choice: Choice, *, is_done: bool
) -> tuple[DecisionKey, Choice]:
    """Convert an answer to a merge choice.

    is_done: the update is already applied, so protecting a text leaves its other parts unchanged.
    """
    if choice != "protect":
        return decision.key, choice
    return (decision.key, "local") if is_done else (decision_to_protect(decision).key, choice)


def is_protectable(decision: Decision) -> bool:
    """Return whether the answer `protect` works, and so is offered."""
    return not is_new_setter(decision)


def is_new_setter(decision: Decision) -> bool:
    """Return whether a decision asks about a setter for which the team has no value."""
    return decision.merge_rule is Rule.SETTER and isinstance(decision.local, Missing)


def advice_to_unprotect(target: Target, package: PurePath | None) -> str:
    """Explain that an answer leaves an entry of the policy in place."""
    words = filter(None, (target.resource, format_path(target.path)))
    line = command("unprotect", package / target.directory if package else PKG, *words)
    return f"The protection stays, so later updates keep this new value. To end it: `{line}`"


def initial_edit_value(decision: Decision) -> MaybeValue:
    """Return the initial value for editing, preferring a result that combines both sides."""
    if winner_name(decision) == "merged":
        return decision.result
    return decision.upstream if isinstance(decision.local, Missing) else decision.local


def edit_value_from_result(decision: Decision) -> MaybeValue:
    """Return the initial value for editing after a merge: the result, if there is one."""
    return initial_edit_value(decision) if isinstance(decision.result, Missing) else decision.result


def allows_custom_value(decision: Decision) -> bool:
    """Return whether the user may enter a custom value."""
    return decision.subject is Subject.VALUE or decision.is_about_lines


def read_value(
    written: str,
    decision: Decision,
    *,
    are_lines: bool = False,
    known: str = "",
    first_line: int = 1,
) -> FreeValue | str:
    """Parse a value that the user entered, or return an error message.

    The terminal, the review page and the mergetool page all judge a typed value here.

    are_lines: the values and the input are raw lines of a file.
    known: the current source text, if shown; otherwise a scalar keeps its line comment.
    first_line: the input's line number in the editor.
    """
    is_lines = decision.is_about_lines or are_lines
    if not is_lines and decision.config_format not in ("", "toml"):  # these have only strings
        return FreeValue(_config_value(written))
    try:
        if is_lines:
            lines = with_indentation(written, decision)
            return lines_problem(lines, decision) or FreeValue(lines)
        document = Document(written, first_line=first_line)
    except DocumentError as e:
        # Lines are parsed within their file, so the parser's number is not that of the input.
        has_line = "\n" in written.strip() and not is_lines
        line = f", line {e.where.line}" if has_line else ""
        return f"this is not valid YAML{line}: {e.why or e.what}"
    if document.root is None:
        return EMPTY
    sides = [s for s in (decision.upstream, decision.local) if not isinstance(s, Missing)]
    _, resource, path = resource_location(decision)
    if problem := type_problem(document.data, sides, resource, path):
        return problem
    is_value_alone = not (known or document.all_comments or isinstance(document.data, dict | list))
    return FreeValue(document.data, "" if is_value_alone else written)


def _config_value(written: str) -> str:
    """Return the typed text, without the YAML quoting that a draft may have."""
    with suppress(DocumentError):
        if written.startswith(("'", '"', "|")) and isinstance(data := Document(written).data, str):
            return data
    return written.strip()
