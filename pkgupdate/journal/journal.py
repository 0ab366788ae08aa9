"""All or nothing: changes of a package go through a journal.

    pending.new   the record is being written; the package is untouched
    pending       the record is complete: the package may be anywhere between before and after
    undo          the record of the last finished update
    walk          the records of all steps of the last walk, joined to one

Renaming `pending.new` to `pending` begins a change, renaming `pending` to `undo` finishes it. All
new content is first staged beside the files it is for, so that a full disk is met while every file
is still as it was. Then what the change deletes goes, and files are replaced one by one by renames,
the Kptfiles last. When anything fails, the package is put back; when the process dies, `recover`
does that later, or finishes if all new content was in place already.
"""

from __future__ import annotations

import os
from collections.abc import Container, Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from enum import StrEnum
from pathlib import Path
from shlex import quote
from typing import TYPE_CHECKING

from pkgupdate.document.encoding import lenient_text
from pkgupdate.errors import ApplyError, Location, PkgUpdateError
from pkgupdate.journal import system_calls
from pkgupdate.journal.change_record import (
    Entry,
    Purpose,
    Record,
    decode,
    encode,
    file_change,
    is_same,
    joined,
    new_record,
    parents_of,
    record_changes,
    temporary_paths,
)
from pkgupdate.journal.folder import ChangedError, Folder, Found, open_directory
from pkgupdate.journal.state import (
    PENDING,
    check_not_pending,
    locked,
    pending,
    recovery_of,
    state_error,
)
from pkgupdate.locks import open_file
from pkgupdate.package.write_check import check_write
from pkgupdate.settings.policy_file import POLICY_FILES

if TYPE_CHECKING:
    from pkgupdate.merge.policy import Target
    from pkgupdate.package.changes import FileChange

_NEW, _UNDO, _WALK = "pending.new", "undo", "walk"
_MAX_NAMES = 10


class Recovery(StrEnum):
    """What `recover` did."""

    RESTORED = "restored"
    """The package is as it was before the update that died."""
    FINISHED = "finished"
    """All content was in place; the update counts as done."""


def apply_changes(
    root: Path, changes: Iterable[FileChange], *, amends: bool = False, is_step: bool = False
) -> None:
    """Carry out `changes` on the package at `root`, all or nothing; no changes, nothing happens.

    amends: they belong to the last update, and `undo` takes back both. is_step: they are a step of
    a walk that `begin_walk` began.
    Raises ApplyError: `file-changed` (a file is not what the plan was made from), `apply-failed`
    (the system refused; the package is as it was), `rollback-failed` (and so it did when putting
    the package back; `recover` will), `update-pending`, `package-locked`, `state-unusable`; and
    WriteCheckError `write-check`.
    """
    changes = list(changes)
    if not changes:
        return
    for change in changes:
        check_write(change.path, change.after)
    with locked(root) as state, _opened(root) as folder:
        check_not_pending(root)
        walks = is_step or (amends and _load(state / _WALK) is not None)
        try:
            record = record_changes(folder, Purpose.STEP if walks else Purpose.UPDATE, changes)
        except ChangedError as e:
            raise _changed(str(e)) from e
        targets = {parent for e in record.entries if e.after for parent in parents_of(e.path)}
        kept = {path: mode for path, mode in record.directories.items() if path in targets}
        earlier = _load(state / _UNDO) if amends else None
        _carry_out(folder, state, record, kept)
        if earlier is not None:
            _write_record(state, joined(earlier, record, amends=True), _UNDO)


def begin_walk(root: Path) -> None:
    """Let the next step be the first one of a new walk. Raises ApplyError `package-locked`."""
    with locked(root) as state:
        _write_record(state, Record(Purpose.STEP, "", {}, ()), _WALK)


def last_changes(root: Path, *, whole_walk: bool = False) -> list[FileChange]:
    """What would take the last finished update of the package back, were nothing edited since.

    whole_walk: all steps of the last walk. Raises ApplyError `nothing-to-undo`, `package-locked`,
    `journal-broken`.
    """
    entries = _last(root, whole_walk=whole_walk).inverse()
    return [file_change(entry) for entry in entries if entry.is_change]


