"""Resources that a cluster refuses after the update."""

import pytest

from tests.support.crds import OLD, SCHEMA_CASES, SIZE, crd, database
from tests.support.merge_warnings import warnings_for
from tests.support.schema_cases import field_cases

"""A new CRD, a spec that the old one accepts, and the warning. tests/cluster confirms each."""


def after(new, spec):
    return warnings_for(
        {"crd.yaml": OLD}, {"crd.yaml": new}, {"crd.yaml": OLD, "a.yaml": database(spec)}
    )


@pytest.mark.parametrize(("new", "spec", "words"), SCHEMA_CASES, ids=range(len(SCHEMA_CASES)))
def test_narrowed_schema_reports_violations(new, spec, words):
    found = after(new, spec)
    assert [w.startswith("schema-violation") and words in w for w in found] == [True] * bool(words)


@pytest.mark.parametrize(
    "schema",
    [
        " {\n        properties: {spec: {properties: {}}}\n      }",
        " {properties: {spec: {properties:\n        {}}}}}}]}",
        "\n        properties:\n          spec: {}\n          unused: {\n          }",
        "\n        title: &kind Database\n        properties: {spec: {}}",
    ],
    ids=["flow-schema", "flow-spec", "unindented-brace", "anchor-in-schema"],
)
def test_crd_that_cannot_be_cut_by_indentation_is_validated(schema):
    head = f"{OLD.partition('spec:')[0]}spec:"
    if schema.endswith("]}"):
        head += " {names: {kind: Database}, versions: [{name: v1, served: true, schema: {"
    else:
        head += "\n  versions:\n  - name: v1\n    served: true\n    schema:"
        schema += f"\n  names: {{kind: {'*kind' if '&' in schema else 'Database'}}}"
    (warning,) = after(f"{head}\n      openAPIV3Schema:{schema}\n", "{size: 1}")
    assert "spec.size: the CRD has no such field" in warning


def test_old_violations_are_not_reported():
    assert after(crd(SIZE), "{size: large, colour: red}") == []


def test_values_are_read_as_kubernetes_reads_them():
    assert after(crd("{tls: {type: boolean, enum: [true]}}"), "{<<: {tls: yes}}") == []


def test_version_that_is_no_longer_served_is_reported():
    assert "does not serve example.com/v1" in after(crd(SIZE, version="v2"), "{}")[-1]


def test_locally_narrowed_crd_refuses_an_upstream_field():
    original = {"crd.yaml": OLD, "a.yaml": database("{size: 1}")}
    upstream = original | {"a.yaml": database("{size: 1, tls: true}")}
    (warning,) = warnings_for(original, upstream, original | {"crd.yaml": crd(SIZE)})
    assert "spec.tls: the CRD has no such field" in warning


BUDGET = "apiVersion: policy/v1beta1\nkind: PodDisruptionBudget\nmetadata:\n  name: web\n"


def test_removed_api_is_reported_when_it_is_added():
    (warning,) = warnings_for({"a.yaml": OLD}, {"a.yaml": OLD, "b.yaml": BUDGET})
    assert "Kubernetes 1.25 removed PodDisruptionBudget from policy/v1beta1" in warning
    assert warnings_for(BUDGET, BUDGET + "spec: {minAvailable: 1}\n") == []


@pytest.mark.parametrize(
    "text",
    [
        "# apiVersion: policy/v1beta1\n" + BUDGET.replace("v1beta1", "v1"),
        BUDGET.replace("v1beta1", "v1") + "spec:\n  owner:\n    apiVersion: policy/v1beta1\n",
    ],
    ids=["comment", "nested"],
)
def test_only_the_resources_own_api_version_counts_as_removed(text):
    assert warnings_for({"a.yaml": OLD}, {"a.yaml": OLD, "b.yaml": text}) == []


@pytest.mark.integration
@pytest.mark.parametrize(
    ("line", "count", "warns"),
    [
        (" " * 24 + '"x": 1,', 7_800, True),
        (" " * 24 + '"x": 1,', 7_000, False),
        ("<a>", 20_000, True),
    ],
    ids=["dashboard", "smaller-dashboard", "html"],
)
def test_indentation_and_escapes_inside_a_string_count_towards_the_size(line, count, warns):
    head = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  a: |\n    {\n"
    found = warnings_for(head, head + f"    {line}\n" * count)
    assert [warning.split()[0] for warning in found] == ["too-large-to-apply"] * warns


def padded(size):
    return OLD.replace("on two lines.", "x" * size)


@pytest.mark.integration
@pytest.mark.parametrize(
    ("old", "new", "count"), [(1, 261_000, 0), (261_000, 262_000, 1), (262_000, 400_000, 0)]
)
def test_crd_too_large_for_client_side_apply_is_reported(old, new, count):
    assert [w.split()[0] for w in warnings_for(padded(old), padded(new))] == [
        "too-large-to-apply"
    ] * count


def test_changed_scope_of_a_crd_is_reported():
    (warning,) = warnings_for(OLD, OLD.replace("Namespaced", "Cluster"))
    assert warning.startswith("immutable-field") and "spec.scope" in warning


def test_patch_of_a_crd_is_not_taken_for_its_earlier_version():
    patch = OLD.partition("spec:")[0] + "spec:\n  conversion: {strategy: None}\n"
    assert warnings_for({"patch.yaml": patch}, {"crd.yaml": OLD}) == []


ANYTHING = crd("{}", ", x-kubernetes-preserve-unknown-fields: true")


def after_narrowing(properties, spec):
    local = {"crd.yaml": ANYTHING, "a.yaml": database(spec)}
    return warnings_for({"crd.yaml": ANYTHING}, {"crd.yaml": crd(properties)}, local)


@pytest.mark.integration
@pytest.mark.parametrize(("spec", "properties", "is_refused"), list(field_cases()))
def test_value_warns_exactly_if_the_server_refuses_it(spec, properties, is_refused):
    assert bool(after_narrowing(properties, spec)) == is_refused


@pytest.mark.parametrize(
    "value", ["'${SIZE}'", "'${SIZE:=1}'", "'$(SIZE)'", "'{{ size }}'", "{{ .Values.size }}"]
)
def test_expression_or_variable_is_not_validated_as_a_value(value):
    properties = "{size: {type: integer}, mode: {type: string, enum: [a]}, tls: {type: boolean}}"
    found = after_narrowing(properties, f"\n  size: {value}\n  mode: {value}\n  tls: maybe")
    assert all("spec.tls" in warning for warning in found)
    assert found or value == "{{ .Values.size }}"  # which is not YAML, so nothing is validated
