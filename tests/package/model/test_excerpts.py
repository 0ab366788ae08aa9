"""A text is shortened only where its style is known."""

import json

import pytest
import yaml

from pkgupdate.package.model.excerpts import abridge_manifest, cut_list, without_unused_schemas

DASHBOARD = """\
data:
  a.json: |
    {
      "items": "x, *y",
      "url": "/d?a=1&b=2"
    }
"""


def test_list_with_embedded_json_is_split_as_text():
    item = DASHBOARD.replace("\n", "\n  ").rstrip()
    head, items = cut_list(f"kind: List\nitems:\n- {item}\n- a: 1\n")
    assert (head, items) == ("kind: List\nitems:", [DASHBOARD, "a: 1\n"])


@pytest.mark.parametrize("items", ["- a: 1\n-\n  a: 2", "- a: &x 1\n- a: *x", "- {a: 1}"])
def test_list_in_another_style_is_left_to_the_parser(items):
    assert cut_list(f"kind: List\nitems:\n{items}\n") is None


def test_schema_stays_if_an_alias_refers_to_it():
    crd = "spec:\n  openAPIV3Schema:\n    a: &shared {type: string}\n  other: *shared\n"
    assert abridge_manifest(crd) == crd


def object_schema(**fields):
    return {"type": "object", "properties": fields}


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_reduced_crd_keeps_used_fields_defaults_and_constraints(newline):
    text = {"type": "string", "maxLength": 3}
    anything = {"x-kubernetes-preserve-unknown-fields": True}
    constraints = {"required": ["unused"], "not": {"properties": {"unused": text}}}

    def crd(unused, description):
        schema = object_schema(
            description={"description": description, **text},
            properties={"type": "array", "items": object_schema(used=text, unused=unused)},
            port={"type": "integer", "default": 80},
            unused=unused,
            nested=object_schema(port={"default": 80}) if unused is text else unused,
        )
        return {"schema": {"openAPIV3Schema": schema | constraints}, "served": True}

    source = yaml.safe_dump(json.loads(json.dumps(crd(text, "Long:\nunused:\n  text. " * 9))))
    reduced = without_unused_schemas(
        source.replace("\n", newline), {"description", "properties", "used"}
    )
    assert yaml.safe_load(reduced) == crd(anything, "")


def test_crd_with_an_alias_is_not_reduced():
    crd = "schema:\n  openAPIV3Schema:\n    properties:\n      a: &a {type: string}\n      b: *a\n"
    assert without_unused_schemas(crd, {"b"}) == crd