def last_contents(root: Path, *, whole_walk: bool = False) -> dict[str, tuple[bytes, ...]]:
    """What each file of the last finished update held: at first what was there before it.

    Raises as `last_changes`.
    """
    return {
        path: (
            before.content if before else b"",
            *(found.content for found in (*more, after) if found),
        )
        for path, before, after, more in _last(root, whole_walk=whole_walk).entries
    }


def _last(root: Path, *, whole_walk: bool) -> Record:
    with locked(root) as state:
        record = _load(state / (_WALK if whole_walk else _UNDO))
    if record is None:
        raise _nothing_to_undo(root)
    return record


def recover(root: Path) -> Recovery | None:
    """Bring a package whose update died back to a whole state; None if there is nothing to do.

    Raises ApplyError `recovery-blocked` if files were edited since (nothing is overwritten then),
    `journal-broken`, `rollback-failed`.
    """
    if not pending(root):
        return None
    with locked(root) as state:
        record = _load(state / PENDING)
        if record is None:
            return None
        with _opened(root) as folder:
            found = {entry.path: folder.find(entry.path) for entry in record.entries}
            if all(is_same(found[e.path], e.after) for e in record.entries):
                with _rollback_errors(root):
                    _complete(folder, state, record)
                return Recovery.FINISHED
            edited = [e.path for e in record.entries if not _is_ours(found[e.path], e)]
            if edited:
                raise _blocked(edited)
            with _rollback_errors(root):
                _roll_back(folder, state, record, record.entries)
            return Recovery.RESTORED


def undo(root: Path, *, whole_walk: bool = False, edited_too: bool = False) -> list[str]:
    """Take the last finished update of the package back; the paths that changed.

    What is as before the update already stays as it is, and so do places that a person protected
    from now on while they decided about it. whole_walk: all steps of the last walk.
    edited_too: files that were edited since go back as well, and the edits are lost; so do those.
    Raises ApplyError `nothing-to-undo`, `undo-changed` (files differ from what the update left),
    and what `apply_changes` raises.
    """
    with locked(root) as state, _opened(root) as folder:
        record = _load(state / (_WALK if whole_walk else _UNDO))
        if record is None or (whole_walk and not record.entries):
            raise _nothing_to_undo(root)
        left = _not_as_before(folder, record, everything=edited_too)
        if (edited := _edited(left)) and not edited_too:
            raise ApplyError(
                "undo-changed",
                "files changed since the update; taking it back would lose that",
                why=_names(edited),
                hint="if it is committed: git revert COMMIT\n"
                "if not, this puts it aside, the edits with it: "
                f"git stash push --include-untracked -- {quote(str(root))}",
            )
        inverse = new_record(
            folder, Purpose.UNDO, (Entry(e.path, found, e.before) for e, found in left)
        )
        _carry_out(folder, state, inverse, record.directories)
        return sorted(e.path for e in inverse.entries)


def can_undo(root: Path) -> bool:
    """Would `undo` take the last update back, and not refuse since files were edited?

    Raises ApplyError `package-locked`, `journal-broken`.
    """
    with locked(root) as state, _opened(root) as folder:
        record = _load(state / _UNDO)
        return record is not None and not _edited(_not_as_before(folder, record))


def protected_since(root: Path, *, whole_walk: bool = False) -> tuple[Target, ...]:
    """What a person protected from now on in the last update. Raises as `last_changes`."""
    entries = _last(root, whole_walk=whole_walk).entries
    return tuple(target for entry in entries for target in _protected_by(entry, root))


def _protected_by(entry: Entry, root: Path) -> tuple[Target, ...]:
    if entry.path not in POLICY_FILES or not entry.after:
        return ()
    from pkgupdate.settings.policy_edit import added_protections

    before, after = (
        lenient_text(found.content) if found else "" for found in (entry.before, entry.after)
    )
    return added_protections(before, after, root)


