"""Warnings about permissions that neither side intended."""

import pytest

from tests.package.support import merge, resource

READ = "get, list"
RBAC = "rbac.authorization.k8s.io/v1"


def reported(*sides: list[tuple[str, str]]) -> list[str]:
    """Return the warnings for a role with these rules (verbs and resources)."""
    files = [
        {
            "role.yaml": resource(
                "web",
                "rules:\n"
                + "".join(
                    f"- {{verbs: [{v}], apiGroups: [''], resources: [{r}]}}\n" for v, r in rules
                ),
                kind="Role",
                version=RBAC,
            )
        }
        for rules in sides
    ]
    return [d.note for d in merge(*files).decisions if d.check == "permissions"]


@pytest.mark.integration
@pytest.mark.parametrize(
    ("original", "upstream", "local", "notes"),
    [
        ([(READ, "pods"), (READ, "secrets")], [(READ, "pods, secrets")], [(READ, "pods")], []),
        (
            [(READ, "pods"), (READ, "'*'")],
            [(READ, "pods"), (READ, "secrets, maps")],
            [(READ, "pods")],
            ["restores permissions that were removed locally: get, list maps, secrets"],
        ),
        (
            [(READ, "pods"), (READ, "secrets"), (READ, "maps")],
            [(READ, "pods"), (READ, "maps, secrets")],
            [(READ, "pods"), (READ, "maps")],
            [],
        ),
        (
            [("delete", "pods, maps"), (READ, "pods, secrets")],
            [("delete", "secrets, pods"), ("get", "pods")],
            [("get", "secrets, pods")],
            ["drops permissions that both sides grant: get pods"],
        ),
        # One side alone: what it says, people know.
        (
            [(READ, "pods"), (READ, "secrets")],
            [(READ, "pods")],
            [(READ, "pods"), (READ, "secrets")],
            [],
        ),
        ([(READ, "pods")], [(READ, "pods, secrets")], [(READ, "pods"), ("'*'", "maps")], []),
        # Everything holds what it was made of.
        ([("get", "pods"), ("get", "maps")], [("get", "pods, maps")], [("'*'", "'*'")], []),
    ],
)
def test_regrouped_rbac_rules_warn_about_unintended_grants(
    original, upstream, local, notes
) -> None:
    assert reported(original, upstream, local) == notes


def bound(role: str, *groups: str) -> str:
    subjects = "".join(f"- {{kind: Group, name: {group}}}\n" for group in groups)
    head = f"roleRef: {{kind: ClusterRole, name: {role}}}\nsubjects:\n"
    return resource("web", head + subjects, kind="RoleBinding", version=RBAC)


def network(peer: str, *ports: int) -> str:
    spec = f"ingress: [{{from: [{peer}], ports: [{', '.join(f'{{port: {p}}}' for p in ports)}]}}]"
    body = f"spec: {{podSelector: {{}}, {spec}}}\n"
    return resource("web", body, kind="NetworkPolicy", version="networking.k8s.io/v1")


WEB, JOBS = (f"{{podSelector: {{matchLabels: {{app: {app}}}}}}}" for app in ("web", "jobs"))
WIDE, NARROW = (f"{{ipBlock: {{cidr: {cidr}}}}}" for cidr in ("0.0.0.0/0", "10.0.0.0/8"))


@pytest.mark.parametrize(
    ("sides", "notes"),
    [
        (
            (bound("view", "ops"), bound("edit", "ops"), bound("view", "ops", "guests")),
            ["grants permissions that neither side did: ClusterRole edit to Group guests"],
        ),
        ((bound("view", "ops"), bound("edit", "ops"), bound("view", "ops")), []),
        ((bound("view", "ops", "dev"), bound("view", "ops"), bound("view", "dev")), []),
        (
            (network(WEB, 80), network(WEB, 80, 90), network(f"{WEB}, {JOBS}", 80)),
            ["grants permissions that neither side did: port=90 podSelector app=jobs ingress"],
        ),
        ((network(WIDE, 80), network(WIDE, 80, 90), network(NARROW, 80)), []),
    ],
)
def test_upstream_grant_to_a_local_subject_is_reported(sides: tuple[str, str, str], notes) -> None:
    files = [{"a.yaml": text} for text in sides]
    assert [d.note for d in merge(*files).decisions if d.check == "permissions"] == notes


@pytest.mark.integration
def test_oversized_role_is_skipped() -> None:
    def rule(name: str, verbs: int) -> tuple[str, str]:
        return tuple(", ".join(f"{name}{i}" for i in range(n)) for n in (verbs, 100))

    first, last = rule("a", 100), rule("b", 150)
    assert not reported([first, last], [last, first], [rule("a", 120), last])
