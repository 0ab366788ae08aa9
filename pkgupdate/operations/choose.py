"""Revise the decisions of the last update."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from pathlib import Path

from pkgupdate.advice import command, shell_line
from pkgupdate.field_paths import format_path
from pkgupdate.journal.journal import apply_changes
from pkgupdate.merge.decisions import Choices
from pkgupdate.merge.policy import Target
from pkgupdate.merge.protection_targets import protection_target
from pkgupdate.operations.next_steps import git_prefix_and_paths
from pkgupdate.package.changes import FileChange
from pkgupdate.planning.last_update import LastUpdate
from pkgupdate.planning.policy.policies import add_protection_changes
from pkgupdate.planning.write_file import store_schema
from pkgupdate.report.report import Report, make_report


def amend_last_update(
    root: Path, last: LastUpdate, answers: Choices, protected: Sequence[Target]
) -> list[FileChange]:
    """Write answers and protections. One `undo` reverts them with an update from the journal."""
    changes = add_protection_changes(root, last.changes_for_answers(answers), protected)
    apply_changes(root, changes, amends=not last.commit)
    if protected:
        store_schema(root)
    return changes


def suggest_commit_commands(root: Path, last: LastUpdate) -> tuple[str, ...]:
    """Suggest how to inspect and commit the correction of a committed update."""
    git, places = git_prefix_and_paths([root])
    place = shell_line(places[root])
    message = shell_line(f"Revise the collisions of {last.commit[:12]}")
    return (
        f"{git} add -- {place} && {git} diff --cached -- {place}",
        f"{git} commit --message {message}",
    )


def list_collisions(last: LastUpdate, root: Path) -> Report:
    """Report the current state of each collision, and the options that change it."""
    plan = last.current_plan({})
    last.attach_commit_origins(plan)
    questions = [place for decision in plan.collisions for place in decision.questions]
    lost = [place for place in questions if place.result != place.local]
    choose, steps = partial(command, "choose", root), []
    if lost:
        resource, path, _ = protection_target(lost[0])
        place = f"{resource}:{format_path(path)}" if path else resource
        steps.append(f"{choose('--protect', place)}   # keeps this local value")
        steps.append(f"{choose('--on-conflict', 'local')}   # local wins everywhere")
    if len(lost) < len(questions):
        steps.append(
            f"{choose('--on-conflict', 'upstream')}   # upstream replaces your colliding values"
        )
    standing = "nothing collided in the last update"
    return make_report(
        "choose", plan.collisions, [], next_steps=steps, standing=standing, root=root
    )
