"""Report an ignored file of the package that misses updates.

The lock travels with Git, but an ignored file does not. Whatever the file lacks of the locked
version then counts as a local edit, and every later update keeps that.

    the ignored file                                             reported in
    is absent, and upstream changes it                           the clone that updates
    has a line of an earlier stored base, or lacks a later key   the clone that has it
    is from Git, and its last update was reverted                the clone that has it
    got an update that its tracked or encrypted copy lacks       the clone that has it

The second case follows a pull or a revert. Version labels do not count in a stored base.
"""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice
from pathlib import Path
from typing import Final

from pkgupdate.adoption.features import is_manifest
from pkgupdate.advice import command
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.journal.journal import undo_changes
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import FileState, MemoryTree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.previous_files import parse_lock
from pkgupdate.planning.tracking.version_labels import VERSION_LABEL
from pkgupdate.planning.versions.signs import CHART_LABELS
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.secrets.encryption import is_ciphertext, is_encrypted
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.base_file import Base, parse_base
from pkgupdate.sources.masking import Masker
from pkgupdate.util.lines import plain_lines
from pkgupdate.verdict.notes import NamedNote, Note

_MAX_EARLIER_BASES: Final = 50
_VERSION_LABELS: Final = (VERSION_LABEL, *CHART_LABELS)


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
    names = sorted(checkout.ignored_files & locked.files.keys())
    files = {name: state for name in names if (state := read_file_state(checkout.files, name))}
    differing = [name for name, own in files.items() if _lines(own) != _restored(locked, name, own)]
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


def tracked_copy_notes(checkout: Checkout, changes: Sequence[FileChange]) -> Iterator[NamedNote]:
    """Name the files that have another copy of a resource which is updated in an ignored file.

    A team ignores `secret.yaml`, and commits `secret.enc.yaml`. The merge changes only the first.
    """
    files, ignored = checkout.files, checkout.ignored_files
    written = {change.path for change in changes}
    others = sorted(files.entries.keys() - ignored - written)
    texts = {name: _text(read_file_state(files, name)) for name in others}
    defined = {name: _defined_resources(name, text) for name, text in texts.items()}
    for name, before, after in changes:
        if name not in ignored or not before or _lines(before) == _lines(after):
            continue
        old, new = _lines_by_resource(name, _text(before)), _lines_by_resource(name, _text(after))
        changed = {key for key in old if old[key] != new.get(key)}
        for other, text in texts.items():
            has_names = any(not is_ciphertext(kind) for kind, _ in defined[other])
            if changed & defined[other] or (not has_names and _is_encrypted_copy(text, before)):
                note = (
                    f"the update changed {name}, which Git ignores, but not {other}. "
                    "If that is a copy of it, repeat the change there"
                )
                yield NamedNote(Note.IGNORED_FILE_IS_BEHIND, printable(note), subject=other)


def _lines_by_resource(name: str, text: str) -> dict[tuple[str, str], Counter[str]]:
    return {(m.kind, m.name): _lines_of_text(m.text) for m in _resources(name, text)}


def _defined_resources(name: str, text: str) -> set[tuple[str, str]]:
    """Return each kind and name. A SealedSecret also defines its Secret."""
    resources = _resources(name, text)
    generated = ReferenceIndex.of(resources).generated_resources
    return {*generated, *((manifest.kind, manifest.name) for manifest in resources)}


def _resources(name: str, text: str) -> list[Manifest]:
    if not is_manifest(name):
        return []
    return [manifest for manifest in split_manifests(name, text) if manifest.kind and manifest.name]


def _is_encrypted_copy(text: str, plain: FileState) -> bool:
    """SOPS may hide a resource's name, and an env file has none, but all keys stay readable."""
    keys = {key for key in _keys(_lines(plain)) if not key.startswith(("#", "-"))}
    return bool(keys) and is_encrypted(text) and keys <= _keys(_lines_of_text(text)).keys()


def _text(state: FileState | None) -> str:
    return decode_lenient(state.content) if state else ""


def _is_behind(name: str, own: FileState, earlier: Base, locked: Base) -> bool:
    """A value that neither base has is a local edit, so it does not count."""
    if name not in earlier.files:
        return False
    ours, old, new = _lines(own), _restored(earlier, name, own), _restored(locked, name, own)
    has_old_line = (ours - new) & (old - new)
    lacks_new_key = (_keys(new) - _keys(old)) & (_keys(new) - _keys(ours))
    return bool(has_old_line or lacks_new_key)


def _parse(content: bytes) -> Base | None:
    with suppress(PkgUpdateError):  # the update reports a damaged base that it needs
        return parse_base(decode_lenient(content))
    return None


def _restored(base: Base, name: str, own: FileState) -> Counter[str]:
    """Return the lines of a base's file, with the secrets that the local file has too."""
    stored = {name: base.files[name]}
    return _lines(Masker(base.salt).restore_secrets(stored, MemoryTree({name: own}))[name])


def _lines(state: FileState | None) -> Counter[str]:
    return _lines_of_text(_text(state))


def _lines_of_text(text: str) -> Counter[str]:
    lines = map(str.strip, plain_lines(text))
    return Counter(line for line in lines if line and _key(line) not in _VERSION_LABELS)


def _keys(lines: Counter[str]) -> Counter[str]:
    return Counter(map(_key, lines.elements()))


def _key(line: str) -> str:
    """Secrets embed config files, whose keys end at `=`."""
    return line.partition(":")[0].partition("=")[0].strip()
