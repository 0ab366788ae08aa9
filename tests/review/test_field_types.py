"""A typed value is refused only where the API server would refuse it."""

import pytest

from pkgupdate.document.document import Document
from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.review.field_types import type_problem

WEB = "apps/Deployment/shop/web"
POD = ("spec", "template", "spec")
CONTAINER = (*POD, "containers", 0)
NUMBER, BOOLEAN = "this field needs a whole number", "this field needs true or false"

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
    "percentage": (WEB, ("spec", "strategy", "rollingUpdate", "maxSurge"), "1", "25%", ""),
    "custom resource": ("a.io/Widget/shop/web", ("spec", "replicas"), "1", "auto", ""),
    "values file": ("", ("replicas",), "1", "auto", ""),
}


@pytest.mark.parametrize(
    ("resource", "path", "side", "typed", "problem"), CASES.values(), ids=CASES
)
def test_value_needs_the_type_of_its_field(resource, path, side, typed, problem):
    sides = [Document(side).data] * 2
    decision = Decision(Kind.COLLISION, Rule.EDIT_EDIT, resource=resource, path=path)
    assert type_problem(Document(typed).data, sides, decision) == problem
