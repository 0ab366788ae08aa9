"""`pkgupdate init`: make a folder a package."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.inspect.create import create_package
from pkgupdate.report.display import count
from pkgupdate.secrets.printable import printable


def init(
    folder: Annotated[
        Path, typer.Argument(metavar="FOLDER", help="The folder; created if missing.")
    ] = Path(),
    description: Annotated[
        str, typer.Option(metavar="TEXT", help="A short description.")
    ] = "sample description",
    keywords: Annotated[
        list[str] | None,
        typer.Option(metavar="WORD,WORD", help="Search keywords. Repeatable."),
    ] = None,
    site: Annotated[str, typer.Option(metavar="URL", help="The package's website.")] = "",
) -> None:
    """Create a package's Kptfile, README and package-context.yaml.

    Existing files are kept.
    """
    words = [word.strip() for text in keywords or () for word in text.split(",") if word.strip()]
    written = create_package(folder, description=description, keywords=words, site=site)
    if console.is_quiet():
        console.print_result(
            f"{printable(str(folder))}: wrote {count(sum(written.values()), 'file')}\n"
        )
        return
    for file, is_new in written.items():
        verb = "wrote" if is_new else "kept "
        console.print_result(f"{verb} {printable(str(folder / file))}\n")
