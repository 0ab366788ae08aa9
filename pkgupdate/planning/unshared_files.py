"""Report an ignored file of the package that misses updates.

The lock travels with Git, but an ignored file does not. Whatever the file lacks of the locked
version then counts as a local edit, and every later update keeps that.

    the ignored file                                             reported in
    is absent, and upstream changes it                           the clone that updates
    has a line of an earlier stored base, or lacks a later key   the clone that has it
    is from Git, and its last update was reverted                the clone that has it

The second case follows a pull or a revert. Version labels do not count in a stored base.
"""

import os
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice
from pathlib import Path
from typing import Final

from pkgupdate.advice import command
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.journal.journal import undo_changes
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileState, MemoryTree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.line_counts import count_keys, count_lines
from pkgupdate.planning.previous_files import parse_lock
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.base_file import Base, parse_base
from pkgupdate.sources.masking import Masker
from pkgupdate.verdict.notes import NamedNote, Note

_MAX_EARLIER_BASES: Final = 50


def absent_file_notes(
    checkout: Checkout, absent: Sequence[str], changes: Sequence[FileChange]
) -> Iterator[NamedNote]:
    """Name the ignored files among those that upstream changed, and that this clone lacks."""
    ignored = checkout.ignored_among(absent)
    stored = next((change for change in changes if change.path == BASE_FILE), None)
    if ignored and stored and stored.before and stored.after:
        old, new = (_parse(state.content) for state in (stored.before, stored.after))
        if old and new:
            ignored = {
                n for n in ignored if count_lines(old.files.get(n)) != count_lines(new.files.get(n))
            }
    for name in sorted(ignored):
        text = (
            f"upstream changed {name}, which Git ignores and this clone lacks. "
            "Update in the clone that has it, or repeat the change there"
        )
        yield NamedNote(Note.IGNORED_FILE_IS_BEHIND, printable(text), subject=name)


def stale_file_notes(checkout: Checkout, package: str) -> Iterator[NamedNote]:
    """Name the ignored files that lack changes which the stored base already has."""
    locked = _parse(checkout.files.read(BASE_FILE))
    if locked is None:
        return
    names = sorted(checkout.ignored_files & locked.files.keys())
    files = {name: state for name in names if (state := read_file_state(checkout.files, name))}
    differing = [
        name for name, own in files.items() if count_lines(own) != _restored(locked, name, own)
    ]
    versions = checkout.committed_versions(BASE_FILE) if differing else ()
    for earlier in filter(None, map(_parse, islice(versions, _MAX_EARLIER_BASES))):
        for name in [name for name in differing if _is_behind(name, files[name], earlier, locked)]:
            differing.remove(name)
            text = (
                f"{name} may lack changes that came with a pull or a revert, because Git ignores "
                "it. Copy it from the clone that made them, or check the fields that "
                f"`{command('diff', package)}` lists"
            )
            yield NamedNote(Note.IGNORED_FILE_IS_BEHIND, printable(text), subject=name)
        if not differing:
            return


def reverted_update_notes(checkout: Checkout, root: Path, target: str) -> Iterator[NamedNote]:
    """Name the ignored files of this clone's last update, if Git has taken the lock back since.

    target: the commit of the planned update.
    """
    try:
        reverting = {change.path: change for change in undo_changes(root)}
    except PkgUpdateError:  # there was none
        return
    kptfile = reverting.get(KPTFILE)
    if not (kptfile and kptfile.before and kptfile.after):
        return
    updated, earlier = parse_lock(kptfile.before.content), parse_lock(kptfile.after.content)
    if not updated or updated == earlier or parse_lock(checkout.files.read(KPTFILE)) != earlier:
        return
    if updated.commit == target:  # the same update again
        return
    diff = command("diff", os.path.relpath(root))
    for name in sorted(checkout.ignored_files & reverting.keys()):
        if read_file_state(checkout.files, name) != reverting[name].after:
            text = (
                f"{name} may still have the changes of {updated.ref}, which Git cannot revert "
                f"in an ignored file. Check the fields that `{diff}` lists"
            )
            yield NamedNote(Note.IGNORED_FILE_IS_BEHIND, printable(text), subject=name)


def _is_behind(name: str, own: FileState, earlier: Base, locked: Base) -> bool:
    """A value that neither base has is a local edit, so it does not count."""
    if name not in earlier.files:
        return False
    ours, old, new = count_lines(own), _restored(earlier, name, own), _restored(locked, name, own)
    has_old_line = (ours - new) & (old - new)
    lacks_new_key = (count_keys(new) - count_keys(old)) & (count_keys(new) - count_keys(ours))
    return bool(has_old_line or lacks_new_key)


def _parse(content: bytes) -> Base | None:
    with suppress(PkgUpdateError):  # the update reports a damaged base that it needs
        return parse_base(decode_lenient(content))
    return None


def _restored(base: Base, name: str, own: FileState) -> Counter[str]:
    """Return the lines of a base's file, with the secrets that the local file has too."""
    stored = {name: base.files[name]}
    return count_lines(Masker(base.salt).restore_secrets(stored, MemoryTree({name: own}))[name])
