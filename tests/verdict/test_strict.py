"""`verdict: strict` asks about minor versions and structural changes."""

import json

import pytest

from pkgupdate import profiles
from pkgupdate.merge.policy import WarningRule
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.planning.record import UpdateRecord
from pkgupdate.verdict.decide import decide
from pkgupdate.verdict.rules import VerdictRules
from pkgupdate.verdict.versions import VersionStep
from tests.package.checks.routine.support import structural_changes
from tests.support.forks import POLICY, config_map

STRICT = VerdictRules(is_strict=True)


def resource(kind, body="", name="web"):
    return f"apiVersion: v1\nkind: {kind}\nmetadata:\n  name: {name}\n{body}\n"


def pod(image="web:1.0", ports="[]", kind="Pod", name="web"):
    return resource(kind, f"spec:\n  containers:\n  - image: {image}\n    ports: {ports}", name)


def service(ports="{port: 80}", more=""):
    return resource("Service", f"spec: {{ports: [{ports}], {more}}}")


def crd(served, stored):
    versions = [{"name": v, "served": v in served, "storage": v == stored} for v in ("v1", "v2")]
    return resource("CustomResourceDefinition", f"spec: {json.dumps({'versions': versions})}")


def webhooks(*names):
    listed = json.dumps([{"name": name} for name in names])
    return resource("ValidatingWebhookConfiguration", f"webhooks: {listed}")


def messages(old, new):
    versions = (split_manifests("a.yaml", text) for text in (old, new))
    return [finding.message for finding in structural_changes(*versions)]


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("v1.4.2", "v1.4.3", []),
        ("v1.4.0-rc.1", "v1.4.0", ["minor-version"]),
        ("v1.4.0-alpha.1", "v1.4.0-beta.1", ["minor-version"]),
        ("v1.4.0-rc.1", "v1.4.1", ["minor-version"]),
        ("v1.4.3-rc.1", "v1.4.3", []),
        ("v1.4.2", "v1.4.3-rc.1", []),
        ("v1.4.0-acme.1", "v1.4.0-acme.2", []),
        ("v1.4", "v1.4", []),
        ("v1.4.2", "dir/v1.4.3", []),
        ("v1.4.2", "v1.5.0", ["minor-version"]),
        ("v0.13.1", "v0.14.0", ["minor-version"]),
        ("2025.1.3", "2026.1.0", ["minor-version"]),
        ("v1", "v1", ["minor-version"]),
        ("main", "main", ["minor-version"]),
        ("db-v1.4.2", "web-v1.4.3", ["minor-version"]),
        ("v1.4.2", "1234567", ["minor-version"]),
        ("v1.4.2", "v2.4.2", ["major-version"]),
    ],
)
def test_only_a_patch_is_clean(old, new, expected):
    record = UpdateRecord(subpackage_steps=(VersionStep("", old, new),))
    assert decide(record, {}, STRICT).names == expected
    assert "minor-version" not in decide(record, {}, VerdictRules()).names


def test_a_waived_major_step_is_still_no_patch():
    rules = STRICT._replace(waivers=(WarningRule("major-version", "ignore"),))
    record = UpdateRecord(subpackage_steps=(VersionStep("", "v1.0.0", "v2.0.0"),))
    assert decide(record, {}, rules).names == ["minor-version"]


FIELD_EXAMPLES = {
    "container ports": (pod(ports="[{containerPort: 80}]"), pod(ports="[{containerPort: 81}]")),
    "ports": (service(), service("{port: 80, targetPort: 8080}")),
    "type": (service(), service(more="type: NodePort")),
    "webhooks": (webhooks("a"), webhooks("a", "b")),
    "served versions": (crd(["v1"], "v1"), crd(["v1", "v2"], "v1")),
    "stored version": (crd(["v1", "v2"], "v1"), crd(["v1", "v2"], "v2")),
}


FIELD_MESSAGES = {
    "container ports": "changes its container ports from `80` to `81`",
    "ports": "changes its ports from `80` to `80` (targetPort 8080)",
    "type": "changes its type from `ClusterIP` to `NodePort`",
    "webhooks": "adds `b` to its webhooks",
    "served versions": "adds `v2` to its served versions",
    "stored version": "changes its stored version from `v1` to `v2`",
}


@pytest.mark.parametrize("row", profiles.rows("verdict", "structural_field"), ids=lambda r: r["is"])
def test_every_listed_field_is_structural(row):
    assert messages(*FIELD_EXAMPLES[row["is"]]) == [f"the update {FIELD_MESSAGES[row['is']]}"]


def test_only_the_ports_that_differ_are_named():
    old = service("{port: 80}, {port: 53, protocol: UDP}")
    assert messages(old, service()) == ["the update removes `53` (protocol UDP) from its ports"]
    assert messages(old, old.replace("80", "81")) == [
        "the update replaces `80` with `81` in its ports"
    ]


