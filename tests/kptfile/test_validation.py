"""What is no Kptfile, function or resource gets one problem, and no traceback."""

import pytest

from pkgupdate.document.values import MISSING
from pkgupdate.kptfile.functions import matches_config_ref
from pkgupdate.kptfile.validation import kptfile_problems


def messages(kptfile, config=None):
    problems = kptfile_problems(kptfile, lambda path: True, read=lambda path: config)
    return [problem.message for problem in problems]


def with_mutator(function):
    return {"apiVersion": "kpt.dev/v1", "pipeline": {"mutators": [function]}}


@pytest.mark.parametrize(
    ("kptfile", "expected"),
    [
        (MISSING, []),
        (
            {"apiVersion": "kpt.dev/v1alpha1", "openAPI": {}},
            ["apiVersion is kpt.dev/v1alpha1, but kpt requires kpt.dev/v1"],
        ),
        (with_mutator("set-labels:v1"), ["pipeline.mutators 0: a function must be a map"]),
    ],
)
def test_a_wrong_whole_hides_the_problems_of_its_parts(kptfile, expected):
    assert messages(kptfile) == expected


@pytest.mark.parametrize(
    ("api_version", "needs_name"), [("v1", True), ("kustomize.config.k8s.io/v1beta1", False)]
)
def test_only_a_config_of_kustomize_needs_no_name(api_version, needs_name):
    kptfile = with_mutator({"image": "f:v1", "configPath": "c.yaml"})
    problems = messages(kptfile, f"apiVersion: {api_version}\nkind: A\n")
    assert bool(problems) == needs_name


@pytest.mark.parametrize("document", [["a"], {"kind": "A"}, {"kind": "A", "metadata": "a"}])
def test_a_config_ref_matches_only_a_resource(document):
    assert not matches_config_ref(document, {"kind": "A"})


LABELS = {"image": "set-labels:v1"}
NEEDS_BOTH = "configRef needs a kind and a name"
STEPS = {
    "a command instead of an image": ({"exec": "./set-labels"}, None),
    "a complete configRef": (LABELS | {"configRef": {"kind": "A", "name": "a"}}, None),
    "a configRef without a kind": (LABELS | {"configRef": {"name": "a"}}, NEEDS_BOTH),
    "a configRef without a name": (LABELS | {"configRef": {"kind": "A"}}, NEEDS_BOTH),
    "two configs": (
        LABELS | {"configMap": {"a": "b"}, "configPath": "a.yaml"},
        "configMap and configPath are mutually exclusive",
    ),
    "an absolute configPath": (
        LABELS | {"configPath": "/a.yaml"},
        "configPath /a.yaml is outside the package",
    ),
    "a configPath in the parent folder": (
        LABELS | {"configPath": "../a.yaml"},
        "configPath ../a.yaml is outside the package",
    ),
    "a list as configMap": (LABELS | {"configMap": ["a"]}, "configMap must be a map"),
    "a map as selectors": (LABELS | {"selectors": {"kind": "A"}}, "selectors must be a list"),
}


@pytest.mark.parametrize("name", STEPS)
def test_a_problem_names_its_step_and_the_cause(name):
    step, problem = STEPS[name]
    expected = [f"pipeline.mutators set-labels: {problem}"] if problem else []
    assert messages(with_mutator(step)) == expected


def test_a_missing_version_is_called_missing():
    assert messages({"kind": "Kptfile"}) == ["apiVersion is missing, but kpt requires kpt.dev/v1"]
