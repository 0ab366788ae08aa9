"""`pkgupdate render`: run the pipeline of a package, and keep its layout."""

from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console, output
from pkgupdate.cli.completion import complete_package
from pkgupdate.cli.options import (
    ExitCodeOption,
    FailOnWarningOption,
    Format,
    FormatOption,
    load_settings,
)
from pkgupdate.functions.kpt_render import RenderSettings
from pkgupdate.journal.journal import apply_changes
from pkgupdate.merge.warnings import apply_warning_rules, fatal_warning_error
from pkgupdate.operations.next_steps import next_steps
from pkgupdate.operations.target import enclosing_package
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.local_masks import with_masked_errors
from pkgupdate.planning.on_disk import lock_and_recover
from pkgupdate.planning.packages import own_view
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.rendering.copy_history import CopyHistory, setter_context
from pkgupdate.planning.rendering.own_render import (
    decide_staging_of_render,
    left_to_parents,
    render_own_files,
)
from pkgupdate.planning.update_options import PackageSettings
from pkgupdate.report.report import make_report
from pkgupdate.secrets.printable import printable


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
    fail_on_warning: FailOnWarningOption = None,
) -> int:
    """Run the functions of a package's pipeline on its files.

    Unchanged values keep their formatting. `undo` reverts the result. A validator that fails is a
    warning.
    """
    root = enclosing_package(package)
    config = load_settings(context, root)
    settings = RenderSettings.from_config(config, best_effort=best_effort)
    settings = settings._replace(context=setter_context(CopyHistory(root)))
    settings = with_masked_errors(settings, Checkout(root))
    with lock_and_recover(root) as notes:
        done = render_own_files(own_view(root), settings)
        pending, skipped = left_to_parents(root, done.changes, settings)
        warnings = apply_warning_rules([*done.warnings, *pending], config.policy())
        notes += skipped
        if not best_effort:  # a gate must not pass because its validator did not run
            unchecked = apply_warning_rules(done.unchecked, config.policy())
            warnings += [warning for warning in unchecked if warning.is_fatal]
        refusal = fatal_warning_error(warnings)
        is_written = not dry_run and not refusal
        plan = Plan(
            root,
            changes=done.changes,
            verdict_rules=PackageSettings.from_config(config).verdict_rules,
        )
        if done.changes:
            decide_staging_of_render(plan, settings)
            notes += (note for note in plan.notes if note.name.is_about_staging)
        if is_written:
            apply_changes(root, Checkout(root).with_line_endings(done.changes))
    steps: tuple[str, ...] = ()
    if done.changes and is_written:
        steps = next_steps({root: done.changes}, undone="the render", staging={root: plan.staging})
    report = make_report(
        "render",
        (),
        done.changes,
        notes=[*notes, *done.notes],
        warnings=warnings,
        next_steps=steps,
        dry_run=not is_written,
        standing="" if warnings or done.left_out else "already rendered.",
        root=root,
        masks=plan.found.masks,
    )
    output.print_report(report, form, config.policy())
    shows_warnings = not console.is_quiet() if form.is_text else form not in ("diff", "mutations")
    if not shows_warnings:
        for warning in warnings:
            text = f"warning: {printable(warning.file)}: {warning.text}"
            console.print_message(text, is_needed=True)
    if done.left_out:
        names = printable(", ".join(dict.fromkeys(done.left_out)))
        console.print_message(f"not fully rendered: skipped {names}", is_needed=True)
    if refusal:
        raise refusal
    return output.report_exit_code(report, wanted=exit_code)
