"""Schema fields are identified by path, not by words that occur in the text."""

import textwrap

import pytest

from pkgupdate.package.checks.routine.crd_schemas import Aspect, compare_crds
from pkgupdate.report.crd_changes import summarize_crd_change

HEAD = """\
spec:
  names:
    kind: Shop
  versions:
"""
VERSION = """\
  - additionalPrinterColumns:
    - jsonPath: .spec.size
      name: Size
    name: {name}
    schema:
      openAPIV3Schema:
        description: |-
          properties:
            none: of these
        properties:
{fields}
        type: object
        x-kubernetes-validations:
        - message: none
          properties:
            none: either
    served: true
"""
PROXY = """\
mail:
  properties:
    proxy: {type: string}
chat:
  items:
    properties:
      "name":
        type: string
"""
IN_CHAT = PROXY + "      proxy: {type: string}\n"
DESCRIBED = """\
description:
  description: 'a text
    properties: of it'
  properties:
    properties:
      additionalProperties:
        properties:
          items:
            type: string
"""


def definition(**versions: str) -> str:
    return HEAD + "".join(
        VERSION.format(name=name, fields=textwrap.indent(fields, " " * 10).rstrip())
        for name, fields in versions.items()
    )


@pytest.mark.parametrize(
    ("before", "after", "new"),
    [
        pytest.param({"v1": PROXY}, {"v1": IN_CHAT}, ["chat.proxy"], id="a name known elsewhere"),
        pytest.param({"v1": "a: {}"}, {"v1": "a: {}\n" + PROXY}, ["chat", "mail"], id="outermost"),
        pytest.param({"v1": IN_CHAT}, {"v1": PROXY}, [], id="none added"),
        pytest.param({"v1": PROXY}, {"v1": PROXY, "v2": PROXY}, [], id="a new version"),
        pytest.param(
            {"v1": PROXY, "v2": IN_CHAT}, {"v1": IN_CHAT, "v2": IN_CHAT}, ["chat.proxy"], id="in v1"
        ),
        pytest.param({"v1": "a: {}"}, {"v1": "a: {properties: {b: {}}}"}, ["b"], id="flow style"),
    ],
)
def test_new_schema_fields_are_found_by_path(
    before: dict[str, str], after: dict[str, str], new: list[str]
) -> None:
    changes = summarize_crd_change(definition(**before), definition(**after)).crd_changes
    assert [name for c in changes if c.aspect == "new-fields" for name in c.names] == new


def test_a_field_may_have_the_name_of_a_keyword() -> None:
    old, new = definition(v1=DESCRIBED), definition(v1=DESCRIBED.replace("items:", "enum:"))
    assert [change[:2] for change in compare_crds(old, new).fields] == [
        (Aspect.REMOVED, ("description", "properties", "items")),
        (Aspect.ADDED, ("description", "properties", "enum")),
    ]


def test_stricter_status_is_not_a_narrowed_field() -> None:
    old = definition(v1="spec: {}\nstatus: {}")
    new = definition(v1="spec: {required: [a]}\nstatus: {required: [b]}")
    assert summarize_crd_change(old, new).text.startswith("1 field narrowed: a;")
