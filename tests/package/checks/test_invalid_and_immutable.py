"""Nobody is told to delete a resource that could not be created again."""

from itertools import product

import pytest
import yaml

from pkgupdate.merge.policy import Policy, WarningRule
from tests.package.support import merge


def stateful_set(selector, labels, service="web", limit="2", request="1"):
    resources = {"limits": {"cpu": limit}, "requests": {"cpu": request}}
    container = {"name": "web", "image": "web:1", "resources": resources}
    template = {"metadata": {"labels": dict(labels)}, "spec": {"containers": [container]}}
    spec = {"serviceName": service, "selector": {"matchLabels": selector}, "template": template}
    head = {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "web"}}
    return {"a.yaml": yaml.dump(head | {"spec": spec})}


APP, BOTH = {"app": "web"}, {"app": "web", "name": "web"}
SIDES = stateful_set(APP, BOTH), stateful_set(BOTH, BOTH), stateful_set(APP, APP)


def test_a_selector_label_that_the_pods_lack_is_one_finding():
    (warning,) = merge(*SIDES).warnings
    assert warning.check == "invalid-combination"
    assert warning.message.startswith("the update adds `name: web`, which the pods lack")
    assert warning.hint == "Remove `name: web` from the selector."


@pytest.mark.parametrize("check", ["invalid-combination", "immutable-field"])
def test_a_rule_for_either_check_hides_nothing(check):
    (warning,) = merge(*SIDES, Policy(warning_rules=(WarningRule(check, "ignore"),))).warnings
    assert warning.check != check and warning.hint.startswith("Remove `name: web`")
    failing = merge(*SIDES, Policy(warning_rules=(WarningRule(check, "fail"),)))
    assert any(warning.is_fatal for warning in failing.warnings)


def test_any_other_violation_also_replaces_the_advice_to_delete():
    upstream = stateful_set(APP, APP, service="db", limit="1")
    warnings = merge(stateful_set(APP, APP), upstream, stateful_set(APP, APP, request="2")).warnings
    (immutable,) = (warning for warning in warnings if warning.check == "immutable-field")
    assert "exceeds its limit" in immutable.message
    assert immutable.hint.startswith("Fix the resource first")


def test_a_patch_need_not_repeat_the_labels_of_the_pods():
    listing = {"kustomization.yaml": "kind: Kustomization\npatches:\n- path: a.yaml\n"}
    old, new = (stateful_set(selector, APP) | listing for selector in (APP, BOTH))
    (warning,) = merge(old, new, old).warnings
    assert warning.hint.startswith("Delete")


def test_deletion_is_advised_exactly_if_the_new_selector_matches_the_pods():
    old = stateful_set(APP, APP)
    for selector, labels in product([BOTH, {"name": "web"}, {"app": "db"}], [APP, BOTH]):
        (warning,) = merge(old, stateful_set(selector, labels), old).warnings
        assert warning.hint.startswith("Delete") == (selector.items() <= labels.items())


def test_a_violation_that_only_gets_another_value_is_not_new():
    without_ports = "apiVersion: v1\nkind: Service\nmetadata: {name: a}\nspec: {clusterIP: IP}\n"
    old, new = ({"a.yaml": without_ports.replace("IP}", f"10.0.0.{n}}}")} for n in (1, 2))
    (warning,) = merge(old, new, old).warnings
    assert warning.hint.startswith("Delete the Service")


@pytest.mark.parametrize(
    ("before", "after", "is_same_object"),
    [("", "prod", True), ("prod", "", True), ("test", "prod", False)],
)
def test_a_namespace_that_one_version_omits_hides_no_change(before, after, is_same_object):
    def in_namespace(namespace, labels):
        resource = yaml.safe_load(stateful_set(labels, labels)["a.yaml"])
        if namespace:
            resource["metadata"]["namespace"] = namespace
        return {"a.yaml": yaml.dump(resource)}

    old = in_namespace(before, APP)
    warnings = merge(old, in_namespace(after, BOTH), old).warnings
    assert any(warning.check == "immutable-field" for warning in warnings) == is_same_object
