"""Decide which files of an update may be staged. Every command that stages them asks here.

    a file that Git ignores and does not track              is staged
    is new, from upstream                                   yes, or clones would lack it
    is new, and a chart or generator wrote secrets to it    no, and the update needs a review
    existed before                                          no: you keep it out of Git

A file that receives a resource from the last kind is not staged either.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileState
from pkgupdate.planning.checkout import Checkout
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

_GENERATING_SOURCES = ("helm", "generator")
_TEXTS = {
    Note.IGNORED_FILE_UPDATED: "updated, but left out of Git, which ignores them: {}",
    Note.IGNORED_SECRETS: "these files have generated secrets or resources of an ignored file, "
    "and are left out of Git: {}. Store them elsewhere, or other clones will lack them",
}


def files_kept_out_of_git(checkout: Checkout, changes: Sequence[FileChange]) -> dict[str, Note]:
    """Return the changed files that must not be staged, with the reason. They may be unwritten."""
    ignored = checkout.ignored_among(change.path for change in changes)
    existing = [change for change in changes if change.path in ignored and change.before]
    new = [change for change in changes if change.path in ignored and not change.before]
    with_secrets = _with_secrets(new) if new and _generates_secrets(changes) else ()
    receivers = _receivers_of_resources(existing, changes) if existing else ()
    kept_out = dict.fromkeys((*with_secrets, *receivers), Note.IGNORED_SECRETS)
    return kept_out | {change.path: Note.IGNORED_FILE_UPDATED for change in existing}


def stageable_changes(root: Path, changes: Sequence[FileChange]) -> list[FileChange]:
    """Return the changes to the package at `root`, without `files_kept_out_of_git`."""
    kept_out = files_kept_out_of_git(Checkout(root), changes)
    return [change for change in changes if change.path not in kept_out]


def ignored_file_notes(kept_out: Mapping[str, Note]) -> Iterator[NamedNote]:
    """Describe the result of `files_kept_out_of_git`."""
    for note, text in _TEXTS.items():
        if paths := sorted(path for path in kept_out if kept_out[path] is note):
            yield NamedNote(note, printable(text.format(abbreviate_names(paths))))


def _generates_secrets(changes: Sequence[FileChange]) -> bool:
    files = {change.path: change.after for change in changes}
    kptfile = files.get(KPTFILE) if BASE_FILE in files else None
    return kptfile is not None and read_kptfile(kptfile.content).source_type in _GENERATING_SOURCES


def _with_secrets(changes: Iterable[FileChange]) -> list[str]:
    from pkgupdate.sources.masking import Masker

    files = {change.path: change.after for change in changes if change.after}
    masked = Masker("").mask_secrets(files)
    return [path for path in files.keys() - {BASE_FILE, KPTFILE} if masked[path] != files[path]]


def _receivers_of_resources(
    sources: Sequence[FileChange], changes: Sequence[FileChange]
) -> list[str]:
    """Upstream may move a Secret, and your password with it, to a file that Git does not ignore."""
    moved = {i for c in sources for i in _resources(c.path, c.before) - _resources(c.path, c.after)}
    if not moved:
        return []
    return [
        c.path
        for c in changes
        if moved & _resources(c.path, c.after) - _resources(c.path, c.before)
    ]


def _resources(path: str, state: FileState | None) -> set[str]:
    from pkgupdate.package.model.manifests import split_manifests

    manifests = split_manifests(path, decode_lenient(state.content)) if state else ()
    return {manifest.id for manifest in manifests if manifest.name}
