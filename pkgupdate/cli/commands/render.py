"""`pkgupdate render`: run the pipeline of a package, and keep its layout."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import output
from pkgupdate.cli.completion import complete_package
from pkgupdate.cli.options import ExitCodeOption, Format, FormatOption, load_settings
from pkgupdate.functions.kpt_render import RenderSettings
from pkgupdate.journal.journal import apply_changes
from pkgupdate.merge.warnings import apply_warning_rules
from pkgupdate.operations.next_steps import next_steps
from pkgupdate.operations.target import enclosing_package
from pkgupdate.planning.packages import own_view
from pkgupdate.planning.plan import lock_and_recover
from pkgupdate.planning.rendering.own_render import render_own_files
from pkgupdate.report.report import make_report


def render(
    context: typer.Context,
    package: Annotated[
        Path, typer.Argument(metavar="PKG", help="The package.", autocompletion=complete_package)
    ] = Path(),
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Preview the result and write nothing.")
    ] = False,
    best_effort: Annotated[
        bool, typer.Option("--best-effort", help="Skip unavailable functions.")
    ] = False,
    form: FormatOption = Format.TEXT,
    exit_code: ExitCodeOption = False,
) -> int:
    """Run the functions of a package's pipeline on its files.

    Unchanged values keep their formatting. `undo` reverts the result.
    """
    root = enclosing_package(package)
    config = load_settings(context, root)
    settings = RenderSettings.from_config(config, best_effort=best_effort)
    with lock_and_recover(root) as notes:
        done = render_own_files(own_view(root), settings)
        if not dry_run:
            apply_changes(root, done.changes)
    report = make_report(
        "render",
        (),
        done.changes,
        notes=[*notes, *done.notes],
        warnings=apply_warning_rules(done.warnings, config.policy()),
        next_steps=next_steps({root: done.changes}) if done.changes and not dry_run else (),
        dry_run=dry_run,
        standing="already rendered.",
    )
    output.print_report(report, form, config.policy())
    return output.report_exit_code(report, wanted=exit_code)