@pytest.mark.parametrize(
    "row", profiles.rows("verdict", "structural_addition"), ids=lambda r: r["is"]
)
def test_adding_a_listed_kind_is_structural(row):
    for kind in row["kinds"]:
        assert messages("", resource(kind)) == [f"the update adds this {row['is']}"]


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (resource("ConfigMap"), ""),
        (pod("web:16.4"), pod("web-ng:17.0")),
        (pod("web:16.4"), pod("web:latest")),
        (pod("postgres:16.4"), pod("mirror.example.com/postgres:17-alpine")),
        (pod(kind="Job", name="migrate-1-4-0"), pod(kind="Job", name="seed-1-4-1")),
        (
            resource("Pod", "args: [--image=example.com/a/proxy:v1.9.0]"),
            resource("Pod", "args: [--image=example.com/a/proxy:v2.0.0]"),
        ),
    ],
)
def test_removals_and_major_images_are_structural(old, new):
    assert messages(old, new)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("", resource("ConfigMap")),
        (pod("web:1.9"), pod("web:1.10")),
        (pod("web:2025.12"), pod("web:2026.01")),
        (pod(kind="Job", name="migrate-v1-4-0"), pod(kind="Job", name="migrate-v1-4-1")),
        (service(), service("{port: 80, targetPort: 80, protocol: TCP}", "type: ClusterIP")),
        (service("{port: 1}, {port: 2}"), service("{port: 2}, {port: 1}")),
        (webhooks("a", "b"), webhooks("a")),
    ],
)
def test_routine_changes_are_not_structural(old, new):
    assert messages(old, new) == []


def test_the_setting_reaches_the_report_and_a_saved_plan(fork, monkeypatch):
    fork.release({"a.yaml": config_map(a=1)}, "v1.0.0")
    fork.get("v1.0.0")
    fork.release({"fence.yaml": resource("NetworkPolicy")}, "v1.0.1")
    assert "Verdict: clean" in fork.ok("update", "p@latest", "--dry-run")
    monkeypatch.setenv("PKGUPDATE_VERDICT", "strict")
    fork.ok("plan", "p@latest", "-o", "../plan.json")
    monkeypatch.delenv("PKGUPDATE_VERDICT")
    assert "structural change: NetworkPolicy/web" in fork.ok("plan", "show", "../plan.json")
    fork.edit({"pkgupdate.yaml": POLICY + "verdict: strict\n"})
    assert "review (structural-change)" in fork.ok("update", "p@latest")


def test_a_new_kustomization_is_structural(fork, monkeypatch):
    monkeypatch.setenv("PKGUPDATE_VERDICT", "strict")
    fork.release({"a.yaml": config_map(a=1), "b.yaml": config_map("b", a=1)}, "v1.0.0")
    fork.get("v1.0.0")
    fork.release({"kustomization.yaml": "resources: [a.yaml]\n"}, "v1.0.1")
    assert "adds this kustomization" in fork.ok("update", "p@latest")


def network_policy(spec, version="networking.k8s.io/v1"):
    return resource("NetworkPolicy", f"spec: {spec}").replace("v1", version, 1)


def ingress(rule):
    return f"{{ingress: [{{{rule}}}]}}"


WEB = "{matchLabels: {app: web}}"


@pytest.mark.parametrize(
    ("narrow", "wide"),
    [
        (ingress(f"from: [{{podSelector: {WEB}}}]"), ingress("")),
        (ingress(f"from: [{{podSelector: {WEB}}}]"), ingress("from: [{podSelector: {}}]")),
        (ingress("from: [{podSelector: {}}]"), ingress("from: [{namespaceSelector: {}}]")),
        (
            ingress(f"from: [{{namespaceSelector: {WEB}}}]"),
            ingress("from: [{namespaceSelector: {}}]"),
        ),
        (ingress("ports: [{port: 80}]"), ingress("ports: [{port: 80, endPort: 90}]")),
        (ingress("ports: [{port: http}]"), ingress("ports: [{protocol: TCP}]")),
        (
            ingress("from: [{ipBlock: {cidr: 10.1.0.0/16}}]"),
            ingress("from: [{ipBlock: {cidr: 10.0.0.0/8}}]"),
        ),
        (
            ingress("from: [{ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}]"),
            ingress("from: [{ipBlock: {cidr: 10.0.0.0/8}}]"),
        ),
        ("{podSelector: {}}", ingress("ports: [{port: 80}]")),
        ("{podSelector: {}}", f"{{podSelector: {WEB}}}"),
        ("{policyTypes: [Ingress, Egress]}", "{policyTypes: [Ingress]}"),
    ],
)
def test_a_network_policy_is_structural_only_if_it_allows_more(narrow, wide):
    (message,) = messages(network_policy(narrow), network_policy(wide))
    assert message.startswith("the update allows more")
    assert messages(network_policy(wide), network_policy(narrow)) == []


def test_any_change_to_the_rules_of_a_calico_policy_is_structural():
    old, new = (network_policy(f"{{order: {n}}}", "projectcalico.org/v3") for n in (1, 2))
    assert messages(old, new) == ["the update changes its rules: `order` changes from `1` to `2`"]


def test_a_wider_network_policy_is_described_by_its_new_peers_and_ports():
    narrow = ingress("ports: [{port: 80}]")
    wide = (
        "{podSelector: {}, ingress: [{ports: [{port: 80}]},"
        " {from: [{namespaceSelector: {}}], ports: [{port: 9090}]}]}"
    )
    assert messages(network_policy(narrow), network_policy(wide)) == [
        "the update allows more ingress traffic, from all pods in all namespaces on port 9090"
    ]


def test_a_further_privileged_container_is_named_but_a_renamed_one_is_not():
    def privileged(*names):
        shared = {"image": "a:1", "securityContext": {"privileged": True}}
        containers = [{"name": name} | shared for name in names]
        return resource("Pod", f"spec: {json.dumps({'containers': containers})}")

    assert messages(privileged("a"), privileged("a", "b")) == [
        "the update adds `b` to its privileged containers"
    ]
    assert messages(privileged("a"), privileged("b")) == []
