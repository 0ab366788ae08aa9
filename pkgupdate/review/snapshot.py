"""The package's files as a review first saw them.

A page stays open while its user edits files. A `DiskTree` would then give the new content with the
old hash, and the page would show an edit that its merge has not seen.
"""

from collections.abc import Mapping
from functools import cache
from pathlib import Path

from pkgupdate.package.tree import DiskTree, Entries, FileEntry, blob_id


class Snapshot:
    """A tree that reads each file of a package once, when it is first needed."""

    def __init__(self, root: Path) -> None:
        self._disk = DiskTree(root)
        self._read = cache(self._disk.read)
        self._entries = Entries(self._disk.entries, cache(self._look_up_entry))

    @property
    def entries(self) -> Mapping[str, FileEntry]:
        """All files by path."""
        return self._entries

    def read(self, path: str) -> bytes:
        """Return the content of a file, or the target of a link."""
        return self._read(path)

    def _look_up_entry(self, path: str) -> FileEntry:
        return FileEntry(self._disk.entries[path].kind, blob_id(self._read(path)))
