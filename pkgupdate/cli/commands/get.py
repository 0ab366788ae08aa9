"""`pkgupdate get`: fetch a package for the first time."""

from functools import partial
from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console, output
from pkgupdate.cli.options import (
    Format,
    FormatOption,
    Strategy,
    package_settings,
    run_options,
)
from pkgupdate.cli.source_options import ChartOption, source_input
from pkgupdate.errors import UsageError
from pkgupdate.operations.get import GetRequest, fetch_new_package
from pkgupdate.operations.next_steps import next_steps_after_get
from pkgupdate.report.report import report_plan


def get(
    context: typer.Context,
    address: Annotated[
        str | None,
        typer.Argument(
            metavar="REPO.git/DIR@REF", help="Where the package is: in Git, at a URL, or oci://…."
        ),
    ] = None,
    dest: Annotated[
        Path | None, typer.Argument(metavar="DEST", help="The new folder, or an existing parent.")
    ] = None,
    chart: ChartOption = None,
    form: FormatOption = Format.TEXT,
    where: Annotated[
        str, typer.Option(metavar="CEL", help="Fetch and follow only the resources that match.")
    ] = "",
    strategy: Annotated[
        Strategy | None, typer.Option(help="Record this update strategy in the Kptfile.")
    ] = None,
    for_deployment: Annotated[
        bool,
        typer.Option("--for-deployment", help="Write the package's name to package-context.yaml."),
    ] = False,
) -> None:
    """Fetch a package from its upstream into a new folder.

    With --from or --chart, the only argument is the folder.
    """
    given = source_input(context)
    if not (address or chart):
        raise UsageError(
            "usage",
            f"Missing argument '{'DEST' if given.paths else 'REPO.git/DIR@REF'}'",
            hint="see `pkgupdate get --help`",
        )
    if address and dest is None and (chart or given.paths):
        dest, address = Path(address), None
    request = GetRequest(
        address, dest, given, chart, where, strategy and strategy.value, for_deployment
    )
    settings_at = partial(package_settings, context)
    plan = fetch_new_package(request, run_options(context), settings_at, console.show_task)
    output.print_report(report_plan("get", plan, next_steps=list(next_steps_after_get(plan))), form)
