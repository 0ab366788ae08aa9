"""Adapt the three trees of a merge to a local side that consists of items.

Files that cannot be items are hidden on all sides, so that they do not look deleted. `kpt_layout`
and `kustomize_layout` compensate for the way in which each tool rewrites documents.
"""

from collections import Counter
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Part, Stream
from pkgupdate.document.template import is_template
from pkgupdate.document.values import Value
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile.kptfile import Kptfile
from pkgupdate.krm.item_package import ItemPackage
from pkgupdate.krm.kpt_layout import (
    FetchedText,
    OuterComments,
    RestoredItem,
    differs_only_in_layout,
    restore_comments,
)
from pkgupdate.krm.kustomize_layout import is_build_input, one_resource_per_file
from pkgupdate.krm.packages_on_disk import PackagesOnDisk
from pkgupdate.krm.resource_list import plain_documents
from pkgupdate.merge.sides import Sides
from pkgupdate.package.checks.routine.documents import is_never_deployed
from pkgupdate.package.model.file_types import KUSTOMIZE_GROUP, Route, file_type
from pkgupdate.package.model.identity import Identity, document_identity, parse_identity
from pkgupdate.package.model.krmignore import Ignore
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import Entries, FileEntry, FileKind, Tree, blob_id
from pkgupdate.util.file_names import MANIFEST_SUFFIXES

_NAMELESS_GROUP = KUSTOMIZE_GROUP
"""kpt accepts resources of this group without a name."""


class ItemTrees:
    """Adapts the trees of each package in an update.

    left_out: files that upstream changed but that cannot be items.
    deployed: those of them that may reach a cluster, unlike a README.
    skipped: the same files by package directory, if the result is written back to files.
    originals: upstream's previous version of each package, with all files, by directory.
    restored: the formatting restored to each item, by index.
    """

    def __init__(self, package: ItemPackage, on_disk: PackagesOnDisk) -> None:
        self._package, self._on_disk = package, on_disk
        self.left_out: list[str] = []
        self.deployed: list[str] = []
        self.skipped: dict[str, set[str]] = {}
        self.originals: dict[str, Tree] = {}
        self.restored: dict[int, RestoredItem] = {}

    def __call__(self, directory: str, sides: Sides[Tree]) -> Sides[Tree]:
        """Return the trees to merge for the package in a directory."""
        prefix = f"{directory}/" if directory else ""
        original, upstream, local = sides
        changed = [
            path
            for path in sorted({*original.entries, *upstream.entries})
            if original.entries.get(path) != upstream.entries.get(path)
        ]
        if self._package.is_flat:
            old, new = _build_inputs(original), _build_inputs(upstream)
            self._leave_out(set(changed).difference(old, new), "", sides)
            return Sides(
                one_resource_per_file(original, old), one_resource_per_file(upstream, new), local
            )
        self.originals[directory] = original
        hidden = self._hidden_files(sides, changed)
        self._leave_out(hidden, prefix, sides)
        self.skipped[directory] = hidden
        contents = self._restore_all_formatting(prefix, _split_files(original, changed), local)
        visible = [
            FilteredTree(tree, lambda path: path not in hidden) for tree in (original, upstream)
        ]
        return Sides(visible[0], visible[1], _RestoredTree(local, contents))

    def _hidden_files(self, sides: Sides[Tree], changed: Iterable[str]) -> set[str]:
        """Return the changed files that the package may have, although they are not items."""
        original, upstream, local = sides
        ignore, kptfile = Ignore(upstream), find_kptfile(local)
        hidden = set()
        for path in set(changed).difference(local.entries):
            can_pass = all(_kpt_can_pass_file(tree, path) for tree in (original, upstream))
            # Only the disk shows what the local `.krmignore` or kpt's selectors hide.
            if ignore.is_ignored(path) or not can_pass or self._is_on_disk(kptfile, path):
                hidden.add(path)
        return hidden

    def _is_on_disk(self, kptfile: Kptfile | None, path: str) -> bool:
        return kptfile is not None and self._on_disk.hides_file(kptfile, path)

    def _leave_out(self, paths: Iterable[str], prefix: str, sides: Sides[Tree]) -> None:
        for path in sorted(paths):
            self.left_out.append(prefix + path)
            if not all(is_never_deployed(path, tree) for tree in (sides.upstream, sides.local)):
                self.deployed.append(prefix + path)

    def _restore_all_formatting(
        self, prefix: str, fetched: Mapping[str, _Fetched], local: Tree
    ) -> dict[str, bytes]:
        """Return the local files with restored formatting, for items that upstream changed."""
        anywhere = _index_by_identity(text for file in fetched.values() for text in file.documents)
        found = {}
        for path in local.entries:
            numbers = self._package.files.get(prefix + path, [])
            identities = [self._package.identity(number) for number in numbers]
            is_known = path in fetched or any(i in anywhere for i in identities if i)
            if not numbers or not is_known:
                continue
            if local.read(path) != self._package.read(prefix + path):
                continue  # already changed by this update
            content = self._restore_file_formatting(
                numbers, fetched.get(path, _Fetched(b"", [])), anywhere
            )
            if content is not None:
                found[path] = content
        return found

    def _restore_file_formatting(
        self, numbers: list[int], file: _Fetched, anywhere: Mapping[Identity | None, str]
    ) -> bytes | None:
        """Return a file with its lost formatting restored; None if nothing was lost."""
        own = [self._package.item_text(number) for number in numbers]
        known = {**anywhere, **_index_by_identity(file.documents)}
        texts = list(own)
        restored: dict[int, OuterComments] = {}
        for i, number in enumerate(numbers):
            counterpart = known.get(self._package.identity(number))
            found = restore_comments(counterpart, own[i]) if counterpart else None
            if found is not None:
                texts[i], restored[number] = found
        before = file.documents
        if len(before) == len(texts) and all(map(differs_only_in_layout, before, texts)):
            for number, fetched, item in zip(numbers, before, own, strict=True):
                self.restored[number] = FetchedText(fetched, item, restored.get(number))
            return file.content
        self.restored |= restored
        return "---\n".join(texts).encode() if restored else None


