"""Protections that name an item of a list by its position, where an update puts another one.

`protect` names items by what tells them, where anything does. Older policy files, and those that
people write, may have positions.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import Value
from pkgupdate.errors import DocumentError
from pkgupdate.merge.match.item_names import item_keys
from pkgupdate.merge.policy import Target
from pkgupdate.package.changes import FileChange
from pkgupdate.package.load.file_types import Route, route_of
from pkgupdate.package.load.identity import identity_of_part
from pkgupdate.package.tree import FileState
from pkgupdate.paths import Pattern, Wildcard, format_path, positions_in
from pkgupdate.provenance.marks import mark_at


def displaced(protected: Iterable[Target], changes: Iterable[FileChange]) -> Iterator[str]:
    """What to say of each protection that is about another item after these changes than before."""
    targets = [target for target in protected if positions_in(target.path)]
    for change in changes if targets else ():
        if not (change.before and change.after) or route_of(change.path) is not Route.RESOURCES:
            continue
        before, after = _resources(change.before), _resources(change.after)
        for resource in before.keys() & after.keys():
            for target in targets:
                if not target.names(resource, change.path):
                    continue
                if path := _lasting(target.path, before[resource], after[resource]):
                    yield (
                        f"{target} is protected by its position, where another item stands after "
                        f"this update; for the one before, the policy needs the path {path}"
                    )


def _lasting(pattern: Pattern, before: Value, after: Value) -> str:
    """The path of the item by what tells it, if another one has its position now; else nothing."""
    path = tuple(key for key in pattern if not isinstance(key, Wildcard))
    place = positions_in(path)[0]
    position = path[place]
    if len(path) < len(pattern) or not isinstance(position, int):
        return ""
    found = [mark_at(side, 0, path[:place]) for side in (before, after)]
    old, new = (item_keys(at[1]) if at and isinstance(at[1], list) else [] for at in found)
    key = old[position] if position < len(old) else None
    now = new[position] if position < len(new) else None
    is_other = key is not None and now != key and (now is not None or key in new)
    return format_path((*path[:place], key, *path[place + 1 :])) if key and is_other else ""


def _resources(state: FileState) -> dict[str, Value]:
    found = {}
    with suppress(DocumentError):
        for part in Stream(decode(state.content) or "").parts:
            if identity := identity_of_part(part):
                found[str(identity)] = part.document.data
    return found
