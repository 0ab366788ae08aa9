"""Decide which files of an update may be staged. Every command that stages them asks here.

    a file that Git ignores and does not track              is staged
    is new, from upstream                                   yes, or clones would lack it
    is new, and a chart or generator wrote secrets to it    no, and the update needs a review
    existed before                                          no: you keep it out of Git

A file that receives the content of the last kind is not staged either. If Git would take such a
file, or one with a secret from a values file that it lacks, see `exposed_secrets.py`.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileState
from pkgupdate.planning.checkout import Checkout
from pkgupdate.secrets.printable import printable
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

_GENERATING_SOURCES = ("helm", "generator")
_TEXTS = {
    Note.IGNORED_FILE_UPDATED: "updated, but left out of Git, which ignores them: {}. "
    "Other clones keep their old copies",
    Note.IGNORED_SECRETS: "these files have generated secrets or content of an ignored file, "
    "and are left out of Git: {}. Store them elsewhere, or other clones will lack them",
}


def files_kept_out_of_git(checkout: Checkout, changes: Sequence[FileChange]) -> dict[str, Note]:
    """Return the changed files that must not be staged, with the reason. They may be unwritten."""
    ignored = checkout.ignored_among(change.path for change in changes)
    existing = [change for change in changes if change.path in ignored and change.before]
    new = [change for change in changes if change.path in ignored and not change.before]
    with_secrets = _with_secrets(new) if new and may_generate_secrets(changes) else ()
    receivers = _receivers(existing, changes)
    kept_out = dict.fromkeys((*with_secrets, *receivers), Note.IGNORED_SECRETS)
    return kept_out | {change.path: Note.IGNORED_FILE_UPDATED for change in existing}


def files_exposing_secrets(checkout: Checkout, changes: Sequence[FileChange]) -> list[str]:
    """Return the changed files that `git add` would take with a secret that Git does not have."""
    from pkgupdate.planning.private_secrets import files_with_private_secrets

    ignored = checkout.ignored_among(change.path for change in changes if change.before)
    receivers = _receivers([change for change in changes if change.path in ignored], changes)
    return exposed_among(checkout, {*receivers, *files_with_private_secrets(checkout, changes)})


def exposed_among(checkout: Checkout, names: Iterable[str]) -> list[str]:
    """Return the files of a package that Git neither ignores nor encrypts."""
    if checkout.repository is None:  # any repository may get them later
        return [*names]
    return [n for n in names if checkout.would_store_in_plain_text(checkout.path_on_disk(n))]


def with_hidden_values(decision: Decision, *, is_rendered: bool) -> Decision:
    """Hide the local values in such a file, since a report may become a commit message.

    is_rendered: a chart or generator wrote the file, so upstream's values may be private too.
    """
    if is_rendered:
        return decision.as_secret
    if decision.kind is Kind.APPLIED and not decision.parts:
        return decision
    parts = (with_hidden_values(part, is_rendered=False) for part in decision.parts)
    return decision._replace(is_secret=True, parts=tuple(parts))


def stageable_changes(root: Path, changes: Sequence[FileChange]) -> list[FileChange]:
    """Return the changes to the package at `root`, without `files_kept_out_of_git`."""
    kept_out = files_kept_out_of_git(Checkout(root), changes)
    return [change for change in changes if change.path not in kept_out]


def ignored_file_notes(kept_out: Mapping[str, Note]) -> Iterator[NamedNote]:
    """Describe the result of `files_kept_out_of_git`."""
    for note, text in _TEXTS.items():
        if paths := sorted(path for path in kept_out if kept_out[path] is note):
            yield NamedNote(note, printable(text.format(abbreviate_names(paths))))


def may_generate_secrets(changes: Sequence[FileChange]) -> bool:
    """Return whether the changes come from a chart or a generator."""
    files = {change.path: change.after for change in changes}
    kptfile = files.get(KPTFILE) if BASE_FILE in files else None
    return kptfile is not None and read_kptfile(kptfile.content).source_type in _GENERATING_SOURCES


def _with_secrets(changes: Iterable[FileChange]) -> list[str]:
    from pkgupdate.sources.masking import Masker

    files = {change.path: change.after for change in changes if change.after}
    masked = Masker("").mask_secrets(files)
    return [path for path in files.keys() - {BASE_FILE, KPTFILE} if masked[path] != files[path]]


def _receivers(sources: Sequence[FileChange], changes: Sequence[FileChange]) -> Iterator[str]:
    """Upstream may move or rename a Secret, and your password follows it to a different file."""
    for source in sources:
        lost_resources = _resources(source.path, source.before) - _resources(
            source.path, source.after
        )
        lost_lines = _lines(source.before) - _lines(source.after)
        if source.after and not lost_resources:
            continue
        for path, before, after in changes:
            has_resource = lost_resources & _resources(path, after) - _resources(path, before)
            has_most_lines = 2 * len(lost_lines & _lines(after) - _lines(before)) > len(lost_lines)
            if has_resource or has_most_lines:
                yield path


def _lines(state: FileState | None) -> set[str]:
    return set(plain_lines(decode_lenient(state.content))) if state else set()


def _resources(path: str, state: FileState | None) -> set[str]:
    from pkgupdate.package.model.manifests import split_manifests

    manifests = split_manifests(path, decode_lenient(state.content)) if state else ()
    return {manifest.id for manifest in manifests if manifest.name}