@dataclass(frozen=True, slots=True)
class _Fetched:
    """A YAML file as it was fetched, and its documents."""

    content: bytes
    documents: list[str]


def _split_files(tree: Tree, paths: Iterable[str]) -> dict[str, _Fetched]:
    """Split the given files into documents, skipping missing and non-YAML files."""
    found = {}
    for path in paths:
        entry = tree.entries.get(path)
        if entry is None or not entry.kind.is_file:
            continue
        text = decode(tree.read(path)) if file_type(path) is Route.RESOURCES else None
        if text is not None:
            with suppress(DocumentError):
                found[path] = _Fetched(tree.read(path), plain_documents(text, path))
    return found


class _RestoredTree:
    """A tree with some file contents replaced."""

    def __init__(self, tree: Tree, contents: Mapping[str, bytes]) -> None:
        self._tree = tree
        self._contents = contents
        entries = tree.entries
        own = {p: FileEntry(entries[p].kind, blob_id(c)) for p, c in contents.items()}
        self.entries: Mapping[str, FileEntry] = Entries(entries, lambda p: own.get(p) or entries[p])

    def read(self, path: str) -> bytes:
        """Return the content of a file, or the target of a link."""
        return self._contents[path] if path in self._contents else self._tree.read(path)


def _build_inputs(tree: Tree) -> list[str]:
    """Return the files whose resources kustomize could pass as items."""
    ignore = Ignore(tree)
    return [
        path
        for path, entry in sorted(tree.entries.items())
        if entry.kind.is_file and is_build_input(path) and not ignore.is_ignored(path)
        if _kpt_can_pass_file(tree, path) and not is_template(decode(tree.read(path)) or "")
    ]


def can_be_items(tree: Tree, path: str) -> bool:
    """Return whether kpt would pass a file to a function, if the package had it."""
    return _kpt_can_pass_file(tree, path) and not Ignore(tree).is_ignored(path)


def _kpt_can_pass_file(tree: Tree, path: str) -> bool:
    """Return whether kpt can pass a file as items. Missing files and submodules qualify."""
    entry = tree.entries.get(path)
    if entry is None or entry.kind is FileKind.SUBMODULE or file_type(path) is Route.KPTFILE:
        return True
    if entry.kind is FileKind.LINK or not path.endswith(MANIFEST_SUFFIXES):
        return False
    text = decode(tree.read(path))
    try:
        parts = [part for part in Stream(text or "").parts if not part.is_empty]
        return bool(parts) and all(_is_valid_list_item(part.document.data) for part in parts)
    except DocumentError:
        return False


def _is_valid_list_item(data: Value) -> bool:
    identity = parse_identity(data)
    return identity is not None and (identity.is_named or identity.group == _NAMELESS_GROUP)


def _index_by_identity(documents: Iterable[str]) -> dict[Identity | None, str]:
    """Index the documents that have a unique identity."""
    found = [(document_identity(Part(text, "", 1)), text) for text in documents]
    counts = Counter(identity for identity, _ in found)
    return {identity: text for identity, text in found if counts[identity] == 1}
