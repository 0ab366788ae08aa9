"""Present the items of a ResourceList as a tree of files.

Items with the same path form one file, ordered by index. Paths are relative to an item's
package-path annotation, which `kpt fn render` sets, or else to the list's root.
"""

import json
import posixpath
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cache, cached_property

from pkgupdate.document.document import Document
from pkgupdate.document.values import to_plain
from pkgupdate.errors import Location, PackageError
from pkgupdate.kptfile import is_kptfile
from pkgupdate.krm.annotations import (
    INDEXES,
    INTERNAL,
    KUSTOMIZE_ID,
    PACKAGE_PATH,
    PATHS,
    remove_tracking_annotations,
    scalar_annotations,
    tracking_annotations,
)
from pkgupdate.krm.kustomize_layout import synthetic_file_name
from pkgupdate.krm.resource_list import ListItem
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import Identity, parse_identity
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.package.tree import Entries, FileEntry, FileKind, blob_id
from pkgupdate.package.upstream_paths import check_upstream_paths


@dataclass(frozen=True, slots=True)
class ItemLocation:
    """An item's file, relative to the list's root, and its index in that file."""

    path: str
    index: int


class ItemPackage:
    """The package formed by the `chosen` items (default: all). `is_required` demands a Kptfile.

    directory: the package's path, relative to the list's root.
    files: the item indexes of each file. Items without a path or outside the package are omitted.
    is_flat: the items come from kustomize, so their paths are made up.

    Raises PackageError `kptfile-missing`, `kptfile-repeated`, `several-packages` or `unsafe-path`.
    """

    def __init__(
        self,
        items: Sequence[ListItem],
        chosen: Sequence[int] | None = None,
        *,
        is_required: bool = True,
    ) -> None:
        self._items = items
        numbers = range(len(items)) if chosen is None else chosen
        annotated = {number: scalar_annotations(items[number].data) for number in numbers}
        self._packages = _package_directories(annotated.values())
        self.is_flat = any(KUSTOMIZE_ID in found for found in annotated.values())
        places = {}
        for number, found in annotated.items():
            place = (
                ItemLocation(synthetic_file_name(items[number].data), 0)
                if self.is_flat
                else self._item_location(found)
            )
            if place is not None:
                places[number] = place
        _check_paths({place.path for place in places.values()})
        kptfiles = [
            place.path
            for number, place in places.items()
            if is_kptfile(place.path) and _is_kptfile(items[number])
        ]
        self.directory = _root_directory(kptfiles, is_required=is_required)
        self.places = {n: p for n, p in places.items() if is_below(p.path, self.directory)}
        self.files: dict[str, list[int]] = {}
        for number in sorted(self.places, key=lambda n: (self.places[n].index, n)):
            self.files.setdefault(self._relative_path(self.places[number].path), []).append(number)
        self._stripped: dict[int, str] = {}

    @cached_property
    def entries(self) -> Mapping[str, FileEntry]:
        """All files by path."""

        @cache
        def look_up_entry(path: str) -> FileEntry:
            return FileEntry(FileKind.FILE, blob_id(self.read(path)))

        return Entries(self.files, look_up_entry)

    def read(self, path: str) -> bytes:
        """Return the content of a file."""
        numbers = self.files[path]
        if file_type(path) is Route.JSON and len(numbers) == 1:
            return self._json_text(numbers[0]).encode()
        return "---\n".join(self.item_text(number) for number in numbers).encode()

    def item_text(self, number: int) -> str:
        """Return an item's text without tracking annotations."""
        if number not in self._stripped:
            self._stripped[number] = remove_tracking_annotations(self._items[number].text)
        return self._stripped[number]

    def identity(self, number: int) -> Identity | None:
        """Return an item's identity, or None if it is not a resource."""
        return parse_identity(self._items[number].data)

    def item_path(self, number: int) -> str:
        """Return an item's path within the package."""
        return self._relative_path(self.places[number].path)

    def new_item_annotations(self, path: str, index: int) -> dict[str, str]:
        """Return the tracking annotations for a new item."""
        full = path_in(self.directory, path)
        inside = [d for d in self._packages if is_below(full, d)]
        directory = max(inside, key=len, default="")
        relative = full[len(directory) + 1 :] if directory else full
        values = dict.fromkeys(PATHS, relative) | dict.fromkeys(INDEXES, str(index))
        if package_path := self._packages.get(directory):
            values[PACKAGE_PATH] = package_path
        return values

    def existing_item_annotations(self, number: int, path: str, index: int) -> dict[str, str]:
        """Return an existing item's tracking annotations, with its new path and index."""
        before = tracking_annotations(self._items[number].data)
        after = self.new_item_annotations(path, index)
        if index and not any(key in before for key in INDEXES):
            before |= dict.fromkeys(INDEXES, "")
        return before | {key: value for key, value in after.items() if key in before}

    def _item_location(self, annotated: Mapping[str, str]) -> ItemLocation | None:
        path = annotated.get(INTERNAL + "path") or annotated.get(PATHS[0])
        if path is None:
            return None
        index = annotated.get(INTERNAL + "index") or annotated.get(INDEXES[0]) or "0"
        package_path = annotated.get(PACKAGE_PATH)
        directory = next((d for d, p in self._packages.items() if p == package_path), "")
        full = path_in(directory, path)
        return ItemLocation(full, int(index) if index.isdecimal() else 0)

    def _relative_path(self, path: str) -> str:
        return path[len(self.directory) + 1 :] if self.directory else path

    def _json_text(self, number: int) -> str:
        text = self.item_text(number)
        try:
            json.loads(text)
        except ValueError:
            return json.dumps(to_plain(Document(text).data), indent=2) + "\n"
        return text


