"""Detect protections whose list index points to a different item after an update.

`protect` identifies items by key where possible, but older or hand-written policies may use
indexes.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import Value
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Pattern, Wildcard, format_path, positional_segments
from pkgupdate.merge.match.item_names import item_keys
from pkgupdate.merge.policy import Target
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.tree import FileState
from pkgupdate.provenance.marks import origins_at_path
from pkgupdate.verdict.notes import NamedNote, Note


def displaced_protection_notes(
    protected: Iterable[Target], changes: Iterable[FileChange]
) -> Iterator[NamedNote]:
    """Yield a note for each protection that these changes shift to a different item."""
    targets = [target for target in protected if positional_segments(target.path)]
    if not targets:
        return
    for change in changes:
        if not (change.before and change.after) or file_type(change.path) is not Route.RESOURCES:
            continue
        before, after = _parse_resources(change.before), _parse_resources(change.after)
        for resource in before.keys() & after.keys():
            for target in targets:
                if not target.names(resource, change.path):
                    continue
                if path := _keyed_path(target.path, before[resource], after[resource]):
                    yield NamedNote(
                        Note.PROTECTION_DISPLACED,
                        f"{target} is protected by its position, which holds another item after "
                        f"this update; to protect the original item, use the path {path}",
                    )


def _keyed_path(pattern: Pattern, before: Value, after: Value) -> str:
    """Return an item's key-based path if a different item now has its index; else empty."""
    path = tuple(key for key in pattern if not isinstance(key, Wildcard))
    place = positional_segments(path)[0]
    position = path[place]
    if len(path) < len(pattern) or not isinstance(position, int):
        return ""
    found = [origins_at_path(side, 0, path[:place]) for side in (before, after)]
    old, new = (item_keys(at[1]) if at and isinstance(at[1], list) else [] for at in found)
    key = old[position] if position < len(old) else None
    now = new[position] if position < len(new) else None
    is_other = key is not None and now != key and (now is not None or key in new)
    return format_path((*path[:place], key, *path[place + 1 :])) if key and is_other else ""


def _parse_resources(state: FileState) -> dict[str, Value]:
    found = {}
    with suppress(DocumentError):
        for part in Stream(decode(state.content) or "").parts:
            if identity := document_identity(part):
                found[str(identity)] = part.document.data
    return found
