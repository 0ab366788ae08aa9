"""Changes that are harmless on each side, and not together."""

import pytest

from pkgupdate import merge_yaml

RULES = """\
{key}:
  rules:
  - version: "*"
    cache: small
  - version: ">= 2.0"
    cache: large
    trace: {trace}
    workers: {workers}
"""


def collides(merged):
    return any(decision.kind == "collision" for decision in merged.decisions)


def test_a_key_renamed_alike_has_both_edits_of_an_item():
    merged = merge_yaml(
        RULES.format(key="extras", trace="none", workers=4),
        RULES.format(key="addons", trace="full", workers=4),
        RULES.format(key="addons", trace="none", workers=8),
    )

    assert merged.text == RULES.format(key="addons", trace="full", workers=8)
    assert not collides(merged)


@pytest.mark.parametrize("remover", ["upstream", "local"])
def test_a_setting_removed_below_a_key_renamed_alike_goes(remover):
    kept, removed = "new: {a: 1, b: 2, c: 3, d: 4}\n", "new: {a: 1, b: 2, c: 3}\n"
    sides = (removed, kept) if remover == "upstream" else (kept, removed)

    assert merge_yaml("old: {a: 1, b: 2, c: 3, d: 4}\n", *sides).text == removed


def test_an_unrelated_deleted_key_is_no_original():
    merged = merge_yaml("old: {a: 1, x: 2, y: 3}\n", "new: {b: 2}\n", "new: {a: 1}\n")

    assert "a: 1" in merged.text and "b: 2" in merged.text


ROLE = """\
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: app}
rules:
- apiGroups: [""]
  verbs: [get]
"""
POLICY = """\
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: app}
spec:
  ingress:
  - from: [{podSelector: {}}]
"""


@pytest.mark.integration
@pytest.mark.parametrize(
    ("template", "one", "other", "is_collision"),
    [
        (ROLE + "  resources: [@]\n", "pods", "services", True),
        (ROLE + "  resources: [secrets]\n  resourceNames: [@]\n", "one", "two", True),
        (ROLE + "  resources: [events, @]\n", "pods", "services", False),
        ("rbac:\n  extraRules:\n  - verbs: [get]\n    resources: [@]\n", "pods", "services", True),
        ("backup:\n  resources: [@]\n", "pods", "services", False),
        (POLICY + "    ports: [@]\n", "{port: 80}", "{port: 443}", True),
        ("kind: ProjectIAMPolicy\nspec:\n  bindings:\n    members: [@]\n", "a", "b", True),
        ("kind: Team\nspec:\n  bindings:\n    members: [@]\n", "a", "b", False),
        ("kind: Chart\nextra:\n- spec:\n    bindings:\n      members: [@]\n", "a", "b", True),
        ("kind: Policy\nrules:\n- resources: [@]\n", "pods", "services", True),
        ("kind: RoleBinding\nsubjects: [@]\n", "a", "b", False),
        ("service:\n  loadBalancerSourceRanges: [@]\n", "10.0.0.0/8", "192.0.2.0/24", True),
        ("finalizers: [@]\n", "one", "two", False),
    ],
)
def test_two_removals_do_not_empty_a_list_that_limits_access(template, one, other, is_collision):
    merged = merge_yaml(*(template.replace("@", x) for x in (f"{one}, {other}", one, other)))

    assert collides(merged) == is_collision
    assert not (is_collision and "[]" in merged.text)
