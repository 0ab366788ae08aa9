"""`pkgupdate protect` and `unprotect`: places where local always wins, in the policy file."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.cli.completion import complete_package

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pkgupdate.merge.policy import Target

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


_AS_KNOWN = "name it as reports do, or as RESOURCE PATH: Deployment/web spec.replicas"


def protect(
    words: Annotated[list[str] | None, typer.Argument(metavar="PLACE", help=_WORDS_HELP)] = None,
    show: Annotated[bool, typer.Option("--list", help="List the protected places.")] = False,
    anyway: Annotated[
        bool, typer.Option("--anyway", help="Also if nothing in the package is called so yet.")
    ] = False,
    package: PackageOption = Path(),
) -> None:
    """Let local always win at a place; upstream's changes there are withheld and reported."""
    from pkgupdate.cli.named_places import NamedPlaces
    from pkgupdate.cli.target import note_interruption, package_around
    from pkgupdate.cli.write_file import store_schema
    from pkgupdate.errors import UsageError
    from pkgupdate.review.answers import list_around
    from pkgupdate.settings.policy_edit import with_protection
    from pkgupdate.settings.policy_file import policy_path, read_policy_file

    package = package_around(package)
    note_interruption(package)
    policy = read_policy_file(package)
    protected = policy.protected if policy else ()
    if not (words or show):
        raise UsageError(
            "usage", "which resource?", hint="pkgupdate protect RESOURCE PATH, or protect --list"
        )
    if policy is None or not show:
        _check(package, "protect", *(["--list"] if show else words or ()))
    if show or not words:
        lines = [str(target) for target in protected]
        lines += [f"{target} (in {file})" for target, file in _protected_around(package)]
        console.result("".join(f"{line}\n" for line in lines))
        if not lines:
            console.note("nothing is protected")
        return
    places = NamedPlaces(package)
    try:
        target, is_wider = places.meant(words, protected, anyway=anyway)
    except UsageError as error:
        if error.code == "unknown-place" and not error.hint:
            command = places.command_for(words)
            error.hint = f"to protect it before it is there: {command}" if command else _AS_KNOWN
        raise
    target = places.lasting(target)
    if target in protected:
        console.note(f"already protected: {target}")
        return
    if whole := list_around(target):
        raise UsageError(
            "unknown-place",
            f"cannot protect {target}: upstream may put another item there",
            why="no field tells this item of the list for certain",
            hint=f"protect the list: {places.command(whole)}",
        )
    if policy is None:
        store_schema(package)
    _write(package, with_protection(_text(package) if policy else "", package, target))
    console.note(f"protected: {target} (in {policy_path(package)})")
    if is_wider:
        console.note("note: the whole text is protected; no part of it can be alone")
    if anyway and (unknown := places.unknown(target)):
        console.note(f"note: {unknown}")
    note_commit(package, "Protect a place")


def unprotect(
    words: Annotated[list[str], typer.Argument(metavar="PLACE", help=_WORDS_HELP)],
    package: PackageOption = Path(),
) -> None:
    """Take a protection back."""
    from shlex import quote

    from pkgupdate.cli.named_places import NamedPlaces
    from pkgupdate.cli.target import note_interruption, package_around
    from pkgupdate.errors import Location, PolicyError, UsageError
    from pkgupdate.settings.policy_edit import without_protection
    from pkgupdate.settings.policy_file import policy_path, read_policy_file

    package = package_around(package)
    note_interruption(package)
    policy = read_policy_file(package)
    if policy is None:
        _check(package, "unprotect", *words)
    around = dict(_protected_around(package))
    protected = policy.protected if policy else ()
    listing = f"pkgupdate protect --list --package {quote(str(package))}"
    try:
        places = NamedPlaces(package)
        target, _ = places.meant(words, {*protected, *around})
        if target not in protected:
            target = places.lasting(target)
    except UsageError as error:
        if error.code == "unknown-place" and not error.hint:
            error.hint = f"these are protected: {listing}"
        raise
    if policy is None or target not in protected:
        file = around.get(target)
        raise PolicyError(
            "not-protected",
            f"there is no protection {str(target)!r}",
            where=Location(str(policy_path(package))),
            hint=f"it is in {file}" if file else f"these are: {listing}",
        )
    text = without_protection(_text(package), package, protected, target)
    _write(package, text)
    if not text:
        _remove_schema(package)
    console.note(f"no longer protected: {target}")
    note_commit(package, "Unprotect a place")


