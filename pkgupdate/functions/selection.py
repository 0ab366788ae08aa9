"""Select resources and fields, as kpt's and kustomize's selectors do."""

import json
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Any, Final

from pkgupdate import profiles
from pkgupdate.document.kubernetes_values import map_at_path, scalar_text
from pkgupdate.errors import install_hint
from pkgupdate.functions.failures import Unsupported
from pkgupdate.kptfile.selectors import identifying_fields
from pkgupdate.patch.json_values import Map
from pkgupdate.util.regex import regex

_REQUIREMENT: Final = regex(
    r"!\s*(?P<absent>[\w./-]+)|(?P<key>[\w./-]+)"
    r"(?:\s*(?P<sign>==?|!=|<|>)\s*(?P<value>[\w.-]*)"
    r"|\s+(?P<word>in|notin)\s*\((?P<values>[\w.,\s-]*)\))?"
)


def maps_at_path(data: Any, path: Sequence[str], *, create: bool = False) -> Iterator[Map]:
    """Yield the maps at a path, descending into every list item.

    create: add missing maps, except where `[]` after a key marks a list.
    """
    if isinstance(data, list):
        for item in data:
            yield from maps_at_path(item, path, create=create)
    elif isinstance(data, dict) and not path:
        yield data
    elif isinstance(data, dict):
        key = path[0].removesuffix("[]")
        if create and key == path[0] and data.get(key) is None:
            data[key] = {}
        yield from maps_at_path(data.get(key), path[1:], create=create)


def is_cluster_scoped(resource: Map) -> bool:
    """Return whether a resource has one of Kubernetes' own cluster-scoped kinds."""
    own = identifying_fields(resource)
    is_builtin = "." not in own["group"] or own["group"].endswith(".k8s.io")
    return is_builtin and own["kind"] in profiles.names("functions", "cluster_scoped")


def matches_label_selector(labels: Map, selector: str) -> bool:
    """Evaluate a Kubernetes label selector, such as `tier in (web, db),!canary`."""
    requirements = re.findall(r"(?:\([^()]*\)|[^,])+", selector.strip())
    results = [
        _satisfies_requirement(labels, text.strip()) for text in requirements
    ]  # validates them all
    return all(results)


def _satisfies_requirement(labels: Map, requirement: str) -> bool:
    found = _REQUIREMENT.fullmatch(requirement)
    if not found:
        raise Unsupported(f"cannot parse the selector {requirement!r}")
    if found["absent"]:
        return found["absent"] not in labels
    operator = found["sign"] or found["word"]
    is_negated = operator in ("!=", "notin")
    if found["key"] not in labels:
        return is_negated
    actual = scalar_text(labels[found["key"]])
    wanted = [value.strip() for value in (found["value"] or found["values"] or "").split(",")]
    if operator in ("<", ">"):
        low, high = (actual, wanted[0]) if operator == "<" else (wanted[0], actual)
        return all(re.fullmatch(r"-?\d{1,18}", n) for n in (low, high)) and int(low) < int(high)
    return not operator or (actual in wanted) != is_negated


def evaluate_when_condition(condition: str, resources: Sequence[Map]) -> bool:
    """Evaluate a function's `when`, a CEL expression over the selected `resources`.

    Raises Unsupported on any failure, because kpt's CEL environment has more functions.
    """
    try:
        from cel_expr_python import cel
    except ImportError as error:
        raise Unsupported(f"`when` needs CEL: {install_hint('cel-expr-python')}") from error
    environment = cel.NewEnv(variables={"resources": cel.Type.List(cel.Type.DYN)})
    plain = json.loads(json.dumps(resources))  # the library rejects subclasses of int and float
    for resource in plain:
        # kpt adds the empty strings, and gives every resource annotations about its file.
        metadata = {"name": "", "namespace": ""} | map_at_path(resource, "metadata")
        resource["metadata"] = metadata | {"annotations": map_at_path(metadata, "annotations")}
        resource.setdefault("apiVersion", "")
    with suppress(RuntimeError):
        result = environment.compile(condition).eval(data={"resources": plain})
        if result.type() == cel.Type.BOOL:
            return bool(result.value())
    raise Unsupported("`when` cannot be evaluated to true or false")
