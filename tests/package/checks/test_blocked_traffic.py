"""Upstream's NetworkPolicies and Services must suit the team's own ports and pods."""

import pytest
import yaml

from tests.package.support import merge

HTTP, METRICS = {"name": "http", "containerPort": 8080}, {"name": "metrics", "containerPort": 9121}


def resource(api, kind, name, spec):
    return yaml.safe_dump(
        {"apiVersion": api, "kind": kind, "metadata": {"name": name}, "spec": spec}
    )


def workload(name, *ports):
    pod = {"containers": [{"name": "main", "image": f"{name}:1", "ports": list(ports)}]}
    template = {"metadata": {"labels": {"app": name}}, "spec": pod}
    return resource("apps/v1", "Deployment", name, {"template": template})


def service(*targets, name="web"):
    ports = [{"name": f"p{t}", "port": 80 + n, "targetPort": t} for n, t in enumerate(targets)]
    return resource("v1", "Service", name, {"selector": {"app": "web"}, "ports": ports})


def policy(*ports, pods=None, name="web", **more):
    spec = {"podSelector": {"matchLabels": {"app": "web"}} if pods is None else pods}
    spec["ingress"] = [{"ports": list(ports)}] if ports else []
    return {
        f"{name}-policy.yaml": resource("networking.k8s.io/v1", "NetworkPolicy", name, spec | more)
    }


WEB = {"web.yaml": workload("web", HTTP), "service.yaml": service("http")}
EXPORTER = {"web.yaml": workload("web", HTTP, METRICS), "service.yaml": service("http", "metrics")}
WORKER = {"worker.yaml": workload("worker")}
ONLY_HTTP = policy({"port": 8080})
NOT_WORKER = {"matchExpressions": [{"key": "app", "operator": "NotIn", "values": ["worker"]}]}
LISTED = {"kustomization.yaml": "resources: [web.yaml, service.yaml]\n"}
CLOSED = ["now closes port 9121 of Deployment web, which you expose"]

# What upstream had besides WEB, what it changes, the team's files, and the messages.
CASES = {
    "a new policy": ({}, ONLY_HTTP, EXPORTER, CLOSED),
    "a narrowed policy": (policy({"port": 1, "endPort": 9999}), ONLY_HTTP, EXPORTER, CLOSED),
    "another protocol": ({}, policy({"port": 8080}, {"protocol": "UDP"}), EXPORTER, CLOSED),
    "a range has it": ({}, policy({"port": 8080, "endPort": 9200}), EXPORTER, []),
    "it was closed before": (policy({"port": "http"}), ONLY_HTTP, EXPORTER, []),
    "the team admits it": ({}, ONLY_HTTP, EXPORTER | policy({"port": "metrics"}, name="own"), []),
    "no Service has it": ({}, ONLY_HTTP, {"web.yaml": EXPORTER["web.yaml"]}, []),
    "upstream closes its own": (EXPORTER, ONLY_HTTP, WORKER, []),
    "the policy is optional": (LISTED, ONLY_HTTP, EXPORTER, []),
    "an own pod": (
        {},
        policy(pods={}),
        WORKER,
        ["now restricts the ingress of your Deployment worker"],
    ),
    "an own pod that is not selected": ({}, policy(pods=NOT_WORKER), WORKER, []),
    "all is allowed": ({}, policy(pods={}, ingress=[{}]), WORKER, []),
    "upstream adds the same pod": ({}, policy(pods={}) | WORKER, WORKER, []),
}


def messages(check, old, changed, own):
    old = WEB | old
    return [w.message for w in merge(old, old | changed, old | own).warnings if w.check == check]


@pytest.mark.integration
@pytest.mark.parametrize(("old", "changed", "own", "expected"), CASES.values(), ids=CASES)
def test_a_policy_that_cuts_off_what_only_the_team_has(old, changed, own, expected):
    assert messages("blocked-traffic", old, changed, own) == expected


def test_one_file_has_both_beside_a_kustomization_that_does_not_list_it():
    def install(*parts):
        return {"install.yaml": "---\n".join(text for part in parts for text in part.values())}

    old = install(WEB) | {"examples/kustomization.yaml": "resources: []\n"}
    result = merge(old, old | install(WEB, ONLY_HTTP), old | install(EXPORTER))
    assert [warning.message for warning in result.warnings] == CLOSED


OWN_PORT = {"service.yaml": service("http", 9121)}
OTHER_LABEL = {"matchLabels": {"tier": "front"}}
# Upstream's policy, the team's files, and whether a port is closed.
OPERATED = {
    "an own port": (ONLY_HTTP, OWN_PORT, True),
    "a port that upstream exposes": (
        policy({"port": 1}),
        {"own.yaml": service(81, name="own")},
        False,
    ),
    "the policy admits it": (policy({"port": 9121}), OWN_PORT, False),
    "a name may mean it": (policy({"port": "metrics"}), OWN_PORT, False),
    "the policy may be for others": (policy({"port": 1}, pods=OTHER_LABEL), OWN_PORT, False),
    "an own policy may admit it": (
        ONLY_HTTP,
        OWN_PORT | policy({"port": 9121}, pods=OTHER_LABEL, name="own"),
        False,
    ),
}


@pytest.mark.parametrize(("changed", "own", "is_closed"), OPERATED.values(), ids=OPERATED)
def test_the_pods_of_an_operator_are_known_by_their_service(changed, own, is_closed):
    old = {"service.yaml": service("http", 81)}
    warnings = merge(old, old | changed, old | own).warnings
    expected = ["now closes port 9121 of Service web, which you expose"] if is_closed else []
    assert [w.message for w in warnings if w.check == "blocked-traffic"] == expected


MOVED = {"web.yaml": workload("web", HTTP | {"containerPort": 8081})}
PORTS = {
    "the team moved it": ({}, {"new.yaml": service(8080, name="new")}, MOVED, 1),
    "a policy names it": ({}, ONLY_HTTP, MOVED, 1),
    "by name": ({}, {"new.yaml": service("http", name="new")}, MOVED, 0),
    "upstream lacks it too": ({}, {"new.yaml": service(7000, name="new")}, MOVED, 0),
    "it dangled before": (
        {"new.yaml": service(8080, name="new")},
        {"new.yaml": service("http", 8080, name="new")},
        MOVED,
        0,
    ),
}


@pytest.mark.parametrize(("old", "changed", "own", "count"), PORTS.values(), ids=PORTS)
def test_a_new_reference_to_a_port_that_only_upstream_has(old, changed, own, count):
    assert len(messages("dangling-reference", old, changed, own)) == count