def _not_as_before(
    folder: Folder, record: Record, *, everything: bool = False
) -> list[tuple[Entry, Found | None]]:
    """What there still is to take back, with the files as they are now.

    everything: also what a person protected from now on.
    """
    present = (
        (entry, folder.find(entry.path))
        for entry in record.entries
        if entry.is_change and (everything or not _protected_by(entry, folder.root))
    )
    return [(entry, found) for entry, found in present if not is_same(found, entry.before)]


def _edited(left: Iterable[tuple[Entry, Found | None]]) -> list[str]:
    return [entry.path for entry, found in left if not is_same(found, entry.after)]


def _carry_out(folder: Folder, state: Path, record: Record, directories: dict[str, int]) -> None:
    """Begin, do and finish the change of `record`, or put everything back.

    directories: those to keep, or to make anew with these modes; others go when they get empty.
    """
    done: list[Entry] = []
    at = ""
    try:
        _begin(state, record)
        staged = set()
        for entry in record.entries:
            at = entry.path
            # A file that is to go may be in the way of a directory: that one is staged later.
            with suppress(NotADirectoryError, FileExistsError):
                staged.add(_stage(folder, record, entry, directories))
        for entry in record.entries:
            at = entry.path
            done.append(entry)
            if entry.path not in staged:
                _stage(folder, record, entry, directories)
            _replace(folder, record, entry, directories)
        at = ""
        folder.flush()
        _finish(state, record)
    except BaseException as e:
        with _rollback_errors(folder.root):
            if isinstance(e, ChangedError):
                done.pop()  # somebody else's content lies there now, and stays
            _roll_back(folder, state, record, done)
        if isinstance(e, ChangedError):
            raise _changed(str(e)) from e
        if isinstance(e, OSError):
            raise ApplyError(
                "apply-failed",
                f"cannot write {at}" if at else "cannot write the journal of the update",
                where=Location(file=at),
                why=e,
                hint="the package was put back as it was",
            ) from e
        raise


def _begin(state: Path, record: Record) -> None:
    _write_record(state, record, PENDING)


def _write_record(state: Path, record: Record, name: str) -> None:
    """Put a record in place, whole."""
    with open_directory(state) as fd:
        with suppress(FileNotFoundError):
            system_calls.unlink(_NEW, fd)
        new = system_calls.create(_NEW, fd, 0o600)
        try:
            system_calls.write(new, encode(record))
            system_calls.fsync(new)
        finally:
            os.close(new)
        system_calls.rename(_NEW, name, fd)
        system_calls.fsync(fd)


def _finish(state: Path, record: Record) -> None:
    """Up to the rename (or the last unlink) the change is pending, from then on it is done."""
    walked = _load(state / _WALK)
    # The id says whether this was done before the process that began the change died.
    if walked and record.purpose is not Purpose.UPDATE and walked.id != record.id:
        _write_record(state, replace(joined(walked, record), id=record.id), _WALK)
    with open_directory(state) as fd:
        if record.purpose is Purpose.UNDO:
            with suppress(FileNotFoundError):
                system_calls.unlink(_UNDO, fd)
            system_calls.unlink(PENDING, fd)
        else:
            system_calls.rename(PENDING, _UNDO, fd)
        if walked and record.purpose is Purpose.UPDATE:
            system_calls.unlink(_WALK, fd)
        with suppress(OSError):  # should the name get lost in a crash, `recover` finishes again
            system_calls.fsync(fd)


def _stage(folder: Folder, record: Record, entry: Entry, directories: dict[str, int]) -> str:
    """Write the new content of one path beside it; gives the path."""
    if entry.after is not None:
        for parent in reversed(parents_of(entry.path)):
            if parent in directories and folder.directory_mode(parent) is None:
                folder.make_directory(parent, directories[parent])
        folder.stage(entry.path, entry.after, record.temporary(entry.path))
    return entry.path


def _replace(folder: Folder, record: Record, entry: Entry, directories: dict[str, int]) -> None:
    """Bring one path from `before` to `after`, which is staged."""
    if entry.after is not None:
        folder.commit(entry.path, record.temporary(entry.path), expected=entry.before)
        return
    folder.remove(entry.path, expected=entry.before)
    for parent in parents_of(entry.path):
        if parent not in directories:
            folder.prune(parent)


