"""Schema fields are identified by path, not by words that occur in the text."""

import textwrap
from typing import Any

import pytest
import yaml

from pkgupdate.report.schema_fields import FieldPath, narrowed_fields, new_fields, schema_fields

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
        pytest.param({"v1": "a: {}"}, {"v1": "a: {properties: {b: {}}}"}, [], id="flow style"),
    ],
)
def test_new_schema_fields_are_found_by_path(
    before: dict[str, str], after: dict[str, str], new: list[str]
) -> None:
    assert new_fields(*(schema_fields(definition(**side)) for side in (before, after))) == new


@pytest.mark.parametrize("fields", [PROXY, IN_CHAT, DESCRIBED])
def test_schema_fields_agree_with_a_yaml_parser(fields: str) -> None:
    text = definition(v1beta1="a: {type: string}", v1=fields)
    versions = yaml.safe_load(text)["spec"]["versions"]
    assert schema_fields(text) == {
        version["name"]: paths(version["schema"]["openAPIV3Schema"]) for version in versions
    }


def paths(schema: Any, around: FieldPath = ()) -> set[FieldPath]:
    found = set()
    for name, field in schema.get("properties", {}).items():
        found |= {(*around, name), *paths(field, (*around, name))}
    for inner in {"items", "additionalProperties"} & schema.keys():
        found |= paths(schema[inner], around)
    return found


def test_stricter_status_is_not_a_narrowed_field() -> None:
    before = {("v1", (part,)): {"type": ["object"]} for part in ("spec", "status")}
    after = {
        place: {**known, "required": [f"{place[1][0]}Size"]} for place, known in before.items()
    }
    assert narrowed_fields(before, after) == ["specSize"]
