"""A typed value is refused only where the API server would refuse it."""

import pytest

from pkgupdate.document.document import Document
from pkgupdate.planning.field_types import is_int_or_string_field, type_problem

WEB = "apps/Deployment/shop/web"
POD = ("spec", "template", "spec")
CONTAINER = (*POD, "containers", 0)
NUMBER, BOOLEAN = "this field needs a whole number", "this field needs true or false"
LIMITS = (*CONTAINER, "resources", "limits")
MEMORY = "`memory` needs a quantity, such as 3, 500m, 2G or 2Gi"
QUOTES = "this field is a string: put it in quotes"
SCALAR = "this is a list, but the field needs a single value"

CASES = {
    "word for replicas": (WEB, ("spec", "replicas"), "1", "ten", NUMBER),
    "quoted replicas": (WEB, ("spec", "replicas"), "1", '"3"', NUMBER),
    "fraction for replicas": (WEB, ("spec", "replicas"), "1", "1.5", NUMBER),
    "number for replicas": (WEB, ("spec", "replicas"), "1", "10", ""),
    "word for containerPort": (WEB, (*CONTAINER, "ports", 0, "containerPort"), "1", "web", NUMBER),
    "word for a boolean": (WEB, (*POD, "hostNetwork"), "true", "maybe", BOOLEAN),
    "name for a probe's port": (
        WEB,
        (*CONTAINER, "livenessProbe", "httpGet", "port"),
        "1",
        "a",
        "",
    ),
    "name for targetPort": ("Service/shop/web", ("spec", "ports", 0, "targetPort"), "1", "web", ""),
    "name for a Service's port": (
        "Service/shop/web",
        ("spec", "ports", 0, "port"),
        "1",
        "a",
        NUMBER,
    ),
    "quantity": (WEB, (*CONTAINER, "resources", "limits", "cpu"), "1", "500m", ""),
    "negative replicas": (WEB, ("spec", "replicas"), "1", "-1", "`replicas` cannot be negative"),
    "no replicas": (WEB, ("spec", "replicas"), "1", "0", ""),
    "unknown suffix": (WEB, (*LIMITS, "memory"), "1Gi", "2GB", MEMORY),
    "negative quantity": (WEB, (*LIMITS, "memory"), "1Gi", "-1Gi", "`memory` cannot be negative"),
    "number in a typed map": (WEB, POD, "{hostname: a}", "{hostname: 1}", QUOTES),
    "list in a typed map": (WEB, POD, "{hostname: a}", "{hostname: [b]}", SCALAR),
    "new field in a typed map": (WEB, POD, "{hostname: a}", "{hostname: a, priority: 1}", ""),
    "map in place of nothing": ("", ("a",), "{b: null}", "{b: {c: 1}}", ""),
    "word beside numbers": (WEB, (*LIMITS, "memory"), "1", "much", MEMORY),
    "boolean for a quantity": (WEB, (*LIMITS, "memory"), "1Gi", "true", MEMORY),
    "number beside strings": (WEB, (*LIMITS, "cpu"), "500m", "3", ""),
    "fraction beside strings": (WEB, (*LIMITS, "cpu"), "500m", "0.5", ""),
    "quantity in a typed map": (WEB, LIMITS, "{memory: 1Gi}", "{memory: 2GB}", MEMORY),
    "placeholder beside placeholders": (WEB, (*LIMITS, "memory"), "${SMALL}", "${LARGE}", ""),
    "size of a volume": (
        WEB,
        (*POD, "volumes", 0, "emptyDir", "sizeLimit"),
        "1Gi",
        "2GB",
        MEMORY.replace("memory", "sizeLimit"),
    ),
    "number for a string": (WEB, (*POD, "hostname"), "a", "1", QUOTES),
    "quantity in a values file": ("", ("resources", "limits", "memory"), "1Gi", "2GB", ""),
    "negative in a values file": ("", ("replicas",), "1", "-1", ""),
    "amount in a values file": ("", ("rollingUpdate", "maxSurge"), "25%", "1", ""),
    "tag in a values file": ("", ("image", "tag"), "v1", "1.10", QUOTES),
    "null for a string in a values file": ("", ("limits", "cpu"), "100m", "null", ""),
    "null for a map in a values file": ("", ("resources",), "{a: 1}", "null", ""),
    "percentage": (WEB, ("spec", "strategy", "rollingUpdate", "maxSurge"), "1", "25%", ""),
    "custom resource": ("a.io/Widget/shop/web", ("spec", "replicas"), "1", "auto", ""),
    "values file": ("", ("replicas",), "1", "auto", ""),
}


@pytest.mark.parametrize(
    ("resource", "path", "side", "typed", "problem"), CASES.values(), ids=CASES
)
def test_value_needs_the_type_of_its_field(resource, path, side, typed, problem):
    sides = [Document(side).data] * 2
    assert type_problem(Document(typed).data, sides, resource, path) == problem


CRD = "apiextensions.k8s.io/CustomResourceDefinition/a"
SCHEMA = ("spec", "versions", 0, "schema", "openAPIV3Schema")
OPEN = {
    "null removes the field": (WEB, ("spec", "replicas"), ("1", "2"), "null"),
    "the sides have texts": (WEB, (*POD, "hostname"), ("a", "b"), "c"),
    "the sides differ in type": (WEB, ("spec", "replicas"), ("1", "${COUNT}"), "${OTHER}"),
    "a whole resource": (WEB, (), ("1", "2"), "a"),
    "an item of a list": (WEB, (*CONTAINER, "args", 0), ("1", "2"), "a"),
    "a user-defined key": (WEB, ("metadata", "labels", "shard"), ("1", "2"), "a"),
    "an unknown field": (WEB, ("spec", "shards"), ("1", "2"), "a"),
    "a variable's value": (WEB, (*CONTAINER, "env", 0, "value"), ("1", "2"), "a"),
    "a limit in a schema": (CRD, (*SCHEMA, "maximum"), ("1", "2"), "1.5"),
}


@pytest.mark.parametrize(("resource", "path", "sides", "typed"), OPEN.values(), ids=OPEN)
def test_value_is_taken_unless_the_type_of_its_field_is_certain(resource, path, sides, typed):
    values = [Document(side).data for side in sides]
    assert type_problem(Document(typed).data, values, resource, path) == ""


@pytest.mark.parametrize(
    ("path", "expected"),
    [
        (("spec", "ports", 0, "targetPort"), True),
        (("spec", "minAvailable"), True),
        (("spec", "hostname"), False),
        (("data", "port"), False),
        (("spec", "template", "metadata", "annotations", "port"), False),
    ],
)
def test_only_ports_and_amounts_of_a_spec_take_a_number_or_a_text(path, expected):
    assert is_int_or_string_field(path) is expected
