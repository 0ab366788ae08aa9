"""Read commits, trees and blobs through one `git cat-file --batch` process."""

import hashlib
import os
import select
import stat
import subprocess
from collections.abc import Callable, Iterable, Iterator
from functools import lru_cache
from itertools import islice
from typing import Literal, NamedTuple, NoReturn

from pkgupdate.errors import UpstreamError
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.cache import CacheDamaged
from pkgupdate.upstream.gateway import Gateway
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.limits import LIMITS

# Requests sent before reading a response. They must fit in the smallest pipe buffer (4 KiB) to
# avoid a deadlock.
_IN_FLIGHT = 60


class GitObject(NamedTuple):
    """An object as stored; its id has been checked against its content."""

    oid: str
    type: str
    data: bytes


class Absent(CacheDamaged):
    """An object is not in the cache."""

    def __init__(self, oid: str) -> None:
        super().__init__(f"object {oid} is missing")
        self.oid = oid


class TooLarge(UpstreamError):
    """An object is over the limit of `maxFileSize`. size: 0 if it is not known."""

    def __init__(self, oid: str, size: int = 0, path: str = "") -> None:
        amount = f"has {size:,} bytes" if size else "is too large to be merged"
        super().__init__(
            "too-large",
            f"upstream's {path or f'object {oid}'} {amount}",
            why=f"the limit is {LIMITS.max_file_size:,} bytes (setting maxFileSize)",
        )
        self.oid = oid
        self.size = size


