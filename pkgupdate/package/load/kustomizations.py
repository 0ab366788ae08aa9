"""Which files and folders a kustomization names."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Final, NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import key_text
from pkgupdate.errors import DocumentError
from pkgupdate.merge.match.lists import segments_of
from pkgupdate.paths import Path, Segment
from pkgupdate.schema import UNKNOWN

_KEYED: Final = "files"
"""The entries of a generator: `key=path`, or a path whose last name is the key, too."""
_FIELDS: Final = frozenset(
    (
        *(_KEYED, "envs", "resources", "bases", "components", "patchesStrategicMerge", "path"),
        *("configurations", "crds", "generators", "transformers", "validators"),
        *("chartHome", "valuesFile", "additionalValuesFiles"),
    )
)
"""Where a kustomization names files and folders."""


class NamedFile(NamedTuple):
    """An entry of a kustomization that names a file or folder.

    path: where it is in the document. field: the one that names it.
    """

    collection: nodes.Collection
    position: int
    path: Path
    field: str
    text: str

    @property
    def home(self) -> Path:
        """The field that it is in, at whatever position."""
        return tuple(segment for segment in self.path if not isinstance(segment, int))

    @property
    def name(self) -> str:
        """What it names, as it is written there."""
        return self.text.rpartition("=")[2] if self.field == _KEYED else self.text

    def target(self, kustomization: str) -> str:
        """The path of what the entry names in a kustomization at this path; empty for the root."""
        path = posixpath.normpath(posixpath.join(posixpath.dirname(kustomization), self.name))
        return "" if path == "." else path

    def renamed(self, name: str, *, keeps_key: bool = True) -> str:
        """The text with another name. keeps_key: the data in a generator go on by the old one."""
        if self.field != _KEYED:
            return name
        key, equals, old = self.text.rpartition("=")
        if keeps_key and not equals and posixpath.basename(old) != posixpath.basename(name):
            key, equals = posixpath.basename(old), "="
        return f"{key}{equals}{name}"


def files_named_in(path: str, text: str) -> Iterator[str]:
    """The files and folders that a kustomization names; none if it cannot be read."""
    with suppress(DocumentError):
        for part in Stream(text, name=path).parts:
            yield from (entry.target(path) for entry in entries_in(part.document.root))


def relative(path: str, folder: str) -> str:
    """How a file or folder is named in another folder, both of them paths in the package."""
    return posixpath.relpath(f"/{path}", f"/{folder}")


def entries_in(node: nodes.Node | None, path: Path = ()) -> Iterator[NamedFile]:
    """The entries of a kustomization that name files. path: where the node is in it."""
    if not isinstance(node, nodes.Mapping | nodes.Sequence):
        return
    segments: Sequence[Segment]
    if isinstance(node, nodes.Mapping):
        segments = [key_text(nodes.key_data(entry)) for entry in node.entries]
    else:
        segments = segments_of([entry.value.data for entry in node.entries], UNKNOWN)
    for index, (entry, segment) in enumerate(zip(node.entries, segments, strict=True)):
        place = (*path, segment)
        if not isinstance(entry.value, nodes.Scalar):
            yield from entries_in(entry.value, place)
            continue
        field = next((name for name in reversed(place) if isinstance(name, str)), "")
        if field in _FIELDS and isinstance(entry.value.data, str):
            yield NamedFile(node, index, place, field, entry.value.data)
