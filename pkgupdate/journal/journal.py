"""Apply changes to a package atomically, through a journal.

    pending.new   the record is being written; the package is untouched
    pending       the record is complete: the package may be anywhere between before and after
    undo          the record of the last finished update
    walk          the records of all steps of the last walk, joined to one

Renaming `pending.new` to `pending` begins a change, renaming `pending` to `undo` finishes it. That
also holds for an undo, whose own record counts as none if it cannot be deleted afterwards. All
new content is first staged beside the files it is for, so that a full disk is detected before any
file changes. Then obsolete files are deleted, and files are replaced one by one by renames,
the Kptfiles last. When anything fails, the package is restored; when the process dies, `recover`
does that later, or finishes if all new content was in place already.
"""

import os
from collections.abc import Container, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from enum import StrEnum
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.advice import PKG, command, shell_line
from pkgupdate.document.encoding import file_text
from pkgupdate.errors import ApplyError, Location, PkgUpdateError
from pkgupdate.journal import system_calls
from pkgupdate.journal.change_record import (
    ChangePurpose,
    ChangeRecord,
    PathChange,
    combine_records,
    decode_record,
    encode_record,
    file_change,
    is_same_file_state,
    new_record,
    parent_directories,
    record_changes,
    temporary_paths,
)
from pkgupdate.journal.folder import ChangedError, Folder, Found, open_directory
from pkgupdate.journal.last_run import add_to_last_run, is_in_last_run
from pkgupdate.journal.state import (
    PENDING,
    has_unfinished_change,
    lock_package,
    recovery_command,
    require_no_unfinished_change,
    state_error,
)
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.write_check import check_write
from pkgupdate.settings.policy_file import POLICY_FILES, UNDEPLOYED_POLICY, declares_policy
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.locks import open_file
from pkgupdate.util.package_site import is_follow_up, package_path

if TYPE_CHECKING:
    from pkgupdate.merge.policy import Target
    from pkgupdate.package.changes import FileChange
    from pkgupdate.settings.config import MergeOptions

_NEW, _UNDO, _WALK = "pending.new", "undo", "walk"
_MAX_NAMES = 10


class Recovery(StrEnum):
    """What `recover` did."""

    RESTORED = "restored"
    """The package was restored to its state before the interrupted update."""
    FINISHED = "finished"
    """All content was in place; the update counts as done."""


def apply_changes(
    root: Path,
    changes: Iterable[FileChange],
    follow_ups: Sequence[FileChange] = (),
    *,
    amends: bool = False,
    is_step: bool = False,
    options: MergeOptions | None = None,
) -> None:
    """Apply `changes` to the package at `root` atomically.

    follow_ups: the changes to parent charts. No other path may lead out of the package.
    amends: the changes extend the last update, and `undo` reverts both.
    is_step: the changes are a step of the walk started by `begin_walk`.
    options: those of the update that made the changes.

    Raises ApplyError `file-changed` (since planning), `apply-failed` (the package was restored),
    `rollback-failed` (`recover` is needed), `update-pending`, `package-locked` or `state-unusable`,
    and WriteCheckError `write-check`.
    """
    changes = list(changes)
    if not changes:
        return
    for change in (*changes, *follow_ups):
        check_write(change.path, change.after)
    with lock_package(root) as state, _open_folder(root) as folder:
        require_no_unfinished_change(root)
        walks = is_step or (amends and _load_change_record(state / _WALK) is not None)
        try:
            purpose = ChangePurpose.STEP if walks else ChangePurpose.UPDATE
            record = record_changes(folder, purpose, changes, follow_ups)
        except ChangedError as e:
            raise _file_changed_error(str(e)) from e
        record = replace(record, options=options)
        targets = {
            parent for e in record.entries if e.after for parent in parent_directories(e.path)
        }
        kept = {path: mode for path, mode in record.directories.items() if path in targets}
        earlier = _record_to_undo(state) if amends else None
        _apply_change_record(folder, state, record, kept)
        if earlier is not None:
            _write_record(state, combine_records(earlier, record, amends=True), _UNDO)
        add_to_last_run(root, (earlier or record).id)