class ObjectReader:
    """Reads local objects by full id. Use it as a context manager to stop its Git process."""

    def __init__(self, gateway: Gateway) -> None:
        self._gateway = gateway
        self._process = os.getpid()
        self._child: subprocess.Popen[bytes] | None = None

    def __enter__(self) -> ObjectReader:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Stop the Git process. A later read starts a new one."""
        if self._child:
            self._gateway.stop(self._child)
            self._child = None

    def read(self, oids: Iterable[str]) -> Iterator[GitObject]:
        """Yield the objects in the order of `oids`.

        Raises TooLarge, or CacheDamaged for a missing or corrupt object. A forked worker must not
        read, because it shares the pipe with its parent.
        """
        if os.getpid() != self._process:
            raise RuntimeError("objects are read only by the process that made the reader")
        queue = iter(oids)
        while batch := list(islice(queue, _IN_FLIGHT)):
            done = False
            try:
                self._request_objects(batch)
                answers = [self._read_response(oid) for oid in batch]
                done = True
            finally:
                if not done:  # unread responses would be attributed to later requests
                    self.close()
            yield from answers

    def read_one(self, oid: str) -> GitObject:
        """Return one object; raises as `read`."""
        return next(self.read([oid]))

    def resolve_object_id(self, name: str) -> str:
        """Resolve a ref or `REF^{commit}` to an object id; empty if it does not exist."""
        self._request_objects([name])
        assert self._child and self._child.stdout
        fields = self._child.stdout.readline().decode("utf-8", "replace").split()
        if len(fields) != 3 or not fields[2].isdigit():
            return ""
        self._child.stdout.read(int(fields[2]) + 1)
        return fields[0]

    def _request_objects(self, oids: list[str]) -> None:
        if self._child is None:
            self._child = self._gateway.start("cat-file", "--batch")
        assert self._child.stdin and self._child.stdout
        try:
            self._child.stdin.write("".join(f"{oid}\n" for oid in oids).encode())
            self._child.stdin.flush()
        except OSError as error:
            raise CacheDamaged(f"git cat-file exited: {error}") from error
        answers = select.poll()
        answers.register(self._child.stdout, select.POLLIN)
        if not answers.poll(LIMITS.stall_timeout * 1000):
            raise CacheDamaged(f"git cat-file stalled for {LIMITS.stall_timeout:g} seconds")

    def _read_response(self, oid: str) -> GitObject:
        assert self._child and self._child.stdout
        header = self._child.stdout.readline()
        fields = header.decode("utf-8", "replace").split()
        if fields == [oid, "missing"]:
            raise Absent(oid)
        if len(fields) != 3 or fields[0] != oid or not fields[2].isdigit():
            raise CacheDamaged(f"object {oid}: {header!r}")
        size = int(fields[2])
        if size > LIMITS.max_file_size:
            raise TooLarge(oid, size)
        data = self._child.stdout.read(size)
        end = self._child.stdout.read(1)
        if end != b"\n" or _object_id(fields[1], data, len(oid)) != oid:
            raise CacheDamaged(f"object {oid} is corrupt")
        return GitObject(oid, fields[1], data)


def _object_id(kind: str, data: bytes, length: int) -> str:
    digest = hashlib.sha1(usedforsecurity=False) if length == 40 else hashlib.sha256()
    digest.update(f"{kind} {len(data)}\0".encode())
    digest.update(data)
    return digest.hexdigest()


_MAX_SUGGESTIONS = 5
_FILE_TYPES = (stat.S_IFREG, stat.S_IFLNK, stat.S_IFDIR, 0o160000)

Kind = Literal["file", "exec", "link", "submodule"]


class TreeEntry(NamedTuple):
    """One file, link or submodule.

    path: relative to the listed directory; bytes that are not UTF-8 are kept as surrogates
        (`surrogateescape`). It comes from upstream: never print it unescaped.
    mode: git's mode, such as 0o100644.
    oid: id of the blob; of the commit for a submodule.
    """

    path: str
    mode: int
    oid: str
    kind: Kind


class _Item(NamedTuple):
    name: str
    mode: int
    oid: str


class TreeLister:
    """Lists directories of commits; each tree object is read once, however many commits share it.

    Every method raises CacheDamaged if a fetched object is missing, and UpstreamError
    `unsafe-path` for a tree with invalid file names.
    """

    def __init__(self, reader: ObjectReader) -> None:
        self._reader = reader
        self._trees: dict[str, list[_Item]] = {}

    def list_files(self, commit: str, directory: str, repo: str) -> dict[str, TreeEntry]:
        """Return everything below `directory` by path, in git's order; a file lists only itself.

        Raises UpstreamError `directory-missing` (with near matches) and `too-large`.
        """
        found: dict[str, TreeEntry] = {}
        top = self._require_entry(commit, directory, repo)
        if stat.S_ISREG(top.mode):
            return {top.name: TreeEntry(top.name, top.mode, top.oid, _kind_from_mode(top.mode))}
        level = [("", top.oid)]
        while level:
            self._load_trees(oid for _, oid in level)
            below: list[tuple[str, str]] = []
            for prefix, oid in level:
                for item in self._trees[oid]:
                    path = prefix + item.name
                    if stat.S_ISDIR(item.mode):
                        below.append((path + "/", item.oid))
                    else:
                        found[path] = TreeEntry(
                            path, item.mode, item.oid, _kind_from_mode(item.mode)
                        )
                if len(found) + len(below) > LIMITS.max_entries:
                    raise _too_many_files_error()
            level = below
        return found

    def changed_files(
        self, old: str, new: str, enters: Callable[[str], bool]
    ) -> list[tuple[str, str, str]]:
        """Return the path, old blob and new blob of each added or changed regular file.

        enters: whether to compare a folder. The nearest files to the root come first.
        """
        changed = []
        level = [("", self._root_tree_id(old), self._root_tree_id(new))]
        while level:
            self._load_trees(oid for _, *oids in level for oid in oids if oid)
            below = []
            for prefix, old_tree, new_tree in level:
                before = {
                    (i.name, stat.S_IFMT(i.mode)): i.oid for i in self._trees.get(old_tree, ())
                }
                for name, mode, oid in self._trees[new_tree]:
                    old_oid = before.get((name, stat.S_IFMT(mode)), "")
                    if old_oid != oid and stat.S_ISREG(mode):
                        changed.append((prefix + name, old_oid, oid))
                    elif old_oid != oid and stat.S_ISDIR(mode) and enters(prefix + name):
                        below.append((f"{prefix}{name}/", old_oid, oid))
                if len(changed) + len(below) > LIMITS.max_entries:
                    raise _too_many_files_error()
            level = below
        return changed

    def tree_id(self, commit: str, directory: str, repo: str) -> str:
        """Return the id of a directory or file. Raises UpstreamError `directory-missing`."""
        return self._require_entry(commit, directory, repo).oid

    def find_entry(self, commit: str, path: str) -> _Item | None:
        """Return the directory or regular file at a path, if there is one."""
        item, reached = self._deepest_entry(commit, path)
        is_usable = stat.S_ISDIR(item.mode) or stat.S_ISREG(item.mode)
        return item if is_usable and reached.strip("/") == path.strip("/") else None

    def link_id(self, commit: str, path: str) -> str:
        """Return the id of the blob with a symlink's target; empty if the path is no symlink."""
        item, reached = self._deepest_entry(commit, path)
        is_link = stat.S_ISLNK(item.mode) and reached.strip("/") == path.strip("/")
        return item.oid if is_link else ""

    def _deepest_entry(self, commit: str, path: str) -> tuple[_Item, str]:
        """Return the deepest existing entry along a path, and that entry's path."""
        item, reached = _Item("", stat.S_IFDIR, self._root_tree_id(commit)), ""
        for part in filter(None, path.split("/")):
            if not stat.S_ISDIR(item.mode):
                break
            self._load_trees([item.oid])
            child = {each.name: each for each in self._trees[item.oid]}.get(part)
            if child is None:
                break
            item, reached = child, f"{reached}/{part}"
        return item, reached

    def _require_entry(self, commit: str, path: str, repo: str) -> _Item:
        if found := self.find_entry(commit, path):
            return found
        item, reached = self._deepest_entry(commit, path)
        if (kind := _kind_from_mode(item.mode)) in ("submodule", "link"):
            raise UpstreamError(
                "directory-missing",
                f"{printable(reached)} is a {kind} in {repo} at {commit[:12]}",
                hint="follow the path that it points to"
                if kind == "link"
                else f"follow the repository that .gitmodules names for it, at {item.oid[:12]}",
            )
        return self._raise_missing_directory(commit, path, repo)

    def _root_tree_id(self, commit: str) -> str:
        seen = self._reader.read_one(commit)
        while seen.type == "tag":
            seen = self._reader.read_one(_header_value(seen.data, b"object"))
        if seen.type == "tree":
            return seen.oid
        if seen.type != "commit":
            raise UpstreamError("ref-unknown", f"{commit} is a {seen.type}, not a commit")
        return _header_value(seen.data, b"tree")

    def _load_trees(self, oids: Iterable[str]) -> None:
        new = dict.fromkeys(oid for oid in oids if oid not in self._trees)
        for tree in self._reader.read(new):
            try:
                self._trees[tree.oid] = _parse_tree(tree.data, len(tree.oid) // 2)
            except ValueError as error:
                raise UpstreamError(
                    "unsafe-path", f"upstream's tree {tree.oid} is malformed", why=str(error)
                ) from error

    def _raise_missing_directory(self, commit: str, directory: str, repo: str) -> NoReturn:
        """Raise `directory-missing`, suggesting similar paths in that commit."""
        wanted = directory.strip("/")
        kind = "file" if wanted.endswith(MANIFEST_SUFFIXES) else "directory"
        paths = self._list_directories(commit)
        if kind == "file":
            folders = {path: self.find_entry(commit, path) for path in ("", *paths)}
            paths = [
                f"{path}/{item.name}".lstrip("/")
                for path, folder in folders.items()
                if folder
                for item in self._trees.get(folder.oid, ())
            ]
        near = _similar_paths(wanted, paths)
        raise UpstreamError(
            "directory-missing",
            f"there is no {kind} {printable(directory)} in {repo} at {commit[:12]}",
            hint=f"did you mean {' or '.join(f'/{printable(path)}' for path in near)}?"
            if near
            else "check the directory and the ref",
        )

    def _list_directories(self, commit: str) -> list[str]:
        """List a bounded number of directories, breadth first, for suggestions."""
        paths: list[str] = []
        level = [("", self._root_tree_id(commit))]
        while level and len(paths) < LIMITS.max_entries // 20:
            self._load_trees(oid for _, oid in level)
            level = [
                (f"{prefix}{item.name}/", item.oid)
                for prefix, oid in level
                for item in self._trees[oid]
                if stat.S_ISDIR(item.mode)
            ]
            paths += [path.rstrip("/") for path, _ in level]
        return paths


def _too_many_files_error() -> UpstreamError:
    return UpstreamError(
        "too-large",
        f"an upstream directory has more than {LIMITS.max_entries:,} entries",
        why="that is the limit (setting maxEntries)",
        hint="follow a subdirectory instead",
    )


def _similar_paths(wanted: str, paths: list[str]) -> list[str]:
    import difflib

    by_path = difflib.get_close_matches(wanted, paths, _MAX_SUGGESTIONS, 0.6)
    name = wanted.rpartition("/")[2]
    by_name = [path for path in paths if path.rpartition("/")[2] == name]
    return list(dict.fromkeys([*by_name, *by_path]))[:_MAX_SUGGESTIONS]


def _header_value(data: bytes, name: bytes) -> str:
    """Return the value of the first header line of a commit or tag."""
    key, _, value = data.partition(b"\n")[0].partition(b" ")
    if key != name:
        raise CacheDamaged("a commit without a tree")
    return value.decode("ascii", "replace")


def _kind_from_mode(mode: int) -> Kind:
    if stat.S_ISLNK(mode):
        return "link"
    if stat.S_IFMT(mode) == 0o160000:
        return "submodule"
    return "exec" if mode & 0o100 else "file"


def _parse_tree(data: bytes, id_size: int) -> list[_Item]:
    """Parse `MODE NAME NUL ID` entries. Raises UpstreamError `unsafe-path`, `too-large`."""
    items: list[_Item] = []
    position = 0
    while position < len(data):
        end = data.index(b"\0", position) + 1 + id_size
        items.append(_parse_entry(data[position:end]))
        position = end
        if len(items) > LIMITS.max_entries:
            raise _too_many_files_error()
    return items


# The thousands of versions of a busy folder repeat most entries, so they share them in memory.
@lru_cache(maxsize=1 << 14)
def _parse_entry(entry: bytes) -> _Item:
    header, oid = entry.split(b"\0", 1)
    digits, raw_name = header.split(b" ", 1)
    mode, name = int(digits, 8), raw_name.decode("utf-8", "surrogateescape")
    # Trees are untrusted, and Git rejects such entries only at checkout.
    if stat.S_IFMT(mode) not in _FILE_TYPES:
        raise UpstreamError(
            "unsafe-path",
            f"upstream has an entry of an unknown kind: '{printable(name)}'",
            why=f"its mode is {mode:o}",
        )
    if name in ("", ".", "..") or "/" in name or name.lower() == ".git":
        raise UpstreamError(
            "unsafe-path",
            f"upstream has an entry named '{printable(name)}'",
            why="that file name is not allowed in a package",
        )
    return _Item(name, mode, oid.hex())
