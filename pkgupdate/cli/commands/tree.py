"""`pkgupdate tree`: the resources of a package by file."""

from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.cli.completion import complete_package
from pkgupdate.cli.options import warn_if_interrupted
from pkgupdate.package.model.ownership import package_address


class TreeFormat(StrEnum):
    """The output format."""

    TEXT = "text"
    JSON = "json"


def tree(
    package: Annotated[
        Path,
        typer.Argument(
            metavar="PKG", help="The package, or any folder.", autocompletion=complete_package
        ),
    ] = Path(),
    form: Annotated[
        TreeFormat, typer.Option("--format", help="The output format.")
    ] = TreeFormat.TEXT,
) -> None:
    """List the resources of a package by file, subpackages included."""
    from pkgupdate.inspect.resource_tree import render_tree, render_tree_json, resource_tree
    from pkgupdate.settings.config import load_config

    load_config()  # for the limits that the user has set
    package = package_address(package)
    warn_if_interrupted(package)
    found = resource_tree(package)
    if form is TreeFormat.JSON:
        console.print_result(render_tree_json(found))
    else:
        console.print_result(render_tree(found, style=console.style))