def begin_walk(root: Path) -> None:
    """Start recording a new walk. Raises ApplyError `package-locked`."""
    with lock_package(root) as state:
        _write_record(state, ChangeRecord(ChangePurpose.STEP, "", {}, ()), _WALK)


def undo_changes(root: Path, *, whole_walk: bool = False) -> list[FileChange]:
    """Return the changes that would revert the last update in its package, ignoring later edits.

    whole_walk: all steps of the last walk. Raises ApplyError `nothing-to-undo`, `package-locked`,
    `journal-broken`.
    """
    return [c for c in _reverting_changes(root, whole_walk) if not is_follow_up(c.path)]


def undo_follow_ups(root: Path, *, whole_walk: bool = False) -> list[FileChange]:
    """Like `undo_changes`, for its parent charts."""
    return [c for c in _reverting_changes(root, whole_walk) if is_follow_up(c.path)]


def _reverting_changes(root: Path, whole_walk: bool) -> list[FileChange]:
    entries = _last_record(root, whole_walk=whole_walk).reverting_entries()
    return [file_change(entry) for entry in entries if entry.changes_file]


def last_update_contents(root: Path, *, whole_walk: bool = False) -> dict[str, tuple[bytes, ...]]:
    """Return the successive contents of each file in the last update, oldest first.

    Raises as `undo_changes`.
    """
    return {
        path: (
            before.content if before else b"",
            *(found.content for found in (*more, after) if found),
        )
        for path, before, after, more in _last_record(root, whole_walk=whole_walk).entries
    }


def last_update_options(root: Path) -> MergeOptions | None:
    """Return the options of the last update, if it recorded them. Raises as `undo_changes`."""
    return _last_record(root, whole_walk=False).options


def was_changed_by_last_run(root: Path) -> bool:
    """Return whether the last command made the change to undo. Raises as `undo_changes`."""
    return is_in_last_run(root, _last_record(root, whole_walk=False).id)


def _last_record(root: Path, *, whole_walk: bool) -> ChangeRecord:
    with lock_package(root) as state:
        record = _record_to_undo(state, whole_walk=whole_walk)
    if record is None:
        raise _nothing_to_undo_error(root)
    return record


def _record_to_undo(state: Path, *, whole_walk: bool = False) -> ChangeRecord | None:
    if whole_walk:
        return _load_change_record(state / _WALK)
    record = _load_change_record(state / _UNDO)
    return None if record and record.purpose is ChangePurpose.UNDO else record


def recover(root: Path) -> Recovery | None:
    """Finish or roll back an interrupted update; return None if there is none.

    Raises ApplyError `recovery-blocked` if files were edited since (nothing is overwritten then),
    `journal-broken`, `rollback-failed`.
    """
    if not has_unfinished_change(root):
        return None
    with lock_package(root) as state:
        record = _load_change_record(state / PENDING)
        if record is None:
            return None
        with _open_folder(root) as folder:
            found = {entry.path: folder.read_file(entry.path) for entry in record.entries}
            if all(is_same_file_state(found[e.path], e.after) for e in record.entries):
                with _explain_rollback_errors(root):
                    _finish_applied_change(folder, state, record)
                return Recovery.FINISHED
            edited = [e.path for e in record.entries if not _is_in_recorded_state(found[e.path], e)]
            if edited:
                raise _recovery_blocked_error(edited)
            with _explain_rollback_errors(root):
                _roll_back(folder, state, record, record.entries)
            return Recovery.RESTORED


