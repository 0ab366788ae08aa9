"""Ask for a review if an update needed a file that this clone has not decrypted, or lacks.

In a clone that is not unlocked, the merge sees only a binary or unrelated file:

    the locked file                                   what goes wrong
    is one that upstream changed                      upstream's side would replace the secrets
    has setter values, and a field gets a setter      that field keeps upstream's placeholder
    may hold a Secret that counts as deleted          that Secret misses upstream's change

Setter values are just as unknown in a clone that lacks their file, because Git ignores it, and if
the file holds no resource, as with a cipher that `secrets/locked.py` does not recognize.
All this also holds for the setter values of a parent package, whose private ones are never used.
"""

from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Final

from pkgupdate.advice import command
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import key_text
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.steps import PipelineStep
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.merge.rules.setter_patterns import MARK, fields_with_setters
from pkgupdate.package.changes import FileChange
from pkgupdate.package.load.setters import FUNCTION as APPLY_SETTERS
from pkgupdate.package.load.setters import function_config_values
from pkgupdate.package.model.file_types import Route, file_type, is_lfs_pointer
from pkgupdate.package.model.sources import PackageTexts, is_below, texts_of
from pkgupdate.package.model.step_configs import config_documents, config_paths, steps_of
from pkgupdate.package.model.subpackages import all_function_config_paths
from pkgupdate.package.tree import DiskTree, FileState, Tree, read_file_state
from pkgupdate.secrets.locked import UNLOCK, is_locked
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.planning.plan import Plan

_NO_VALUES: Final = "new fields do not get its values"
_REMEDY: Final = (
    "Undo this update, and repeat it in a clone that is unlocked, as with `git-crypt unlock`"
)


def locked_collisions(plan: Plan, files: Tree) -> list[Decision]:
    """Return the collisions in files that are still encrypted."""
    return [decision for decision in plan.collisions if _is_locked(files, decision.file)]


def locked_file_notes(plan: Plan, files: Tree) -> Iterator[NamedNote]:
    """files: the package before the update."""
    problems = {}
    if any(map(_is_deleted_secret, plan.decisions)):
        for name in files.entries:
            if file_type(name) is Route.RESOURCES and _is_locked(files, name):
                problems[name] = "a Secret that counts as deleted may be in it"
    locked_configs = [name for name in all_function_config_paths(files) if _is_locked(files, name)]
    if locked_configs and any(map(_writes_field_with_setter, plan.changes)):
        for name in locked_configs:
            problems[name] = _NO_VALUES
    for decision in locked_collisions(plan, files):
        problems[decision.file] = (
            "it cannot be merged, and upstream's side would replace your secrets"
        )
    for name, problem in sorted(problems.items()):
        yield _locked_note(name, problem)
    for name in sorted({decision.file for decision in plan.collisions}):
        if (state := read_file_state(files, name)) and is_lfs_pointer(state.content):
            text = (
                f"{name} is a Git LFS pointer in this clone, so it cannot be merged. "
                "Undo this update, and repeat it after `git lfs pull`"
            )
            yield NamedNote(Note.LFS_POINTER, printable(text), subject=name)


def unknown_setter_notes(plan: Plan, files: Tree) -> Iterator[NamedNote]:
    """files: the package before the update."""
    texts = texts_of(files)
    reported = {note.subject for note in plan.notes if note.name is Note.FILE_IS_LOCKED}
    for kptfile in sorted(filter(is_kptfile, files.entries)):
        for step in steps_of(texts, kptfile):
            if step.name != APPLY_SETTERS or not step.has_external_config:
                continue
            notes = _unread_config_notes(step, texts, files)
            changes = (c for c in plan.changes if is_below(c.path, step.directory))
            if notes and any(map(_writes_field_with_setter, changes)):
                yield from (note for note in notes if note.subject not in reported)


def parent_config_notes(plan: Plan, folder: Path, texts: PackageTexts) -> Iterator[NamedNote]:
    """Name the setter values of a parent package that the written fields did not get."""
    yield from _private_setter_notes(plan, folder, texts)
    for step in steps_of(texts, KPTFILE):
        if step.name != APPLY_SETTERS or not step.has_external_config:
            continue
        files = DiskTree(folder, paths=sorted(config_paths([step], texts)))
        notes = _unread_config_notes(step, texts, files, folder)
        if notes and any(map(_writes_field_with_setter, plan.changes)):
            yield from notes


