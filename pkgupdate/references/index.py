"""A lazy index of the references between the resources of one version of a package.

`profiles/references.toml` defines the reference types. A file is read when a query first needs it,
and a document is parsed only if its kind and text show that a row may apply.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence, Set
from contextlib import suppress
from functools import cached_property
from typing import Any, NamedTuple

from pkgupdate import profiles
from pkgupdate.document.document import parse_value
from pkgupdate.document.stream import Part
from pkgupdate.document.template_tags import without_template_suffix
from pkgupdate.document.values import NULL, Value, to_plain
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Path, parse_pattern
from pkgupdate.profiles import Row
from pkgupdate.references.fields import (
    evaluate_condition,
    field_values,
    find_fields,
    rule_field_paths,
    value_at_path,
)
from pkgupdate.references.mentions import scalar_tokens
from pkgupdate.schema.lists import is_list
from pkgupdate.util.file_names import KUSTOMIZATIONS

_YAML = (".yaml", ".yml", "Kustomization")
type Labels = frozenset[tuple[str, str]]


def is_built_in_group(group: str) -> bool:
    """Return whether an API group is part of Kubernetes, which moves kinds between its groups."""
    return "." not in group or group.endswith(".k8s.io")


class Manifest:
    """One YAML document, parsed on demand. `key` is empty strings for non-KRM YAML."""

    def __init__(self, part: Part, key: tuple[str, str, str, str] | None) -> None:
        self.part, self.file, self.text = part, part.name, part.text
        self.group, self.kind, self.namespace, self.name = self.key = key or ("", "", "", "")
        self.id = "/".join(filter(None, self.key))
        self.is_list_item = False

    @cached_property
    def _parsed(self) -> tuple[Value, bool]:
        with suppress(DocumentError):
            return parse_value(self.text, self.file)
        return NULL, False

    @property
    def value(self) -> Value:
        """The canonical value; null if the document is not valid YAML."""
        return self._parsed[0]

    @property
    def has_duplicate_keys(self) -> bool:
        """Whether a map repeats a key."""
        return self._parsed[1]

    @cached_property
    def data(self) -> Any:
        """The value as plain Python data."""
        return to_plain(self.value)

    @cached_property
    def port_targets(self) -> list[PortTarget]:
        """The Service that it is, or its pod templates."""
        return list(_port_targets(self))

    def reduced_to(self, text: str) -> Manifest:
        """Return a shorter version to parse, or this one if the cut lost a brace or an anchor."""
        reduced = Manifest(Part(text, self.file, 1), self.key)
        return reduced if reduced.data else self

    def values_matching_rule(self, row: Row) -> Iterator[tuple[Path, Any]]:
        """Yield the values at a row's path `at`, if the row applies to this kind."""
        if "kinds" in row:
            applies = self.kind in row["kinds"]
        else:
            applies = bool(self.kind) and not self.holds_arbitrary_data
        if (
            applies
            and row.get("group", self.group) == self.group
            and self.has_keys_required_by_rule(row)
        ):
            for at in filter(self._may_have_field, rule_field_paths(row)):
                for path, found in find_fields(self.data, at):
                    if all(
                        evaluate_condition(found, condition) for condition in row.get("when", ())
                    ):
                        yield path, found

    def has_keys_required_by_rule(self, row: Row) -> bool:
        """Return whether the text has the keys that a row's `when` requires."""
        return all(
            c[0] == "!" or self._may_have_field(c.partition("=")[0]) for c in row.get("when", ())
        )

    def _may_have_field(self, path: str) -> bool:
        return all(key in self.text for key in parse_pattern(path) if isinstance(key, str))

    @property
    def is_built_in(self) -> bool:
        """Whether the API group is part of Kubernetes."""
        return is_built_in_group(self.group)

    @property
    def cluster_key(self) -> tuple[str, str, str, str]:
        """The identity in a cluster, where `extensions` and `apps` serve the same Deployment."""
        namespace = "" if self.is_cluster_scoped else self.namespace
        return "" if self.is_built_in else self.group, self.kind, namespace, self.name

    @property
    def is_cluster_scoped(self) -> bool:
        """Whether this is a built-in kind whose `metadata.namespace` the API server ignores."""
        return self.is_built_in and self.kind in profiles.names("functions", "cluster_scoped")

    @property
    def is_list(self) -> bool:
        """Whether this is a List of resources."""
        return is_list(self.kind, self.name)

    @property
    def holds_arbitrary_data(self) -> bool:
        """Whether the kind holds arbitrary data, in which field names have no meaning."""
        # The items of a List are indexed instead.
        return self.is_list or self.kind in profiles.names("references", "opaque")


