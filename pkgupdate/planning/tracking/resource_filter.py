"""Limit an upstream to the resources that match the filter of `get --where`.

Every upstream version is filtered before it is merged or compared, so an excluded resource is
neither a local deletion nor a withheld change. Only cluster objects are filtered: the package
still needs its Kptfile, function configs and other files.
"""

from collections.abc import Callable, Iterator, Set
from contextlib import suppress
from typing import NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode, encode_like_previous
from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import Value
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import DeleteEntry
from pkgupdate.errors import DocumentError, PolicyError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.functions import (
    SECTIONS,
    config_strings,
)
from pkgupdate.package.model.file_types import (
    Route,
    file_type,
    is_kustomization,
    why_file_is_template,
)
from pkgupdate.package.model.identity import parse_identity
from pkgupdate.package.model.krmignore import Ignore
from pkgupdate.package.model.local_config import is_local_config
from pkgupdate.package.model.sources import path_in, texts_of
from pkgupdate.package.model.step_configs import (
    config_only_paths,
    steps_of,
)
from pkgupdate.package.model.subpackages import (
    package_dirs,
    without_directories,
)
from pkgupdate.package.tree import FileState, MemoryTree, Overlay, Tree
from pkgupdate.references.files import find_file_references
from pkgupdate.schema.lists import expand_list, is_list_data
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.conditions import resource_condition
from pkgupdate.settings.policy_file import is_policy_file
from pkgupdate.verdict.notes import NamedNote, Note

_Edit = Callable[[str, Document], str | None]
"""Given a file path and a document, returns the document's new text, or None to drop it."""


class Selection(NamedTuple):
    """A filtered tree, and the number of resources that matched."""

    tree: Tree
    matches: int


def select_resources(tree: Tree, where: str) -> Selection:
    """Filter a tree by a CEL expression. Raises PolicyError `bad-condition`."""
    selector = _ResourceFilter(where)
    selected = _edit_documents(tree, list(_files_to_filter(tree)), selector.filter_document)
    dropped = tree.entries.keys() - selected.entries.keys()
    kustomizations = list(filter(is_kustomization, selected.entries))
    selected = _edit_documents(
        selected, kustomizations, lambda path, doc: _unlist_dropped_files(path, doc, dropped)
    )
    return Selection(selected, selector.matches)


def require_filter_match(tree: Tree, where: str) -> None:
    """Raise PolicyError `bad-condition` if the filter selects nothing, which is usually a typo."""
    if not select_resources(tree, where).matches:
        raise PolicyError(
            "bad-condition",
            f"no upstream resource matches {printable(where)}",
            hint='names are case-sensitive: resource.kind == "CustomResourceDefinition"',
        )


def unfiltered_notes(tree: Tree, written: Set[str]) -> Iterator[NamedNote]:
    """Name the written files whose resources bypassed the filter because they cannot be parsed."""
    paths = (p for p in _files_to_filter(tree) if p in written and tree.entries[p].kind.is_file)
    if invalid := sorted(
        path for path in paths if _has_unparsable_resources(decode(tree.read(path)) or "")
    ):
        names = printable(", ".join(invalid))
        text = f"--where cannot filter templates or invalid YAML, so these are included: {names}"
        yield NamedNote(Note.FILTER_BYPASSED, text)


def _has_unparsable_resources(text: str) -> bool:
    if "kind" not in text:
        return False
    try:
        for part in Stream(text).parts:
            _ = part.document.data
    except DocumentError:
        return True
    return False


class _ResourceFilter:
    def __init__(self, where: str) -> None:
        self._condition = resource_condition(where)
        self.matches = 0

    def filter_document(self, path: str, document: Document) -> str | None:
        """Keep or drop a resource. The items of a `List` are filtered individually."""
        root, data = document.root, document.data
        items = root.get("items") if isinstance(root, nodes.Mapping) else None
        if not (
            isinstance(data, dict) and is_list_data(data) and isinstance(items, nodes.Sequence)
        ):
            return document.text if self._keeps_resource(path, document.data) else None
        deletions = []
        for index, entry in enumerate(items.entries):
            resources = expand_list(data | {"items": [entry.value.data]})
            kept = [self._keeps_resource(path, resource) for resource in resources]
            if kept and not any(kept):
                deletions.append(DeleteEntry(items, index))
        if not deletions:
            return document.text
        return apply_edits(document, deletions) if len(deletions) < len(items.entries) else None

    def _keeps_resource(self, path: str, data: Value) -> bool:
        identity = parse_identity(data)
        metadata = data.get("metadata") if isinstance(data, dict) else None
        if not (identity and identity.is_named and isinstance(metadata, dict)):
            return True
        if is_local_config({"metadata": kubernetes_data(metadata)}):
            return True
        facts = {
            **identity._asdict(),
            "file": path,
            "labels": config_strings(metadata.get("labels", {})),
        }
        is_match = self._condition(facts)
        self.matches += is_match
        return is_match


def _files_to_filter(tree: Tree) -> Iterator[str]:
    """Yield the files to filter. Independent subpackages are updated without this filter."""
    packages = package_dirs(tree)
    files = texts_of(tree)
    kptfiles = (path_in(directory, KPTFILE) for directory in ("", *packages))
    steps = (step for kptfile in kptfiles for step in steps_of(files, kptfile, SECTIONS))
    configs = config_only_paths(steps, files)
    ignore = Ignore(tree)
    for path in without_directories(
        tree, [d for d, independent in packages.items() if independent]
    ).entries:
        is_tooling = path in configs or is_kustomization(path) or is_policy_file(path)
        if file_type(path) in (Route.RESOURCES, Route.JSON) and not (
            is_tooling or ignore.is_ignored(path)
        ):
            yield path


def _unlist_dropped_files(path: str, kustomization: Document, dropped: Set[str]) -> str:
    """Remove the resources and patches that were dropped, so that the kustomization builds."""
    root = kustomization.root
    if not isinstance(root, nodes.Mapping):
        return kustomization.text
    deletions = []
    for field in root.entries:
        if isinstance(items := field.value, nodes.Sequence):
            for entry in find_file_references(items, (str(nodes.key_data(field)),)):
                if entry.package_relative_path(path) in dropped:
                    owners = (i for i, e in enumerate(items.entries) if e.value is entry.collection)
                    index = next(owners, None)  # an item like `- path: patch.yaml`
                    place = (entry.collection, entry.position) if index is None else (items, index)
                    deletions.append(DeleteEntry(*place))
    return apply_edits(kustomization, deletions) if deletions else kustomization.text


def _edit_documents(tree: Tree, paths: list[str], edit: _Edit) -> Tree:
    """Edit each document of these files, and drop files that lose all of their documents."""
    files: dict[str, FileState | bytes] = {}
    dropped = set()
    for path in paths:
        kind = tree.entries[path].kind
        content = tree.read(path) if kind.is_file else b""
        stream = Stream(decode(content) or "", name=path)
        parts = {index: part for index, part in enumerate(stream.parts) if not part.is_empty}
        if why_file_is_template(parts.values()):
            continue
        texts: dict[int, str | None] = {}
        for index, part in parts.items():
            with suppress(DocumentError):  # invalid YAML is kept, like any other file
                if (text := edit(path, part.document)) != part.document.text:
                    texts[index] = text
            part.forget_document()
        if texts and texts == dict.fromkeys(parts):
            dropped.add(path)
        elif texts and not is_encrypted(stream.text):  # one checksum covers all its documents
            files[path] = FileState.whole(
                kind, encode_like_previous(content, stream.render(texts).encode())
            )
    return Overlay(tree, MemoryTree(files), without=dropped)
