"""Report a `kpt-set` comment that an update removes, since kpt may put it back.

After a function has run, kpt copies the comments of its input to the fields that have none. The
next render would then overwrite upstream's new value with the setter's.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import suppress

from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.values import to_plain
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Path, format_path
from pkgupdate.merge.rules.setter_patterns import MARK, paths_with_setters
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import field_values
from pkgupdate.secrets.printable import printable
from pkgupdate.verdict.notes import NamedNote, Note


def removed_setter_notes(changes: Iterable[FileChange]) -> Iterator[NamedNote]:
    """Yield a note for each file with such a field."""
    for path, before, after in changes:
        if not (before and after and MARK.encode() in before.content):
            continue
        old, new = (split_manifests(path, decode_lenient(s.content)) for s in (before, after))
        updated = {manifest.key: manifest.part for manifest in new}
        fields = []
        for manifest in old:
            if manifest.key in updated:
                with suppress(DocumentError):  # the merge has reported that
                    fields += _lost_setters(manifest.part.document, updated[manifest.key].document)
        if fields:
            names = ", ".join(dict.fromkeys(f"`{format_path(field)}`" for field in fields))
            text = (
                f"{path}: upstream removed the `kpt-set` comment of {names}. "
                "If kpt has restored it, delete it before you render"
            )
            yield NamedNote(Note.SETTER_MAY_RETURN, printable(text), subject=path)


def _lost_setters(old: Document, new: Document) -> list[Path]:
    before, after = paths_with_setters(old), paths_with_setters(new)
    # Compared without positions, since list items may have moved.
    fewer = Counter(map(_keys, before)) - Counter(map(_keys, after))
    gone = (path for path in before if path not in after and _keys(path) in fewer)
    return [path for path in gone if _has_field(new, path)]


def _has_field(document: Document, path: Path) -> bool:
    return bool(field_values(to_plain(document.data), format_path(path)))


def _keys(path: Path) -> tuple[str, ...]:
    return tuple(segment for segment in path if isinstance(segment, str))
