"""`pkgupdate get`: fetch a package for the first time."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console, output
from pkgupdate.cli.options import Format, FormatOption, load, update_settings
from pkgupdate.operations.next_steps import after_get
from pkgupdate.planning.get import get_package
from pkgupdate.report.report import report_plan
from pkgupdate.upstream.address import parse_address


def get(
    context: typer.Context,
    address: Annotated[
        str, typer.Argument(metavar="REPO.git/DIR@REF", help="Where the package is.")
    ],
    dest: Annotated[
        Path | None, typer.Argument(metavar="DEST", help="The new folder, or one to make it in.")
    ] = None,
    form: FormatOption = Format.TEXT,
) -> None:
    """Fetch a package from its upstream into a new folder."""
    source = parse_address(address)
    settings = update_settings(load(context, None))
    console.task(f"fetching {source.redacted()}")
    plan = get_package(source, dest, settings)
    output.print_report(report_plan("get", plan, next_steps=list(after_get(plan))), form)
