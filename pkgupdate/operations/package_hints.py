"""Advise the right package to someone who runs a command for one package outside of any."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from pathlib import Path

from pkgupdate.advice import command
from pkgupdate.errors import PackageError, PkgUpdateError
from pkgupdate.planning.packages import find_updatable_packages
from pkgupdate.planning.refusals import MAX_LISTED, check_package
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names


def require_package(
    folder: Path, name: str, words: Sequence[str], suits: Callable[[Path], int], none_suits: str
) -> None:
    """Raise what `check_package` raises, and advise the command for the packages below `folder`.

    name, words: the command and its other arguments.
    suits: how well the command suits a package; 0 or false if not at all. The best are advised.
    none_suits: says that it suits none.
    """
    try:
        check_package(folder)
    except PackageError as error:
        packages = find_updatable_packages(folder) if error.code == "kptfile-missing" else []
        if not packages:
            raise
        if suitable := _best_suited(packages, suits):
            error.hint = name_the_package(name, suitable, words)
        else:
            names = printable(abbreviate_names([*map(str, packages)], most=MAX_LISTED))
            pattern = command(name, Path("FOLDER"), *words)
            error.hint = f"{none_suits}; the packages are {names}\nname one: {pattern}"
        raise


def name_the_package(name: str, packages: Sequence[Path], words: Sequence[str]) -> str:
    """Return a hint with the command for each of these packages."""
    commands = [command(name, package, *words) for package in packages[:MAX_LISTED]]
    if len(packages) > MAX_LISTED:
        commands.append(f"one of {len(packages) - MAX_LISTED} more")
    return "name the package: " + "\nor: ".join(commands)


def _best_suited(packages: Sequence[Path], suits: Callable[[Path], int]) -> list[Path]:
    if len(packages) == 1:  # no other can be meant, and its own error says more
        return list(packages)
    ranks: dict[Path, int] = {}
    for package in packages:
        with suppress(PkgUpdateError, OSError):  # the command would fail there too
            ranks[package] = suits(package)
    best = max(ranks.values(), default=0)
    return [package for package, rank in ranks.items() if rank and rank == best]
