"""Refuse a typed value that the API server would not take for a field of a built-in kind.

The table of built-in types knows which fields are scalars. The two sides show which kind of scalar.
"""

from collections.abc import Sequence
from typing import Final

from pkgupdate.document.values import MaybeValue, Typed
from pkgupdate.field_paths import Path
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.patch.server import QUANTITIES, UNSET_PORTS
from pkgupdate.schema.builtin import builtin_types

_AMOUNTS: Final = ("maxSurge", "maxUnavailable", "minAvailable")
_INT_OR_STRING: Final = ("port", "targetPort", *_AMOUNTS)
"""Fields of a `spec` that may have the type IntOrString in Kubernetes, where `"1"` is not `1`."""
_TAKE_TEXT: Final = {*QUANTITIES, *UNSET_PORTS, ("EnvVar", "value")}
"""Fields, each with its type, that take a text although both sides may have written a number."""
_NEEDS: Final = {"int": "a whole number", "bool": "true or false"}


def is_int_or_string_field(path: Path) -> bool:
    """Return whether a field may take a number although both sides have a string."""
    return path[:1] == ("spec",) and path[-1] in _INT_OR_STRING and "metadata" not in path


def type_problem(value: MaybeValue, sides: Sequence[MaybeValue], decision: Decision) -> str:
    """Say why a field of numbers or booleans does not take a value; empty if it may."""
    tags = {side.tag if isinstance(side, Typed) else "" for side in sides}
    needed = tags.pop() if len(tags) == 1 else ""
    if needed not in _NEEDS or (isinstance(value, Typed) and value.tag in (needed, "null")):
        return ""
    return f"this field needs {_NEEDS[needed]}" if _has_one_type(decision) else ""


def _has_one_type(decision: Decision) -> bool:
    if not (decision.resource and decision.path):
        return False
    resource = parse_resource_id(decision.resource)
    parent = builtin_types().find_newest(resource.group, resource.kind)
    *way, name = decision.path
    if parent is None or not isinstance(name, str):
        return False
    for segment in way:
        parent = parent.field(segment) if isinstance(segment, str) else parent.items()
    # A CRD's schema has limits and defaults of any type.
    is_struct = parent.shape == "struct" and parent.type_name != "JSONSchemaProps"
    takes_text = (parent.type_name, name) in _TAKE_TEXT or name in _AMOUNTS
    return is_struct and parent.field(name).shape == "scalar" and not takes_text
