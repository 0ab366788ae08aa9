"""`pkgupdate log`: upstream's commits since the package was fetched."""

from enum import StrEnum
from typing import Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.cli.options import (
    SeparateRefArgument,
    package_settings,
    run_options,
    target_argument,
    warn_if_interrupted,
)
from pkgupdate.operations.target import single_target, split_target


class LogFormat(StrEnum):
    """The output format."""

    TEXT = "text"
    JSON = "json"
    MARKDOWN = "markdown"


def log(
    context: typer.Context,
    package: Annotated[
        str, target_argument("The package, and the upstream ref where the log ends.")
    ] = ".",
    separate_ref: SeparateRefArgument = None,
    oneline: Annotated[
        bool, typer.Option("--oneline", help="One line for each commit (text only).")
    ] = False,
    form: Annotated[
        LogFormat, typer.Option("--format", help="The output format.")
    ] = LogFormat.TEXT,
) -> None:
    """List upstream's commits that touch the package, since it was fetched, newest first.

    Without REF, the log ends at the newest version, which `pkgupdate status` shows.
    """
    from pkgupdate.inspect.log import package_log, render_log, render_log_json, render_log_markdown

    root, ref = split_target(single_target(package, separate_ref))
    warn_if_interrupted(root)
    found = package_log(root, ref, package_settings(context, root), run_options(context))
    if form is LogFormat.JSON:
        console.print_result(render_log_json(found))
    elif form is LogFormat.MARKDOWN:
        console.print_result(render_log_markdown(found))
    else:
        text = render_log(found, oneline=oneline, style=console.style)
        if console.is_quiet():
            text = text.partition("\n")[0] + "\n"
        console.print_result(text, paged=True)
    for warning in found.warnings:
        console.print_message(f"warning: {warning}")
