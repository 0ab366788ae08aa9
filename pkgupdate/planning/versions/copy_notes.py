"""Say how a copy differs from its lock, and what to do about it."""

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.advice import command, shell_line
from pkgupdate.errors import PackageError, PkgUpdateError
from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.planning.versions.answers import CopyState
from pkgupdate.planning.versions.copy_state import is_at_commit, is_chart
from pkgupdate.references.image_ref import base_name, parse_image
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.refs import SHORT_ID_LENGTH, ResolvedRef, package_versions
from pkgupdate.upstream.versions import Version, compare_versions, higher_version
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.package_site import package_path
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.versions import version_of

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import LockSection
    from pkgupdate.planning.record import PackageRecord
    from pkgupdate.planning.versions.answers import MissingFiles
    from pkgupdate.upstream.repository import Upstream


class Mismatch(NamedTuple):
    """A problem, and the action and command that solve it."""

    problem: str
    action: str
    command: str
    is_moved: bool = False

    @property
    def remedy(self) -> str:
        """The backticks keep Markdown from escaping the command."""
        return f"{self.action}: `{self.command}`"

    def __str__(self) -> str:
        return f"{self.problem}; {self.remedy}"

    def as_error(self) -> PackageError:
        """Return the refusal of an update."""
        hint = f"{self.action}: {self.command}"
        if self.is_moved:
            return PackageError("copy-moved", self.problem, hint=hint)
        return PackageError("upgraded-by-hand", self.problem, hint=hint)


def describe_copy(state: CopyState, lock: LockSection, package: Path | str) -> Mismatch | None:
    """Describe a copy that does not match its lock. package: its folder, for the commands."""
    if state.missing:
        return describe_missing(state.missing, package)
    locked = _name_of(lock)
    if state.overwritten:
        tag = printable(state.overwritten.ref)
        return Mismatch(
            f"the files were upgraded to {tag} by hand, but the lock still says {locked}",
            "record that, without changing a manifest",
            command("update", package, ref=tag),
        )
    if state.running and not is_at_commit(lock):
        tag = printable(state.running.ref)
        behind = (
            "lack some of its changes"
            if state.is_partly_upgraded
            else f"are still those of {locked}"
        )
        return Mismatch(
            f"the image is {_at(lock)} {tag}, but the manifests {behind}",
            "bring them up to it",
            command("update", package, ref=tag),
        )
    if state.restored:
        tag = printable(state.restored)
        return Mismatch(
            f"the files have gone back to {tag}, but the lock still says {locked}",
            f"restore the Kptfile too, or take {locked} again",
            command("update", package, "--original", tag, ref=locked),
        )
    return None


def describe_missing(missing: MissingFiles, package: Path | str) -> Mismatch:
    """Name the new place of a copy, and the command that repairs the package."""
    if missing.uncertainty:
        problem = printable(f"no update reaches the copy: {missing.uncertainty}")
        if missing.needs_history:
            return Mismatch(problem, "fetch the history", "git fetch --unshallow", is_moved=True)
        return Mismatch(
            problem,
            "move it back, or delete its Kptfile and adopt it where it is",
            shell_line("git", "rm", package_path(Path(package), "Kptfile")),
            is_moved=True,
        )
    if not missing.moves:
        return Mismatch(
            "nothing of the copy is left beside its Kptfile, so no update reaches it",
            "move the Kptfile to where the manifests are, or delete it to stop tracking them",
            shell_line("git", "rm", package_path(Path(package), "Kptfile")),
            is_moved=True,
        )
    old, new = (abbreviate_names(list(paths)) for paths in zip(*missing.moves, strict=True))
    if missing.new_folder:
        move = shell_line("git", "mv", *map(Path, missing.bookkeeping), missing.new_folder)
        action = "move the Kptfile too"
    else:
        # Without `-f`, Git refuses to overwrite a file, also if the hint is old by then.
        moves = (shell_line("git", "mv", Path(now), Path(before)) for before, now in missing.moves)
        move = " && ".join(moves)
        action = "move it back"
        if missing.remains:
            remains = printable(abbreviate_names(list(missing.remains)))
            action = f"rename or delete what is left in {remains}, and {action}"
    problem = printable(f"{old} is now at {new}, where no update reaches it")
    return Mismatch(problem, action, move, is_moved=True)


