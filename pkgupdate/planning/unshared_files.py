"""Report an ignored file of the package that misses updates.

The lock travels with Git, but an ignored file does not. Whatever the file lacks of the locked
version then counts as a local edit, and every later update keeps that.

    the ignored file                                             who is told
    is absent, and upstream changes it                           the clone that updates
    is closer to an earlier stored base than to the locked one   the clone that has it

The second case follows a pull or a revert. Version labels count in neither.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice
from typing import Final

from pkgupdate import profiles
from pkgupdate.advice import command
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileState, MemoryTree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.base_file import Base, parse_base
from pkgupdate.sources.masking import Masker
from pkgupdate.util.lines import plain_lines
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
            ignored = {n for n in ignored if _lines(old.files.get(n)) != _lines(new.files.get(n))}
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
    own = {
        name: state
        for name in sorted(checkout.ignored_files & locked.files.keys())
        if (state := read_file_state(checkout.files, name))
    }
    # Only a file that differs from the locked base can be closer to another one.
    distances = {name: lines for name in own if (lines := _distance(locked, name, own[name]))}
    versions = checkout.committed_versions(BASE_FILE) if distances else ()
    for earlier in filter(None, map(_parse, islice(versions, _MAX_EARLIER_BASES))):
        for name in [name for name in distances if name in earlier.files]:
            if _distance(earlier, name, own[name]) < distances[name]:
                del distances[name]
                text = (
                    f"{name} lacks changes that came with a pull or a revert, because Git ignores "
                    "it. Copy it from the clone that made them, or correct the fields that "
                    f"`{command('diff', package)}` lists; a fresh `get` elsewhere has the values"
                )
                yield NamedNote(Note.IGNORED_FILE_IS_BEHIND, printable(text), subject=name)
        if not distances:
            return


def _parse(content: bytes) -> Base | None:
    with suppress(PkgUpdateError):  # the update reports a damaged base that it needs
        return parse_base(decode_lenient(content))
    return None


def _distance(base: Base, name: str, own: FileState) -> int:
    """Count the lines that only the base or only the local file has."""
    stored = {name: base.files[name]}
    restored = Masker(base.salt).restore_secrets(stored, MemoryTree({name: own}))[name]
    ours, theirs = _lines(own), _lines(restored)
    return (ours - theirs).total() + (theirs - ours).total()


def _lines(state: FileState | None) -> Counter[str]:
    labels = tuple(f"{name}:" for name in profiles.names("merge_rules", "version_label"))
    lines = map(str.strip, plain_lines(decode_lenient(state.content))) if state else ()
    return Counter(line for line in lines if line and not line.startswith(labels))
