"""Find the files and folders that a kustomization references."""

import posixpath
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import NamedTuple

from pkgupdate import profiles
from pkgupdate.document import nodes
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import NULL, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Keyed, Path, Segment


class NamedFile(NamedTuple):
    """A kustomization entry that references a file or folder. `path` is its field path."""

    collection: nodes.Collection
    position: int
    path: Path
    field: str
    text: str

    @property
    def path_without_indexes(self) -> Path:
        """The field path without list positions."""
        return tuple(segment for segment in self.path if not isinstance(segment, int))

    @property
    def name(self) -> str:
        """The referenced path as written."""
        return self.text.rpartition("=")[2] if self._has_key else self.text

    @property
    def _has_key(self) -> bool:
        return self.field in profiles.names("file_references", "keyed_field")

    def package_relative_path(self, kustomization: str) -> str:
        """Return the referenced path relative to the package root; empty for the root."""
        return join_path(posixpath.dirname(kustomization), self.name)

    @property
    def normalized_text(self) -> str:
        """The text in a form that is equal for `./base/` and `base`."""
        return self.with_new_path(posixpath.normpath(self.name), keeps_key=False)

    def with_new_path(self, name: str, *, keeps_key: bool = True) -> str:
        """Return the entry with a different path. `keeps_key` preserves a generator's data key."""
        if not self._has_key:
            return name
        key, equals, old = self.text.rpartition("=")
        if keeps_key and not equals and posixpath.basename(old) != posixpath.basename(name):
            key, equals = posixpath.basename(old), "="
        return f"{key}{equals}{name}"


def referenced_files(path: str, text: str) -> Iterator[str]:
    """Yield the paths that a kustomization references; none if it is not valid YAML."""
    with suppress(DocumentError):
        for part in Stream(text, name=path).parts:
            yield from (
                entry.package_relative_path(path)
                for entry in find_file_references(part.document.root)
            )


def join_path(folder: str, name: str) -> str:
    """Resolve a relative path in a folder. The root is empty."""
    path = posixpath.normpath(posixpath.join(folder, name))
    return "" if path == "." else path


def relative_path(path: str, folder: str) -> str:
    """Return a package path relative to a folder of the package."""
    return posixpath.relpath(f"/{path}", f"/{folder}")


def find_file_references(node: nodes.Node | None, path: Path = ()) -> Iterator[NamedFile]:
    """Yield the file references below the kustomization node at `path`."""
    if not isinstance(node, nodes.Mapping | nodes.Sequence):
        return
    for index, (entry, segment) in enumerate(zip(node.entries, _entry_segments(node), strict=True)):
        place = (*path, segment)
        if not isinstance(entry.value, nodes.Scalar):
            yield from find_file_references(entry.value, place)
            continue
        field = next((name for name in reversed(place) if isinstance(name, str)), "")
        if field in profiles.names("file_references", "field") and isinstance(
            entry.value.data, str
        ):
            yield NamedFile(node, index, place, field, entry.value.data)


def _entry_segments(node: nodes.Mapping | nodes.Sequence) -> Sequence[Segment]:
    """Return a path segment per entry: its key, its unique name, or its position."""
    if isinstance(node, nodes.Mapping):
        return [key_text(nodes.key_data(entry)) for entry in node.entries]
    items = [entry.value.data for entry in node.entries]
    names = (item.get("name", NULL) for item in items if isinstance(item, dict))
    keys = [Keyed((("name", key_text(name)),)) for name in names if name != NULL]
    return keys if len(set(keys)) == len(items) else range(len(items))
