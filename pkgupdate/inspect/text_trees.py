"""Prepare versions of a package for a line diff.

A fetch adds metadata: the Kptfile's name, `upstream` and `upstreamLock`, merge comments, and kpt's
annotations. Copying it into the upstream versions hides it from the diff. The local version stays
unchanged, so that the diff applies to it.
"""

import os
from collections.abc import Callable, Iterator, Mapping
from typing import TYPE_CHECKING

from pkgupdate.document.alignment import align
from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode
from pkgupdate.document.merge_comment import drop_merge_comment
from pkgupdate.document.nodes import Mapping as MappingNode
from pkgupdate.document.stream import Part, Stream
from pkgupdate.document.write.edits import DeleteEntry, Edit
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import OWN_FIELDS
from pkgupdate.kptfile.rewrite import copy_fields
from pkgupdate.package.load.normalize import (
    FETCH_ANNOTATIONS,
    has_fetch_metadata,
    kptfile_with_quotes_of,
)
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import FileKind, FileState, MemoryTree, Overlay, Tree
from pkgupdate.util.lines import lines_of, match_line_endings

if TYPE_CHECKING:
    from pkgupdate.inspect.compared_versions import Side


def trees_for_text_diff(trees: Mapping[Side, Tree]) -> dict[Side, Tree]:
    """Return the trees with the local fetch metadata. Invalid YAML is left unchanged."""
    local = trees["local"]
    return {
        side: tree if tree is local else _with_fetch_metadata(tree, local)
        for side, tree in trees.items()
    }


def _with_fetch_metadata(tree: Tree, local: Tree) -> Tree:
    """Copy the local fetch metadata into an upstream version."""
    files: dict[str, FileState | bytes] = {}
    for path, entry in tree.entries.items():
        local_entry = local.entries.get(path)
        if entry == local_entry or not entry.kind.is_file:
            continue
        if path == KPTFILE:
            kptfile, own = find_kptfile(tree), find_kptfile(local)
            if kptfile is None or own is None:
                continue
            content = copy_fields(kptfile.document, own.document, OWN_FIELDS).encode()
            content = kptfile_with_quotes_of(local.read(path), content)
        elif file_type(path) is Route.RESOURCES:
            is_link = local_entry is not None and local_entry.kind is FileKind.LINK
            marked = b"" if local_entry is None or is_link else local.read(path)
            content = copy_fetch_metadata(marked, tree.read(path))
        else:
            continue
        files[path] = FileState.whole(entry.kind, content)
    return Overlay(tree, MemoryTree(files))


def copy_fetch_metadata(marked: bytes, content: bytes) -> bytes:
    """Replace the fetch metadata in `content` with that of `marked`.

    Lines are located by context, ignoring line endings, and are replaced only if they match.
    """
    marked = os.fsencode(match_line_endings(os.fsdecode(content), os.fsdecode(marked)))
    bare, content = _strip_metadata(marked), _strip_metadata(content)
    if bare == marked:
        return content
    original, local, lines = (lines_of(os.fsdecode(text)) for text in (bare, marked, content))
    aligned = dict(align(original, lines))
    aligned[len(original)] = len(lines)
    edits: list[tuple[int, int, list[str]]] = []
    i = j = 0
    for a, b in [*align(original, local), (len(original), len(local))]:
        if (a, b) != (i, j):
            edits.append((i, a, local[j:b]))
        i, j = a + 1, b + 1
    for start, end, new in reversed(edits):
        below = aligned.get(start - 1, -2) + 1 if start == end else -1
        at = aligned.get(start, below)
        if at >= 0 and lines[at : at + end - start] == original[start:end]:
            lines[at : at + end - start] = new
    return os.fsencode("".join(lines))


def _strip_metadata(content: bytes) -> bytes:
    text = decode(content)
    if text is None or not has_fetch_metadata(text):
        return content
    stream = Stream(text)
    return stream.render({i: _strip_document(p) for i, p in enumerate(stream.parts)}).encode()


def _strip_document(part: Part) -> str:
    text = drop_merge_comment(part.text)
    if not any(annotation in text for annotation in FETCH_ANNOTATIONS):
        return text
    return _apply_edits_to_content(text.encode(), _annotation_edits).decode()


def _apply_edits_to_content(
    content: bytes, edits_of: Callable[[Document], Iterator[Edit]]
) -> bytes:
    from pkgupdate.document.write.apply import apply_edits

    try:
        document = Document(decode(content) or "")
        edits = list(edits_of(document))
        return apply_edits(document, edits).encode() if edits else content
    except DocumentError:
        return content


def _annotation_edits(document: Document) -> Iterator[Edit]:
    metadata = document.root.get("metadata") if isinstance(document.root, MappingNode) else None
    annotations = metadata.get("annotations") if isinstance(metadata, MappingNode) else None
    if not isinstance(metadata, MappingNode) or not isinstance(annotations, MappingNode):
        return
    marks = [i for key in FETCH_ANNOTATIONS if (i := annotations.index(key)) >= 0]
    if len(marks) == len(annotations.entries):
        yield DeleteEntry(metadata, metadata.index("annotations"))
    else:
        yield from (DeleteEntry(annotations, index) for index in marks)
