"""The three trees of one merge, with cached reads, and helpers for their paths."""

import posixpath
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Set
from functools import cached_property, partial
from itertools import chain
from types import MappingProxyType
from typing import Protocol

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream, split_header
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import Stats
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.tree import Entries, FileEntry, FileState, Tree
from pkgupdate.secrets.locked import readable_text
from pkgupdate.util.lines import to_lf


class PackageTexts(Protocol):
    """The files of a package, for a reader that needs only a few."""

    @property
    def paths(self) -> Set[str]:
        """All files."""

    def text(self, path: str) -> str | None:
        """Return a file's text; None or empty if it is absent, binary or locked."""


class LazyTexts:
    """Files that are listed only on request. read: returns None for a missing file."""

    def __init__(
        self, read: Callable[[str], bytes | None], list_paths: Callable[[], Iterable[str]]
    ) -> None:
        self._read, self._list_paths = read, list_paths

    @cached_property
    def paths(self) -> Set[str]:
        """All files."""
        return set(self._list_paths())

    def text(self, path: str) -> str | None:
        """Return a file's text, or None if it is absent, binary or locked."""
        content = self._read(path)
        return None if content is None else readable_text(path, content)


def texts_of(tree: Tree) -> PackageTexts:
    """Return the texts of a tree's regular files."""

    def read(path: str) -> bytes | None:
        entry = tree.entries.get(path)
        return tree.read(path) if entry and entry.kind.is_file else None

    return LazyTexts(read, lambda: tree.entries)


class PackageVersion:
    """One version of the package. Each file is read and parsed at most once."""

    def __init__(
        self, tree: Tree, stats: Stats, renamed: Mapping[str, str] = MappingProxyType({})
    ) -> None:
        """Wrap a tree. `renamed` maps old directories to new ones, for `configPath` values."""
        self._renamed = renamed
        self._tree = tree
        self._stats = stats
        self._contents: dict[str, bytes] = {}
        self._texts: dict[str, str | None] = {}
        self._streams: dict[str, Stream | None] = {}
        self._bodies: dict[str, tuple[str, Stream | None]] = {}
        self._header_ends: dict[str, int] = {}
        self.paths: set[str] = set(tree.entries)

    def hide_files(self, is_hidden: Callable[[str], bool]) -> None:
        """Exclude files from the rest of the merge."""
        hidden = {path for path in self.paths if is_hidden(path)}
        self.paths = self.paths - hidden
        for path in hidden:
            self._texts.pop(path, None)
            self._streams.pop(path, None)
            self._bodies.pop(path, None)

    def entry(self, path: str) -> FileEntry | None:
        """Return a file's entry, or None if it is absent."""
        return self._tree.entries[path] if path in self.paths else None

    def file_type(self, path: str) -> Route:
        """Classify a file by its name."""
        return file_type(path)

    def read(self, path: str) -> bytes:
        """Return a file's content or a link's target."""
        content = self._contents.get(path)
        if content is None:
            content = self._contents[path] = self._tree.read(path)
            self._stats.files_read += 1
        return content

    def file_state(self, path: str) -> FileState | None:
        """Return a file with its content, or None if it is absent."""
        entry = self.entry(path)
        return FileState(entry.kind, self.read(path), entry.oid) if entry else None

    def unfiltered_file_state(self, path: str) -> FileState | None:
        """Return a file with its content, even if it is hidden."""
        entry = self._tree.entries.get(path)
        return FileState(entry.kind, self.read(path), entry.oid) if entry else None

    @property
    def documents_parsed(self) -> int:
        """The number of documents parsed so far."""
        bodies = (body for _, body in self._bodies.values())
        streams = [stream for stream in (*self._streams.values(), *bodies) if stream]
        return sum(part.was_parsed for stream in streams for part in stream.parts)

    def text(self, path: str) -> str | None:
        """Return a file's text, or None if it is absent, binary or locked."""
        if path not in self._texts:
            text = readable_text(path, self.read(path)) if path in self.paths else None
            if text and self._renamed and path.rpartition("/")[2] == KPTFILE:
                text = self._with_renamed_config_paths(path, text)
            self._texts[path] = text
        return self._texts[path]

    def replace_text(self, path: str, text: str) -> None:
        """Merge an equivalent text in place of a file's own."""
        self._texts[path] = text
        self._streams.pop(path, None)
        self._bodies.pop(path, None)

    def _with_renamed_config_paths(self, kptfile: str, text: str) -> str:
        from pkgupdate.kptfile.functions import CONFIG_PATHS

        config = rf"""(\b(?:{"|".join(CONFIG_PATHS)}):[ \t]+["']?)([^\s"'#,}}]+)"""
        return re.sub(config, partial(self._renamed_config_path, kptfile), text)

    def _renamed_config_path(self, kptfile: str, config: re.Match[str]) -> str:
        """Rewrite a `configPath` to point into the renamed directory."""
        folder = posixpath.dirname(kptfile)
        path = new_path(posixpath.normpath(path_in(folder, config[2])), self._renamed)
        return config[1] + posixpath.relpath(f"/{path}", f"/{folder}")

    def document_stream(self, path: str) -> Stream | None:
        """Return a file's documents, or None if it is absent, binary or locked.

        Raises DocumentError `too-large`.
        """
        if path not in self._streams:
            text = self.text(path)
            self._streams[path] = None if text is None else Stream(text, name=path).check_limits()
        return self._streams[path]

    def header(self, path: str) -> str:
        """Return the comments at the top of a file, which belong to no document."""
        return self._split_header(path)[0]

    def documents_without_header(self, path: str) -> Stream | None:
        """Return a file's documents without its header."""
        return self._split_header(path)[1]

    def set_header_end(self, path: str, end: int) -> None:
        """End a file's header at an offset; later comments belong to the first entry."""
        self._header_ends[path] = end
        self._bodies.pop(path, None)

    def _split_header(self, path: str) -> tuple[str, Stream | None]:
        if path not in self._bodies:
            text = self.text(path)
            header, rest = split_header(text or "")
            if text and path in self._header_ends:
                end = self._header_ends[path]
                header, rest = text[:end], text[end:]
            first_line = header.count("\n") + 1
            body = Stream(rest, name=path, first_line=first_line, has_header=False)
            self._bodies[path] = header, None if text is None else body.check_limits()
        return self._bodies[path]


