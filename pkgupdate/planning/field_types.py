"""Refuse a typed value that the API server would not take for a field of a built-in kind.

The table of built-in types knows which fields are scalars. The two sides show which kind of scalar.

    field                    taken              refused
    a quantity               3, "3", 500m       2GB, -1Gi
    replicas                 0                  -1, "3", ten
    any other, in any file   what a side has    a number, where both sides have a string;
                                                a list, where they have a map
    in a values file         also null, and a number for a port or for `maxSurge`
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Final

from pkgupdate.document.values import MaybeValue, Missing, Typed, to_plain
from pkgupdate.field_paths import Path
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.patch.server import QUANTITIES, UNSET_PORTS
from pkgupdate.schema import Schema
from pkgupdate.schema.builtin import builtin_types
from pkgupdate.schema.quantity import parse_quantity

_AMOUNTS: Final = ("maxSurge", "maxUnavailable", "minAvailable")
_INT_OR_STRING: Final = ("port", "targetPort", *_AMOUNTS)
"""Fields of a `spec` that may have the type IntOrString in Kubernetes, where `"1"` is not `1`."""
_TAKE_TEXT: Final = {*QUANTITIES, *UNSET_PORTS, ("EnvVar", "value")}
"""Fields, each with its type, that take a text although both sides may have written a number."""
_NEEDS: Final = {"int": "a whole number", "bool": "true or false"}


def is_int_or_string_field(path: Path) -> bool:
    """Return whether a field may take a number although both sides have a string."""
    return path[:1] == ("spec",) and path[-1] in _INT_OR_STRING and "metadata" not in path


def type_problem(value: MaybeValue, sides: Sequence[MaybeValue], resource: str, path: Path) -> str:
    """Say why a field does not take a value, or something in it; empty if it may."""
    known: dict[Path, list[MaybeValue]] = defaultdict(list)
    for side in sides:
        for place, node in _nodes(side, path):
            known[place].append(node)
    for place, node in _nodes(value, path):
        removes_default = not resource and _is_null(node)  # as Helm reads a values file
        if removes_default or node in known[place]:
            continue
        problem = _shape_problem(node, known[place])
        if not (problem or isinstance(node, dict | list)):
            problem = _scalar_problem(node, known[place], resource, place)
        if problem:
            return problem
    return ""


def _nodes(value: MaybeValue, path: Path) -> Iterator[tuple[Path, MaybeValue]]:
    """Yield a value and all that is in it, with paths. All items of a list have the position 0."""
    yield path, value
    if isinstance(value, dict):
        for key, field in value.items():
            yield from _nodes(field, (*path, str(key)))
    elif isinstance(value, list):
        for item in value:
            yield from _nodes(item, (*path, 0))


def _shape_problem(value: MaybeValue, sides: Sequence[MaybeValue]) -> str:
    shapes = {_shape(side) for side in sides if not _is_null(side)}
    if not shapes or _shape(value) in shapes:
        return ""
    return f"this is {_shape(value)}, but the field needs {' or '.join(sorted(shapes))}"


def _shape(value: MaybeValue) -> str:
    if isinstance(value, dict):
        return "a map"
    return "a list" if isinstance(value, list) else "a single value"


def _is_null(value: MaybeValue) -> bool:
    return isinstance(value, Typed) and value.tag == "null"


def _scalar_problem(
    value: MaybeValue, sides: Sequence[MaybeValue], resource: str, path: Path
) -> str:
    problem = _amount_problem(value, resource, path)
    # A side such as `${MEMORY}` shows that something fills the field in later.
    if problem and not any(_amount_problem(side, resource, path) for side in sides):
        return problem
    if sides and all(isinstance(side, str) for side in sides) and not isinstance(value, str):
        return "" if _takes_number(resource, path) else "this field is a string: put it in quotes"
    tags = {side.tag if isinstance(side, Typed) else "" for side in sides}
    needed = tags.pop() if len(tags) == 1 else ""
    if needed not in _NEEDS or (isinstance(value, Typed) and value.tag in (needed, "null")):
        return ""
    return f"this field needs {_NEEDS[needed]}" if _has_one_type(resource, path) else ""


def _takes_number(resource: str, path: Path) -> bool:
    if not resource:  # a chart copies its values into a `spec`, where `"1"` would be invalid
        return is_int_or_string_field(("spec", *path))
    return is_int_or_string_field(path) or _is_quantity(resource, path)


def _amount_problem(scalar: MaybeValue, resource: str, path: Path) -> str:
    """Say why a scalar is not the quantity or the number of replicas that its field needs."""
    if isinstance(scalar, Missing) or (amount := to_plain(scalar)) is None:
        return ""
    if _is_quantity(resource, path):
        quantity = parse_quantity(amount)
        if quantity is None:
            return f"`{path[-1]}` needs a quantity, such as 3, 500m, 2G or 2Gi"
        if quantity < 0:
            return f"`{path[-1]}` cannot be negative"
    if path[-1:] == ("replicas",) and _has_one_type(resource, path):
        if type(amount) is not int:
            return f"this field needs {_NEEDS['int']}"
        if amount < 0:
            return "`replicas` cannot be negative"
    return ""


def _is_quantity(resource: str, path: Path) -> bool:
    """A field of the table has either one quantity, or a map of them, as `limits` does."""
    for field in (path, path[:-1]):
        parent = _parent_schema(resource, field)
        if parent and (parent.type_name, field[-1]) in QUANTITIES:
            return True
    return False


def _has_one_type(resource: str, path: Path) -> bool:
    parent = _parent_schema(resource, path)
    if parent is None or not isinstance(name := path[-1], str):
        return False
    # A CRD's schema has limits and defaults of any type.
    is_struct = parent.shape == "struct" and parent.type_name != "JSONSchemaProps"
    takes_text = (parent.type_name, name) in _TAKE_TEXT or name in _AMOUNTS
    return is_struct and parent.field(name).shape == "scalar" and not takes_text


def _parent_schema(resource: str, path: Path) -> Schema | None:
    """Return the schema of what has a field; None unless the resource's kind is built in."""
    if not (resource and path):
        return None
    identity = parse_resource_id(resource)
    parent = builtin_types().find_newest(identity.group, identity.kind)
    if parent is None:
        return None
    for segment in path[:-1]:
        parent = parent.field(segment) if isinstance(segment, str) else parent.items()
    return parent