def _roll_back(folder: Folder, state: Path, record: Record, entries: Iterable[Entry]) -> None:
    """Put `entries` back as they were, last one first, and forget the change."""
    for temporary in temporary_paths(record):
        folder.discard(temporary)
    _prune(folder, (e.path for e in record.entries), keep=record.directories)
    edited = []
    for entry in reversed(list(entries)):
        found = folder.find(entry.path)
        if not _is_ours(found, entry):
            edited.append(entry.path)
        elif not is_same(found, entry.before):
            back = Entry(entry.path, found, entry.before)
            _stage(folder, record, back, record.directories)
            _replace(folder, record, back, record.directories)
    if edited:
        raise _blocked(edited)
    _prune(folder, (e.path for e in record.entries), keep=record.directories)
    folder.flush()
    walked = _load(state / _WALK)
    if walked and walked.id == record.id:
        taken_back = replace(record, entries=tuple(record.inverse()))
        _write_record(state, replace(joined(walked, taken_back), id=""), _WALK)
    with open_directory(state) as fd:
        for name in (PENDING, _NEW):
            with suppress(FileNotFoundError):
                system_calls.unlink(name, fd)
        system_calls.fsync(fd)


def _complete(folder: Folder, state: Path, record: Record) -> None:
    """Finish a change whose content is all in place."""
    for temporary in temporary_paths(record):
        folder.discard(temporary)
    _prune(folder, (e.path for e in record.entries if e.after is None), keep=())
    folder.flush()
    _finish(state, record)


def _prune(folder: Folder, paths: Iterable[str], keep: Container[str]) -> None:
    """Remove the empty directories above `paths`, but for those in `keep`."""
    parents = {parent for path in paths for parent in parents_of(path)}
    for parent in sorted(parents, key=len, reverse=True):
        if parent not in keep:
            folder.prune(parent)


def _is_ours(found: Found | None, entry: Entry) -> bool:
    """Is it what was there before, or what the change put there, or nothing?"""
    return found is None or found.same_as(entry.before) or found.same_as(entry.after)


def _load(path: Path) -> Record | None:
    try:
        with open_file(path) as file:
            return decode(file.read(), file=str(path))
    except FileNotFoundError:
        return None
    except OSError as e:
        raise state_error(path.parent, e) from e


@contextmanager
def _opened(root: Path) -> Iterator[Folder]:
    try:
        with Folder(root) as folder:
            yield folder
    except OSError as e:
        raise ApplyError(
            "apply-failed",
            f"cannot reach the files of {root}",
            why=e,
            hint="nothing was changed",
        ) from e


@contextmanager
def _rollback_errors(root: Path) -> Iterator[None]:
    try:
        yield
    except KeyboardInterrupt as e:
        raise KeyboardInterrupt(f"{root} is half written; run: {recovery_of(root)}") from e
    except (OSError, ChangedError) as e:
        raise ApplyError(
            "rollback-failed",
            f"the update of {root} failed, and putting the package back failed too",
            why=e if isinstance(e, OSError) else f"{e} was changed meanwhile",
            hint=f"the journal holds everything; mend the cause, then: {recovery_of(root)}",
        ) from e


def _nothing_to_undo(root: Path) -> PkgUpdateError:
    what = f"no finished update of {root} is on record to take back"
    return ApplyError("nothing-to-undo", what)


def _changed(path: str) -> PkgUpdateError:
    return ApplyError(
        "file-changed",
        f"{path} changed while the update was running",
        where=Location(file=path),
        hint="the package was left as it was; run the command again",
    )


def _blocked(paths: list[str]) -> PkgUpdateError:
    return ApplyError(
        "recovery-blocked",
        "files were edited after the update broke off; that would be lost",
        why=_names(paths),
        hint="move them elsewhere, then run: pkgupdate recover",
    )


def _names(paths: list[str]) -> str:
    more = len(paths) - _MAX_NAMES
    return ", ".join(paths[:_MAX_NAMES]) + (f" and {more} more" if more > 0 else "")