def has_same_lines(
    one: PackageVersion, other: PackageVersion, path: str, other_path: str = ""
) -> bool:
    """Return whether two versions of a file differ at most in their line ends."""
    other_path = other_path or path
    entry, other_entry = one.entry(path), other.entry(other_path)
    if entry == other_entry:
        return True
    if not (entry and other_entry and entry.kind is other_entry.kind and entry.kind.is_file):
        return False
    return with_unix_line_ends(one.read(path)) == with_unix_line_ends(other.read(other_path))


def with_unix_line_ends(content: bytes) -> bytes:
    """Replace each CRLF by LF, unless the content is binary."""
    is_text = b"\r\n" in content and decode(content) is not None
    return to_lf(content) if is_text else content


def is_below(path: str, directory: str) -> bool:
    """Return whether a path is inside a directory, at any depth. The root is empty."""
    return not directory or path.startswith(directory + "/")


def path_in(directory: str, path: str) -> str:
    """Join a directory and a path. The root is empty."""
    return f"{directory}/{path}" if directory else path


def ancestors(path: str) -> Iterator[str]:
    """Yield a path's parent directories, innermost first, without the root."""
    while "/" in path:
        path = path.rpartition("/")[0]
        yield path


def new_path(path: str, renamed: Mapping[str, str]) -> str:
    """Apply the innermost matching rename (old name to new name) to a path."""
    old = next((place for place in (path, *ancestors(path), "") if place in renamed), None)
    if old is None:
        return path
    return "/".join(filter(None, (renamed[old], path[len(old) :].removeprefix("/"))))


def old_path(path: str, renamed: Mapping[str, str]) -> str:
    """Reverse `new_path`."""
    return new_path(path, {new: old for old, new in renamed.items()})


def parent_folders(paths: Iterable[str]) -> set[str]:
    """Return all parent directories of the paths, including the root."""
    return {"", *chain.from_iterable(map(ancestors, paths))}


def files_by_directory(
    directories: Collection[str], paths: Iterable[str]
) -> Mapping[str, set[str]]:
    """Map each directory to the paths inside it, at any depth."""
    found: Mapping[str, set[str]] = {directory: set() for directory in directories}
    for path in paths:
        for directory in ancestors(path):
            if directory in found:
                found[directory].add(path)
    return found


class FilteredTree:
    """A tree without some of its files."""

    def __init__(self, tree: Tree, keep: Callable[[str], bool]) -> None:
        self._tree = tree
        self._entries = Entries(filter(keep, tree.entries), tree.entries.__getitem__)

    @property
    def entries(self) -> Mapping[str, FileEntry]:
        """The remaining files, by path."""
        return self._entries

    def read(self, path: str) -> bytes:
        """Return a file's content or a link's target."""
        return self._tree.read(path)


PackageVersions = Sides[PackageVersion]