def undo(root: Path, *, whole_walk: bool = False, edited_too: bool = False) -> list[str]:
    """Revert the last finished update and return the changed paths.

    Files that are already restored stay, as do protections added while resolving collisions.
    whole_walk: revert all steps of the last walk.
    edited_too: also discard later edits and those protections.

    Raises ApplyError `nothing-to-undo`, `undo-changed` (files were edited since the update), and
    the errors of `apply_changes`.
    """
    with lock_package(root) as state, _open_folder(root) as folder:
        record = _record_to_undo(state, whole_walk=whole_walk)
        if record is None or (whole_walk and not record.entries):
            raise _nothing_to_undo_error(root)
        left = _entries_to_revert(folder, record, everything=edited_too)
        if (edited := _edited_paths(left)) and not edited_too:
            parents = (package_path(root, e.path) for e, _ in left if is_follow_up(e.path))
            raise ApplyError(
                "undo-changed",
                "files changed since the update; undoing it would discard those edits",
                why=_abbreviate_paths(edited),
                hint="if it is committed: git revert COMMIT\n"
                "otherwise, stash the update together with the edits: "
                + shell_line("git", "stash", "push", "--include-untracked", "--", root, *parents),
            )
        inverse = new_record(
            folder, ChangePurpose.UNDO, (PathChange(e.path, found, e.before) for e, found in left)
        )
        _apply_change_record(folder, state, inverse, record.directories)
        return sorted(e.path for e in inverse.entries)


def forget_last_change(root: Path) -> None:
    """Leave nothing for `undo` to revert. Raises ApplyError `package-locked`."""
    with lock_package(root) as state:
        (state / _UNDO).unlink(missing_ok=True)


def can_undo(root: Path) -> bool:
    """Return whether there is an update to undo whose files have not been edited since.

    Raises ApplyError `package-locked`, `journal-broken`.
    """
    with lock_package(root) as state, _open_folder(root) as folder:
        record = _record_to_undo(state)
        return record is not None and not _edited_paths(_entries_to_revert(folder, record))


def edits_since_last_update(root: Path) -> dict[str, bytes]:
    """Return the contents that `undo` with `edited_too` would discard. Raises like `can_undo`."""
    with lock_package(root) as state, _open_folder(root) as folder:
        record = _record_to_undo(state)
        left = _entries_to_revert(folder, record, everything=True) if record else []
    return {
        entry.path: found.content
        for entry, found in left
        if found and not found.has_same_content(entry.after)
    }


def protections_from_last_update(root: Path, *, whole_walk: bool = False) -> tuple[Target, ...]:
    """Return the protections added during the last update. Raises like `undo_changes`."""
    entries = _last_record(root, whole_walk=whole_walk).entries
    return tuple(
        target for entry in entries for target in _protections_added_by_change(entry, root)
    )


def _protections_added_by_change(entry: PathChange, root: Path) -> tuple[Target, ...]:
    if entry.path not in POLICY_FILES or not entry.after:
        return ()
    from pkgupdate.settings.policy_edit import added_protections

    return added_protections(file_text(entry.before), file_text(entry.after), root)


def _entries_to_revert(
    folder: Folder, record: ChangeRecord, *, everything: bool = False
) -> list[tuple[PathChange, Found | None]]:
    """Return the entries that still need reverting, each with the current file.

    everything: include policy files to which protections were added.
    """
    entries = [entry for entry in record.entries if entry.changes_file]
    if not everything:
        entries = [e for e in entries if not _protections_added_by_change(e, folder.root)]
    if not any(entry.path == UNDEPLOYED_POLICY for entry in entries):
        entries = [_keeping_declaration(e, folder) if e.path == KPTFILE else e for e in entries]
    present = ((entry, folder.read_file(entry.path)) for entry in entries)
    return [
        (entry, found) for entry, found in present if not is_same_file_state(found, entry.before)
    ]


def _keeping_declaration(kptfile: PathChange, folder: Folder) -> PathChange:
    """A `pkgupdate.policy` from during or after the update stays, and needs its declaration."""
    before, after = kptfile.before, kptfile.after
    if not (before and after) or declares_policy(before.content):
        return kptfile
    current = folder.read_file(KPTFILE) if folder.read_file(UNDEPLOYED_POLICY) else None
    if not (current and declares_policy(current.content)):
        return kptfile
    from pkgupdate.package.policy_declaration import with_policy_declared

    return kptfile._replace(
        before=before._replace(content=with_policy_declared(before.content)),
        after=after._replace(content=with_policy_declared(after.content)),
    )


def _edited_paths(left: Iterable[tuple[PathChange, Found | None]]) -> list[str]:
    return [entry.path for entry, found in left if not is_same_file_state(found, entry.after)]


