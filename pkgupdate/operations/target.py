"""Resolve command-line targets: ``PKG``, ``PKG@REF``, ``@REF``, and folders of packages."""

import os
import re
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from pkgupdate.advice import command
from pkgupdate.errors import PackageError, UsageError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.secrets.printable import printable
from pkgupdate.util.package_site import is_package


class PackageTarget(NamedTuple):
    """A package and the requested ref, if any."""

    root: Path
    ref: str | None


class Targets(NamedTuple):
    """The packages of a command. are_many: report them as a list, even if there is only one."""

    packages: tuple[PackageTarget, ...]
    are_many: bool


def find_targets(words: Sequence[str], *, everywhere: bool = False) -> Targets:
    """Resolve arguments to packages; `everywhere` selects the whole repository.

    A folder without a Kptfile expands to its outermost packages that have an upstream. Among
    several arguments, an invalid one is kept, so that it fails without stopping the others.
    """
    from pkgupdate.planning.refusals import check_package, refuse_part_of_parent

    if everywhere:
        if len(words) > 1 or any(not word.startswith("@") for word in words):
            raise _all_with_packages_error()
        words = (f"{_repository_root()}{''.join(words)}",)
    words = _with_version_joined(words)
    found: dict[Path, tuple[PackageTarget, str]] = {}
    are_many = everywhere or len(words) > 1
    for word in words or ("",):
        root, ref = split_target(word)
        is_named = bool(word) and not word.startswith("@")
        inside = []
        if is_named and (everywhere or not is_package(root)):
            inside = _find_packages_in(root)
            are_many = are_many or bool(inside)
        if not inside and len(words) < 2:
            try:
                check_package(root)
            except PackageError as error:
                if error.code == "kptfile-missing" and not is_named and _find_packages_in(root):
                    option = f"--all {word}" if word else "--all"
                    error.hint += f"\n{option} takes every package of the repository"
                raise
            refuse_part_of_parent(root, ref)
        for package in inside or [root]:
            known, by = found.setdefault(package.resolve(), (PackageTarget(package, ref), word))
            if known.ref != ref:
                raise UsageError(
                    "usage",
                    f"{package} is given with two refs",
                    why=f"{by} and {word} name different ones",
                    hint="name it once",
                )
    return Targets(tuple(target for target, _ in found.values()), are_many)


def single_target(package: str, version: str | None) -> str:
    """Return ``PKG@REF`` for a command that takes one package. Raises `usage`."""
    words = _with_version_joined([package] if version is None else [package, version])
    if len(words) > 1:
        raise UsageError("usage", "this command takes only one package")
    return words[0]


def _with_version_joined(words: Sequence[str]) -> Sequence[str]:
    """Completion leaves a space after a package. A version is never taken for a second one."""
    if len(words) < 2:
        return words
    if len(words) == 2 and words[1].startswith("@") and split_target(words[0])[1] is None:
        return ("".join(words),)
    for word in words:
        if word.startswith("@") or _is_bare_version(word):
            raise UsageError(
                "usage",
                f"the version {printable(word)} belongs to no package",
                hint=f"write PKG@{printable(word.removeprefix('@'))}, without a space",
            )
    if len(words) == 2 and split_target(words[0])[1] is None and _may_be_ref(words[1]):
        package, branch = map(printable, words)
        raise UsageError(
            "usage",
            f"there is no package {branch}",
            hint=f"if that is a branch, write {package}@{branch}",
        )
    return words


def _may_be_ref(word: str) -> bool:
    return "@" not in word and "/" not in word and not Path(word).exists()


def _is_bare_version(word: str) -> bool:
    if not _may_be_ref(word):
        return False
    from pkgupdate.upstream.versions import is_constraint, parse_version

    may_be_commit = re.fullmatch(r"[0-9a-f]{7,}", word)
    return bool(parse_version(word) or is_constraint(word) or may_be_commit)


def search_folders(paths: Sequence[Path], *, everywhere: bool) -> Sequence[Path]:
    """Return the folders and files to search for packages."""
    if everywhere:
        if paths:
            raise _all_with_packages_error()
        return [_repository_root()]
    return paths or [enclosing_package(Path())]


def _all_with_packages_error() -> UsageError:
    return UsageError("usage", "--all takes no packages", hint="give either packages or --all")


def split_target(text: str) -> tuple[Path, str | None]:
    """Split ``PKG@REF`` into the package and the optional ref. Raises `bad-target`."""
    folder, ref = split_at_ref_separator(text)
    if ref == "":
        raise UsageError(
            "bad-target",
            f"cannot read {text!r} as a package and a ref",
            why="there is nothing after '@'",
            hint="write PKG, PKG@REF or @REF",
        )
    return enclosing_package(Path(folder)), ref


def enclosing_package(folder: Path) -> Path:
    """Like `package_address`, and resolve ``.`` to the enclosing package in this repository."""
    from pkgupdate.package.model.ownership import package_address

    if folder != Path():
        return package_address(folder)
    here = Path.cwd()
    for around in (here, *here.parents):
        if (around / KPTFILE).is_file():
            return Path(os.path.relpath(around))
        if (around / ".git").exists():
            break
    return package_address(folder)


def split_at_ref_separator(text: str) -> tuple[str, str | None]:
    """Split at the ``@`` after the longest existing folder, or else at the first one."""
    if "@" not in text or Path(text).is_dir():
        return text, None
    cuts = [place for place, char in enumerate(text) if char == "@"]
    cut = next((cut for cut in reversed(cuts) if Path(text[:cut]).is_dir()), cuts[0])
    return text[:cut], text[cut + 1 :]


def _repository_root() -> Path:
    """Return the relative path of the repository root."""
    from pkgupdate.util.repository import find_repository

    found = find_repository(Path())
    return Path(os.path.relpath(found[0])) if found else Path()


def default_plan_path() -> Path | None:
    """Return the plan path for the enclosing package, or None outside a package.

    Plans may contain Secrets, so they are kept where they cannot be committed by accident.
    """
    from pkgupdate.journal.state import state_directory

    package = enclosing_package(Path())
    if not (package / KPTFILE).is_file():
        return None
    return Path(os.path.relpath(state_directory(package) / "plan.json", Path.cwd().resolve()))


def apply_plan_command(path: Path) -> str:
    """Return the command that applies a stored plan."""
    return command("apply", None if path == default_plan_path() else path)


def _find_packages_in(folder: Path) -> list[Path]:
    from pkgupdate.planning.packages import find_updatable_packages

    return find_updatable_packages(folder)