class Reference(NamedTuple):
    """A field of the resource `owner` that references a `kind` by name or by labels.

    namespace: empty matches any namespace. port, key: a port or data key that it must have.
    """

    owner: str
    path: Path
    kind: str
    namespace: str
    name: str = ""
    labels: Labels = frozenset()
    port: str = ""
    key: str = ""


class PortTarget(NamedTuple):
    """A Service or pod template, with the names and numbers of its ports."""

    kind: str
    owner: Manifest
    labels: Labels
    ports: frozenset[str]


class ReferenceIndex:
    """The files, documents and references of one version of a package."""

    def __init__(
        self,
        paths: Set[str],
        read: Callable[[str], str | None],
        split: Callable[[str, str], Sequence[Manifest]],
    ) -> None:
        """`read` returns a file's text; `split` turns a path and a text into documents."""
        self.paths, self._read, self._split = paths, read, split

    @classmethod
    def of(cls, manifests: Sequence[Manifest]) -> ReferenceIndex:
        """Index resources that are in no file, such as the output of a build."""
        index = cls(set(), lambda _: None, lambda *_: ())
        index.manifests = manifests
        return index

    def text(self, path: str) -> str:
        """Return a file's text; empty if it is missing or binary."""
        return self._read(path) or ""

    def documents(self, path: str) -> Sequence[Manifest]:
        """Return the documents of a YAML file or JSON manifest."""
        return self._split(path, self.text(path)) if self._has_documents(path) else ()

    def _has_documents(self, path: str) -> bool:
        if path not in self.paths:
            return False
        if without_template_suffix(path) != path:
            return "apiVersion" in self.text(path)
        return path.endswith(_YAML) or (
            path.endswith(".json") and '"apiVersion"' in self.text(path)
        )

    def for_files(self, paths: Iterable[str]) -> ReferenceIndex:
        """Return the index of some of the files."""
        return ReferenceIndex({p for p in paths if p in self.paths}, self._read, self._split)

    def restrict_to_files_with_words(self, words: Set[str]) -> ReferenceIndex:
        """Return the index of the manifest files that contain one of the words."""
        paths = (path for path in self.paths if words and self._has_documents(path))
        return self.for_files(
            path for path in paths if not words.isdisjoint(scalar_tokens(self.text(path)))
        )

    @cached_property
    def kustomization_files(self) -> Sequence[str]:
        """The paths of the kustomizations, sorted."""
        return sorted(path for path in self.paths if path.rpartition("/")[2] in KUSTOMIZATIONS)

    @cached_property
    def manifests(self) -> Sequence[Manifest]:
        """All documents, in path order."""
        return [manifest for path in sorted(self.paths) for manifest in self.documents(path)]

    @cached_property
    def references(self) -> dict[Reference, Manifest]:
        """The references to ports and labels, with the documents that hold them."""
        return {ref: m for m in self.manifests for ref in port_and_label_references(m)}

    @cached_property
    def port_targets(self) -> Sequence[PortTarget]:
        """Everything that has ports or can be selected by labels."""
        return find_port_targets(self.manifests)

    @cached_property
    def generated_resources(self) -> Set[tuple[str, str]]:
        """The kinds and names of the resources that generators and controllers create."""
        rows = profiles.rows("references", "generated")
        return {
            (r["is"], str(name))
            for m in self.manifests
            for r in rows
            for _, name in m.values_matching_rule(r)
        }

    @cached_property
    def _manifests_by_name(self) -> dict[tuple[str, str], list[Manifest]]:
        found = defaultdict(list)
        for manifest in self.manifests:
            found[manifest.kind, manifest.name].append(manifest)
        return found

    def find_by_name(self, kind: str, name: str, namespace: str = "") -> list[Manifest]:
        """Return the resources of a kind and name. An unset namespace matches any."""
        found = self._manifests_by_name.get((kind, name), ())
        return [m for m in found if not namespace or m.namespace in ("", namespace)]

    def template_may_define(self, kind: str, name: str) -> bool:
        """Return whether a template or broken document may define a resource."""
        return any(kind in words and name in words for words in self._words_of_unparsed_documents)

    @cached_property
    def _words_of_unparsed_documents(self) -> list[set[str]]:
        counted = ((m, f"\n{m.text}".count("\nkind:")) for m in self.manifests)
        return [scalar_tokens(m.text) for m, kinds in counted if kinds > bool(m.kind)]

    def resolve(self, ref: Reference) -> list[PortTarget]:
        """Return the targets of a reference, whether or not they have its port."""
        return [
            target
            for target in self.port_targets
            if target.kind == ref.kind
            if (target.owner.name == ref.name if ref.name else ref.labels <= target.labels)
            if not ref.namespace or target.owner.namespace in ("", ref.namespace)
        ]


