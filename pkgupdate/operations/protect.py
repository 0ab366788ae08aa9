"""Add, remove and list the protections in a package's policy file."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from shlex import join, quote

from pkgupdate.document.encoding import encode_for, lenient_text
from pkgupdate.errors import Location, PackageError, PkgUpdateError, PolicyError, UsageError
from pkgupdate.git.process import Git
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.policy import Target
from pkgupdate.operations.named_places import NamedPlaces
from pkgupdate.operations.next_steps import git_from_here
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.checkout import IGNORED, Checkout
from pkgupdate.planning.packages import packages_in
from pkgupdate.planning.refusals import check_package
from pkgupdate.planning.write_file import store_schema, write_file
from pkgupdate.review.answers import list_around
from pkgupdate.settings.policy_edit import with_protection, without_protection
from pkgupdate.settings.policy_file import (
    POLICY_FILES,
    folders_with,
    policy_path,
    read_policy_file,
    read_policy_files,
    schema_place,
)

Note = Callable[[str], None]
_SYNTAX_HINT = "name it as reports do, or as RESOURCE PATH: Deployment/web spec.replicas"


def list_protections(package: Path) -> list[str]:
    """List the package's own protections, then the inherited ones."""
    policy = read_policy_file(package)
    if policy is None:
        _check(package, "protect", "--list")
    own = [str(target) for target in policy.protected] if policy else []
    return own + [f"{target} (in {file})" for target, file in _inherited(package)]


def add_protection(package: Path, words: list[str], note: Note, *, anyway: bool) -> None:
    """Protect the location that `words` name. anyway: even if it does not exist yet."""
    policy = read_policy_file(package)
    protected = policy.protected if policy else ()
    _check(package, "protect", *words)
    places = NamedPlaces(package)
    try:
        target, is_wider = places.resolve_target(words, protected, anyway=anyway)
    except UsageError as error:
        if error.code == "unknown-place" and not error.hint:
            command = places.command_for(words)
            error.hint = f"to protect it in advance: {command}" if command else _SYNTAX_HINT
        raise
    target = places.without_indexes(target)
    if target in protected:
        note(f"already protected: {target}")
        return
    if whole := list_around(target):
        raise UsageError(
            "unknown-place",
            f"cannot protect {target}: upstream may reorder the list",
            why="no field uniquely identifies this list item",
            hint=f"protect the list: {places.command(whole)}",
        )
    if policy is None:
        store_schema(package)
    _write(package, with_protection(_text(package) if policy else "", package, target))
    note(f"protected: {target} (in {policy_path(package)})")
    if is_wider:
        note("note: the entire string is protected; its lines cannot be protected separately")
    if anyway and (unknown := places.unknown(target)):
        note(f"note: {unknown}")
    note_commit(package, "Add a protection", note)


def remove_protection(package: Path, words: list[str], note: Note) -> None:
    """Remove the protection that `words` name."""
    policy = read_policy_file(package)
    if policy is None:
        _check(package, "unprotect", *words)
    around = dict(_inherited(package))
    protected = policy.protected if policy else ()
    listing = f"pkgupdate protect --list --package {quote(str(package))}"
    try:
        places = NamedPlaces(package)
        target, _ = places.resolve_target(words, {*protected, *around})
        if target not in protected:
            target = places.without_indexes(target)
    except UsageError as error:
        if error.code == "unknown-place" and not error.hint:
            error.hint = f"list the protections: {listing}"
        raise
    if policy is None or target not in protected:
        file = around.get(target)
        raise PolicyError(
            "not-protected",
            f"there is no protection {str(target)!r}",
            where=Location(str(policy_path(package))),
            hint=f"it is in {file}" if file else f"list the protections: {listing}",
        )
    text = without_protection(_text(package), package, protected, target)
    _write(package, text)
    if not text:
        _remove_schema(package)
    note(f"no longer protected: {target}")
    note_commit(package, "Remove a protection", note)


def note_commit(package: Path, title: str, note: Note) -> None:
    """Suggest a command that commits the policy file and its schema, if they changed."""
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
            note(f"next: {git} add -- {names} && {git} commit --message {message}{only}")


def _inherited(package: Path) -> Iterator[tuple[Target, Path]]:
    """Yield the protections from policy files in enclosing folders."""
    for policy in read_policy_files(package):
        if policy.path != policy_path(package):
            yield from ((target, policy.path) for target in policy.protected)


def _check(package: Path, *command: str) -> None:
    """Require a package; otherwise suggest the same command for a nearby one."""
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
    """Delete an uncommitted schema once no policy file needs it."""
    place = schema_place(package)
    top = place.parent.parent
    with suppress(PkgUpdateError, OSError):
        is_new = Checkout(place.parent).states.get(place.name) == "??"
        if is_new and not any(folders_with(POLICY_FILES, top)):
            place.unlink()
            place.parent.rmdir()


def _text(package: Path) -> str:
    return lenient_text(policy_path(package).read_bytes())


def _write(package: Path, text: str) -> None:
    """Write the policy file, or delete it if the text is empty."""
    path = policy_path(package)
    state = FileState.whole(FileKind.FILE, encode_for(path, text)) if text else None
    write_file(path, state)
