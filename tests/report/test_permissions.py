"""A role's permissions are compared as sets."""

import random
from itertools import product

import pytest
import yaml

from pkgupdate.document.values import from_plain
from pkgupdate.references.rbac import Permission, PolicyRule
from pkgupdate.report.permissions import permission_changes, without_permissions
from tests.support.reports import both_texts, deployment, report_of, role, short_text, unfolded
from tests.support.seeds import seeds

VERBS, RESOURCES, GROUPS = ("get", "list", "patch"), ("pods", "events", "jobs"), ("", "batch")
REQUESTS = [Permission(*parts) for parts in product(VERBS, GROUPS, RESOURCES, ("a", "b", "c"))]


def random_rules(rng):
    def some(items):
        return ["*"] if rng.random() < 0.1 else rng.sample(items, rng.randint(1, len(items)))

    rules = []
    for _ in range(rng.randint(0, 4)):
        names = {"resourceNames": rng.sample("ab", rng.randint(1, 2))} if rng.random() < 0.3 else {}
        lists = {"verbs": some(VERBS), "resources": some(RESOURCES), "apiGroups": some(GROUPS)}
        rules.append(lists | names)
    return rules


def allowed(rules):
    return {request for request in REQUESTS if any(rule.covers(request) for rule in rules)}


@pytest.mark.integration
@pytest.mark.parametrize("seed", seeds(100, default=3))
def test_the_changes_cover_what_is_gained_and_lost(seed):
    rng = random.Random(seed)
    for _ in range(40):
        old, new = random_rules(rng), random_rules(rng)
        before, after = (allowed([*map(PolicyRule.from_data, rules)]) for rules in (old, new))
        changes = permission_changes(from_plain(old), from_plain(new))
        gained, lost, still = (allowed([c.grant for c in changes if c.sign == s]) for s in "+-~")
        assert after - before <= gained <= after
        assert before - after <= lost <= before
        assert still <= before & after
        assert permission_changes(from_plain(old), from_plain(old[::-1])) == ()


def role_with(*groups_of_resources, labels=None):
    rules = [
        {"apiGroups": [""], "resources": r.split(), "verbs": ["get"]} for r in groups_of_resources
    ]
    document = yaml.safe_load(role("get")) | {"rules": rules}
    document["metadata"]["labels"] = labels or {"app": "a"}
    return {"r.yaml": yaml.safe_dump(document)}


@pytest.mark.integration
def test_regrouped_rules_show_only_what_is_new():
    old = role_with("configmaps", "events", "pods")
    same = report_of(old, role_with("configmaps events pods"))
    assert "rules regrouped; same permissions" in both_texts(same)
    assert "pods" not in both_texts(same) + unfolded(same)
    more = report_of(old, role_with("pods secrets events configmaps"))
    assert "+ allow get on secrets (core)" in both_texts(more)
    assert "pods" not in both_texts(more) + unfolded(more)


def test_a_new_role_shows_what_it_allows():
    old = {"w.yaml": deployment()}
    new = {"w.yaml": f"{deployment()}---\n{role_with('nodes')['r.yaml']}"}
    assert "*ClusterRole r:* + get on `nodes`" in unfolded(report_of(old, new))


@pytest.mark.integration
def test_a_new_file_with_a_role_is_named_however_many_others_there_are():
    old = {"w.yaml": deployment()}
    new = old | {f"a{number}.txt": "text" for number in range(400)} | role_with("nodes")
    report = report_of(old, new)
    assert "r.yaml" in short_text(report) and "r.yaml" in unfolded(report)


@pytest.mark.parametrize(
    ("label", "is_permission"),
    [("team", False), ("rbac.authorization.k8s.io/aggregate-to-view", True)],
)
def test_only_a_label_that_aggregates_is_a_permission(label, is_permission):
    report = report_of(role_with("pods"), role_with("pods", labels={"app": "a", label: "true"}))
    assert ("**Permissions:**" in unfolded(report)) == is_permission


def test_a_role_with_too_many_combinations_is_not_expanded():
    many = [f"x{number}" for number in range(100)]
    rule = {"apiGroups": many, "resources": many, "verbs": many}
    assert permission_changes(from_plain([]), from_plain([rule])) is None


BINDING = """\
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: b}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: r}
subjects: [{kind: Group, name: developers}]
"""


@pytest.mark.integration
@pytest.mark.parametrize("file", ["w.yaml", "new.yaml"])
@pytest.mark.parametrize("others", [0, 40], ids=["listing", "summary"])
@pytest.mark.parametrize(
    ("added", "access"),
    [(role("patch"), "patch on pods"), (BINDING, "binds ClusterRole r to Group developers")],
    ids=["role", "binding"],
)
def test_new_access_is_shown_in_a_report_of_any_length(added, access, others, file):
    old = {"w.yaml": deployment()}
    new = old | {f"a{number}.txt": "text" for number in range(others)}
    new[file] = f"{deployment()}---\n{added}" if file in old else added
    report = report_of(old, new)
    assert access in short_text(report)
    assert access in unfolded(report).replace("`", "")


def test_a_loss_names_its_group_if_the_resource_stays_in_a_different_one():
    old = {"r.yaml": role("get").replace("['']", "['', apps]")}
    report = report_of(old, {"r.yaml": role("get")})
    assert "get on `pods (apps)`" in unfolded(report)


def test_a_role_without_old_permissions_keeps_its_grants_as_they_are_written():
    rules = from_plain([{"apiGroups": [""], "resources": ["pods"], "verbs": ["get", "list"]}])
    grants = permission_changes([], rules)
    assert without_permissions(grants, lambda permission: False) is grants
    [remaining] = without_permissions(grants, lambda permission: permission.verb == "get")
    assert remaining.what == "allow list on pods (core)"