def _unread_config_notes(
    step: PipelineStep, texts: PackageTexts, files: Tree, folder: Path = Path()
) -> list[NamedNote]:
    """Say why this clone does not know the values of an `apply-setters` step, if so."""
    present = sorted(config_paths([step], texts) & files.entries.keys())
    if not present:
        return [_absent_config_note(step, folder)]
    if locked := [name for name in present if _is_locked(files, name)]:
        return [_locked_note((folder / name).as_posix(), _NO_VALUES) for name in locked]
    if not step.config_file or not files.entries[present[0]].kind.is_file:
        return []
    configs = (config for _, config in config_documents(step, texts))
    if any(isinstance(config, dict) and config.keys() & {"kind", "data"} for config in configs):
        return []
    file = (folder / step.config_file).as_posix()
    text = (
        f"{file} holds no resource, so {_NO_VALUES}. Undo this update, and correct the file; "
        f"if a Git filter encrypts it, {UNLOCK}"
    )
    return [NamedNote(Note.CONFIG_IS_ABSENT, printable(text), subject=file)]


def _private_setter_notes(plan: Plan, folder: Path, texts: PackageTexts) -> Iterator[NamedNote]:
    values = function_config_values(texts)
    if not values:
        return
    patterns = [pattern for change in plan.changes for pattern in _written_patterns(change)]
    used = {name: values[name] for name in values if any(f"${{{name}}}" in p for p in patterns)}
    if not used:
        return
    from pkgupdate.planning.private.parent_configs import private_setters

    if private := private_setters(folder, texts, used):
        text = (
            f"a parent package's value for {abbreviate_names(sorted(private))} is private, so the "
            f"updated fields do not have it. Run `{command('render', folder)}` before you deploy"
        )
        yield NamedNote(Note.FUNCTION_SKIPPED, printable(text))


def _locked_note(name: str, problem: str) -> NamedNote:
    text = f"{name} is still encrypted in this clone, so {problem}. {_REMEDY}"
    return NamedNote(Note.FILE_IS_LOCKED, printable(text), subject=name)


def _absent_config_note(step: PipelineStep, folder: Path = Path()) -> NamedNote:
    file = step.config_file and (folder / step.config_file).as_posix()
    name = file or f"the file of the config `{step.config_reference.get('name')}`"
    text = (
        f"this clone lacks {name}, so new fields do not get its setter values. "
        "Undo this update, and repeat it in a clone that has the file, or copy the file from there"
    )
    return NamedNote(Note.CONFIG_IS_ABSENT, printable(text), subject=file)


def _is_deleted_secret(decision: Decision) -> bool:
    return decision.is_deleted_locally and parse_resource_id(decision.resource).kind == "Secret"


def _writes_field_with_setter(change: FileChange) -> bool:
    return bool(_written_patterns(change))


def _written_patterns(change: FileChange) -> list[str]:
    if file_type(change.path) not in (Route.RESOURCES, Route.JSON, Route.KPTFILE):
        return []
    written = _setter_values(change.after) - _setter_values(change.before)
    return [value if pattern == MARK else pattern for pattern, value in written]


def _setter_values(state: FileState | None) -> Counter[tuple[str, str]]:
    """Count each setter pattern with its value, wherever it is in the file."""
    values: Counter[tuple[str, str]] = Counter()
    if state is None:
        return values
    for part in Stream(decode_lenient(state.content)).parts:
        if MARK not in part.text:  # spares the parse, as of a large CRD
            continue
        try:
            for field in fields_with_setters(part.document):
                values[field.pattern, key_text(field.slot.node.data)] += 1
        except DocumentError:
            # Its fields are unknown, as in a template, so any change may need a setter.
            values[MARK, part.text] += 1
    return values


def _is_locked(files: Tree, name: str) -> bool:
    entry = files.entries.get(name)
    return entry is not None and entry.kind.is_file and is_locked(name, files.read(name))
