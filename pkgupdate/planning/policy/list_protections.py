"""Report protected resources that an update changes by replacing the `List` around them.

The merge protects the items of a List that stays in place. It does not follow an item into another
List, and adds a new List whole.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from pkgupdate.merge.policy import Target, short_name
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileState, MemoryTree
from pkgupdate.planning.policy.package_places import PackagePlaces
from pkgupdate.schema.lists import LIST_KIND
from pkgupdate.secrets.printable import printable
from pkgupdate.verdict.notes import NamedNote, Note


def broken_protection_notes(
    protected: Iterable[Target], changes: Sequence[FileChange]
) -> Iterator[NamedNote]:
    """Yield a note for each protected item of a List that the changes add, alter or remove."""
    if not any(_may_hold_list(c.before) or _may_hold_list(c.after) for c in changes):
        return
    before = PackagePlaces(Path(), MemoryTree({c.path: c.before for c in changes if c.before}))
    after = PackagePlaces(Path(), MemoryTree({c.path: c.after for c in changes if c.after}))
    for target in dict.fromkeys(protected):
        for name in sorted(before.listed_names(target) | after.listed_names(target)):
            old, new = before.values_of(target, name), after.values_of(target, name)
            # As for a document, protecting a field does not keep a new resource out.
            if old != new and (old or not target.path):
                yield NamedNote(
                    Note.PROTECTION_NOT_FOLLOWED,
                    f"the protection {printable(str(target))} did not hold for "
                    f"{printable(short_name(name))}, because it came into a List or left one; "
                    "check its values, and that it is defined once",
                )


def _may_hold_list(state: FileState | None) -> bool:
    return state is not None and bool(LIST_KIND.search(state.content.decode(errors="replace")))