def note_commit(package: Path, title: str) -> None:
    """Say how to commit what Git does not have yet of the policy file and its schema."""
    from contextlib import suppress
    from shlex import join, quote

    from pkgupdate.cli.commands.update import git_from_here
    from pkgupdate.errors import PkgUpdateError
    from pkgupdate.git.process import Git
    from pkgupdate.planning.checkout import IGNORED, Checkout
    from pkgupdate.settings.policy_file import policy_path, schema_place

    policy = policy_path(package)
    with suppress(PkgUpdateError):
        files = [
            file
            for file in (policy, schema_place(package))
            if Checkout(file.parent).states.get(file.name, IGNORED) != IGNORED
        ]
        if policy in files:
            message = quote(f"{title} in {package.resolve().name}")
            git, places = git_from_here(files)
            names = join(places.values())
            is_alone = Git(package).run("diff", "--cached", "--quiet").status == 0
            only = "" if is_alone else f" -- {names}"
            console.note(f"next: {git} add -- {names} && {git} commit --message {message}{only}")


def _protected_around(package: Path) -> Iterator[tuple[Target, Path]]:
    """What the policy files of the folders around the package protect in it."""
    from pkgupdate.settings.policy_file import policy_path, read_policy_files

    for policy in read_policy_files(package):
        if policy.path != policy_path(package):
            yield from ((target, policy.path) for target in policy.protected)


def _check(package: Path, *command: str) -> None:
    """Refuse what is no package, and say how the command reads for the one that its first word
    names, else for one that is near.

    Raises as `check_package`.
    """
    from shlex import join

    from pkgupdate.errors import PackageError
    from pkgupdate.inspect.packages import packages_in
    from pkgupdate.kptfile import KPTFILE
    from pkgupdate.planning.refusals import check_package

    try:
        check_package(package)
    except PackageError as error:
        if error.code == "kptfile-missing" and (near := packages_in(package)):
            name, first, *rest = command
            if (package / first / KPTFILE).is_file():
                near, rest = [package / first], rest or ["PLACE"]
            else:
                rest = [first, *rest]
            words = ["pkgupdate", name, "--package", str(near[0]), *rest]
            error.hint = f"name the package: {join(filter(None, words))}"
        raise


def _remove_schema(package: Path) -> None:
    """Leave no schema that nobody has committed, and that no policy file is there for any more."""
    from contextlib import suppress

    from pkgupdate.errors import PkgUpdateError
    from pkgupdate.planning.checkout import Checkout
    from pkgupdate.settings.policy_file import POLICY_FILES, folders_with, schema_place

    place = schema_place(package)
    top = place.parent.parent
    with suppress(PkgUpdateError, OSError):
        is_new = Checkout(place.parent).states.get(place.name) == "??"
        if is_new and not any(folders_with(POLICY_FILES, top)):
            place.unlink()
            place.parent.rmdir()


def _text(package: Path) -> str:
    from pkgupdate.document.encoding import lenient_text
    from pkgupdate.settings.policy_file import policy_path

    return lenient_text(policy_path(package).read_bytes())


def _write(package: Path, text: str) -> None:
    """Write the policy file; without a text there is none."""
    from pkgupdate.cli.write_file import write_file
    from pkgupdate.document.encoding import encode_for
    from pkgupdate.package.tree import FileKind, FileState
    from pkgupdate.settings.policy_file import policy_path

    path = policy_path(package)
    state = FileState.whole(FileKind.FILE, encode_for(path, text)) if text else None
    write_file(path, state)