def _apply_change_record(
    folder: Folder, state: Path, record: ChangeRecord, directories: dict[str, int]
) -> None:
    """Apply a record, rolling back on failure.

    directories: directories to keep or recreate, with their modes; others are removed once empty.
    """
    done: list[PathChange] = []
    at = ""
    try:
        _write_pending_record(state, record)
        staged = set()
        for entry in record.entries:
            at = entry.path
            # A file due for deletion may block a new directory; stage that entry later.
            with suppress(NotADirectoryError, FileExistsError):
                staged.add(_stage_file_content(folder, record, entry, directories))
        for entry in record.entries:
            at = entry.path
            done.append(entry)
            if entry.path not in staged:
                _stage_file_content(folder, record, entry, directories)
            _replace_path(folder, record, entry, directories)
        at = ""
        folder.flush()
        _mark_finished(state, record)
    except BaseException as e:
        with _explain_rollback_errors(folder.root):
            if isinstance(e, ChangedError):
                done.pop()  # keep the concurrent edit
            _roll_back(folder, state, record, done)
        if isinstance(e, ChangedError):
            raise _file_changed_error(str(e)) from e
        if isinstance(e, OSError):
            raise ApplyError(
                "apply-failed",
                f"cannot write {at}" if at else "cannot write the journal of the update",
                where=Location(file=at),
                why=e,
                hint="the package was restored",
            ) from e
        raise


def _write_pending_record(state: Path, record: ChangeRecord) -> None:
    _write_record(state, record, PENDING)


def _write_record(state: Path, record: ChangeRecord, name: str) -> None:
    """Write a record atomically."""
    with open_directory(state) as fd:
        with suppress(FileNotFoundError):
            system_calls.unlink(_NEW, fd)
        new = system_calls.create(_NEW, fd, 0o600)
        try:
            system_calls.write(new, encode_record(record))
            system_calls.fsync(new)
        finally:
            os.close(new)
        system_calls.rename(_NEW, name, fd)
        system_calls.fsync(fd)


def _mark_finished(state: Path, record: ChangeRecord) -> None:
    """Mark the change as finished; the rename of `pending` is the commit point."""
    walked = _load_change_record(state / _WALK)
    # An equal id means that an interrupted process already recorded this step.
    if walked and record.purpose is not ChangePurpose.UPDATE and walked.id != record.id:
        _write_record(state, replace(combine_records(walked, record), id=record.id), _WALK)
    with open_directory(state) as fd:
        system_calls.rename(PENDING, _UNDO, fd)
        if record.purpose is ChangePurpose.UNDO:
            with suppress(OSError):
                system_calls.unlink(_UNDO, fd)
        if walked and record.purpose is ChangePurpose.UPDATE:
            system_calls.unlink(_WALK, fd)
        with suppress(OSError):  # if a crash loses the rename, `recover` repeats it
            system_calls.fsync(fd)


def _stage_file_content(
    folder: Folder, record: ChangeRecord, entry: PathChange, directories: dict[str, int]
) -> str:
    """Write an entry's new content to a temporary file and return the entry's path."""
    if entry.after is not None:
        for parent in reversed(parent_directories(entry.path)):
            if parent in directories and folder.directory_mode(parent) is None:
                folder.make_directory(parent, directories[parent])
        folder.stage_file(entry.path, entry.after, record.temporary_name(entry.path))
    return entry.path


def _replace_path(
    folder: Folder, record: ChangeRecord, entry: PathChange, directories: dict[str, int]
) -> None:
    """Bring one path from `before` to `after`, which is staged."""
    if entry.after is not None:
        folder.commit_staged_file(
            entry.path, record.temporary_name(entry.path), expected=entry.before
        )
        return
    folder.remove(entry.path, expected=entry.before)
    for parent in parent_directories(entry.path):
        if parent not in directories:
            folder.remove_empty_directory(parent)


