"""Find the places where a diff has a digest of the stored base instead of upstream's value.

The base keeps a digest of each private value. It is restored from the local file, which is
impossible once that value was edited.
"""

from collections.abc import Iterable, Iterator

from pkgupdate.package.changes import FileChange
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.fragments import find_fragments, lines_without
from pkgupdate.sources.masking import PLACEHOLDER, find_placeholders


def placeholders_in(changes: Iterable[FileChange]) -> set[str]:
    """Return the digests in the earlier versions of some files."""
    return find_placeholders({path: before for path, before, _ in changes if before})


def placeholder_warnings(changes: Iterable[FileChange]) -> Iterator[str]:
    """Name each field that reversing the diff would fill with a digest."""
    for change in changes:
        path, before, placeholders = change.path, change.before, placeholders_in([change])
        if not (before and placeholders):
            continue
        for fragment in find_fragments(path, before, lines_without(placeholders, before)):
            if PLACEHOLDER.search(fragment.text):
                field = f"`{'.'.join(fragment.steps)}`" if fragment.steps else "a line"
                yield printable(
                    f"warning: {path}: the original value of {field} is private, and only its "
                    "digest is stored; `git apply` refuses this diff, so revert that field by hand"
                )
