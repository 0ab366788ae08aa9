"""Keep `protect` from freezing upstream's value where the last update replaced the team's.

the collision is       and the update is   `protect`
unanswered             uncommitted         restores the team's value, as the answer `p` does
unanswered             committed           refuses: someone may have deployed upstream's value
answered, or edited    either              protects what the file has
"""

from collections.abc import Callable
from pathlib import Path

from pkgupdate.advice import command
from pkgupdate.errors import PkgUpdateError, PolicyError
from pkgupdate.field_paths import format_path
from pkgupdate.merge.decisions import Choices, Decision, Kind
from pkgupdate.merge.policy import Target
from pkgupdate.operations.choose import amend_last_update
from pkgupdate.package.tree import DiskTree
from pkgupdate.planning.answered import unanswered
from pkgupdate.planning.last_update import LastUpdate
from pkgupdate.planning.on_disk import lock_and_recover
from pkgupdate.planning.previous_files import PreviousFiles, find_last_update, is_update_committed
from pkgupdate.settings.policy_file import policy_path

type Rebuild = Callable[[PreviousFiles], LastUpdate]
"""Repeats an update with the options that it was made with."""


def restore_and_protect(
    root: Path, target: Target, rebuild: Rebuild, anyway: str, note: Callable[[str], None]
) -> bool:
    """Return False, and write nothing, if the last update replaced no value of the target.

    anyway: the command that protects what the file has. Raises PolicyError `value-replaced`.
    """
    try:
        previous = find_last_update(root, DiskTree(root))
    except PkgUpdateError:
        return False
    with lock_and_recover(root):
        try:
            last = rebuild(previous)
            lost = _lost_questions(root, last, target)
        except PkgUpdateError as error:
            note(f"note: could not check if the last update replaced your value: {error.what}")
            return False
        if not lost:
            return False
        if previous.commit or is_update_committed(root):
            raise _committed_error(root, target, anyway)
        answers: Choices = {question.key: "local" for question in lost}
        amend_last_update(root, last, answers, [target], last.plan(answers))
    restored = "restored your value, which the last update had replaced, and protected it"
    note(f"{restored}: {target} (in {policy_path(root)}; commit it with the update)")
    return True


def _lost_questions(root: Path, last: LastUpdate, target: Target) -> list[Decision]:
    collisions = last.plan({}).collisions
    replaced = [q for decision in collisions for q in decision.questions if _is_replaced(q)]
    if not replaced:
        return []
    # Only the merge knows all that a protection selects, such as each item of a repeated flag.
    answers = last.answers_from_protection(target)
    lost = [question for question in replaced if answers.get(question.key) == "local"]
    return unanswered(root, (q for q in lost if q.key not in last.current_answers))


def _is_replaced(question: Decision) -> bool:
    is_open = question.kind is Kind.COLLISION and not question.ruling
    return is_open and question.result != question.local


def _committed_error(root: Path, target: Target, anyway: str) -> PolicyError:
    place = f"{target.resource}:{format_path(target.path)}" if target.path else target.resource
    return PolicyError(
        "value-replaced",
        f"the last update replaced your value of {target}",
        why="that update is committed, so someone may have accepted and deployed upstream's value",
        hint="get yours back, and then run `protect` again: "
        f"{command('choose', root, '--protect', place)}\n"
        f"or protect upstream's value: {anyway}",
    )
