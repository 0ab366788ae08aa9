"""`pkgupdate recover` and `pkgupdate undo`: back to a whole package."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli.completion import complete_package

Package = Annotated[
    Path,
    typer.Argument(metavar="PKG", help="The package's folder.", autocompletion=complete_package),
]


def recover(package: Package = Path()) -> None:
    """Bring a package whose update was interrupted back to a whole state."""
    from pkgupdate.cli import console
    from pkgupdate.cli.target import package_around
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
    from pkgupdate.cli.target import package_around

    named = packages or [package_around(Path())]
    for package in [package for folder in named for package in _updated_at(folder)]:
        _undo(package, whole_walk=walk)


def _updated_at(folder: Path) -> list[Path]:
    """The package at a folder; if there is none, those in it that have had an update."""
    from pkgupdate.errors import ApplyError
    from pkgupdate.inspect.packages import packages_in
    from pkgupdate.journal.journal import last_changes
    from pkgupdate.kptfile import KPTFILE

    found = []
    for package in [] if (folder / KPTFILE).exists() else packages_in(folder):
        try:
            last_changes(package)
        except ApplyError as error:
            if error.code != "nothing-to-undo":
                raise
        else:
            found.append(package)
    return found or [folder]


def _undo(package: Path, *, whole_walk: bool) -> None:
    from shlex import join, quote

    from pkgupdate.cli import console
    from pkgupdate.cli.commands.protect import note_commit
    from pkgupdate.cli.commands.update import git_from_here
    from pkgupdate.errors import ApplyError
    from pkgupdate.git.commit import undo_update
    from pkgupdate.git.process import Git
    from pkgupdate.journal.journal import protected_since
    from pkgupdate.journal.stopped_walk import keep_walk, stopped_walk
    from pkgupdate.planning.refusals import check_package
    from pkgupdate.printable import printable
    from pkgupdate.report.display import count
    from pkgupdate.settings.policy_file import POLICY_FILES

    try:
        protected = protected_since(package, whole_walk=whole_walk)
        paths = undo_update(package, whole_walk=whole_walk)
    except ApplyError:
        check_package(package)
        raise
    if walk := stopped_walk(package):
        keep_walk(package, None if whole_walk else walk._replace(base=""))
    done = f"took {count(len(paths), 'file')} back" if paths else "is as before the update already"
    names = () if console.is_quiet() else paths
    console.result(
        "\n".join([f"{_name(package)}: {done}", *(f"  {printable(n)}" for n in names)]) + "\n"
    )
    for target in protected:
        words = join(
            ["pkgupdate", "unprotect", "--package", str(package), *str(target).split(" ", 1)]
        )
        console.note(f"note: yours still stays at {target}; to end that: {words}")
    if protected:
        note_commit(package, "Protect a place")
    git = Git(package)
    command, places = git_from_here([package])
    if not (paths and command):
        return
    paths = [".", *(f":(exclude){name}" for name in POLICY_FILES if protected)]
    differs = ("diff", "--quiet", "--no-ext-diff")
    is_changed, is_staged = (
        git.run(*differs, of, "--", *paths).status for of in ("HEAD", "--cached")
    )
    place = quote(places[package])
    if is_changed == is_staged == 1:
        message = quote(f"Take the update of {package.resolve().name} back")
        console.note(f"next: {command} commit --message {message} -- {place}")
    elif is_staged == 1:
        look = f"{command} diff --cached -- {place}"
        console.note(f"note: what was staged beside the update still is: {look}")