def copy_notes(
    state: CopyState, lock: LockSection, target: ResolvedRef, package: Path | str
) -> Iterator[NamedNote]:
    """Yield what an update records about a copy that does not match its lock."""
    locked, new = _name_of(lock), printable(target.ref)
    if target.commit.startswith(lock.commit) and target.ref == lock.ref:
        if mismatch := describe_copy(state, lock, package):
            yield NamedNote(Note.LOCK_IS_OUTDATED, str(mismatch))
    elif state.overwritten:
        merge = command("update", package, "--original", locked, ref=new)
        text = (
            f"the files were upgraded to {new} by hand; this records it and changes no manifest. "
            f"Whatever differs from {new} counts as your edit from now on, "
            "and earlier edits that the new files lack stay lost. "
            f"If they are not a copy of {new}, merge it instead: `{merge}`"
        )
        yield NamedNote(Note.HAND_UPGRADE_RECORDED, text)
    elif state.running:
        running, at = printable(state.running.ref), _at(lock)
        if running != new and higher_version(running, new) == running:
            text = f"the image is {at} {running}, so it would run with the older manifests of {new}"
            yield NamedNote(Note.PROGRAM_IS_AHEAD, text)
        elif is_at_commit(lock):
            text = f"the package is at the commit {locked}, and one of its images is at {running}"
            yield NamedNote(Note.MANIFESTS_CATCH_UP, text)
        else:
            text = (
                f"the image is already {at} {running}; this brings the manifests up from {locked}"
            )
            yield NamedNote(Note.MANIFESTS_CATCH_UP, text)


def kept_program_notes(
    decisions: Iterable[Decision], step: PackageRecord, upstream: Upstream
) -> Iterator[NamedNote]:
    """Report if `preferNewer` keeps the package's own program at a later version.

    This also covers what `examine_copy` does not see: a subpackage, an update in a hook, and an
    image whose tag names no release.
    """
    old = version_of(step.from_version or step.from_ref)
    new = version_of(step.to_version or step.to_ref)
    if new is None:
        return
    for decision in (place for whole in decisions for place in whole.places):
        if decision.rule is not Rule.NEWER_VERSION or decision.result != decision.local:
            continue
        program = upstream.program_number(new)
        was_in_step = old and _has_number(decision.original, upstream.program_number(old))
        is_own = was_in_step or _has_number(decision.upstream, program)
        if is_own and not _has_number(decision.result, program):
            text = (
                f"{decision.file} keeps a later version of the package's own program, "
                f"which would run with the older manifests of {new.tag}"
            )
            yield NamedNote(Note.PROGRAM_IS_AHEAD, printable(text))
            return


def earlier_program_notes(
    decisions: Iterable[Decision], step: PackageRecord, upstream: Upstream, package: Path | str
) -> Iterator[NamedNote]:
    """Report if the package's own image collides because it is older than the lock.

    Someone may have overwritten the files with that release. The merge would then keep its
    manifests as local edits, and run the new image with them.
    """
    locked = version_of(step.from_version or step.from_ref)
    if locked is None:
        return
    for decision in (place for whole in decisions for place in whole.places):
        is_replaced = decision.kind is Kind.COLLISION and decision.result != decision.local
        if not is_replaced or decision.rule is Rule.CHOICE or decision.path[-1:] != ("image",):
            continue
        original, local = parse_image(decision.original), parse_image(decision.local)
        program = version_of(upstream.program_number(locked)) or locked
        if not (original and local and _has_number(original.tag, program.number)):
            continue
        running = version_of(local.tag.removeprefix(":"))
        is_same_program = base_name(local.name) == base_name(original.name)
        # `v1.2.0-arm` sorts before `v1.2.0`, but is the same release.
        is_variant = running and running.numbers == program.numbers and not running.is_candidate
        if (
            running
            and is_same_program
            and not is_variant
            and compare_versions(running, program) < 0
        ):
            tag = _release_of_program(upstream, locked, running.number)
            merge = command("update", package, "--original", tag or "VERSION", ref=step.to_ref)
            finding = f"your image is that of {tag}, before the locked {locked.tag}"
            if not tag:
                finding = (
                    f"your image is older than that of the locked {locked.tag}, "
                    "and no release was found with its tag"
                )
            text = (
                f"{finding}. If the files are a copy of {tag or 'an earlier release'}, "
                "this update takes their old parts for your edits. "
                f"In that case, undo it if it is written, and run this instead: `{merge}`"
            )
            yield NamedNote(Note.PROGRAM_IS_BEHIND, printable(text))
            return


def _release_of_program(upstream: Upstream, locked: Version, number: str) -> str:
    if upstream.program_number(locked) == locked.number:
        tag = locked.tag.replace(locked.number, number)
        with suppress(PkgUpdateError):  # offline, or for a plain URL, the releases are unknown
            if tags := upstream.refs().tags:
                return tag if any(f"/{name}".endswith(f"/{tag}") for name in tags) else ""
        return tag
    from pkgupdate.planning.versions.programs import first_release_with

    releases = package_versions(upstream.refs(), "/", locked.tag)
    release = first_release_with(upstream, releases, number)
    return release.tag if release else ""


def _has_number(value: object, number: str) -> bool:
    return bool(re.search(rf"(?<![\d.]){re.escape(number)}(?!\.?\d)", str(value)))


def _at(lock: LockSection) -> str:
    return "that of chart" if is_chart(lock) else "at"


def _name_of(lock: LockSection) -> str:
    return lock.commit[:SHORT_ID_LENGTH] if is_at_commit(lock) else printable(lock.ref)
