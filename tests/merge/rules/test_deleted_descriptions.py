"""A description that the team deleted from a schema asks no question when upstream rewords it."""

import pytest
import yaml

from pkgupdate import Kind, Policy, merge_yaml

SCHEMA = ("spec", "validation", "openAPIV3Schema")


def collides(path, policy=None):
    def document(**description):
        value = {"type": "string", **description}
        for key in reversed(path):
            value = {key: value}
        return yaml.safe_dump(value)

    sides = document(description="Old."), document(description="New."), document()
    merged = merge_yaml(*sides, policy=policy or Policy())
    assert merged.text == document()
    return any(decision.kind is Kind.COLLISION for decision in merged.decisions)


@pytest.mark.parametrize(
    ("path", "is_question"),
    [
        pytest.param((*SCHEMA, "properties", "size"), False, id="a field"),
        pytest.param((*SCHEMA, "properties", "default", "items"), False, id="a list's items"),
        pytest.param((*SCHEMA, "properties", "size", "default"), True, id="data in a default"),
        pytest.param(("spec", "properties", "size"), True, id="no schema"),
    ],
)
def test_only_a_schemas_description_is_no_question(path, is_question):
    assert collides(path) is is_question


def test_a_colleagues_description_is_still_a_question():
    assert collides((*SCHEMA, "properties", "size"), Policy(merges_branches=True))
