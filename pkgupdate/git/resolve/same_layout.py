"""Keep two readings of a merge from differing in layout alone, which would become a question.

An update replaces an unedited file, but splices an edited one. So one reading may get the space
that Helm leaves after `resources:`, and the other not.
"""

from __future__ import annotations

from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.package.tree import MemoryTree, Overlay, Tree, read_file_state
from pkgupdate.planning.trees import changed_paths
from pkgupdate.sources.scalars import split_into_documents, with_document_texts
from pkgupdate.util.file_names import INSTALL_SUFFIX, YAML_SUFFIXES
from pkgupdate.util.lines import plain_lines


def with_same_layout(reading: Tree, model: Tree) -> list[Tree]:
    """Return both readings. The first gets the model's text for documents that are equivalent."""
    files = {}
    for path in changed_paths(reading, model):
        own, other = read_file_state(reading, path), read_file_state(model, path)
        if not (own and other and path.endswith((*YAML_SUFFIXES, INSTALL_SUFFIX))):
            continue
        parts, models = split_into_documents(own), split_into_documents(other)
        if parts and len(parts) == len(models):
            pairs = zip(parts, models, strict=True)
            texts = [b.text if _is_equivalent(a, b) else a.text for a, b in pairs]
            files[path] = with_document_texts(own, texts)
    return [Overlay(reading, MemoryTree(files)), model]


def _is_equivalent(one: Part, other: Part) -> bool:
    """Comments count, since they may be somebody's edit."""
    try:
        return one.document.data == other.document.data and _comments(one) == _comments(other)
    except DocumentError:
        return False


def _comments(part: Part) -> list[str]:
    return [line.partition("#")[2].rstrip() for line in plain_lines(part.text) if "#" in line]
