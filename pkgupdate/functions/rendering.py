"""Running the pipeline of a package on its files, without loss.

As with kpt, packages inside of others come first, and each function sees all resources of its
package and of those inside. What a function does not change keeps its bytes. Only mutators run:
validators change nothing.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass, field
from functools import cached_property
from posixpath import normpath
from typing import Any, Final, TypeAlias

from pkgupdate.document.document import Document
from pkgupdate.document.encoding import (
    decode,
    encode_like,
    lenient_text,
)
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import Missing, to_plain
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import FromData, SetValue
from pkgupdate.errors import Location, PackageError
from pkgupdate.functions.metadata_functions import (
    function_config,
    set_annotations,
    set_labels,
    set_namespace,
)
from pkgupdate.functions.replacements import apply_replacements
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.rules.setter_patterns import MARK, fillable
from pkgupdate.package.assemble.layout import with_documents
from pkgupdate.package.changes import FileChange
from pkgupdate.package.load.file_types import Route, route_of
from pkgupdate.package.load.identity import identity_of
from pkgupdate.package.load.krmignore import Ignore
from pkgupdate.package.load.setters import texts_of
from pkgupdate.package.load.sources import path_in
from pkgupdate.package.load.subpackages import kptfile_dirs
from pkgupdate.package.tree import FileKind, FileState, MemoryTree, Overlay, Tree, state_in
from pkgupdate.patch.json_values import Map, same
from pkgupdate.patch.kubernetes_data import resource_data
from pkgupdate.patch.writeback import write_back
from pkgupdate.references.image_ref import image_name
from pkgupdate.schema import SchemaSet

Function: TypeAlias = "Callable[[Sequence[Map], Map], None]"
Foreign: TypeAlias = "Callable[[Tree, str], Mapping[str, bytes | None]]"
"""Renders a package by another program; gives the files that this changes. Takes the name of the
function, too."""

BUILT_IN: Final[Mapping[str, Function]] = {
    "apply-replacements": apply_replacements,
    "set-annotations": set_annotations,
    "set-labels": set_labels,
    "set-namespace": set_namespace,
}
"""Those that need data alone; apply-setters needs comments."""
_APPLY_SETTERS: Final = "apply-setters"
_OLD_FIELDS: Final = {"additionalLabelFields", "additionalNamespaceFields"}
"""What only version 0.1 of set-labels and set-namespace knows."""
_TEXTS: Final = ("data", "labels", "annotations")
"""Fields of configurations that hold texts, whatever they look like."""
_CANNOT_RUN: Final = ("function-unknown", "render-failed")
"""The errors of functions that never ran."""
_SCHEMAS: Final = SchemaSet()


@dataclass(slots=True)
class Rendering:
    """What the pipelines did. ran, left_out: names of functions."""

    changes: list[FileChange] = field(default_factory=list)
    ran: list[str] = field(default_factory=list)
    left_out: list[str] = field(default_factory=list)

    @property
    def notes(self) -> list[str]:
        """What people should know of it."""
        ran = ", ".join(dict.fromkeys(self.ran))
        notes = [f"rendered by {ran}"] if self.changes else []
        return notes + [f"{name} was left out: nothing here can run it" for name in self.left_out]


def render(
    tree: Tree,
    pipelines: Tree | None = None,
    *,
    foreign: Foreign | None = None,
    best_effort: bool = False,
) -> Rendering:
    """Run the pipelines of a package and of those inside of it.

    pipelines: the package whose functions, with their configuration, run instead of its own.
    foreign: takes over where a function is not built in. best_effort: leave such functions out
    where that is not possible.

    Raises PackageError `function-config`, `function-unknown`, and what `foreign` raises.
    """
    result = Rendering()
    package = _Package(tree)
    for function in _functions(pipelines or tree):
        try:
            if function.is_built_in:
                function.run(package)
            elif foreign:
                package = function.run_by(foreign, package)
            else:
                raise PackageError(
                    "function-unknown",
                    f"nothing here can run the function {function.name}",
                    where=Location(function.kptfile),
                    why="it is not built in, or not with these fields, "
                    "and there is no program kpt that could run it",
                    hint="install kpt, or leave the function out with --render=best-effort "
                    "(render: --best-effort)",
                )
        except PackageError as error:
            if error.code not in _CANNOT_RUN or not best_effort:
                raise
            result.left_out.append(function.name)
        else:
            result.ran.append(function.name)
    result.changes = list(_changes(tree, package.tree()))
    return result


@dataclass(slots=True)
class _Item:
    """A resource in a file."""

    path: str
    index: int
    document: Document
    is_changed: bool = False

    @property
    def data(self) -> Map:
        """The resource as data for a function to change; numbers know how they are written."""
        data: Map = resource_data(self.document.data, self.path)
        return deepcopy(data)

    def write(self, data: Map) -> None:
        """Make this the data of the resource."""
        schema = _SCHEMAS.for_resource(str(data.get("apiVersion")), str(data.get("kind")))
        self.put(write_back(self.document, data, schema))

    def put(self, text: str) -> None:
        """Give the document a new text."""
        if text != self.document.text:
            self.document = Document(text, name=self.path)
            self.is_changed = True


class _Package:
    """The files of a package that functions see."""

    def __init__(self, tree: Tree) -> None:
        self._tree = tree
        self._streams: dict[str, Stream] = {}
        self.items: list[_Item] = []
        ignore = Ignore(tree)
        for path, entry in sorted(tree.entries.items()):
            is_file = entry.kind.is_file
            is_read = route_of(path) in (Route.RESOURCES, Route.KPTFILE)
            if not is_file or not is_read or ignore.covers(path):
                continue
            if (text := decode(tree.read(path))) is None:
                continue
            stream = self._streams[path] = Stream(text, name=path)
            self.items += (
                _Item(path, index, part.document)
                for index, part in enumerate(stream.parts)
                if not part.is_empty and identity_of(part.document.data)
            )

    def below(self, directory: str) -> list[_Item]:
        """The resources of a package and of those inside of it."""
        prefix = f"{directory}/" if directory else ""
        return [item for item in self.items if item.path.startswith(prefix)]

    def tree(self) -> Tree:
        """The files as functions left them."""
        files: dict[str, FileState | None] = {}
        for path, stream in self._streams.items():
            new = {i.index: i.document.text for i in self.items if i.path == path and i.is_changed}
            if new:
                files[path] = _state(self._tree, path, with_documents(stream, new))
        return _with(self._tree, files)


@dataclass(frozen=True)
class _Function:
    """An entry of a pipeline. directory: of its package in `tree`."""

    tree: Tree
    directory: str
    entry: Map

    @cached_property
    def kptfile(self) -> str:
        return path_in(self.directory, KPTFILE)

    @cached_property
    def name(self) -> str:
        """The last part of its image, or of its program."""
        return image_name(str(self.entry.get("image") or self.entry.get("exec"))).rpartition("/")[2]

    @property
    def is_built_in(self) -> bool:
        is_known = self.name in BUILT_IN or self.name == _APPLY_SETTERS
        return "image" in self.entry and is_known and not _OLD_FIELDS & self.config.keys()

    @cached_property
    def config_path(self) -> str:
        """The file of its configuration; empty if that is in the Kptfile."""
        path = self.entry.get("configPath")
        return normpath(f"{self.directory}/{path}").lstrip("/") if path else ""

    @cached_property
    def config(self) -> Map:
        """Its configuration, as a resource."""
        path = self.config_path
        if not path:
            return {"kind": "ConfigMap", "data": self.entry.get("configMap", {})}
        if path not in self.tree.entries:
            raise function_config(self.name, f"there is no file {path}")
        text = lenient_text(self.tree.read(path))
        documents = [part for part in Stream(text, name=path).parts if not part.is_empty]
        data = resource_data(documents[0].document.data, path) if documents else None
        if not isinstance(data, dict):
            raise function_config(self.name, f"{path} holds no resource")
        root = documents[0].document.data
        assert isinstance(root, dict)
        return data | {name: texts_of(root[name]) for name in _TEXTS if name in root}

    def run(self, package: _Package) -> None:
        """Run it on the resources that it is for."""
        items = [item for item in package.below(self.directory) if self._is_for(item)]
        if self.name == _APPLY_SETTERS:
            values = self.config.get("data") or {}
            for item in items:
                if MARK in item.document.text:
                    item.put(_filled(item.document, values))
            return
        resources = [item.data for item in items]
        before = deepcopy(resources)
        BUILT_IN[self.name](resources, self.config)
        for item, old, new in zip(items, before, resources, strict=True):
            if not same(old, new):
                item.write(new)

    def run_by(self, foreign: Foreign, package: _Package) -> _Package:
        """Let another program run it, as the only function of the package."""
        tree = package.tree()
        lent: dict[str, FileState | None] = {}
        for path in tree.entries:
            if route_of(path) is Route.KPTFILE:
                mutators = [self.entry] if path == self.kptfile else []
                data = {"apiVersion": "kpt.dev/v1", "kind": "Kptfile", "metadata": {"name": "p"}}
                text = json.dumps({**data, "pipeline": {"mutators": mutators}})
                lent[path] = FileState.whole(FileKind.FILE, text.encode())
        if self.config_path and self.tree is not tree:
            lent[self.config_path] = state_in(self.tree, self.config_path)
        files = {
            path: None if content is None else _state(tree, path, _in_layout(tree, path, content))
            for path, content in foreign(_with(tree, lent), self.name).items()
            if path not in lent
        }
        return _Package(_with(tree, files))

    def _is_for(self, item: _Item) -> bool:
        selectors, exclude = self.entry.get("selectors") or (), self.entry.get("exclude") or ()
        if not selectors and not exclude:
            return True
        data = item.data
        return (not selectors or any(_fits(data, s) for s in selectors)) and not any(
            _fits(data, s) for s in exclude
        )


def _functions(tree: Tree) -> Iterator[_Function]:
    """The mutators of all packages, those of inner packages first."""
    directories = sorted(kptfile_dirs(tree.entries), key=lambda d: (-d.count("/"), d))
    for directory in (*directories, ""):
        path = path_in(directory, KPTFILE)
        if path not in tree.entries:
            continue
        data = Document(lenient_text(tree.read(path)), name=path).data
        pipeline = data.get("pipeline") if isinstance(data, dict) else None
        mutators = pipeline.get("mutators") if isinstance(pipeline, dict) else None
        for entry in mutators if isinstance(mutators, list) else ():
            if isinstance(entry, dict):
                own = {"configMap": texts_of(entry["configMap"])} if "configMap" in entry else {}
                yield _Function(tree, directory, to_plain(entry) | own)


def _with(tree: Tree, files: Mapping[str, FileState | None]) -> Tree:
    """The tree with these files as they are here; None: without them."""
    if not files:
        return tree
    above = MemoryTree({path: state for path, state in files.items() if state})
    return Overlay(tree, above, without=files.keys() - above.entries.keys())


def _fits(resource: Map, selector: Map) -> bool:
    metadata = resource.get("metadata") or {}
    mine: dict[str, Any] = {"apiVersion": resource.get("apiVersion"), "kind": resource.get("kind")}
    mine |= {"name": metadata.get("name"), "namespace": metadata.get("namespace")}
    return all(value == selector[k] for k, value in mine.items() if selector.get(k)) and all(
        (metadata.get(group) or {}).get(key) == value
        for group in ("labels", "annotations")
        for key, value in (selector.get(group) or {}).items()
    )


def _filled(document: Document, values: Mapping[str, str]) -> str:
    """The text of a document after apply-setters."""
    edits = []
    for slot, value, lacking in fillable(document, values):
        if lacking:
            why = f"a pattern needs values for {', '.join(lacking)}"
            raise function_config(_APPLY_SETTERS, why)
        if isinstance(value, Missing) and isinstance(slot.node.data, list):
            assert slot.collection is not None
            setter = document.comments(slot.collection, slot.position).line
            raise function_config(_APPLY_SETTERS, f"no list is given for the list at '{setter}'")
        if not isinstance(value, Missing) and value != slot.node.data:
            assert slot.collection is not None
            edits.append(SetValue(slot.collection, slot.position, FromData(value)))
    return apply_edits(document, edits) if edits else document.text


def _in_layout(tree: Tree, path: str, new: bytes) -> bytes:
    """What another program wrote: its values in the old text, if both hold the same resources."""
    before = decode(tree.read(path)) if path in tree.entries else None
    after = decode(new)
    if before is None or after is None or route_of(path) is Route.PLAIN:
        return new
    stream = Stream(before, name=path)
    mine = [(i, p.document) for i, p in enumerate(stream.parts) if not p.is_empty]
    theirs = [p.document for p in Stream(after, name=path).parts if not p.is_empty]
    identities = [identity_of(document.data) for _, document in mine]
    if identities != [identity_of(document.data) for document in theirs]:
        return new
    texts: dict[int, str] = {}
    for (index, document), other in zip(mine, theirs, strict=True):
        item = _Item(path, index, document)
        data = resource_data(other.data, path)
        if isinstance(data, dict) and not same(resource_data(document.data, path), data):
            item.write(data)
            texts[index] = item.document.text
    return with_documents(stream, texts)


def _state(tree: Tree, path: str, content: bytes) -> FileState:
    entry = tree.entries.get(path)
    content = encode_like(tree.read(path), content) if entry else content
    return FileState.whole(entry.kind if entry else FileKind.FILE, content)


def _changes(before: Tree, after: Tree) -> Iterator[FileChange]:
    if after is before:
        return
    for path in sorted(before.entries.keys() | after.entries.keys()):
        old, new = before.entries.get(path), after.entries.get(path)
        if old != new and not (old and old.kind is FileKind.SUBMODULE):
            yield FileChange(path, state_in(before, path), state_in(after, path))
