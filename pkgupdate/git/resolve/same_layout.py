"""Keep two readings of a merge from differing in layout alone, which would become a question.

An update replaces an unedited file, but splices an edited one. So one reading may get the space
that Helm leaves after `resources:`, or a merge comment, and the other not.
"""

from collections.abc import Iterator

from pkgupdate.document.merge_comment import drop_merge_comment, read_merge_comment
from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.merge.text.diff import diff_line_edits
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.tree import FileState, MemoryTree, Overlay, Tree, read_file_state
from pkgupdate.planning.trees import changed_paths
from pkgupdate.sources.scalars import split_into_documents, with_document_texts
from pkgupdate.util.file_names import INSTALL_SUFFIX, YAML_SUFFIXES
from pkgupdate.util.lines import lines_of, plain_lines


def with_same_layout(reading: Tree, model: Tree) -> Tree:
    """Return a reading with the model's text for the documents that are equivalent."""
    files = {}
    for path, own, other in _differing_manifests(reading, model):
        parts, models = split_into_documents(own), split_into_documents(other)
        if parts and len(parts) == len(models):
            pairs = zip(parts, models, strict=True)
            texts = [b.text if _is_equivalent(a, b) else a.text for a, b in pairs]
            files[path] = with_document_texts(own, texts)
    return Overlay(reading, MemoryTree(files))


def without_layout_conflicts(reading: Tree, model: Tree) -> Tree:
    """Like `with_same_layout`, but also for the lines of a document that has a real conflict."""
    reading, files = with_same_layout(reading, model), {}
    for path, own, other in _differing_manifests(reading, model):
        models = {document_identity(part): part for part in split_into_documents(other)}
        parts = split_into_documents(own)
        texts = [_with_lines_of(part, models.get(document_identity(part), part)) for part in parts]
        if texts:
            files[path] = with_document_texts(own, texts)
    return Overlay(reading, MemoryTree(files))


def _differing_manifests(reading: Tree, model: Tree) -> Iterator[tuple[str, FileState, FileState]]:
    for path in changed_paths(reading, model):
        own, other = read_file_state(reading, path), read_file_state(model, path)
        if own and other and path.endswith((*YAML_SUFFIXES, INSTALL_SUFFIX)):
            yield path, own, other


def _with_lines_of(part: Part, model: Part) -> str:
    """Take each run of the model's lines that changes nothing but the layout."""
    lines = lines_of(part.text)
    for edit in reversed(diff_line_edits(lines, lines_of(model.text))):
        edited = [*lines[: edit.start], *edit.lines, *lines[edit.end :]]
        if _is_equivalent(part, Part("".join(edited), "", 1)):
            lines = edited
    return "".join(lines)


def _is_equivalent(one: Part, other: Part) -> bool:
    """Comments count, since they may be somebody's edit."""
    try:
        return one.document.data == other.document.data and _comments(one) == _comments(other)
    except DocumentError:
        return False


def _comments(part: Part) -> list[str]:
    text, identity = part.text, document_identity(part)
    if identity and read_merge_comment(text) == identity.merge_comment:  # it tracks no rename
        text = drop_merge_comment(text)
    return [line.partition("#")[2].rstrip() for line in plain_lines(text) if "#" in line]
