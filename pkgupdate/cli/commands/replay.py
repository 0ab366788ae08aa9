"""`pkgupdate replay`: cherry-pick local commits onto a package."""

from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import output
from pkgupdate.cli.completion import complete_package
from pkgupdate.cli.options import ExitCodeOption, Format, FormatOption, load_settings, run_options
from pkgupdate.cli.terminal import merge_with_answers
from pkgupdate.history.replay import Replay, replay_commits
from pkgupdate.journal.journal import apply_changes
from pkgupdate.merge.decisions import Choices
from pkgupdate.merge.warnings import fatal_warning_error
from pkgupdate.operations.next_steps import next_steps
from pkgupdate.package.model.ownership import package_address
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.local_masks import local_masks
from pkgupdate.planning.on_disk import lock_and_recover
from pkgupdate.planning.private.moves import moves_of
from pkgupdate.planning.private.staging import decide_without_inputs
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.update import refusal_error
from pkgupdate.planning.update_options import PackageSettings
from pkgupdate.report.report import make_report


def replay(
    context: typer.Context,
    commits: Annotated[
        list[str],
        typer.Argument(metavar="COMMIT", help="Commits or ranges (A..B) of this repository."),
    ],
    onto: Annotated[
        Path,
        typer.Option(
            "--onto", metavar="PKG", help="The package to change.", autocompletion=complete_package
        ),
    ],
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Preview the result and write nothing.")
    ] = False,
    form: FormatOption = Format.TEXT,
    exit_code: ExitCodeOption = False,
    self_merge: Annotated[
        bool, typer.Option("--self", help="Ignore what the commits changed in other forks.")
    ] = False,
) -> int:
    """Cherry-pick local commits onto a package, by resource and field.

    A commit of another fork of the same upstream is merged like an update. A commit of the package
    itself restores edits that an update overwrote: its values win, even over protected ones.
    """
    onto = package_address(onto)
    config = load_settings(context, onto)

    def replay_with_choices(choices: Choices) -> Replay:
        settings = PackageSettings.from_config(config, choices)
        with Repositories(run_options(context)) as repositories:
            return replay_commits(commits, onto, settings, repositories, self_merge=self_merge)

    with lock_and_recover(onto) as notes:
        done = merge_with_answers(config, None, replay_with_choices)
        if refused := refusal_error(config, done.decisions) or fatal_warning_error(done.warnings):
            raise refused
        masks = local_masks(Checkout(onto), changes=done.changes)
        if not dry_run:
            apply_changes(onto, done.changes)
    is_written = bool(done.changes) and not dry_run
    steps: tuple[str, ...] = ()
    if is_written:
        decision = decide_without_inputs(onto, done.changes, moves_of(done.decisions))
        notes += decision.notes
        staging = {onto: decision.staging}
        steps = next_steps({onto: done.changes}, undone="the replay", staging=staging)
    report = make_report(
        "replay",
        done.decisions,
        done.changes,
        notes=[*notes, *done.notes],
        warnings=done.warnings,
        next_steps=steps,
        dry_run=dry_run,
        masks=masks,
        standing="the package already has these changes.",
    )
    output.print_report(report, form, config.policy())
    return output.report_exit_code(report, wanted=exit_code)
