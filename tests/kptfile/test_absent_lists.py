"""A function list that local removed, and the cases that are merged like any other field."""

import json

import pytest

from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.policy import Target
from tests.merge.helpers import merge_kptfile
from tests.support.pipelines import functions

BARE = "kind: Kptfile\n"
A, B = "image: a.io/a:v1", "image: a.io/b:v1"
ALIASES = "info: {site: &site example.org, man: *site}\n"
VALIDATORS = f"{BARE}pipeline:\n  validators: []\n"

CASES = {
    "upstream left the pipeline alone": (
        (functions(A), functions(A), BARE),
        ["kept local-only pipeline"],
    ),
    "upstream adds the first pipeline": (
        (BARE, functions(A), BARE),
        ["applied upstream-only pipeline"],
    ),
    "both sides added the Kptfile": (
        (None, functions(A), BARE),
        ["agreed same-change kind", "applied upstream-only pipeline"],
    ),
    "upstream's pipeline gets an unknown field": (
        (functions(A), f"{functions(A)}  generators: []\n", BARE),
        ["collision edit-delete pipeline"],
    ),
    "upstream's list becomes a string": (
        (functions(A) + "  validators: []\n", VALIDATORS + "  mutators: none\n", VALIDATORS),
        ["collision edit-delete pipeline.mutators"],
    ),
    "only local has an alias": (
        (functions(A), functions(A, B), BARE + ALIASES),
        ["kept local-only info", "collision edit-delete pipeline"],
    ),
    "the local Kptfile is not a map": (
        (functions(A), functions(A, B), "- Kptfile\n"),
        ["collision edit-edit ."],
    ),
}


@pytest.mark.parametrize("name", CASES)
def test_the_pipeline_is_decided_as_one_value_if(name):
    sides, summaries = CASES[name]
    assert merge_kptfile(*sides).summaries == summaries


@pytest.mark.parametrize(
    ("added", "is_protected"),
    [({"name": "b", "image": "b:v1"}, True), ({"configMap": {"a": "b"}}, False)],
    ids=["the name that it selects", "no name or image"],
)
def test_a_protection_applies_to_the_new_functions_of_a_removed_list(added, is_protected):
    protected = (Target("Kptfile", parse_pattern("pipeline.mutators[name=b]")),)
    upstream = functions(A, json.dumps(added)[1:-1], "image: c:v1")
    merged = merge_kptfile(functions(A), upstream, BARE, protected=protected)
    assert (added not in merged.data["pipeline"]["mutators"]) is is_protected
    assert {"image": "c:v1"} in merged.data["pipeline"]["mutators"]
