"""Install third-party Git hook managers once, in a folder beside the work tree.

python tests/git/hook_managers.py  installs them all, and fails if one is unavailable.
"""

import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

from platformdirs import user_cache_path

from pkgupdate.util.locks import locked_file


def _from_npm(place: Path, package: str) -> None:
    options = ("--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error")
    _run("npm", "install", *options, f"--prefix={place}", package)


def _from_pypi(place: Path, package: str) -> None:
    _run(sys.executable, "-m", "venv", str(place))
    _run(str(place / "bin" / "python"), "-m", "pip", "install", "--quiet", package)


MANAGERS: dict[str, tuple[Callable[[Path, str], None], str, str]] = {
    "husky": (_from_npm, "husky@9.1.7", "node_modules/.bin"),
    "lefthook": (_from_npm, "lefthook@2.2.4", "node_modules/.bin"),
    "pre-commit": (_from_pypi, "pre-commit==4.7.0", "bin"),
}
"""How each is installed: by what, which version, and where its program is then."""


class Unavailable(Exception):
    """A program cannot be installed here; the text says why."""


def programs_of(name: str) -> Path:
    """The folder with the program of a manager, which is installed if it is not there yet.

    Raises Unavailable.
    """
    install, package, programs = MANAGERS[name]
    place = user_cache_path("pkgupdate-tests") / package
    place.parent.mkdir(parents=True, exist_ok=True)
    with locked_file(place.with_name(f"{place.name}.lock"), seconds=600):
        if not (place / "installed").exists():
            place.mkdir(exist_ok=True)
            install(place, package)
            (place / "installed").touch()
    return place / programs


def _run(*command: str) -> None:
    try:
        done = subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL)
    except OSError as error:
        raise Unavailable(f"{command[0]}: {error.strerror}") from error
    if done.returncode:
        raise Unavailable(f"{command[0]}: {(done.stderr or done.stdout).strip()[-300:]}")


if __name__ == "__main__":
    for manager in MANAGERS:
        try:
            programs_of(manager)
        except Unavailable as error:
            sys.exit(f"{manager} cannot be installed: {error}")
