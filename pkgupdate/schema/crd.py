"""Schemas from CustomResourceDefinitions.

Read as the API server reads a structural schema: values may be anything that
`x-kubernetes-preserve-unknown-fields` or a missing schema leaves open, an embedded resource has the
metadata of every resource, and a list merges by its `x-kubernetes-list-type`. Malformed parts are
treated as unknown: a definition that the server would refuse must not stop a merge.
"""

from collections.abc import Mapping
from typing import Any

from pkgupdate.schema.api_versions import split_api_version
from pkgupdate.schema.builtin import builtin_types
from pkgupdate.schema.schema import UNKNOWN, Children, ListRule, Schema, Shape

_SHAPES: dict[str, Shape] = {
    "array": "list",
    "boolean": "scalar",
    "integer": "scalar",
    "number": "scalar",
    "string": "scalar",
}


def crd_schemas(resource: object) -> dict[tuple[str, str, str], Schema]:
    """Return the schemas that a resource defines, by (group, version, kind).

    resource: plain data of any resource; no result if it is not a CustomResourceDefinition, or one
    without a usable schema. Both `apiextensions.k8s.io/v1` and `v1beta1` are read.
    """
    crd = _map_or_empty(resource)
    group, _ = split_api_version(str(crd.get("apiVersion", "")))
    if group != "apiextensions.k8s.io" or crd.get("kind") != "CustomResourceDefinition":
        return {}
    spec = _map_or_empty(crd.get("spec"))
    names = _map_or_empty(spec.get("names"))
    shared = _map_or_empty(spec.get("validation"))
    versions = [_map_or_empty(v) for v in _list_or_empty(spec.get("versions"))] or [
        {"name": spec.get("version")}
    ]
    kind = _string_or_empty(names.get("kind"))
    schemas = {}
    for version in versions:
        root = (_map_or_empty(version.get("schema")) or shared).get("openAPIV3Schema")
        if kind and isinstance(root, Mapping):
            identity = (
                _string_or_empty(spec.get("group")),
                _string_or_empty(version.get("name")),
                kind,
            )
            schemas[identity] = _resource_schema(root, type_name=kind)
    return schemas


def generic_resource(type_name: str = "") -> Schema:
    """Return the schema for an unknown kind, which describes only its metadata."""
    return Schema(
        lambda: Children(_resource_fields()),
        shape="struct",
        type_name=type_name,
        is_known=False,
        is_resource=True,
    )


def _resource_schema(schema: Mapping[str, Any], type_name: str = "") -> Schema:
    """Build the schema of a root or embedded resource, adding the standard metadata."""

    def build_children() -> Children:
        declared = _child_schemas(schema)
        return declared._replace(fields={**declared.fields, **_resource_fields()})

    return Schema(build_children, shape="struct", type_name=type_name, is_resource=True)


def _resource_fields() -> dict[str, Schema]:
    scalar = Schema(shape="scalar")
    metadata = builtin_types().struct_schema("ObjectMeta")
    return {"apiVersion": scalar, "kind": scalar, "metadata": metadata}


def _convert_schema(data: object) -> Schema:
    """Convert a JSON schema to a `Schema`."""
    if not isinstance(data, Mapping):
        return UNKNOWN
    if data.get("x-kubernetes-embedded-resource") is True:
        return _resource_schema(data)
    rule = _list_rule(data)
    strategy = data.get("x-kubernetes-patch-strategy")
    return Schema(
        lambda: _child_schemas(data),
        shape=_schema_shape(data),
        list_rule=rule,
        atomic=rule is not None and rule.kind == "atomic",
        patch_strategies=tuple(strategy.split(",")) if isinstance(strategy, str) else (),
        patch_merge_key=_string_or_empty(data.get("x-kubernetes-patch-merge-key")),
    )


def _child_schemas(schema: Mapping[str, Any]) -> Children:
    declared = _map_or_empty(schema.get("properties"))
    values = schema.get("additionalProperties")
    is_open = (
        values is True
        or schema.get("x-kubernetes-preserve-unknown-fields") is True
        or (_schema_shape(schema) == "any")
    )
    undeclared = UNKNOWN if is_open else None
    return Children(
        fields={str(name): _convert_schema(field) for name, field in declared.items()},
        values=_convert_schema(values) if isinstance(values, Mapping) else undeclared,
        item=_convert_schema(schema.get("items")),
    )


def _schema_shape(schema: Mapping[str, Any]) -> Shape:
    if isinstance(schema.get("properties"), Mapping):
        return "struct"
    if isinstance(schema.get("additionalProperties"), Mapping):
        return "map"
    return _SHAPES.get(_string_or_empty(schema.get("type")), "any")


def _list_rule(schema: Mapping[str, Any]) -> ListRule | None:
    match schema.get("x-kubernetes-list-type"):
        case "atomic":
            return ListRule("atomic")
        case "set":
            return ListRule("set")
        case "map":
            keys = _list_or_empty(schema.get("x-kubernetes-list-map-keys"))
        case _:
            keys = [schema.get("x-kubernetes-patch-merge-key")]
    names = tuple(key for key in keys if isinstance(key, str) and key)
    if not names or len(names) != len(keys):
        return None
    return ListRule("map", names, _key_defaults(schema, names))


def _key_defaults(schema: Mapping[str, Any], keys: tuple[str, ...]) -> dict[str, str]:
    fields = _map_or_empty(_map_or_empty(schema.get("items")).get("properties"))
    defaults = {key: _map_or_empty(fields.get(key)).get("default") for key in keys}
    return {key: _scalar_text(d) for key, d in defaults.items() if isinstance(d, str | int | float)}


def _scalar_text(value: str | int | float) -> str:
    """Return the scalar as YAML writes it."""
    if isinstance(value, bool):
        return "true" if value else "false"
    return str(value)


def _string_or_empty(data: object) -> str:
    return data if isinstance(data, str) else ""


def _map_or_empty(data: object) -> Mapping[str, Any]:
    return data if isinstance(data, Mapping) else {}


def _list_or_empty(data: object) -> list[Any]:
    return data if isinstance(data, list) else []
