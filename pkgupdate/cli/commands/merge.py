"""`pkgupdate merge`: three files or three folders, without Git."""

from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.advice import PKG, fill_in
from pkgupdate.cli import console
from pkgupdate.cli.options import ExitCodeOption, Format, FormatOption, load_settings
from pkgupdate.cli.output import format_report, print_report, report_exit_code
from pkgupdate.cli.terminal import merge_with_answers
from pkgupdate.merge.decisions import Choices
from pkgupdate.merge.warnings import fatal_warning_error
from pkgupdate.operations.three_sides import ThreeSides
from pkgupdate.package.changes import PackageMerge
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.planning.policy.policy_guard import keep_local_policy
from pkgupdate.planning.policy.policy_notes import merge_policy_notes
from pkgupdate.planning.update import refusal_error
from pkgupdate.report.report import make_report

_ABSENT = " (default: empty)"


def merge(
    context: typer.Context,
    original: Annotated[
        Path | None,
        typer.Option(metavar="PATH", help="The merge base, a file or folder" + _ABSENT + "."),
    ] = None,
    upstream: Annotated[
        Path | None, typer.Option(metavar="PATH", help="The new upstream version" + _ABSENT + ".")
    ] = None,
    local: Annotated[
        Path | None, typer.Option(metavar="PATH", help="Your version" + _ABSENT + ".")
    ] = None,
    output: Annotated[
        str | None,
        typer.Option(
            metavar="PATH",
            help="Where to write the result; may equal --local. `-` prints a single file. "
            "Without it nothing is written.",
        ),
    ] = None,
    path: Annotated[
        str | None,
        typer.Option(
            metavar="NAME",
            help="The file name that determines the file type, such as `%P` in a Git merge driver.",
        ),
    ] = None,
    merge_comments: Annotated[
        bool, typer.Option("--merge-comments", help="Add `# kpt-merge:` to new resources.")
    ] = False,
    form: FormatOption = Format.TEXT,
    exit_code: ExitCodeOption = False,
) -> int:
    """Merge three files or folders, without Git.

    The result is the local version with upstream's changes since the original.
    """
    sides = ThreeSides(original, upstream, local, output, path)
    package = local if local and local.is_dir() else None
    config = load_settings(context, package, tree=None if package else sides.trees.local)

    def run_merge(choices: Choices) -> PackageMerge:
        merged = merge_trees(
            sides.trees,
            policy=config.policy(choices),
            schema_entries=config.schema,
            merge_comments=merge_comments,
        )
        return keep_local_policy(merged, sides.trees.local, has_policy=bool(config.policies))

    merged = merge_with_answers(config, None, run_merge)
    refused = refusal_error(config, merged.decisions) or fatal_warning_error(merged.warnings)
    is_written = output is not None and not refused
    # Advice is for the folder that has the result.
    root = Path(output) if output and is_written and sides.are_folders else package
    report = make_report(
        "merge",
        merged.decisions,
        merged.changes,
        notes=[*sides.notes, *merge_policy_notes(sides.trees.local, merged, config)],
        warnings=merged.warnings,
        dry_run=not is_written,
        root=root,
    )
    if not refused:
        sides.write_result(merged)
    if output != "-" or (refused and form is Format.JSON):
        print_report(report, form, config.policy())
    elif form is Format.JSON:
        print_report(report, form, output=sides.result_text(merged))
    else:
        if not refused:
            console.print_data(sides.result_text(merged))
        console.print_note(format_report(report, form, config.policy()).rstrip("\n"))
    if refused:
        fill_in(refused, root or PKG)
        raise refused
    return report_exit_code(report, wanted=exit_code)