def find_port_targets(manifests: Iterable[Manifest]) -> list[PortTarget]:
    """Return the Services and pod templates in some documents."""
    return [target for manifest in manifests for target in manifest.port_targets]


def _port_targets(manifest: Manifest) -> Iterator[PortTarget]:
    for row in profiles.rows("references", "target"):
        if row["with"].rpartition(".")[2] not in manifest.text:
            continue
        for _, holder in manifest.values_matching_rule(row):
            if value_at_path(holder, row["with"]):
                labels = labels_at_path(holder, "metadata.labels")
                ports = frozenset(map(str, field_values(holder, *row["ports"])))
                yield PortTarget(row["is"], manifest, labels, ports)


def port_and_label_references(manifest: Manifest) -> Iterator[Reference]:
    """Yield a document's references to ports, and its label selectors."""
    for row in profiles.rows("references", "reference"):
        if "port" in row or "selector" in row:
            yield from (ref for ref in find_references(manifest, row) if ref.port or ref.labels)


def secret_references(manifest: Manifest, *, with_optional: bool = False) -> Iterator[Reference]:
    """Yield a resource's references to Secrets; by default only those that it requires."""
    return references_to_kinds(manifest, ["Secret"], with_optional=with_optional)


def references_to_kinds(
    manifest: Manifest, kinds: Sequence[str], *, with_optional: bool = False
) -> Iterator[Reference]:
    """Yield a resource's references through the fields that are meant for one of the kinds."""
    rows = () if manifest.holds_arbitrary_data else profiles.rows("references", "reference")
    for row in (row for row in rows if row.get("to") in kinds):
        yield from find_references(manifest, row, with_optional=with_optional)


def find_references(
    manifest: Manifest, row: Row, *, with_optional: bool = False
) -> Iterator[Reference]:
    """Yield the references that one profile row finds in a document."""
    namespace = "" if row.get("any_namespace") else manifest.namespace
    for path, found in manifest.values_matching_rule(row):
        ref = Reference(
            manifest.id, path, str(row.get("to") or value_at_path(found, "kind")), namespace
        )
        if "selector" in row:
            ref = ref._replace(labels=labels_at_path(found, row["selector"]))
            if ref.labels:
                yield ref._replace(path=(*path, row["selector"].partition(".")[0]))
            if ref.labels or row.get("empty_selects_all"):
                yield from _port_references(ref, found, row)
        elif with_optional or value_at_path(found, "optional") is not True:
            yield from _name_references(ref, found, row)


def _name_references(ref: Reference, data: Any, row: Row) -> Iterator[Reference]:
    for name in field_values(data, row.get("name", "")):
        if isinstance(name, str) and name:
            ref = ref._replace(
                name=name, namespace=str(value_at_path(data, "namespace") or ref.namespace)
            )
            yield from list(_port_references(ref, data, row)) or [ref]
            yield from (
                ref._replace(key=str(key)) for key in field_values(data, *row.get("keys", ()))
            )


def _port_references(ref: Reference, data: Any, row: Row) -> Iterator[Reference]:
    for path, entry in find_fields(data, row.get("ports", ""), ref.path):
        for key in [key for key in row.get("port", ()) if value_at_path(entry, key)][:1]:
            port = entry[key]
            port = next(iter(port.values())) if isinstance(port, dict) else port
            yield ref._replace(path=(*path, key), port=str(port))


def labels_at_path(data: Any, path: str) -> Labels:
    """Return the map at a path as labels."""
    labels = value_at_path(data, path)
    if not isinstance(labels, dict):
        return frozenset()
    return frozenset((key, str(value)) for key, value in labels.items())
