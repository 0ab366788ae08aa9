"""`pkgupdate recover` and `pkgupdate undo`: back to a whole package."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.cli.completion import complete_package
from pkgupdate.operations.target import package_around
from pkgupdate.printable import printable

Package = Annotated[
    Path,
    typer.Argument(metavar="PKG", help="The package's folder.", autocompletion=complete_package),
]


def recover(package: Package = Path()) -> None:
    """Bring a package whose update was interrupted back to a whole state."""
    from pkgupdate.journal.journal import Recovery, recover
    from pkgupdate.planning.refusals import check_package

    words = {
        None: "nothing to recover",
        Recovery.RESTORED: "restored: the package is as it was before the update",
        Recovery.FINISHED: "finished: all of the update was in place",
    }
    package = package_around(package)
    outcome = recover(package)
    if outcome is None:
        check_package(package)
    console.result(f"{_name(package)}: {words[outcome]}\n")


def _name(package: Path) -> str:
    """What the package is called: as it was named, or as its folder if that says nothing."""
    return str(package if package.name.strip(".") else package.resolve().name)


def undo(
    packages: Annotated[
        list[Path] | None,
        typer.Argument(
            metavar="PKG", help="The packages' folders.", autocompletion=complete_package
        ),
    ] = None,
    walk: Annotated[
        bool, typer.Option("--walk", help="All steps of the last walk, not only its last one.")
    ] = False,
) -> None:
    """Take the last update of packages back.

    A folder that holds packages stands for those whose last update can be taken back.
    """
    from pkgupdate.operations.undo import undo_package, updated_packages
    from pkgupdate.report.display import count

    def show(package: Path, paths: Sequence[str]) -> None:
        done = f"restored {count(len(paths), 'file')}" if paths else "already restored"
        names = "".join(f"  {printable(path)}\n" for path in paths if console.is_verbose())
        console.result(f"{_name(package)}: {done}\n{names}")

    named = packages or [package_around(Path())]
    for package in [package for folder in named for package in updated_packages(folder)]:
        undo_package(package, partial(show, package), console.note, whole_walk=walk)
