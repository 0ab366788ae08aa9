"""The paths and conditions that profile rows use."""

import pytest

from pkgupdate.field_paths import format_path
from pkgupdate.references.fields import evaluate_condition, find_fields

SPEC = {"volumes": [{"name": "data", "claim": "a"}, {"claim": "b"}, {"claim": None}]}


@pytest.mark.parametrize("pattern", ["volumes[*].claim", "**.claim"])
def test_found_fields_skip_nulls_and_identify_list_items_by_name(pattern):
    found = {format_path(path): value for path, value in find_fields(SPEC, pattern)}
    assert found == {"volumes[name=data].claim": "a", "volumes[1].claim": "b"}


def test_field_below_a_value_of_the_wrong_type_is_absent():
    assert not [*find_fields({"volumes": "none"}, "volumes[*].claim")]


@pytest.mark.parametrize(
    ("condition", "expected"),
    [
        ("replicas", True),
        ("paused", False),
        ("args", False),
        ("!missing", True),
        ("paused=false", True),
        ("type=NodePort|LoadBalancer", True),
        ("type=ClusterIP|", False),
        ("missing=ClusterIP|", True),
    ],
)
def test_condition_tests_presence_or_value(condition, expected):
    data = {"replicas": 0, "paused": False, "args": [], "type": "NodePort"}
    assert evaluate_condition(data, condition) is expected
