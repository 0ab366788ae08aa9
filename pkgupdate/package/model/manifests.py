"""Read the resources of a YAML file."""

import json
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Part, Stream
from pkgupdate.package.model.excerpts import abridge_manifest, cut_list
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.tree import Tree
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.schema.lists import LIST, expand_list, is_list_data
from pkgupdate.util.file_names import MANIFEST_SUFFIXES


def split_manifests(path: str, text: str) -> Sequence[Manifest]:
    """Return the documents of a YAML file. A `List` is followed by its items."""
    return [manifest for part in Stream(text, name=path).parts for manifest in _with_items(part)]


def kinds_and_names(path: str, text: str) -> set[tuple[str, str]]:
    """Return the kind and the name of each resource in a file of any type."""
    if not path.endswith(MANIFEST_SUFFIXES):
        return set()
    return {(m.kind, m.name) for m in split_manifests(path, text) if m.name}


def abridged_manifests(paths: Iterable[str], read: Callable[[str], str]) -> Sequence[Manifest]:
    """Return the documents of some files, without the bulk that no check reads."""
    return _abridged_index(paths, read).manifests


def index_of_tree(tree: Tree) -> ReferenceIndex:
    """Index all `abridged_manifests` of a tree. Nothing is read before the first query."""
    paths = (path for path, entry in tree.entries.items() if entry.kind.is_file)
    return _abridged_index(paths, lambda path: decode(tree.read(path)) or "")


def _abridged_index(paths: Iterable[str], read: Callable[[str], str]) -> ReferenceIndex:
    read_abridged = cache(lambda path: abridge_manifest(read(path)))
    return ReferenceIndex(set(paths), read_abridged, split_manifests)


def _with_items(part: Part) -> Iterator[Manifest]:
    # A List can be megabytes long, so its items are cut out by indentation if possible.
    cut = cut_list(part.text) if LIST in part.text else None
    head, blocks = (Part(cut[0], part.name, 1), cut[1]) if cut else (part, [])
    manifest = Manifest(part, document_identity(head))
    yield manifest
    if not manifest.is_list:
        return
    items = [Part(block, part.name, part.first_line) for block in blocks]
    if not (items and all(map(document_identity, items))):  # they may omit their kind
        texts = map(json.dumps, expand_list(manifest.data))
        items = (
            [Part(text, part.name, part.first_line) for text in texts]
            if is_list_data(manifest.data)
            else items
        )
    for item in items:
        for resource in _with_items(item):
            resource.is_list_item = True
            yield resource
