"""Read the repository as one side of a Git merge has it, whatever is on the disk."""

from collections.abc import Collection, Iterable, Mapping
from functools import cached_property
from pathlib import Path

from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.git.repository.trees import GitTree, differing_paths
from pkgupdate.package.tree import FileKind, blob_id
from pkgupdate.planning.tracking.team_repository import FILE_MODE, LINK_MODE, Entry, WorkTree
from pkgupdate.util.repository import LIST_FILES


class MergedRepository(WorkTree):
    """tree: the index or ours. other: the other one of the two."""

    def __init__(self, top: Path, git_directory: Path, tree: GitTree, other: GitTree) -> None:
        super().__init__(top, git_directory, listing=lambda: "\0" + self._query(*LIST_FILES))
        self._tree, self._other = tree, other
        self._blobs.update(tree.new_blobs)  # a repaired file exists only in memory

    @cached_property
    def entries(self) -> Mapping[str, Entry]:
        """The files of the tree."""
        return {
            path: (LINK_MODE if entry.kind is FileKind.LINK else FILE_MODE, entry.oid)
            for path, entry in self._tree.git_entries.items()
            if entry.kind is not FileKind.SUBMODULE
        }

    @cached_property
    def _stored_paths(self) -> Collection[str]:
        return self._hidden_paths() & self.entries.keys()

    def read_file(self, path: str) -> RepositoryFile | None:
        """Prefer the disk, since a blob costs a process. Only the disk has ignored files."""
        file = self._read_from_disk(path)
        if path not in self.entries:
            return None if path in self._other.git_entries else file
        _, blob = self.entries[path]
        if file and blob_id(file.content, len(blob)) == blob:
            return file
        return self._read_stored(path)

    def search(self, words: Collection[str]) -> Iterable[str]:
        """Git searches its own index, which may lack what the merge changes."""
        changed = differing_paths(self._tree, self._other)
        return changed.union(self._search_index(words))
