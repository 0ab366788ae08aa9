"""Turn Flux's release asset `install.yaml` into what `flux install --export` writes.

Every Flux repository has such an export, as `gotk-components.yaml`. Merged with the plain asset,
it would keep its old version labels, and gain controllers that its owner never chose.
The steps are those of `pkg/manifestgen/install` in Flux's source. Options other than the
components and the namespace, such as a registry or tolerations, remain local edits.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Final, NamedTuple

from pkgupdate.customize.documents import parse_through
from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Part, Stream, strip_start_marker
from pkgupdate.document.values import Value
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import Edit, FromData, InsertEntry, SetValue
from pkgupdate.errors import DocumentError
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.tree import FileKind, FileState, Tree
from pkgupdate.references.fields import value_at_path
from pkgupdate.upstream.versions import higher_version
from pkgupdate.util.file_names import YAML_SUFFIXES
from pkgupdate.util.regex import regex

_HEADER: Final = regex(
    r"(?m)^(?P<start>(?:#.*\n)*?# Flux [Vv]ersion: *)\S+(?P<end>\n# Components: *(?P<names>.+)\n)"
)
_MAX_HEADER: Final = 2000
_INSTANCE_OF_FLUX: Final = b"app.kubernetes.io/instance: flux-system\n"
_EXPORTED_BINDING: Final = regex(r"(?m)^  name: cluster-reconciler-\S")
"""Only an export has this suffix. Before v0.22, `flux bootstrap` wrote no header."""
_COMPONENT: Final = "app.kubernetes.io/component"
_UNLABELLED_COMPONENTS: Final = {
    "source-controller": ("source.toolkit.fluxcd.io",),
    "kustomize-controller": ("kustomize.toolkit.fluxcd.io",),
    "helm-controller": ("helm.toolkit.fluxcd.io",),
    "notification-controller": ("notification.toolkit.fluxcd.io", "webhook-receiver"),
    "image-reflector-controller": ("imagepolicies.", "imagerepositories."),
    "image-automation-controller": ("imageupdateautomations.",),
}
"""Parts of the names of each component's other resources. They have its label since v0.35."""
_DEFAULT_NAMESPACE: Final = "flux-system"
_UNSUFFIXED_KINDS: Final = ("Namespace", "NetworkPolicy")
"""They come first. The other resources of no component get the namespace as a suffix."""
_EVENTS: Final = "--events-addr=http://notification-controller"
_REPLACEMENTS: Final = (
    ("v0.0.0", "- --watch-all-namespaces\n", "- --watch-all-namespaces=true\n"),
    ("v0.0.0", " image: fluxcd/", " image: ghcr.io/fluxcd/"),
    ("v0.21.1", f"{_EVENTS}/", f"{_EVENTS}.flux-system.svc.cluster.local/"),
    ("v2.7.2", f"{_EVENTS}.flux-system.svc", f"{_EVENTS}.$(RUNTIME_NAMESPACE).svc"),
)
"""The first release whose export does so, the asset's text, and the export's."""
_HAS_PART_OF_SINCE: Final = "v0.12.0"
_HAS_POD_LABELS_SINCE: Final = "v2.7.0"


class FluxExport(NamedTuple):
    """How a repository exports Flux. header: the text before and after its version, if any."""

    header: tuple[str, str] | None
    components: Sequence[str]
    namespace: str

    def convert(self, files: Mapping[str, FileState], version: str) -> dict[str, FileState]:
        """Return the files with the asset converted. An export stays as it is."""
        tag = f"v{version.removeprefix('v')}"
        converted = dict(files)
        for path, state in files.items():
            text = decode(state.content) or ""
            is_export = _HEADER.search(text[:_MAX_HEADER]) or _EXPORTED_BINDING.search(text)
            if _INSTANCE_OF_FLUX in state.content and not is_export:
                with suppress(DocumentError):  # the merge reports it
                    content = self._export(Stream(text, name=path).parts, tag).encode()
                    converted[path] = FileState.whole(FileKind.FILE, content)
        return converted

    def _export(self, parts: Sequence[Part], tag: str) -> str:
        resources = [_Resource.read(part) for part in parts if document_identity(part)]
        shared = [r for r in resources if not r.component]
        first = [r for r in shared if r.kind in _UNSUFFIXED_KINDS]
        suffixed = [r for r in shared if r.kind not in _UNSUFFIXED_KINDS]
        chosen = [r for name in self.components for r in resources if r.component == name]
        new_names = {(r.kind, r.name): f"{r.name}-{self.namespace}" for r in suffixed}
        labels = {"app.kubernetes.io/instance": self.namespace, "app.kubernetes.io/version": tag}
        pod_labels = labels if _is_at_least(tag, _HAS_POD_LABELS_SINCE) else {}
        if _is_at_least(tag, _HAS_PART_OF_SINCE):
            labels = labels | {"app.kubernetes.io/part-of": "flux"}
        changes = _Changes(labels, pod_labels, new_names)
        text = "---\n".join(r.edited(changes) for r in (*first, *suffixed, *chosen))
        for since, old, new in _REPLACEMENTS:
            if _is_at_least(tag, since):
                text = text.replace(old, new)
        return f"---\n{tag.join(self.header)}{text}" if self.header else text


