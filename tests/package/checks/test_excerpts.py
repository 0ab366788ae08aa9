"""Text inspection finds a block without a parser, or returns more text than was asked for."""

import json

import pytest
import yaml

from pkgupdate.package.model.excerpts import excerpt_at_path, list_items, without_unused_schemas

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
    assert list_items(f"kind: List\nitems:\n- {item}\n- a: 1\n") == [DASHBOARD, "a: 1\n"]


@pytest.mark.parametrize("key", ['"selector"', "'selector'", "selector "])
def test_unusually_written_key_stays_in_the_excerpt(key):
    assert "app: web" in excerpt_at_path(
        f"kind: Service\nspec:\n  {key}:\n    app: web\n", "spec.selector"
    )


@pytest.mark.parametrize("anchored", ["base: &labels {app: web}", "base: [&labels {app: web}]"])
def test_excerpt_of_a_document_with_an_alias_is_the_whole_text(anchored):
    text = f"{anchored}\nspec:\n  selector: *labels\n"
    assert excerpt_at_path(text, "spec.selector") == text


def test_excerpt_of_a_missing_key_is_empty():
    assert excerpt_at_path("kind: Service\nspec:\n  type: NodePort\n", "spec.selector") == ""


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
