"""What serves the cluster's own objects stays in kube-system; a doubtful move warns."""

import random

import pytest
import yaml

from pkgupdate import profiles
from pkgupdate.customize.trees import customized_tree
from pkgupdate.package.tree import MemoryTree
from pkgupdate.settings.customization import Customization
from tests.support.customized_copy import config_map, deployment, stops

RULE = "namespaces: {kube-system: gauges}"
AUTHENTICATION = "extension-apiserver-authentication"
STAYS, MOVES, WARNS = ("kube-system", False), ("gauges", False), ("gauges", True)
OWN = {
    "pods.yaml": deployment("gauge", "a", "kube-system"),
    "own.yaml": config_map("settings", "kube-system"),
}


def resource(kind, labels=(), **fields):
    metadata = {"name": "gauge", "namespace": "kube-system", "labels": dict(labels)}
    return yaml.safe_dump(
        {"apiVersion": "v1", "kind": kind, "metadata": metadata} | fields, sort_keys=False
    )


def rule(*names, plural="configmaps", verb="get"):
    return {"resources": [plural], "verbs": [verb], "resourceNames": [*names]}


def role(*rules):
    return resource("Role", rules=[*rules])


def service(**selector):
    return resource("Service", {"scrape": "me"}, spec={"selector": selector})


BINDING = resource(
    "RoleBinding",
    subjects=[{"kind": "ServiceAccount", "name": "default", "namespace": "kube-system"}],
    roleRef={"kind": "Role", "name": "gauge"},
)
MONITOR = resource("ServiceMonitor", spec={"selector": {"matchLabels": {"scrape": "me"}}})
DNS = service(**{"k8s-app": "kube-dns"})


def moved(files):
    source = MemoryTree({path: text.encode() for path, text in files.items()})
    return customized_tree(source, Customization({"kube-system": "gauges"}))


def outcome(text, **others):
    tree = moved(OWN | {"a.yaml": text} | {f"{name}.yaml": t for name, t in others.items()})
    warns = any(found.file == "a.yaml" for found, _ in tree.separated_from_targets())
    return yaml.safe_load(tree.read("a.yaml"))["metadata"]["namespace"], warns


@pytest.mark.integration
@pytest.mark.parametrize(
    ("rules", "expected"),
    [
        ([rule(AUTHENTICATION)], STAYS),
        ([rule(AUTHENTICATION, "settings")], WARNS),
        ([rule(AUTHENTICATION), rule(verb="create")], WARNS),
        ([rule("unknown")], WARNS),
        ([rule("settings", plural="secrets")], WARNS),
        ([rule("settings")], MOVES),
        ([rule("lock", plural="leases"), rule(plural="leases", verb="create")], MOVES),
        ([rule("restricted", plural="podsecuritypolicies", verb="use")], MOVES),
        ([rule()], MOVES),
    ],
)
def test_a_role_and_its_binding_follow_what_the_role_names(rules, expected):
    assert outcome(role(*rules)) == expected
    assert outcome(BINDING, role=role(*rules)) == (expected[0], False)


@pytest.mark.integration
@pytest.mark.parametrize("row", profiles.rows("customize", "selector"), ids=lambda r: r["kinds"][0])
@pytest.mark.parametrize(
    ("labels", "expected"),
    [
        ({"k8s-app": "kube-dns"}, STAYS),
        ({"app": "other"}, WARNS),
        ({"app": "gauge"}, MOVES),
        ({}, MOVES),
    ],
)
def test_a_selector_follows_what_it_selects(row, labels, expected):
    fields = labels
    for key in reversed(row["at"].split(".")):
        fields = {key: fields}
    own_service = resource("Service", {"app": "gauge"}).replace("name: gauge", "name: own")
    assert outcome(resource(row["kinds"][0], **fields), service=own_service) == expected


def test_a_package_that_has_the_dns_pods_takes_their_service_along():
    pods = OWN["pods.yaml"].replace("app: gauge", "k8s-app: kube-dns")
    assert outcome(DNS, pods=pods) == MOVES


def test_a_monitor_stays_with_the_service_that_it_selects():
    assert outcome(MONITOR, service=DNS) == STAYS
    assert outcome(MONITOR, service=service(app="gauge")) == MOVES


@pytest.mark.integration
def test_what_belongs_together_stays_together_in_any_order():
    chance = random.Random(1)
    for _ in range(20):
        grant = role(rule(chance.choice([AUTHENTICATION, "settings", "unknown"])))
        texts = [*OWN.values(), grant, BINDING, MONITOR, chance.choice([DNS, service(app="gauge")])]
        chance.shuffle(texts)
        result = yaml.safe_load_all(moved({"a.yaml": "---\n".join(texts)}).read("a.yaml"))
        by_kind = {data["kind"]: data for data in result}
        where = {kind: data["metadata"]["namespace"] for kind, data in by_kind.items()}
        assert (where["Role"], where["Service"]) == (where["RoleBinding"], where["ServiceMonitor"])
        assert by_kind["RoleBinding"]["subjects"][0]["namespace"] == where["Deployment"] == "gauges"


@pytest.mark.parametrize("is_rule_new", [True, False])
def test_resources_that_stay_need_no_review(copy, is_rule_new):
    files = OWN | {"dns.yaml": DNS, "role.yaml": role(rule(AUTHENTICATION)), "b.yaml": BINDING}
    copy.publish("v1", files if is_rule_new else OWN)
    copy.get(*[RULE] * (not is_rule_new))
    copy.declare(RULE)
    copy.publish("v1.1", files)
    report = copy.update("v1.1")
    assert report["verdict"]["status"] == "clean"
    assert not any("exceptions" in note for note in report["notes"])
    assert "namespace: kube-system" in copy.read("dns.yaml")


@pytest.mark.parametrize("is_rule_new", [True, False])
def test_a_doubtful_move_warns_once_and_can_be_taken_back(copy, is_rule_new):
    files = OWN | {"s.yaml": service(app="other")}
    copy.publish("v1", files if is_rule_new else OWN)
    copy.get(*[RULE] * (not is_rule_new))
    copy.declare(RULE)
    copy.publish("v1.1", files)
    [warning] = copy.update("v1.1")["warnings"]
    assert (warning["check"], warning["resource"]) == ("stale-namespace", "Service/gauges/gauge")
    copy.edit("s.yaml", "namespace: gauges", "namespace: kube-system")
    copy.publish("v1.2", files | {"s.yaml": files["s.yaml"].replace("scrape: me", "scrape: it")})
    assert stops(copy.update("v1.2")) == []
    assert "namespace: kube-system" in copy.read("s.yaml")
