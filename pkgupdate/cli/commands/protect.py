"""`pkgupdate protect` and `unprotect`: edit the protections in the policy file."""

from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.advice import command
from pkgupdate.cli import console
from pkgupdate.cli.completion import complete_package
from pkgupdate.cli.options import run_options, warn_if_interrupted
from pkgupdate.errors import UsageError
from pkgupdate.operations.target import enclosing_package

PackageOption = Annotated[
    Path,
    typer.Option(
        "--package",
        "-p",
        metavar="PKG",
        help="The package's folder.",
        exists=True,
        autocompletion=complete_package,
    ),
]
_WORDS_HELP = (
    "A resource (Deployment/web, apps/Deployment/shop/web), file or glob, then an optional "
    "field path. RESOURCE:PATH and names from reports also work: Deployment web image."
)


def protect(
    context: typer.Context,
    words: Annotated[list[str] | None, typer.Argument(metavar="PLACE", help=_WORDS_HELP)] = None,
    show: Annotated[bool, typer.Option("--list", help="List the protections.")] = False,
    anyway: Annotated[
        bool, typer.Option("--anyway", help="Protect it even if it does not exist yet.")
    ] = False,
    package: PackageOption = Path(),
    undeployed: Annotated[
        bool,
        typer.Option("--undeployed", help="Use pkgupdate.policy, which `kubectl apply` ignores."),
    ] = False,
) -> None:
    """Always keep the local value of a field, resource or file.

    Upstream changes to it are reported as withheld, and are not applied.
    """
    from pkgupdate.operations.protect import (
        add_protection,
        list_protections,
        move_policy_out_of_manifests,
        suggest_policy_commit,
    )

    package = enclosing_package(package)
    warn_if_interrupted(package)
    if show:
        lines = list_protections(package)
        console.print_result("".join(f"{line}\n" for line in lines))
        if not lines:
            console.print_note("nothing is protected")
    elif words:
        add_protection(
            package,
            words,
            console.print_note,
            run_options(context),
            anyway=anyway,
            undeployed=undeployed,
        )
    elif undeployed:
        move_policy_out_of_manifests(package, console.print_note)
        suggest_policy_commit(package, "Move the policy file", console.print_note, is_moved=True)
    else:
        raise UsageError(
            "usage",
            "the resource to protect is missing",
            hint=f"{command('protect', package, 'RESOURCE', 'PATH')}\n"
            f"or list the protections: {command('protect', package, '--list')}",
        )


def unprotect(
    words: Annotated[list[str], typer.Argument(metavar="PLACE", help=_WORDS_HELP)],
    package: PackageOption = Path(),
) -> None:
    """Remove a protection."""
    from pkgupdate.operations.protect import remove_protection

    package = enclosing_package(package)
    warn_if_interrupted(package)
    remove_protection(package, words, console.print_note)
