"""Apply rules to the text of a file. Bytes that no rule concerns stay as they are."""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any, Final, NamedTuple

from pkgupdate.customize.fields import (
    FieldChange,
    container_keys,
    customized_image,
    image_changes,
    is_no_image,
    override_changes,
    selector_changes,
)
from pkgupdate.customize.namespace_fields import NamespaceMoves
from pkgupdate.customize.shared_namespaces import OwnResources
from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode, encode_like_previous
from pkgupdate.document.stream import Part, Stream
from pkgupdate.document.values import Value
from pkgupdate.document.write.edits import (
    DeleteEntry,
    Edit,
    FromData,
    FromEntry,
    InsertEntry,
    SetValue,
)
from pkgupdate.document.write.plain_scalars import replace_words
from pkgupdate.errors import DocumentError
from pkgupdate.package.model.file_types import Route, file_type, is_kustomization
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.model.local_config import is_local_config
from pkgupdate.references.image_fields import image_keys
from pkgupdate.references.image_ref import ImageRef, full_name
from pkgupdate.schema.lists import LIST_KIND, resources_in
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.settings.customization import Customization
from pkgupdate.util.regex import regex

_CRD: Final = "CustomResourceDefinition"
_TOP_LEVEL_KEY: Final = regex(r"\n(?=[A-Za-z]\w*:)")
_VERSIONED_PATH: Final = regex(r"/[\w.-]++[:@]\w")


class Customized(NamedTuple):
    """A file or document after the rules.

    images: the full reference of each image that it had, and the reference that it has now.
    """

    text: str
    images: Mapping[str, str] = {}


class Customizer:
    """Applies one set of rules. A document that several versions share is edited once.

    lists_images: find the images even if no rule renames any.
    own: see `NamespaceMoves`.
    """

    def __init__(
        self, rules: Customization, *, lists_images: bool = False, own: OwnResources | None = None
    ) -> None:
        self.rules = rules
        self.moves = NamespaceMoves(rules.namespaces, rules.edition, own or OwnResources())
        self._reads_images = lists_images or bool(rules.registries or rules.digests)
        self._by_package: dict[OwnResources, Customizer] = {}
        self._documents: dict[tuple[str, bool], Customized] = {}
        names = "|".join(map(re.escape, rules.namespaces))
        self._namespace_mention = re.compile(rf"(?:{names})(?![\w.-])")
        self._namespace_field = re.compile(rf"namespace[\"']?:\s*[\"']?(?:{names})")

    def for_package(self, own: OwnResources) -> Customizer:
        """Return a customizer for the versions of a package that have these resources."""
        if own not in self._by_package:
            self._by_package[own] = Customizer(self.rules, lists_images=self._reads_images, own=own)
        return self._by_package[own]

    def customize_file(self, path: str, content: bytes) -> tuple[bytes, dict[str, str]]:
        """Return a file's new content and its images. Raises DocumentError `edit-failed`."""
        text = decode(content)
        if text is None:
            return content, {}
        texts: list[str] = []
        images: dict[str, str] = {}
        for part in Stream(text, name=path).parts:
            key = part.text, is_kustomization(path)
            if key not in self._documents:
                self._documents[key] = self._customize_document(part)
            texts.append(self._documents[key].text)
            images |= self._documents[key].images
        edited = "".join(texts)
        return content if edited == text else encode_like_previous(content, edited.encode()), images

    def _customize_document(self, part: Part) -> Customized:
        identity = document_identity(part)
        kind = identity.kind if identity else ""
        if is_kustomization(part.name):  # it may omit its kind
            kind = "Kustomization"
        is_other_json = not kind and file_type(part.name) is Route.JSON
        last_mention = self._last_mention(part.text, kind)
        if last_mention < 0 or is_other_json or is_encrypted(part.text):
            return Customized(part.text)
        try:
            document, rest = parse_through(part, last_mention)
        except DocumentError:  # a template or a broken file, which the merge reads as text
            return Customized(part.text)
        images: dict[str, str] = {}
        edits = self._edits(document, kind, images)
        if not edits:
            return Customized(part.text, images)
        text = replace_words(document, edits)
        if text is None:
            from pkgupdate.document.write.apply import apply_edits

            text = apply_edits(document, edits)
        return Customized(text + rest, images)

    def _last_mention(self, text: str, kind: str) -> int:
        """Return the offset of the last word that a rule may concern; negative without any."""
        offsets = [-1]
        if kind and (self.rules.labels or self.rules.annotations):
            offsets.append(len(text) if LIST_KIND.search(text) else 0)
        if kind and self.rules.namespaces:
            # The descriptions in a CRD mention every common word, and can fill megabytes.
            mention = self._namespace_field if kind == _CRD else self._namespace_mention
            offsets += (found.start() for found in mention.finditer(text))
            offsets.append(0 if kind == _CRD else -1)
        if self._reads_images and kind not in (_CRD, "Secret"):
            offsets += (text.rfind(key) for key in image_keys())
            offsets += (found.start() for found in _VERSIONED_PATH.finditer(text))
        is_kustomization_with_mentions = kind == "Kustomization" and max(offsets) >= 0
        return len(text) if is_kustomization_with_mentions else max(offsets)

    def _edits(self, document: Document, kind: str, images: dict[str, str]) -> list[Edit]:
        """Return the edits of a document, and add the images that it has to `images`."""
        if document.root is None:
            return []
        collections = _collections_by_data(document.root)
        changes: list[FieldChange] = []
        edits: list[Edit] = []
        for resource, resource_kind in _resources(document.data, kind):
            changes += self._field_changes(resource, resource_kind, document.text, images)
            if resource_kind and _has_name(resource):
                metadata = collections[id(resource["metadata"])]
                assert isinstance(metadata, nodes.Mapping)
                edits += _entry_edits(document, metadata, "labels", self.rules.labels)
                edits += _entry_edits(document, metadata, "annotations", self.rules.annotations)
        # Several profile rows, or several aliases, can lead to the same field.
        effective = (change for change in changes if change.value != change.container[change.key])
        unique = {(id(change.container), change.key): change for change in effective}
        new_values: dict[int, str | None] = {}
        for container, key, value in unique.values():
            node = collections[id(container)]
            index = node.index(key) if isinstance(node, nodes.Mapping) else key
            written = node.entries[index].value
            if (
                value
                and isinstance(written, nodes.Alias)
                and new_values.get(id(written.target)) == value
            ):
                continue  # the edit of its anchor changes it too
            new_values[id(written)] = value
            if value is None:
                edits.append(DeleteEntry(node, index))
            else:
                like = FromEntry(document, node, index) if "\n" in value else None
                edits.append(SetValue(node, index, FromData(value, like)))
        return edits

    def _field_changes(
        self, resource: Any, kind: str, text: str, images: dict[str, str]
    ) -> Iterator[FieldChange]:
        def rename(image: ImageRef) -> ImageRef:
            new = customized_image(image, self.rules)
            if not is_no_image(image.name):
                old_reference, new_reference = (
                    "".join((full_name(i.name), *i.version)) for i in (image, new)
                )
                images[old_reference] = new_reference
            return new

        moved = (
            list(self.moves.changes(resource, kind, text)) if kind and self.rules.namespaces else []
        )
        yield from moved
        if self._reads_images and kind not in (_CRD, "Secret"):
            yield from image_changes(resource, rename, container_keys(self.rules.edition))
            # An inline patch can have both a namespace and an image.
            for change in (change for change in moved if change.value and "\n" in change.value):
                [renamed] = image_changes([change.value], rename, frozenset())
                yield change._replace(value=renamed.value)
            if self.rules.edition > 1:
                yield from selector_changes(resource, kind, rename)
            if kind == "Kustomization":
                yield from override_changes(resource, rename)


