"""What the fields of a step say about it."""

import pytest

from pkgupdate.kptfile.functions import is_restricted, matches_config_ref, reads_package

LABELS = {"image": "set-labels:v1"}


@pytest.mark.parametrize(
    ("fields", "may_skip_resources", "needs_other_files"),
    [
        ({"configPath": "labels.yaml"}, False, False),
        ({"selectors": [{"kind": "Service"}]}, True, False),
        ({"onlyOnTuesdays": "true"}, True, False),
        ({"configRef": {"kind": "ConfigMap", "name": "labels"}}, False, True),
    ],
    ids=["a config file", "selectors", "an unknown field", "a config reference"],
)
def test_a_field_can_narrow_a_step_or_widen_its_input(
    fields, may_skip_resources, needs_other_files
):
    assert is_restricted(LABELS | fields) is may_skip_resources
    assert reads_package(LABELS | fields) is needs_other_files


@pytest.mark.parametrize(("name", "matches"), [("labels", True), ("setters", False)])
def test_a_config_ref_needs_every_field_to_match(name, matches):
    resource = {"kind": "ConfigMap", "metadata": {"name": "labels"}}
    assert matches_config_ref(resource, {"kind": "ConfigMap", "name": name}) is matches
