"""A config that the real function rejects is an error. One that is not understood goes to kpt."""

import pytest
import yaml

from tests.support.function_runs import (
    LABEL_STEP,
    kptfile_with,
    krm_resource,
    render_error,
    rendered_files,
)

INVALID, LEFT_TO_KPT = "function-config", "function-unknown"
ORIGIN = "internal.kpt.dev/upstream-identifier"


def with_config(image, config):
    return {"Kptfile": kptfile_with({"image": image, "configPath": "c.yaml"}), "c.yaml": config}


def typed_config(kind, **fields):
    return krm_resource("c", kind, "fn.kpt.dev/v1alpha1", **fields)


@pytest.mark.parametrize(
    ("fields", "code", "why"),
    [
        ({"labels": {}}, INVALID, "it has no labels"),
        ({"labels": {"a": ["b"]}}, LEFT_TO_KPT, "has a value that is not a string"),
        ({"prefix": "a"}, LEFT_TO_KPT, "its config has the unknown field 'prefix'"),
        ({"apiVersion": "fn.kpt.dev/v2"}, LEFT_TO_KPT, "unknown type fn.kpt.dev/v2 SetLabels"),
        ({"metadata": {}}, INVALID, "c.yaml is not a resource with a name"),
        ({"fieldSpecs": [], "additionalLabelFields": []}, INVALID, "it has both"),
        ({"fieldSpecs": {"path": "spec"}}, INVALID, "additionalLabelFields must be a list"),
        ({"fieldSpecs": ["spec"]}, INVALID, "additionalLabelFields must be a map"),
        ({"fieldSpecs": [{"kind": "Pod"}]}, INVALID, "needs a path"),
        ({"fieldSpecs": [{"path": "spec//tags"}]}, INVALID, "needs a path"),
        ({"fieldSpecs": [{"path": "spec/a\\/b"}]}, LEFT_TO_KPT, "an escaped character"),
    ],
)
def test_set_labels_says_what_is_wrong_with_its_config(fields, code, why):
    config = typed_config("SetLabels", labels={"team": "web"}) | fields
    error = render_error(with_config("set-labels:v0.1.5", config))
    assert error.code == code
    assert why in error.why


def test_the_new_set_labels_leaves_a_config_file_without_labels_to_kpt():
    error = render_error(with_config("set-labels:v0.2.0", typed_config("SetLabels")))
    assert error.code == LEFT_TO_KPT
    assert "its config has no labels" in error.why


@pytest.mark.parametrize("count", [0, 2])
def test_a_config_file_must_hold_exactly_one_resource(count):
    configs = yaml.safe_dump_all([krm_resource("c", data={"team": "web"})] * count)
    error = render_error(with_config("set-labels:v0.2.0", configs))
    assert error.code == INVALID
    assert error.why == f"c.yaml matches {count} resources of the package, not one"


@pytest.mark.parametrize(
    ("version", "arguments", "code", "why"),
    [
        ("v0.4.1", {"name": "new"}, INVALID, "it has no namespace"),
        ("v0.4.1", {"namespace": "a", "namespaceMatcher": "b"}, LEFT_TO_KPT, "ignores namespaceM"),
    ],
)
def test_set_namespace_says_what_is_wrong_with_its_config(version, arguments, code, why):
    step = {"image": f"set-namespace:{version}", "configMap": arguments}
    error = render_error({"Kptfile": kptfile_with(step)})
    assert error.code == code
    assert why in error.why


def from_namespaces(namespaces, **arguments):
    """Return a package with one ConfigMap for each namespace that a resource had upstream."""
    step = {"image": "set-namespace:v0.4.5", "configMap": {"namespace": "new", **arguments}}
    files = {"Kptfile": kptfile_with(step)}
    for number, namespace in enumerate(namespaces):
        annotations = {ORIGIN: f"|ConfigMap|{namespace}|c{number}"}
        files[f"{number}.yaml"] = krm_resource(f"c{number}", metadata={"annotations": annotations})
    return files


@pytest.mark.parametrize(
    ("namespaces", "arguments"),
    [(["a", "b"], {}), (["~C"], {}), (["a"], {"namespaceMatcher": "a"})],
)
def test_set_namespace_goes_to_kpt_if_upstream_namespaces_would_decide(namespaces, arguments):
    error = render_error(from_namespaces(namespaces, **arguments))
    assert error.code == LEFT_TO_KPT
    assert f"the result depends on {ORIGIN}" in error.why


def test_set_namespace_moves_resources_from_one_upstream_namespace():
    changed = rendered_files(from_namespaces(["a", "a"]))
    assert [resource["metadata"]["namespace"] for resource in changed.values()] == ["new", "new"]


@pytest.mark.parametrize(
    ("field", "why"),
    [
        ("image: '' # kpt-set: ${name}:${tag}", "a pattern needs values for tag"),
        ("args: # kpt-set: ${name}\n- a", "the value of ${name} must be a list"),
    ],
)
def test_apply_setters_says_which_value_does_not_fit(field, why):
    step = {"image": "apply-setters:v0.2", "configMap": {"name": "web"}}
    text = f"{yaml.safe_dump(krm_resource('a'))}{field}\n"
    error = render_error({"Kptfile": kptfile_with(step), "a.yaml": text})
    assert (error.code, error.why) == (INVALID, why)


def test_a_config_that_writes_a_runtime_annotation_goes_to_kpt():
    step = {"image": "set-annotations:v0.1.4", "configMap": {"config.kubernetes.io/path": "b.yaml"}}
    error = render_error({"Kptfile": kptfile_with(step)})
    assert error.code == LEFT_TO_KPT
    assert "which only kpt provides" in error.why


@pytest.mark.parametrize(
    "problem", [{"validators": [{"image": "a", "exec": "b"}]}, {"info": {"description": ["a"]}}]
)
def test_a_problem_elsewhere_in_the_kptfile_does_not_stop_the_mutators(problem):
    changed = rendered_files(
        {"Kptfile": kptfile_with(LABEL_STEP, **problem), "a.yaml": krm_resource("a")}
    )
    assert changed["a.yaml"]["metadata"]["labels"] == {"team": "web"}


@pytest.mark.parametrize(
    "kptfile", [kptfile_with(LABEL_STEP | {"exec": "b"}), kptfile_with(LABEL_STEP, pipelines={})]
)
def test_a_pipeline_that_kpt_rejects_is_an_error(kptfile):
    error = render_error({"Kptfile": kptfile})
    assert error.code == INVALID
    assert "the pipeline is invalid" in str(error)
