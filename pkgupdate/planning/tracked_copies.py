"""Report a tracked copy of an ignored file, if only the ignored file gets an update.

A team ignores `secret.yaml`, and commits `secret.enc.yaml`. The merge changes only the first.
"""

from collections import Counter
from collections.abc import Iterator, Sequence

from pkgupdate.adoption.features import is_manifest
from pkgupdate.document.encoding import file_text
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import FileState, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.line_counts import count_keys, count_lines, count_lines_of_text
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.secrets.encryption import is_ciphertext, is_encrypted
from pkgupdate.secrets.printable import printable
from pkgupdate.verdict.notes import NamedNote, Note


def tracked_copy_notes(checkout: Checkout, changes: Sequence[FileChange]) -> Iterator[NamedNote]:
    """Name the files with another copy of a resource that is updated in an ignored file."""
    files, ignored = checkout.files, checkout.ignored_files
    written = {change.path for change in changes}
    others = sorted(files.entries.keys() - ignored - written)
    texts = {name: file_text(read_file_state(files, name)) for name in others}
    defined = {name: _defined_resources(name, text) for name, text in texts.items()}
    for name, before, after in changes:
        if name not in ignored or not before or count_lines(before) == count_lines(after):
            continue
        old = _lines_by_resource(name, file_text(before))
        new = _lines_by_resource(name, file_text(after))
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
    return {(m.kind, m.name): count_lines_of_text(m.text) for m in _resources(name, text)}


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
    keys = {key for key in count_keys(count_lines(plain)) if not key.startswith(("#", "-"))}
    if not keys or not is_encrypted(text):
        return False
    return keys.issubset(count_keys(count_lines_of_text(text)))
