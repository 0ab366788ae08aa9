"""Keep an update that would put secrets into Git in plain text from being committed.

The files are written, and the verdict asks for a review. Whatever commits for the user refuses,
and the advised `git add` leaves those files out. A policy can waive the reason.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.reasons import ReasonName

if TYPE_CHECKING:
    from pkgupdate.planning.package_plan import Plan

_LISTED: Final = 8
_PROBLEMS: Final = {
    Note.GENERATED_SECRETS_WRITTEN: "generated keys or passwords",
    Note.PRIVATE_SECRETS_WRITTEN: "secrets from a file that Git does not store",
}
_REMEDY: Final = (
    "Before you commit, encrypt these files, as with SOPS, or remove the secrets and create them "
    "in the cluster. If only this clone updates and deploys, you can add the files to .gitignore. "
    "If they have only placeholders, commit them yourself"
)
_REMEDY_FOR_BASE: Final = (
    f"Every clone needs {BASE_FILE} as it is, so do not ignore or encrypt that. "
    "Take the secret out of the chart's values, and let the chart use an existing Secret"
)


def secrets_note(name: Note, files: Iterable[str]) -> list[NamedNote]:
    """Return the note about files that have secrets in plain text; none if there are no files."""
    paths = tuple(sorted(set(files)))
    text = f"{_PROBLEMS[name]} are in plain text in {abbreviate_names(paths, most=_LISTED)}"
    remedies = [_REMEDY_FOR_BASE] * (BASE_FILE in paths) + [_REMEDY] * (paths != (BASE_FILE,))
    return [NamedNote(name, printable(". ".join((text, *remedies))), files=paths)] if paths else []


def exposing_notes(plan: Plan) -> list[NamedNote]:
    """Return the notes about secrets in plain text, unless the policy waives them."""
    if plan.verdict_rules.waives(ReasonName.PLAIN_TEXT_SECRET):
        return []
    return [note for note in plan.notes if note.name.reason is ReasonName.PLAIN_TEXT_SECRET]


def exposed_files(plan: Plan) -> set[str]:
    """Return the files that those notes name, from the plan's root."""
    return {file for note in exposing_notes(plan) for file in note.files}


def exposed_secrets_error(notes: Iterable[str]) -> PkgUpdateError | None:
    """Return why an update with these notes must not be committed, if it has any."""
    problems = [note.partition(f". {_REMEDY}")[0] for note in notes]
    if not problems:
        return None
    return PkgUpdateError(
        "secret-in-commit",
        "the commit would put secrets into Git, so nothing was written",
        why="\n".join(problems),
        hint="update in a clone without --commit, and follow the note about those files; "
        f"to allow the commit, waive `{ReasonName.PLAIN_TEXT_SECRET}`",
    )
