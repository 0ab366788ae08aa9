"""Find version labels that an installer added to a copy, and that no update changes."""

from collections.abc import Iterator
from typing import Final

from pkgupdate.document.encoding import decode
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.tree import Tree
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.versions import version_of

VERSION_LABEL: Final = "app.kubernetes.io/version"


def stale_label_notes(trees: Sides[Tree], old_ref: str, new_ref: str) -> Iterator[NamedNote]:
    """Yield a note if local labels name the old release, in files where upstream has none."""
    old, new = version_of(old_ref), version_of(new_ref)
    if not (old and new) or old.number == new.number:
        return
    paths = [path for path in trees.local.entries if file_type(path) is Route.RESOURCES]
    # An installer labels every file. Ask those that are read anyway before reading the others.
    changed = (p for p in paths if trees.original.entries.get(p) != trees.upstream.entries.get(p))
    if not any(_has_own_label(trees, path, old.number) for path in changed):
        return
    files = [path for path in paths if _has_own_label(trees, path, old.number)]
    text = (
        f"the label {VERSION_LABEL} in {abbreviate_names(files)} is yours, and still says "
        f"{old.number}; change it to {new.number}, or remove it"
    )
    yield NamedNote(Note.VERSION_LABEL_STALE, printable(text))


def _has_own_label(trees: Sides[Tree], path: str, number: str) -> bool:
    entry = trees.local.entries[path]
    is_edited = path in trees.upstream.entries and entry != trees.original.entries.get(path)
    if not (is_edited and entry.kind.is_file):
        return False
    text = decode(trees.local.read(path)) or ""
    if VERSION_LABEL not in text or number not in text:
        return False
    for tree in (trees.original, trees.upstream):
        if path in tree.entries and VERSION_LABEL.encode() in tree.read(path):
            return False
    from pkgupdate.package.model.manifests import split_manifests
    from pkgupdate.references.fields import value_at_path

    manifests = (m for m in split_manifests(path, text) if VERSION_LABEL in m.text)
    labels = (value_at_path(manifest.data, "metadata.labels") for manifest in manifests)
    values = (str(each.get(VERSION_LABEL)) for each in labels if isinstance(each, dict))
    return any(value.removeprefix("v") == number for value in values)