def _roll_back(
    folder: Folder, state: Path, record: ChangeRecord, entries: Iterable[PathChange]
) -> None:
    """Restore `entries` in reverse order and discard the record."""
    for temporary in temporary_paths(record):
        folder.discard_temporary_file(temporary)
    _remove_empty_directories(folder, (e.path for e in record.entries), keep=record.directories)
    edited = []
    for entry in reversed(list(entries)):
        found = folder.read_file(entry.path)
        if not _is_in_recorded_state(found, entry):
            edited.append(entry.path)
        elif not is_same_file_state(found, entry.before):
            back = PathChange(entry.path, found, entry.before)
            _stage_file_content(folder, record, back, record.directories)
            _replace_path(folder, record, back, record.directories)
    if edited:
        raise _recovery_blocked_error(edited)
    _remove_empty_directories(folder, (e.path for e in record.entries), keep=record.directories)
    folder.flush()
    walked = _load_change_record(state / _WALK)
    if walked and walked.id == record.id:
        reverted = replace(record, entries=tuple(record.reverting_entries()))
        _write_record(state, replace(combine_records(walked, reverted), id=""), _WALK)
    with open_directory(state) as fd:
        for name in (PENDING, _NEW):
            with suppress(FileNotFoundError):
                system_calls.unlink(name, fd)
        system_calls.fsync(fd)


def _finish_applied_change(folder: Folder, state: Path, record: ChangeRecord) -> None:
    """Finish a change whose content is all in place."""
    for temporary in temporary_paths(record):
        folder.discard_temporary_file(temporary)
    _remove_empty_directories(folder, (e.path for e in record.entries if e.after is None), keep=())
    folder.flush()
    _mark_finished(state, record)


def _remove_empty_directories(folder: Folder, paths: Iterable[str], keep: Container[str]) -> None:
    """Remove the empty directories above `paths`, except those in `keep`."""
    parents = {parent for path in paths for parent in parent_directories(path)}
    for parent in sorted(parents, key=len, reverse=True):
        if parent not in keep:
            folder.remove_empty_directory(parent)


def _is_in_recorded_state(found: Found | None, entry: PathChange) -> bool:
    """Return whether the file is absent or in its recorded before or after state."""
    return (
        found is None or found.has_same_content(entry.before) or found.has_same_content(entry.after)
    )


def _load_change_record(path: Path) -> ChangeRecord | None:
    try:
        with open_file(path) as file:
            return decode_record(file.read(), file=str(path))
    except FileNotFoundError:
        return None
    except OSError as e:
        raise state_error(path.parent, e) from e


@contextmanager
def _open_folder(root: Path) -> Iterator[Folder]:
    try:
        with Folder(root) as folder:
            yield folder
    except OSError as e:
        raise ApplyError(
            "apply-failed",
            f"cannot access the files of {root}",
            why=e,
            hint="nothing was changed",
        ) from e


@contextmanager
def _explain_rollback_errors(root: Path) -> Iterator[None]:
    try:
        yield
    except KeyboardInterrupt as e:
        raise KeyboardInterrupt(f"{root} is half written; run: {recovery_command(root)}") from e
    except (OSError, ChangedError) as e:
        raise ApplyError(
            "rollback-failed",
            f"the update of {root} failed, and so did restoring the package",
            why=e if isinstance(e, OSError) else f"{e} was changed meanwhile",
            hint=f"nothing is lost; fix the cause, then run: {recovery_command(root)}",
        ) from e


def _nothing_to_undo_error(root: Path) -> PkgUpdateError:
    what = f"there is no update of {root} to undo"
    return ApplyError("nothing-to-undo", what)


def _file_changed_error(path: str) -> PkgUpdateError:
    return ApplyError(
        "file-changed",
        f"{path} changed while the update was running",
        where=Location(file=path),
        hint="the package was left as it was; run the command again",
    )


def _recovery_blocked_error(paths: list[str]) -> PkgUpdateError:
    return ApplyError(
        "recovery-blocked",
        "files were edited after the update was interrupted; recovery would discard the edits",
        why=_abbreviate_paths(paths),
        hint=f"move them elsewhere, then run: {command('recover', PKG)}",
    )


def _abbreviate_paths(paths: list[str]) -> str:
    return abbreviate_names(paths, most=_MAX_NAMES)
