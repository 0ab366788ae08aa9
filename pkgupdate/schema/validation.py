"""Validate a value against the schema of a CRD, with the API server's reading of each keyword.

OpenAPI 3.0 schemas follow JSON Schema draft 4. tests/cluster compares the differences below with a
real server. CEL rules and `format` are not evaluated.
"""

import json
import math
from collections.abc import Iterator
from typing import Any, Final

from jsonschema import Draft4Validator, ValidationError, validators

from pkgupdate.schema.patterns import matches_pattern

_TOLERANCE: Final = 1e-9
"""The relative error within which the server takes a quotient for an integer."""


def schema_errors(schema: Any, value: Any) -> Iterator[ValidationError]:
    """Yield the errors of a value that is already pruned and defaulted."""
    for error in _Validator(schema).iter_errors(_whole_numbers_as_integers(value)):
        is_allowed_null = error.instance is None and _allows_null(error.schema)
        if not is_allowed_null:
            yield error


def _allows_null(schema: Any) -> bool:
    is_typed = "type" in schema or schema.get("x-kubernetes-int-or-string")
    return bool(schema.get("nullable")) or not is_typed


def _whole_numbers_as_integers(value: Any) -> Any:
    """kubectl sends `cpu: 1.0` as the JSON number 1."""
    if isinstance(value, dict):
        return {key: _whole_numbers_as_integers(child) for key, child in value.items()}
    if isinstance(value, list):
        return [_whole_numbers_as_integers(item) for item in value]
    if isinstance(value, float) and value.is_integer():
        return int(value)
    return value


def _pattern(_: Any, pattern: str, value: Any, __: Any) -> Iterator[ValidationError]:
    if isinstance(value, str) and matches_pattern(pattern, value) is False:
        yield ValidationError("the value does not match the pattern")


def _multiple_of(validator: Any, factor: float, value: Any, _: Any) -> Iterator[ValidationError]:
    if validator.is_type(value, "number"):
        quotient = value / factor  # 0.3 / 0.1 is 2.9999999999999996
        if not math.isclose(quotient, round(quotient), rel_tol=_TOLERANCE):
            yield ValidationError("the value is not a multiple")


def _int_or_string(validator: Any, is_set: Any, value: Any, schema: Any) -> Iterator[Any]:
    is_valid = validator.is_type(value, "integer") or isinstance(value, str)
    is_left_to_any_of = "anyOf" in schema and value is not None  # which states the same rule
    if is_set and not is_valid and not is_left_to_any_of:
        yield ValidationError("the value is neither an integer nor a string")


def _list_type(_: Any, list_type: Any, value: Any, schema: Any) -> Iterator[ValidationError]:
    if not isinstance(value, list) or list_type not in ("set", "map"):
        return
    identities = []
    for item in value:
        if list_type == "map" and isinstance(item, dict):
            item = [item.get(key) for key in schema.get("x-kubernetes-list-map-keys", ())]
        identities.append(json.dumps(item, sort_keys=True))
    if len(set(identities)) < len(identities):
        yield ValidationError("the list has duplicates")


def _embedded_resource(_: Any, is_set: Any, value: Any, __: Any) -> Iterator[ValidationError]:
    if is_set and isinstance(value, dict) and not (value.get("apiVersion") and value.get("kind")):
        yield ValidationError("an embedded resource needs apiVersion and kind")


def _other_fields(validator: Any, rule: Any, value: Any, schema: Any) -> Any:
    listed = {"properties": schema.get("properties", {})}
    return Draft4Validator.VALIDATORS["additionalProperties"](validator, rule, value, listed)


# CRDs may use neither `$ref`, which could start a download, nor `patternProperties`, which
# jsonschema would match by backtracking.
_Validator: Final[Any] = validators.extend(  # type: ignore[no-untyped-call]
    Draft4Validator,
    {
        "pattern": _pattern,
        "multipleOf": _multiple_of,
        "additionalProperties": _other_fields,
        "x-kubernetes-int-or-string": _int_or_string,
        "x-kubernetes-list-type": _list_type,
        "x-kubernetes-embedded-resource": _embedded_resource,
        **dict.fromkeys(("$ref", "patternProperties"), lambda *_: ()),
    },
)
