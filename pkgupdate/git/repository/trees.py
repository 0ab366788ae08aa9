"""The files of a commit or of the index, as a tree that reads their contents on demand."""

from bisect import bisect_left
from collections.abc import Iterable, Mapping, Set
from functools import cached_property
from typing import Final

from pkgupdate.git.repository.process import Git
from pkgupdate.package.model.ownership import sharing_packages, without_neighbours
from pkgupdate.package.tree import (
    BLOB_ID_LENGTH,
    Entries,
    FileEntry,
    FileKind,
    FileState,
    Tree,
    blob_id,
    read_file_state,
)
from pkgupdate.util.package_site import PackageSite, site_among, site_of_kptfile


def differing_paths(before: GitTree, after: GitTree) -> set[str]:
    """Return the files that are not the same in both trees."""
    old, new = before.git_entries, after.git_entries
    return {path for path in old.keys() | new.keys() if old.get(path) != new.get(path)}


FILE_KINDS: Final = {
    "100644": FileKind.FILE,
    "100755": FileKind.EXEC,
    "120000": FileKind.LINK,
    "160000": FileKind.SUBMODULE,
}
_MAX_RECENT_BYTES: Final = 32 * 2**20
_recent_blobs: dict[str, bytes] = {}
_REHASHED_AT_ONCE: Final = 200
_sha1_of_sha256: dict[str, str] = {}


class GitTree:
    """Files by path, with contents that are read from the object store when first needed.

    Contents are read for the whole tree at once, in one process.
    new_blobs: the contents that the object store may lack, by id.
    """

    def __init__(
        self,
        git: Git,
        entries: Mapping[str, FileEntry],
        new_blobs: Mapping[str, bytes] | None = None,
    ) -> None:
        self._git = git
        self._entries = entries
        self.new_blobs = new_blobs or {}
        self._blobs: dict[str, bytes] | None = None

    @cached_property
    def entries(self) -> Mapping[str, FileEntry]:
        """All files by path, with the ids of `blob_id`, so that they compare with any other tree.

        In a SHA-256 repository, a file is hashed again when it is looked up.
        """
        if self._id_length == BLOB_ID_LENGTH:
            return self._entries
        return Entries(self._entries, self._rehashed_entry)

    @property
    def git_entries(self) -> Mapping[str, FileEntry]:
        """All files by path, with the ids that they have in this repository."""
        return self._entries

    @property
    def _id_length(self) -> int:
        return next((len(entry.oid) for entry in self._entries.values()), BLOB_ID_LENGTH)

    def _rehashed_entry(self, path: str) -> FileEntry:
        entry = self._entries[path]
        if entry.kind is FileKind.SUBMODULE:
            return entry
        if entry.oid not in _sha1_of_sha256:
            # A process for each file would be slow, and a whole repository may not fit in memory.
            batch = bisect_left(self._blob_paths, path) // _REHASHED_AT_ONCE
            start = batch * _REHASHED_AT_ONCE
            neighbours = self.only(self._blob_paths[start : start + _REHASHED_AT_ONCE])
            for name, neighbour in neighbours.git_entries.items():
                _sha1_of_sha256[neighbour.oid] = blob_id(neighbours.read(name))
        return entry._replace(oid=_sha1_of_sha256[entry.oid])

    @cached_property
    def _blob_paths(self) -> list[str]:
        return sorted(p for p, e in self._entries.items() if e.kind is not FileKind.SUBMODULE)

    def read(self, path: str) -> bytes:
        """The content of a file, or the target of a link."""
        if (content := self.new_blobs.get(self._entries[path].oid)) is not None:
            return content
        if self._blobs is None:
            wanted = {e.oid for e in self._entries.values() if e.kind is not FileKind.SUBMODULE}
            wanted -= self.new_blobs.keys()
            self._blobs = _read_blobs(self._git, wanted)
        return self._blobs[self._entries[path].oid]

    def only(self, paths: Iterable[str]) -> GitTree:
        """Return a tree of those of the files that exist, so that no others are read."""
        entries = {path: self._entries[path] for path in paths if path in self._entries}
        return GitTree(self._git, entries, self.new_blobs)

    def with_files(self, files: Mapping[str, FileState | None]) -> GitTree:
        """Return the tree with these files replaced. None deletes one."""
        entries, blobs = dict(self._entries), dict(self.new_blobs)
        for path, state in files.items():
            if state is None:
                entries.pop(path, None)
            else:
                entries[path] = FileEntry(state.kind, blob_id(state.content, self._id_length))
                blobs[entries[path].oid] = state.content
        return GitTree(self._git, entries, blobs)

    def with_files_of(self, other: GitTree, paths: set[str]) -> GitTree:
        """Return the tree with these files as another tree has them."""
        source = other.only(paths)
        return self.with_files({path: read_file_state(source, path) for path in paths})

    def with_paths(self, new_paths: Mapping[str, str]) -> GitTree:
        """Return the tree with these files renamed."""
        entries = {new_paths.get(path, path): entry for path, entry in self._entries.items()}
        return GitTree(self._git, entries, self.new_blobs)

    def sharing_packages_with(self, paths: set[str]) -> list[PackageSite]:
        """Return the packages with a file as their address that have one of these files."""
        packages = sharing_packages(self.only(filter(site_of_kptfile, self._entries)))
        return [site for site, own in packages if not own.isdisjoint(paths)]

    def own_files(self, package: str, inner: Iterable[str]) -> Tree:
        """Return a package without the subpackages `inner`, and without its neighbours' files."""
        return without_neighbours(self.subtree(package, without=inner))

    def subtree(self, directory: str, *, without: Iterable[str] = ()) -> GitTree:
        """Return the tree of a directory or package, excluding the directories in `without`."""
        site = site_among(directory, self._entries)
        start = site.path("")
        left_out = tuple(f"{inner}/" for inner in without)
        return GitTree(
            self._git,
            {
                site.stored_name(path[len(start) :]): entry
                for path, entry in self._entries.items()
                if path.startswith(start) and not path.startswith(left_out)
            },
            self.new_blobs,
        )


def _read_blobs(git: Git, oids: Set[str]) -> dict[str, bytes]:
    """The checks of a merge look at the same files through many trees, so start Git only once."""
    blobs = {oid: _recent_blobs[oid] for oid in oids if oid in _recent_blobs}
    if missing := sorted(oids - blobs.keys()):
        blobs |= git.read_blobs(missing)
        if sum(map(len, (*_recent_blobs.values(), *blobs.values()))) > _MAX_RECENT_BYTES:
            _recent_blobs.clear()
        _recent_blobs.update(blobs)
    return blobs


def index_tree(git: Git) -> GitTree:
    """Return the staged files, excluding unmerged paths."""
    entries = {}
    for line in git.run_checked("ls-files", "-s", "-z").output_names:
        about, _, path = line.partition("\t")
        mode, oid, stage = about.split(" ")
        if stage == "0" and mode in FILE_KINDS:
            entries[path] = FileEntry(FILE_KINDS[mode], oid)
    return GitTree(git, entries)


def tree_of_commit(git: Git, commit: str) -> GitTree:
    """Return a commit's files; an empty `commit` gives an empty tree."""
    entries = {}
    listing = (
        git.run_checked("ls-tree", "-r", "-z", "--full-tree", commit).output_names if commit else []
    )
    for line in listing:
        about, _, path = line.partition("\t")
        mode, _, oid = about.split(" ")
        if mode in FILE_KINDS:
            entries[path] = FileEntry(FILE_KINDS[mode], oid)
    return GitTree(git, entries)