def parse_through(part: Part, offset: int) -> tuple[Document, str]:
    """Parse a document through its metadata and the top-level entry at an offset.

    Returns the unparsed rest too. Most rules concern only the metadata, which is a small part.
    """
    metadata = part.text.find("\nmetadata:")
    cut = _TOP_LEVEL_KEY.search(part.text, max(offset, metadata + 1)) if metadata >= 0 else None
    if cut:
        with suppress(DocumentError):  # the cut lies within a quoted string or a flow collection
            head = Document(part.text[: cut.end()], name=part.name, first_line=part.first_line)
            if not head.tree.anchored:
                return head, part.text[cut.end() :]
    return Document(part.text, name=part.name, first_line=part.first_line), ""


def _collections_by_data(root: nodes.Node) -> dict[int, nodes.Collection]:
    """Index the maps and lists by the `id` of their data."""
    collections: dict[int, nodes.Collection] = {}
    pending = [root]
    while pending:
        node = pending.pop()
        if isinstance(node, nodes.Mapping | nodes.Sequence):
            collections[id(node.data)] = node
            pending += [entry.value for entry in node.entries]
    return collections


def _resources(data: Any, kind: str) -> Iterator[tuple[Any, str]]:
    """Yield a document's resources with their kinds, except those that only configure tools."""
    for resource, omitted, _ in resources_in(data):
        own_kind = kind if resource is data else str(resource.get("kind", omitted.get("kind", "")))
        if own_kind == "Kustomization" or not is_local_config(resource):
            yield resource, own_kind


def _has_name(resource: Any) -> bool:
    metadata = resource.get("metadata")
    return isinstance(metadata, dict) and ("name" in metadata or "generateName" in metadata)


def _entry_edits(
    document: Document, metadata: nodes.Mapping, field: str, wanted: Mapping[str, str]
) -> Iterator[Edit]:
    """Yield the edits that set some labels or annotations."""
    node = metadata.get(field)
    present = node.data if node and isinstance(node.data, dict) else {}
    missing: dict[Value, Value] = {k: v for k, v in wanted.items() if present.get(k) != v}
    if not missing:
        return
    yield from _expand_aliases(document, (metadata, node))
    if node is None:
        yield InsertEntry(metadata, len(metadata.entries) - 1, field, FromData(missing))
    elif not isinstance(node, nodes.Mapping) or not node.entries:
        yield SetValue(metadata, metadata.index(field), FromData(present | missing))
    else:
        for key, value in missing.items():
            if key in present:
                yield SetValue(node, node.index(key), FromData(value))
            else:
                yield InsertEntry(node, len(node.entries) - 1, key, FromData(value))


def _expand_aliases(document: Document, targets: tuple[nodes.Node | None, ...]) -> Iterator[Edit]:
    """Expand the aliases of these nodes: `matchLabels: *labels` must not gain a label."""
    if not document.tree.aliases or document.root is None:
        return
    for collection in _collections_by_data(document.root).values():
        for index, entry in enumerate(collection.entries):
            if isinstance(entry.value, nodes.Alias) and entry.value.target in targets:
                yield SetValue(collection, index, FromData(entry.value.data))