def _package_directories(annotated: Iterable[Mapping[str, str]]) -> dict[str, str]:
    """Map package directories, relative to the outermost, to their package-path annotations."""
    named = {
        posixpath.normpath(n[PACKAGE_PATH]): n[PACKAGE_PATH]
        for n in annotated
        if n.get(PACKAGE_PATH)
    }
    if not named or len({path.startswith("/") for path in named}) > 1:
        return {}
    base = posixpath.commonpath(named)
    found = {posixpath.relpath(path, base): name for path, name in named.items()}
    return {"" if path == "." else path: name for path, name in found.items()}


def _is_kptfile(item: ListItem) -> bool:
    return isinstance(item.data, dict) and item.data.get("kind") == "Kptfile"


def _check_paths(paths: set[str]) -> None:
    try:
        check_upstream_paths(frozenset(paths))
    except PackageError as e:
        raise PackageError(
            e.code,
            f"an item has an unsafe path: {e.where.file}",
            where=e.where,
            why=e.why,
            hint="correct its path annotation",
        ) from e


def _root_directory(kptfiles: Sequence[str], *, is_required: bool) -> str:
    """Return the directory of the outermost package."""
    repeated = sorted({path for path in kptfiles if kptfiles.count(path) > 1})
    if repeated:
        raise PackageError(
            "kptfile-repeated",
            f"two items are the Kptfile at {repeated[0]}",
            where=Location(repeated[0]),
            hint="leave one of them in the list",
        )
    directories = [posixpath.dirname(path) for path in kptfiles]
    outer = [d for d in directories if not any(o != d and is_below(d, o) for o in directories)]
    if len(outer) > 1:
        raise PackageError(
            "several-packages",
            "the items form several top-level packages",
            why=", ".join(sorted(outer)),
            hint="run the function on one package at a time",
        )
    if not outer and is_required:
        raise PackageError(
            "kptfile-missing",
            "there is no Kptfile among the items",
            hint="run the function on a package directory, and include the Kptfile in its "
            "selectors; with kustomize, list it under `resources`",
        )
    return outer[0] if outer else ""
