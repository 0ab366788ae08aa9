"""`pkgupdate choose`: revisit the collisions of the last update."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import ask, console, output
from pkgupdate.cli.completion import complete_package
from pkgupdate.cli.options import (
    Format,
    FormatOption,
    given_flags,
    load_settings,
    run_options,
)
from pkgupdate.cli.revise import revise_decisions
from pkgupdate.cli.terminal import read_local_file
from pkgupdate.journal.journal import can_undo
from pkgupdate.merge.decisions import DecisionKey
from pkgupdate.merge.policy import Target
from pkgupdate.operations.choose import amend_last_update, list_collisions, suggest_commit_commands
from pkgupdate.operations.next_steps import next_steps
from pkgupdate.operations.target import enclosing_package
from pkgupdate.planning.last_update import LastUpdate
from pkgupdate.planning.plan import lock_and_recover
from pkgupdate.planning.policy.policies import protection_notes
from pkgupdate.planning.update_options import PackageSettings
from pkgupdate.report.report import make_report
from pkgupdate.review.answers import edit_value_from_result
from pkgupdate.settings.collision_handling import collision_handling


def choose(
    context: typer.Context,
    package: Annotated[
        Path,
        typer.Argument(
            metavar="PKG", help="The package's folder.", autocompletion=complete_package
        ),
    ] = Path(),
    form: FormatOption = Format.TEXT,
) -> None:
    """Revisit the collisions of the last update: values that both sides changed.

    Prompts for new answers, unless an option such as --on-conflict or --protect supplies them.
    Without a terminal or such an option, it only lists the collisions. Your later edits are kept.
    An update that was committed elsewhere, such as in CI, is rebuilt from Git history.
    """
    root = enclosing_package(package)
    protected: dict[DecisionKey, Target] = {}
    flags = given_flags(context)
    handling = collision_handling(flags.get("on_conflict", "rules"), can_prompt=False)
    is_asked = handling.refuses or not flags
    with lock_and_recover(root):
        config = load_settings(context, root, None if is_asked else {})
        last = LastUpdate(root, PackageSettings.from_config(config), run_options(context))
        if is_asked and not console.is_interactive():
            output.print_report(list_collisions(last, root), form)
            return
        if is_asked:
            plan, answers = revise_decisions(
                last.current_plan,
                ask.terminal_dialog(),
                protected,
                read=partial(read_local_file, root),
                begin_with=edit_value_from_result,
                is_done=True,
                package=root,
            )
        else:
            answers = last.answers_from_policy(load_settings(context, root).policy())
            plan = last.plan(answers)
        if not answers:
            console.print_note(
                "nothing was chosen" if is_asked else "these options change no decision"
            )
            return
        notes = protection_notes(root, [*protected.values()])
        changes = amend_last_update(root, last, answers, [*protected.values()])
    steps: tuple[str, ...] = ()
    if changes and last.commit:
        steps = suggest_commit_commands(root, last)
    elif changes:
        steps = next_steps(
            {root: [*plan.changes, *changes]},
            has_undo=can_undo(root),
            undone="the update and your answers",
        )
    report = make_report("choose", plan.decisions, changes, notes=notes, next_steps=steps)
    chosen = tuple(item for item in report.items if item.decision.key in answers)
    output.print_report(replace(report, items=chosen), form)
