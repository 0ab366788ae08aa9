"""A lazy index of the references between the resources of one version of a package.

`profiles/references.toml` defines the reference types. A file is read when a query first needs it,
and a document is parsed only if its kind and text show that a row may apply.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence, Set
from functools import cached_property
from typing import Any, NamedTuple, TypeAlias

from pkgupdate import profiles
from pkgupdate.document.stream import Part
from pkgupdate.document.values import NULL, Value, to_plain
from pkgupdate.errors import DocumentError
from pkgupdate.paths import Path, parse_pattern
from pkgupdate.profiles import Row
from pkgupdate.references.fields import get, select, values

Labels: TypeAlias = frozenset[tuple[str, str]]


class Manifest:
    """One YAML document, parsed on demand. `key` is empty strings for non-KRM YAML."""

    def __init__(self, part: Part, key: tuple[str, str, str, str] | None) -> None:
        self.part, self.file, self.text = part, part.name, part.text
        self.group, self.kind, self.namespace, self.name = self.key = key or ("", "", "", "")
        self.id = "/".join(filter(None, self.key))

    @cached_property
    def value(self) -> Value:
        """The canonical value; null if the document is not valid YAML."""
        try:
            return self.part.document.data
        except DocumentError:
            return NULL
        finally:
            self.part.forget_document()  # syntax trees take many times the memory of the data

    @cached_property
    def data(self) -> Any:
        """The value as plain Python data."""
        return to_plain(self.value)

    def matches(self, row: Row) -> Iterator[tuple[Path, Any]]:
        """Yield the values at a row's path `at`, if the row applies to this kind."""
        if "kinds" in row:
            applies = self.kind in row["kinds"]
        else:
            applies = bool(self.kind) and not self.is_opaque
        if applies and row.get("group", self.group) == self.group:
            at = row.get("at", "")
            if all(key in self.text for key in parse_pattern(at) if isinstance(key, str)):
                yield from select(self.data, at)

    @property
    def is_opaque(self) -> bool:
        """Whether the kind holds arbitrary data, in which field names have no meaning."""
        return self.kind in profiles.names("references", "opaque")


class Reference(NamedTuple):
    """A field of the resource `owner` that references a `kind` by name or by labels.

    namespace: empty matches any namespace. port: the port that the target must have, if any.
    """

    owner: str
    path: Path
    kind: str
    namespace: str
    name: str = ""
    labels: Labels = frozenset()
    port: str = ""


class Target(NamedTuple):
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

    def text(self, path: str) -> str:
        """Return a file's text; empty if it is missing or binary."""
        return self._read(path) or ""

    def only(self, paths: Iterable[str]) -> ReferenceIndex:
        """Return the index of some of the files."""
        return ReferenceIndex({p for p in paths if p in self.paths}, self._read, self._split)

    @cached_property
    def manifests(self) -> Sequence[Manifest]:
        """All documents, in path order."""
        return [m for path in sorted(self.paths) for m in self._split(path, self.text(path))]

    @cached_property
    def references(self) -> dict[Reference, Manifest]:
        """All references, with the documents that hold them."""
        rows = profiles.rows("references", "reference")
        return {ref: m for m in self.manifests for row in rows for ref in references_in(m, row)}

    @cached_property
    def targets(self) -> Sequence[Target]:
        """Everything that has ports or can be selected by labels."""
        return [
            Target(
                row["is"],
                manifest,
                labels_at(found, "metadata.labels"),
                frozenset(map(str, values(found, *row["ports"]))),
            )
            for manifest in self.manifests
            for row in profiles.rows("references", "target")
            if row["with"].rpartition(".")[2] in manifest.text
            for _, found in manifest.matches(row)
            if get(found, row["with"])
        ]

    def resolve(self, ref: Reference) -> list[Target]:
        """Return the targets of a reference, whether or not they have its port."""
        return [
            target
            for target in self.targets
            if target.kind == ref.kind
            if (target.owner.name == ref.name if ref.name else ref.labels <= target.labels)
            if not ref.namespace or target.owner.namespace in ("", ref.namespace)
        ]


def references_in(manifest: Manifest, row: Row) -> Iterator[Reference]:
    """Yield the references that one profile row finds in a document."""
    namespace = "" if row.get("any_namespace") else manifest.namespace
    for path, found in manifest.matches(row):
        ref = Reference(manifest.id, path, row["to"], namespace)
        if "selector" in row:
            ref = ref._replace(labels=labels_at(found, row["selector"]))
            if ref.labels:
                yield ref._replace(path=(*path, row["selector"].partition(".")[0]))
            elif not row.get("empty_selects_all"):
                continue
        elif isinstance(name := get(found, row["name"]), str):
            ref = ref._replace(name=name)
        else:
            continue
        yield from _port_references(ref, found, row)


def _port_references(ref: Reference, data: Any, row: Row) -> Iterator[Reference]:
    for path, entry in select(data, row.get("ports", ""), ref.path):
        for key in [key for key in row.get("port", ()) if get(entry, key)][:1]:
            port = entry[key]
            port = next(iter(port.values())) if isinstance(port, dict) else port
            yield ref._replace(path=(*path, key), port=str(port))


def labels_at(data: Any, path: str) -> Labels:
    """Return the map at a path as labels."""
    found = get(data, path)
    return frozenset((k, str(v)) for k, v in (found.items() if isinstance(found, dict) else ()))
