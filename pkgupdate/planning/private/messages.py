"""What a report says about the files that have something private."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Final, NamedTuple

from pkgupdate.advice import shell_line
from pkgupdate.kptfile import BASE_FILE, is_kptfile
from pkgupdate.planning.private.flow import Dependencies
from pkgupdate.profiles.kpt_writes import RENDER_STATUS
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.private_text import PrivateText
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.reasons import ReasonName

_LISTED: Final = 8
_IF_NO_SECRET: Final = "If it is no secret, commit the file yourself, and you are not asked again"
_IGNORING: Final = (
    "If only this clone updates and deploys, you can add the file to .gitignore, "
    "after `git rm --cached` if Git tracks it"
)
_IN_KPTFILE: Final = (
    f"`kpt fn render` repeats each setter's value in `status.{RENDER_STATUS.text}`; "
    "you can delete that field"
)
_IN_BASE: Final = "The base keeps names and namespaces readable, since matching needs them"
_NOT_STORED: Final = "which Git does not store in plain text"
_HIDDEN_BY_BASE: Final = "that the stored base hides"
_LEFT_OUT: Final = {
    Note.IGNORED_FILE_UPDATED: "updated, but left out of Git, which ignores them: {}. "
    "Other clones keep their old copies",
    Note.IGNORED_SECRETS: "these files have private values, and are left out of Git, which "
    "ignores them: {}. Store them elsewhere, or other clones will lack them",
    Note.DECRYPTED_VALUES: "left out of Git, which has it encrypted or filtered: {}. "
    "Encrypt it again, or set up its filter, and commit it if you changed a value",
}


class Exposure(NamedTuple):
    """Files that would give Git a secret in plain text."""

    files: Sequence[str]
    problem: str
    remedy: str
    name: Note = Note.PRIVATE_SECRETS_WRITTEN

    @property
    def note(self) -> NamedNote:
        """The problem and the remedy."""
        text = printable(f"{self.problem}. {self.remedy}")
        return NamedNote(self.name, text, files=tuple(self.files))


class _Origin(NamedTuple):
    sources: tuple[str, ...]
    is_certain: bool


def secrets_in_files(files: Dependencies, *, is_chart: bool) -> Iterator[Exposure]:
    """Say where the secrets of each file come from."""
    kptfiles = {name: texts for name, texts in files.items() if is_kptfile(name)}
    others = {name: texts for name, texts in files.items() if name not in kptfiles}
    yield from _exposures(others, _remedy(is_chart=is_chart))
    remove = f"Remove it from the Kptfile before you commit. {_IN_KPTFILE}. {_IF_NO_SECRET}"
    yield from _exposures(kptfiles, remove)


def protect_uncommitted(names: Sequence[str]) -> str:
    """Say what to do about uncommitted files with secrets, instead of a commit or a stash."""
    kptfiles = [name for name in names if is_kptfile(name)]
    others = [name for name in names if name not in kptfiles]
    sentences = []
    if others:
        them = "it" if len(others) == 1 else "them"
        sentences.append(f"{_has(others)} secrets: ignore or encrypt {them}")
    if kptfiles:
        sentences.append(f"{_has(kptfiles)} secrets: remove them. {_IN_KPTFILE}")
    return printable(". ".join(sentences))


def _exposures(files: Dependencies, advice: str) -> Iterator[Exposure]:
    for (sources, is_certain), names in _by_origin(files).items():
        remedy = _fields(files, names) + advice
        others = [source for source in sources if source not in names]
        if not is_certain:
            origin = f"from {_either(sources)}" if sources else _HIDDEN_BY_BASE
            why = "the result could not be reproduced without it"
            yield Exposure(names, f"{_listed(names)} may have a secret {origin}: {why}", remedy)
        elif not sources:
            problem = f"generated keys or passwords are in plain text in {_listed(names)}"
            yield Exposure(names, problem, remedy, Note.GENERATED_SECRETS_WRITTEN)
        elif others:
            problem = f"{_has(names)} a value from {_either(others)}, {_NOT_STORED}"
            yield Exposure(names, problem, remedy)
        else:
            problem = f"{_has(names)} values that Git does not have, and would get in plain text"
            yield Exposure(names, problem, remedy)


def passwords_in_values(names: Sequence[str]) -> Exposure:
    """Describe uncommitted values files, which a commit would include."""
    problem = f"{_has(names)} a password that Git does not have"
    return Exposure(names, problem, _remedy(is_chart=True))


def decrypted_files(names: Sequence[str]) -> Exposure:
    """Describe files that were decrypted in place."""
    problem = f"HEAD has {_listed(names)} encrypted or filtered, but Git would now store plain text"
    remedy = "Encrypt the file again, or set up its filter, before you commit"
    return Exposure(names, problem, remedy)


def uncovered_files(names: Sequence[str], rule_files: Sequence[str]) -> Exposure:
    """Describe files that a changed `.gitignore` or `.gitattributes` no longer covers."""
    problem = (
        f"after the change to {_listed(rule_files)}, "
        f"Git no longer ignores or encrypts {_listed(names)}"
    )
    remedy = f"Restore that entry before you commit. {_IF_NO_SECRET}"
    return Exposure([*names, *rule_files], problem, remedy)


def review_notes(files: Dependencies) -> Iterator[NamedNote]:
    """Name the files that are staged with private values, and the files that those come from."""
    for (sources, is_certain), names in _by_origin(files).items():
        has = _has(names) if is_certain else f"{_listed(names)} may have"
        origin = f"from {_either(sources)}, {_NOT_STORED}" if sources else _HIDDEN_BY_BASE
        text = (
            f"{has} a value {origin}. "
            f"{_fields(files, names)}It does not look like a secret; check that it may be in Git"
        )
        if BASE_FILE in names:
            text += f". {_IN_BASE}"
        yield NamedNote(Note.PRIVATE_VALUES_WRITTEN, printable(text), files=tuple(names))


def new_ignored_files_note(names: Sequence[str], force_add: str) -> NamedNote:
    """Name the new files that Git ignores, and that have nothing private."""
    text = (
        f"new, but left out of Git, which ignores them: {_listed(names)}. Other clones will lack "
        f"them. If they belong in Git, run `{force_add}`; a pull then overwrites an ignored file "
        "of that name in other clones"
    )
    return NamedNote(Note.IGNORED_FILE_ADDED, printable(text), files=tuple(names))


def moved_to_ignored_files(sources: Sequence[str], destinations: Sequence[str]) -> str:
    """Say why an update cannot be committed as it is."""
    moved = f"the update moves content of {_listed(sources)} to {_listed(destinations)}"
    return printable(f"{moved}, which Git ignores")


def left_out_sources_note(sources: Sequence[str], destinations: Sequence[str]) -> NamedNote:
    """Name the tracked files that are left out together with the files that got their content."""
    text = (
        f"content of {_listed(sources)} moved to {_listed(destinations)}. "
        "Stage these files together or not at all: otherwise the commit deletes that content"
    )
    return NamedNote(Note.MOVED_OUT_OF_GIT, printable(text), files=(*sources, *destinations))


def left_out_notes(name: Note, files: Sequence[str]) -> Iterator[NamedNote]:
    """Name files that stay out of Git without stopping a commit, if there are any."""
    if files:
        yield NamedNote(name, printable(_LEFT_OUT[name].format(abbreviate_names(files))))


def _fields(files: Dependencies, names: Sequence[str]) -> str:
    """Say where to look, since the report hides the values."""
    fields = sorted({text.field for name in names for text in files[name] if text.field})
    return f"See {abbreviate_names(fields)}. " if fields else ""


def _remedy(*, is_chart: bool) -> str:
    explain = shell_line("pkgupdate", "explain", ReasonName.PLAIN_TEXT_SECRET.value)
    first = "Let the chart use an existing Secret" if is_chart else "Keep the secret in a vault"
    return (
        f"{first}, or encrypt the file, as with SOPS or a Git filter, before you commit. "
        f"{_IGNORING}. {_IF_NO_SECRET}. More: `{explain}`"
    )


def _by_origin(files: Dependencies) -> dict[_Origin, list[str]]:
    groups: dict[_Origin, list[str]] = {}
    for name, texts in sorted(files.items()):
        certain = [text for text in texts if text.is_certain]
        groups.setdefault(_Origin(_sources(certain or texts), bool(certain)), []).append(name)
    return groups


def _sources(texts: Iterable[PrivateText]) -> tuple[str, ...]:
    return tuple(sorted({source for text in texts for source in text.sources}))


def _has(names: Sequence[str]) -> str:
    return f"{_listed(names)} {'has' if len(names) == 1 else 'have'}"


def _listed(names: Sequence[str]) -> str:
    return abbreviate_names(names, most=_LISTED)


def _either(names: Sequence[str]) -> str:
    return " or ".join(names) if len(names) <= _LISTED else _listed(names)