def find_flux_export(local: Tree) -> FluxExport | None:
    """Read the export in a package. Its owner may choose other components at any time."""
    texts = {
        path: (decode(local.read(path)) or "").removeprefix("\ufeff").replace("\r\n", "\n")
        for path in sorted(local.entries)
        if path.endswith(YAML_SUFFIXES)
    }
    for path, text in texts.items():
        if header := _HEADER.search(text[:_MAX_HEADER]):
            components = [name.strip() for name in header["names"].split(",")]
            return FluxExport((header["start"], header["end"]), components, _namespace(path, text))
    for path, text in texts.items():
        if _EXPORTED_BINDING.search(text):
            return FluxExport(None, _deployment_names(texts), _namespace(path, text))
    return None


def _namespace(path: str, text: str) -> str:
    identities = map(document_identity, Stream(text, name=path).parts)
    return next((i.namespace for i in identities if i and i.namespace), _DEFAULT_NAMESPACE)


def _deployment_names(texts: Mapping[str, str]) -> list[str]:
    parts = (part for path, text in texts.items() for part in Stream(text, name=path).parts)
    identities = map(document_identity, parts)
    return list(dict.fromkeys(i.name for i in identities if i and i.kind == "Deployment"))


def _component_by_name(name: str) -> str:
    for component, parts in _UNLABELLED_COMPONENTS.items():
        if name == component or any(part in name for part in parts):
            return component
    return ""


def _is_at_least(tag: str, release: str) -> bool:
    return higher_version(tag, release) != release


class _Changes(NamedTuple):
    """What an export changes in each resource. new_names: by kind and name."""

    labels: Mapping[str, str]
    pod_labels: Mapping[str, str]
    new_names: Mapping[tuple[str, str], str]


class _Resource(NamedTuple):
    """rest: the text after `document`. Of a CRD, only the metadata is parsed."""

    kind: str
    name: str
    component: str
    document: Document
    rest: str

    @classmethod
    def read(cls, part: Part) -> _Resource:
        identity = document_identity(part)
        assert identity
        text = strip_start_marker(part.text).removesuffix("\n") + "\n"
        end = 0 if identity.kind == "CustomResourceDefinition" else len(text)
        document, rest = parse_through(Part(text, part.name, 1), end)
        labels = value_at_path(document.data, "metadata.labels")
        component = labels.get(_COMPONENT, "") if isinstance(labels, dict) else ""
        component = component or _component_by_name(identity.name)
        return cls(identity.kind, identity.name, str(component), document, rest)

    def edited(self, changes: _Changes) -> str:
        edits = list(self._edits(changes))
        return (apply_edits(self.document, edits) if edits else self.document.text) + self.rest

    def _edits(self, changes: _Changes) -> Iterator[Edit]:
        new_names = changes.new_names
        for path, labels in (
            (("metadata", "labels"), changes.labels),
            (("spec", "template", "metadata", "labels"), changes.pod_labels),
        ):
            if node := self._mapping_at(path):
                yield from (_set_sorted(node, key, value) for key, value in labels.items())
        if (node := self._mapping_at(("metadata",))) and (self.kind, self.name) in new_names:
            yield _set_sorted(node, "name", new_names[self.kind, self.name])
        if (node := self._mapping_at(("spec", "template", "spec"))) and not node.get(
            "nodeSelector"
        ):
            yield _set_sorted(node, "nodeSelector", {"kubernetes.io/os": "linux"})
        if node := self._mapping_at(("roleRef",)):
            role = str(value_at_path(node.data, "kind")), str(value_at_path(node.data, "name"))
            if role in new_names:
                yield _set_sorted(node, "name", new_names[role])

    def _mapping_at(self, path: Sequence[str]) -> nodes.Mapping | None:
        node = self.document.root
        for key in path:
            node = node.get(key) if isinstance(node, nodes.Mapping) else None
        return node if isinstance(node, nodes.Mapping) else None


def _set_sorted(node: nodes.Mapping, key: str, value: Value) -> Edit:
    """kustomize writes keys in alphabetical order."""
    if node.get(key) is not None:
        return SetValue(node, node.index(key), FromData(value))
    earlier = sum(str(nodes.key_data(entry)) < key for entry in node.entries)
    return InsertEntry(node, earlier - 1, key, FromData(value))
