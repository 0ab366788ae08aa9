"""The built-in Kubernetes types, from the generated table beside this module.

The table combines Kubernetes 1.25 to 1.37; tools/generate_schema_table.py describes its notation.
The table and each of its types are loaded on first use.
"""

import json
from collections.abc import Set
from functools import cache, cached_property
from pathlib import Path
from typing import Final

from pkgupdate.schema.api_versions import split_api_version, version_priority
from pkgupdate.schema.schema import Children, ListRule, Schema
from pkgupdate.util.regex import regex

_WORD = regex(r"([^\[\]{}:;]+)((?:\[\]|\{\})*)(?::([^;]+))?(?:;(.*))?")
_RESOURCE = regex(r"apiVersion .*\bmetadata:ObjectMeta\b")
_FORMER_GROUPS = {"extensions": ("apps", "networking.k8s.io", "policy")}
"""The successors of API groups that were removed before the table's oldest version."""


class BuiltinTypes:
    """The table: API versions with their kinds, and structs with their fields."""

    def __init__(self, kinds: dict[str, str], types: dict[str, str]) -> None:
        """Both arguments are in the notation of the table."""
        self._kinds = kinds
        self._types = types
        self._structs: dict[str, Children] = {}

    def find(self, api_version: str, kind: str) -> Schema | None:
        """Return the kind in exactly this version."""
        type_id = self._type_ids_by_kind(api_version).get(kind)
        return self.struct_schema(type_id) if type_id else None

    def find_newest(self, group: str, kind: str) -> Schema | None:
        """Return the kind in the newest version of the group that has it."""
        for name in (group, *_FORMER_GROUPS.get(group, ())):
            for api_version in self._versions_by_group.get(name, ()):
                if found := self.find(api_version, kind):
                    return found
        return None

    @cached_property
    def field_names(self) -> Set[str]:
        """The field names of all built-in types."""
        words = (word for fields in self._types.values() for word in fields.split())
        return {match[1] for word in words if (match := _WORD.match(word))}

    def struct_schema(self, type_id: str) -> Schema:
        """Return the schema of a struct, without field-level merge markers."""
        return self._value_schema("", type_id, {})

    def resolve_openapi_ref(self, reference: str) -> Schema | None:
        """Return the struct of an OpenAPI reference
        (`#/definitions/io.k8s.api.core.v1.PodSpec`).
        """
        *_, group, version, name = ("..." + reference).split(".")
        found = next((t for t in (f"{name}@{group}.{version}", name) if t in self._types), None)
        return self.struct_schema(found) if found else None

    def _type_ids_by_kind(self, api_version: str) -> dict[str, str]:
        words = self._kinds.get(api_version, "").split()
        pairs = (word.partition("=") for word in words)
        return {kind: type_id or kind for kind, _, type_id in pairs}

    @cached_property
    def _versions_by_group(self) -> dict[str, list[str]]:
        """The API versions of each group, newest first."""
        groups: dict[str, list[str]] = {}
        for api_version in self._kinds:
            groups.setdefault(split_api_version(api_version)[0], []).append(api_version)
        for versions in groups.values():
            versions.sort(key=lambda v: version_priority(split_api_version(v)[1]), reverse=True)
        return groups

    def _struct_fields(self, type_id: str) -> Children:
        found = self._structs.get(type_id)
        if found is None:
            fields = (self._parse_field(word) for word in self._types[type_id].split())
            found = self._structs[type_id] = Children(dict(fields))
        return found

    def _parse_field(self, word: str) -> tuple[str, Schema]:
        match = _WORD.fullmatch(word)
        assert match is not None, word
        name, shape, type_id, marks = match.groups(default="")
        pairs = (mark.partition("=") for mark in marks.split(";"))
        return name, self._value_schema(shape, type_id, {mark: value for mark, _, value in pairs})

    def _value_schema(self, shape: str, type_id: str, marks: dict[str, str]) -> Schema:
        """Build a schema from a value's shape, type and merge markers."""
        type_name = type_id.partition("@")[0]
        strategies = tuple(marks["patch"].split(",")) if "patch" in marks else ()
        if shape.startswith("[]"):
            return Schema(
                lambda: Children(item=self._value_schema(shape[2:], type_id, {})),
                shape="list",
                type_name=type_name,
                list_rule=_list_rule(marks),
                atomic="atomic" in marks,
                patch_strategies=strategies,
                patch_merge_key=marks.get("key", ""),
            )
        if shape.startswith("{}"):
            return Schema(
                lambda: Children(values=self._value_schema(shape[2:], type_id, {})),
                shape="map",
                type_name=type_name,
                patch_strategies=strategies,
            )
        if not type_id:
            return _SCALAR
        return Schema(
            lambda: self._struct_fields(type_id),
            shape="struct" if self._types[type_id] else "any",
            type_name=type_name,
            patch_strategies=strategies,
            is_resource=_RESOURCE.match(self._types[type_id]) is not None,
        )


_SCALAR: Final = Schema(shape="scalar")


def _list_rule(marks: dict[str, str]) -> ListRule | None:
    """Prefer list-map-keys to the patch merge key; a merged list without a key is a set."""
    if "keys" in marks:
        pairs = [key.partition("~") for key in marks["keys"].split(",")]
        keys = tuple(key for key, _, _ in pairs)
        return ListRule("map", keys, {key: default for key, _, default in pairs if default})
    if "key" in marks:
        return ListRule("map", (marks["key"],))
    if "set" in marks or "merge" in marks.get("patch", ""):
        return ListRule("set")
    return None


@cache
def builtin_types() -> BuiltinTypes:
    """Return the table, read from disk at the first call."""
    file = str(Path(__file__).with_name("kubernetes.json"))
    # The loader finds it in a zip file, too.
    table = json.loads(__loader__.get_data(file))  # type: ignore[name-defined]
    return BuiltinTypes(table["kinds"], table["types"])


def is_field_name(key: str) -> bool:
    """Return whether any built-in Kubernetes type has a field of this name."""
    return key in builtin_types().field_names
