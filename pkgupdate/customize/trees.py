"""Versions of a package with the rules applied. A file is edited when it is first needed."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Set
from functools import cached_property
from types import MappingProxyType
from typing import Final, NamedTuple

from pkgupdate.customize.documents import Customizer
from pkgupdate.customize.shared_namespaces import (
    OwnResources,
    cluster_reader,
    outside_target,
    own_resources,
)
from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.excerpts import abridge_manifest
from pkgupdate.package.model.file_types import Route, file_type, is_kustomization
from pkgupdate.package.model.identity import Identity, document_identity
from pkgupdate.package.model.krmignore import Ignore
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import Entries, FileEntry, FileState, Tree, blob_id
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.settings.customization import Customization
from pkgupdate.settings.policy_file import is_policy_file

_UNREAD: Final = "unread:"


class _File(NamedTuple):
    before: bytes
    content: bytes
    images: dict[str, str]


class CustomizedTree:
    """A tree with rules applied to its manifests.

    unread: files whose blob id is replaced by a stand-in, so that looking it up edits nothing.
        Two trees with the same source file have the same stand-in. See `with_real_ids`.
    other_rules: the files to which different rules apply.
    """

    def __init__(
        self,
        source: Tree,
        customizer: Customizer,
        unread: Set[str] = frozenset(),
        other_rules: Mapping[str, Customizer] = MappingProxyType({}),
    ) -> None:
        self.source = source
        self._customizer = customizer
        self._unread = unread
        self._other_rules = other_rules
        self._ignore = Ignore(source)
        self._files: dict[str, _File] = {}
        self._entries: dict[str, FileEntry] = {}
        self.entries = Entries(source.entries, self._look_up)

    def read(self, path: str) -> bytes:
        """Return a file's content or a link's target."""
        return self._file(path).content if self.is_manifest(path) else self.source.read(path)

    def is_manifest(self, path: str) -> bool:
        """Return whether the tree has this file, and rules apply to it."""
        if path not in self.source.entries or is_policy_file(path):
            return False
        is_data = file_type(path) in (Route.RESOURCES, Route.JSON)
        is_file = is_data and self.source.entries[path].kind.is_file
        return is_file and not self._ignore.is_ignored(path)

    def images(self, paths: Iterable[str]) -> dict[str, str]:
        """Map the full reference of each image in these files to what the rules made of it."""
        images: dict[str, str] = {}
        for path in filter(self.is_manifest, paths):
            images |= self._file(path).images
        return images

    def source_identities(self, paths: Iterable[str]) -> Iterator[Identity]:
        """Yield the identities that the named resources in these files had before the rules."""
        for path in filter(self.is_manifest, paths):
            for part in Stream(decode(self._file(path).before) or "", name=path).parts:
                identity = document_identity(part)
                if identity and identity.is_named:
                    yield identity

    def separated_from_targets(self) -> Iterator[tuple[Manifest, str]]:
        """Yield the resources that leave a shared namespace without something that they need."""
        shared = self._customizer.moves.shared
        if not shared:
            return
        resources = self._in_shared_namespaces
        is_set_by_kustomization = any(
            str(value_at_path(r.data, "namespace")) in shared
            for r in resources
            if is_kustomization(r.file)
        )
        for resource in resources:
            stays = (resource.kind, resource.name) in self._own.staying
            moves = not stays if resource.namespace else is_set_by_kustomization
            if moves and (reader := cluster_reader(resource, resources)):
                yield resource, f"is read there by {reader}"
            elif moves and (target := outside_target(resource, self._own)):
                yield resource, target.description

    @cached_property
    def _in_shared_namespaces(self) -> list[Manifest]:
        namespaces = {"", *self._customizer.moves.shared}  # a kustomization may set the namespace
        resources: list[Manifest] = []
        for path in filter(self.is_manifest, self.source.entries):
            text = abridge_manifest(decode(self.source.read(path)) or "")
            resources += (r for r in split_manifests(path, text) if r.namespace in namespaces)
        return resources

    @cached_property
    def _own(self) -> OwnResources:
        return own_resources(self._in_shared_namespaces)

    def _file(self, path: str) -> _File:
        if path not in self._files:
            before = self.source.read(path)
            customizer = self._other_rules.get(path, self._customizer)
            if customizer.moves.shared:
                customizer = customizer.for_package(self._own)
            self._files[path] = _File(before, *customizer.customize_file(path, before))
        return self._files[path]

    def _look_up(self, path: str) -> FileEntry:
        if path not in self._entries:
            entry = self.source.entries[path]
            if self.is_manifest(path) and path in self._unread:
                entry = entry._replace(oid=_UNREAD + entry.oid)
            elif self.is_manifest(path) and self._file(path).content != self._file(path).before:
                entry = entry._replace(oid=blob_id(self._file(path).content))
            self._entries[path] = entry
        return self._entries[path]


def customized_tree(tree: Tree, rules: Customization) -> CustomizedTree:
    """Apply rules to a tree."""
    return CustomizedTree(tree, Customizer(rules))


def moved_identity(identity: Identity, moves: Mapping[str, str]) -> Identity:
    """Return the identity that a resource has after the namespace rules."""
    if (identity.group, identity.kind) == ("", "Namespace"):
        return identity._replace(name=moves.get(identity.name) or identity.name)
    return identity._replace(namespace=moves.get(identity.namespace, identity.namespace))


def all_images(tree: Tree, paths: Collection[str] | None = None) -> set[str]:
    """Return the full references of the images that rules would apply to."""
    listing = CustomizedTree(tree, Customizer(Customization(), lists_images=True))
    return set(listing.images(tree.entries if paths is None else paths))


def with_real_ids(changes: Iterable[FileChange]) -> Iterator[FileChange]:
    """Give a file that the merge copied from an unread one the blob id that writing verifies."""
    for change in changes:
        after = change.after
        if after and isinstance(after.origin, str) and after.origin.startswith(_UNREAD):
            change = change._replace(after=FileState.whole(after.kind, after.content))
        yield change
