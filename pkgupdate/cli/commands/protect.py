"""`pkgupdate protect` and `unprotect`: places where local always wins, in the policy file."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.cli.completion import complete_package
from pkgupdate.cli.options import note_interruption
from pkgupdate.errors import UsageError
from pkgupdate.operations.target import package_around

PackageOption = Annotated[
    Path,
    typer.Option(
        "--package",
        "-p",
        metavar="PKG",
        help="The package's folder.",
        exists=True,
        file_okay=False,
        autocompletion=complete_package,
    ),
]
_WORDS_HELP = (
    "A resource, as Deployment/web or apps/Deployment/shop/web, or a file; may be a glob. Then a "
    "path in it; without one, all of it. Or both as a report names them: Deployment web image."
)


def protect(
    words: Annotated[list[str] | None, typer.Argument(metavar="PLACE", help=_WORDS_HELP)] = None,
    show: Annotated[bool, typer.Option("--list", help="List the protected places.")] = False,
    anyway: Annotated[
        bool, typer.Option("--anyway", help="Also if nothing in the package is called so yet.")
    ] = False,
    package: PackageOption = Path(),
) -> None:
    """Let local always win at a place; upstream's changes there are withheld and reported."""
    from pkgupdate.operations.protect import add_protection, list_protections

    package = package_around(package)
    note_interruption(package)
    if show:
        lines = list_protections(package)
        console.result("".join(f"{line}\n" for line in lines))
        if not lines:
            console.note("nothing is protected")
    elif words:
        add_protection(package, words, console.note, anyway=anyway)
    else:
        raise UsageError(
            "usage", "which resource?", hint="pkgupdate protect RESOURCE PATH, or protect --list"
        )


def unprotect(
    words: Annotated[list[str], typer.Argument(metavar="PLACE", help=_WORDS_HELP)],
    package: PackageOption = Path(),
) -> None:
    """Take a protection back."""
    from pkgupdate.operations.protect import remove_protection

    package = package_around(package)
    note_interruption(package)
    remove_protection(package, words, console.note)
