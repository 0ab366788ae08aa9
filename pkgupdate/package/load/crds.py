"""The schemas of a merge: Kubernetes' built-in types and, on demand, the package's CRDs."""

import re
from collections.abc import Callable, Iterable, Iterator
from functools import cache, cached_property

from pkgupdate.document.stream import Part
from pkgupdate.document.values import to_plain
from pkgupdate.errors import DocumentError
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.krmignore import Ignore
from pkgupdate.package.model.sources import PackageVersion, PackageVersions
from pkgupdate.package.tree import FileKind
from pkgupdate.schema import Schema, SchemaEntry, SchemaSet
from pkgupdate.schema.lists import item_kind
from pkgupdate.schema.schema import Deferred

_MARK = "CustomResourceDefinition"


class PackageSchemas:
    """Looks for a CRD only when a list changed in a custom resource."""

    def __init__(
        self,
        sources: PackageVersions,
        changed: Iterable[str],
        ignore: Ignore,
        entries: Iterable[SchemaEntry],
    ) -> None:
        """Search upstream's `changed` files and all local ones; `entries` come from the policy."""
        self._sources = sources
        self._changed = sorted(changed)
        self._ignore = ignore
        entries = tuple(entries)
        self._builtin = SchemaSet(entries)
        self._all = _LazySchemaSet(lambda kind: SchemaSet(entries, self._candidate_crds(kind)))

    def for_resource(self, api_version: str, kind: str) -> SchemaSet:
        """Return the schema set that covers a kind."""
        if not kind or self._builtin.for_resource(api_version, kind).is_known:
            return self._builtin
        return self._all

    def is_builtin(self, group: str, kind: str) -> bool:
        """Return whether a kind has a schema without a CRD."""
        return self.for_resource(f"{group}/v1".removeprefix("/"), kind) is self._builtin

    def _candidate_crds(self, kind: str) -> Iterator[object]:
        """Yield the CRDs that may define a kind or its list, without parsing the others."""
        states_kind = re.compile(rf"""kind["']?:\s*["']?{re.escape(kind)}(?:List)?\b""").search
        for part in self._crd_documents:
            if states_kind(part.text):
                try:
                    yield to_plain(part.document.data)
                except DocumentError:
                    continue
                finally:
                    part.forget_document()

    @cached_property
    def _crd_documents(self) -> list[Part]:
        """All distinct CRD documents."""
        from pkgupdate.package.workers import require_parent_process

        require_parent_process()  # workers cannot share the pipe from Git
        upstream, local = self._sources.upstream, self._sources.local
        found: dict[str, Part] = {}
        for source, paths in ((upstream, self._changed), (local, sorted(local.paths))):
            for path in paths:
                if not self._has_definitions(source, path):
                    continue
                if stream := source.documents_without_header(path):
                    for part in stream.parts:
                        if _MARK in part.text:
                            found.setdefault(part.text, part)
        return list(found.values())

    def _has_definitions(self, source: PackageVersion, path: str) -> bool:
        if file_type(path) not in (Route.RESOURCES, Route.JSON) or self._ignore.is_ignored(path):
            return False
        entry = source.entry(path)
        is_link = entry is None or entry.kind is FileKind.LINK
        return not is_link and _MARK.encode() in source.read(path)


class _LazySchemaSet(SchemaSet):
    """A schema set that loads each kind when one of its lists is first merged."""

    def __init__(self, make: Callable[[str], SchemaSet]) -> None:
        super().__init__()
        self._set_for = cache(make)

    def for_resource(self, api_version: str, kind: str) -> Schema:
        known = item_kind(kind)
        return Deferred(lambda: self._set_for(known).for_resource(api_version, kind))
