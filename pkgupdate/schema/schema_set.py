"""The schemas available to one merge."""

from collections.abc import Iterable
from typing import Final

from pkgupdate.schema.api_versions import split_api_version, version_priority
from pkgupdate.schema.builtin import builtin_types
from pkgupdate.schema.crd import crd_schemas, generic_resource
from pkgupdate.schema.entries import KUSTOMIZATION, SchemaEntry, apply_schema_entries
from pkgupdate.schema.lists import is_list, item_kind
from pkgupdate.schema.schema import UNKNOWN, Children, Schema


class SchemaSet:
    """Schemas in order of precedence: policy entries, the package's CRDs, built-in types."""

    def __init__(self, entries: Iterable[SchemaEntry] = (), crds: Iterable[object] = ()) -> None:
        """Collect the schemas of a package and its policy.

        entries: the policy's list rules; of two for one list, the first wins.
        crds: plain data of CustomResourceDefinitions (other resources are ignored); of two
            that define the same version of a kind, the first wins.
        """
        self._entries = tuple(entries)
        self._custom: dict[tuple[str, str, str], Schema] = {}
        for crd in crds:
            self._custom = crd_schemas(crd) | self._custom
        self._found: dict[tuple[str, str], Schema] = {}

    def for_resource(self, api_version: str, kind: str) -> Schema:
        """Return the schema of a resource.

        A version that is not known gives the newest known version of the same group and kind. A
        list of resources (`List`, `DeploymentList`) has the schema of its items. Any other kind is
        not known except its `metadata`; without a kind, nothing is known.
        """
        key = (api_version, kind)
        found = self._found.get(key)
        if found is None:
            found = self._found[key] = self._build_schema(api_version, kind)
        return found

    def resolve(self, schema: Schema, api_version: str, kind: str) -> Schema:
        """Return the schema of a value found at `schema`, given the apiVersion and kind it states.

        Use it for items of lists and embedded resources: where `schema.is_resource` holds and the
        value states a kind, that kind decides; otherwise `schema` is returned.
        """
        if schema.is_resource and api_version and kind:
            return self.for_resource(api_version, kind)
        return schema

    def is_builtin(self, api_version: str, kind: str) -> bool:
        """Return whether this exact version and kind is built into Kubernetes.

        Only for these does the API server accept strategic merge patches.
        """
        return builtin_types().find(api_version, kind) is not None

    def _build_schema(self, api_version: str, kind: str) -> Schema:
        if not kind:
            return UNKNOWN
        group, _ = split_api_version(api_version)
        entries = (
            entry for entry in (*self._entries, *KUSTOMIZATION) if entry.is_about(group, kind)
        )
        return apply_schema_entries(self._base_schema(api_version, kind), entries)

    def _base_schema(self, api_version: str, kind: str) -> Schema:
        group, version = split_api_version(api_version)
        return (
            self._custom.get((group, version, kind))
            or builtin_types().find(api_version, kind)
            or self._newest_crd_version(group, kind)
            or builtin_types().find_newest(group, kind)
            or (self._list_schema(api_version, kind) if is_list(kind) else None)
            or generic_resource(kind)
        )

    def _newest_crd_version(self, group: str, kind: str) -> Schema | None:
        versions = [v for g, v, k in self._custom if (g, k) == (group, kind)]
        if not versions:
            return None
        return self._custom[group, max(versions, key=version_priority), kind]

    def _list_schema(self, api_version: str, kind: str) -> Schema:
        """Build the schema of a resource list; items of a plain `List` declare their kind."""

        def build_children() -> Children:
            item = self.for_resource(api_version, item_kind(kind))
            items = Schema(
                lambda: Children(item=item if item.is_resource else generic_resource()),
                shape="list",
            )
            return Children({"items": items})

        return Schema(
            build_children, shape="struct", type_name=kind, is_known=False, is_resource=True
        )


_BUILT_IN: Final = SchemaSet()


def schema_of_data(resource: object) -> Schema:
    """Return the built-in schema for the `apiVersion` and `kind` in a resource's plain data."""
    if not isinstance(resource, dict):
        return UNKNOWN
    api_version, kind = resource.get("apiVersion", ""), resource.get("kind", "")
    return _BUILT_IN.for_resource(str(api_version), str(kind))
