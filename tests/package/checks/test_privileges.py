"""An update needs a review if somebody can do something sensitive that they could not do before."""

import json
import pickle
import subprocess
import sys

import pytest

from pkgupdate import profiles
from pkgupdate.package.checks.privileges import new_privileges
from pkgupdate.package.model.manifests import split_manifests
from tests.support.releases import (
    account,
    account_subject,
    binding,
    file_changes,
    group_subject,
    privilege_findings,
    resource,
    role,
    rule,
    workload,
)

WEB, JOB = account_subject("web"), account_subject("job")
SECRETS, PODS = rule("get list", "secrets"), rule("get", "pods")
READER = [role("reader", SECRETS), binding("b", "reader", WEB)]
APP = [account("web"), account("job"), workload("web", "web")]
PRIVILEGED = {"securityContext": {"privileged": True}}
CRD = resource("CustomResourceDefinition", "kettles.tea.example.com", None)
AGGREGATE = {"rbac.authorization.k8s.io/aggregate-to-view": "true"}


def messages(old, new):
    return [f"{f.resource.rpartition('/')[2]}: {f.message}" for f in privilege_findings(old, new)]


def rows(table):
    return pytest.mark.parametrize(
        "row", profiles.rows("privileges", table), ids=lambda r: r["what"]
    )


def example(row):
    return split_manifests("", row["example"])[0].data


@rows("permission")
def test_example_of_each_permission_is_reported(row):
    subject = group_subject("system:authenticated") if "only_for_everybody" in row else WEB
    (message,) = messages([], [role("r", example(row)), binding("b", "r", subject)])
    assert message.startswith(f"r: {row['what']} (allow ")


@rows("field")
def test_example_of_each_field_is_reported(row):
    fields = example(row) if "kinds" in row else {"spec": example(row)}
    new = resource(row.get("kinds", ["Pod"])[0], "a") | fields
    (message,) = messages([], [new])
    assert message.startswith(f"a: {row['what']} ({row['name']}")


@rows("guard")
def test_example_of_each_guard_is_missed(row):
    bare = resource(row["kinds"][0], "a", None)
    old = bare | example(row)
    new = [bare | {"spec": {"type": old.get("spec", {}).get("type")}}] if "at" in row else []
    (message,) = messages([old], new)
    assert message.startswith(f"a: {row['what']} (")


@pytest.mark.parametrize("word", profiles.names("privileges", "template_word"))
def test_each_word_is_reported_in_a_new_line_of_a_template(word):
    old = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: p\n{{- if .Values.a }}\n"
    (finding,) = privilege_findings(old, f"{old}  {word}\n")
    assert word in finding.message


def test_new_row_needs_no_other_change(monkeypatch):
    row = {"what": "a shared process list", "name": "share", "at": "**.shareProcessNamespace"}
    tables = {**profiles.load("privileges"), "field": [row]}
    monkeypatch.setattr(
        profiles, "load", lambda subject, load=profiles.load: {**load(subject), **tables}
    )
    new = resource("Thing", "a") | {"spec": {"shareProcessNamespace": True}}
    assert messages([], [new]) == ["a: a shared process list (share)"]


def test_escaped_key_does_not_hide_a_privilege():
    text = json.dumps(resource("Pod", "a") | {"spec": {"hostPID": True}})
    assert privilege_findings([], text.replace("hostPID", "host\\u0050ID"))


def host_path(path, **mount):
    volumes = [{"name": "v", "hostPath": {"path": path}}]
    return [workload("web", container={"volumeMounts": [{"name": "v", **mount}]}, volumes=volumes)]


def service(kind):
    return [resource("Service", "web") | {"spec": {"type": kind}}]


def namespace(level):
    return [resource("Namespace", "shop", None, {"pod-security.kubernetes.io/enforce": level})]


def policy(name, app="web"):
    selector = {"podSelector": {"matchLabels": {"app": app}}}
    return resource("NetworkPolicy", name) | {"spec": selector}


def renamed(resources, old, new):
    return json.loads(json.dumps(resources).replace(old, new))


IN_SHOP = [
    *APP,
    role("r", rule("*", "pods"), namespace="shop"),
    binding("b", "r", WEB, namespace="shop", kind="Role"),
]
INSTALLER = [account("job"), binding("b", "cluster-admin", JOB)]
AGENT = workload("agent", container=PRIVILEGED, hostPID=True)
TWO_RULES = role("r", rule("*", "pods nodes"))

GAINS = {
    "other-account": (
        [*INSTALLER, workload("web")],
        [*INSTALLER, workload("web", "job")],
        "web: a binding to an admin role (cluster-admin for ServiceAccount/shop/job)",
    ),
    "new-subject": (
        READER,
        [READER[0], binding("b", "reader", WEB, JOB)],
        "b: access to Secrets outside the package's namespaces "
        "(allow get, list on secrets (core) for ServiceAccount/shop/job)",
    ),
    "two-subjects-once": (
        [role("r", PODS), binding("b", "r", WEB, JOB)],
        [role("r", rule("*", "pods")), binding("b", "r", WEB, JOB)],
        "r: wildcard RBAC (allow * on pods (core) "
        "for ServiceAccount/shop/web, ServiceAccount/shop/job)",
    ),
    "foreign-secrets": (
        APP,
        [*APP, READER[0], binding("b", "reader", WEB, namespace="kube-system")],
        "secrets (core) in kube-system",
    ),
    "aggregated-into-view": (
        [role("r", SECRETS)],
        [role("r", SECRETS, labels=AGGREGATE)],
        "for holders of view)",
    ),
    "bound-elsewhere": ([role("r", PODS)], [role("r", SECRETS)], "secrets (core))"),
    "one-of-two-variants": (
        {"a.yaml": READER, "b.yaml": [role("reader", PODS)]},
        {"a.yaml": READER, "b.yaml": [role("reader", SECRETS)]},
        "reader: access to Secrets",
    ),
    "binding-in-other-file": (
        {"a.yaml": [role("r", PODS)], "b.yaml": [binding("b", "r", WEB)]},
        {"a.yaml": [role("r", SECRETS)], "b.yaml": [binding("b", "r", WEB)]},
        "for ServiceAccount/shop/web",
    ),
    "crd-in-a-built-in-group": (
        [role("r", PODS)],
        [
            resource("CustomResourceDefinition", "roles.rbac.authorization.k8s.io", None),
            role("r", rule("bind", "roles", "rbac.authorization.k8s.io")),
        ],
        "r: escalating RBAC",
    ),
    "unknown-role": (APP, [*APP, binding("b", "scc", WEB)], "b: a binding to a role that"),
    "unknown-account": (APP, [*APP[:2], workload("web", "x")], "web: an account that"),
    "writable": (host_path("/a", readOnly=True), host_path("/a"), "(hostPath /a writable)"),
    "parent-path": (host_path("/a/b"), host_path("/a"), "(hostPath /a writable)"),
    "no-sub-path": (host_path("/a", subPath="b"), host_path("/a"), "(hostPath /a writable)"),
    "load-balancer": (service("NodePort"), service("LoadBalancer"), "(type LoadBalancer)"),
    "lower-level": (namespace("restricted"), namespace("baseline"), "(restricted to baseline)"),
    "policy-of-remaining-pods": ([*APP, policy("p")], APP, "p: a removed NetworkPolicy"),
}
HARMLESS = {
    "narrowed": (
        [TWO_RULES, binding("b", "r", WEB)],
        [
            *(role("r", rule("*", "nodes")), binding("b", "r", WEB)),
            role("local", rule("*", "pods"), namespace="shop"),
            binding("local", "local", WEB, namespace="shop", kind="Role"),
        ],
    ),
    "own-crd": (
        [CRD, role("r", rule("*", "kettles", "tea.example.com"))],
        [CRD, role("r", rule("*", "kettles kettles/status *", "tea.example.com"))],
    ),
    "own-secrets": (APP, [*APP, READER[0], binding("b", "reader", WEB, namespace="shop")]),
    "held-through-group": (
        [READER[0], binding("all", "reader", group_subject("system:serviceaccounts:shop"))],
        READER,
    ),
    "role-that-nobody-holds": ([], [role("r", SECRETS)]),
    "renamed-role": (READER, renamed(READER, "reader", "viewer")),
    "renamed-account": (
        [*APP, *READER],
        [
            account("x"),
            workload("web", "x"),
            READER[0],
            binding("b", "reader", account_subject("x")),
        ],
    ),
    "renamed-app": ([*APP, *READER], renamed([*APP, *READER], "web", "store")),
    "moved-package": (IN_SHOP, renamed(IN_SHOP, "shop", "store")),
    "renamed-workload": ([AGENT], renamed([AGENT], "agent", "node-agent")),
    "renamed-container": ([AGENT], renamed([AGENT], '"main"', '"install"')),
    "read-only": (host_path("/a"), host_path("/a/b/", readOnly=True)),
    "node-port": (service("LoadBalancer"), service("NodePort")),
    "higher-level": (namespace("baseline"), namespace("restricted")),
    "renamed-policy": ([*APP, policy("web")], [*APP, policy("web-ingress")]),
    "policy-leaves-with-its-pods": ([*APP, policy("p", "db"), workload("db")], APP),
}


@pytest.mark.integration
@pytest.mark.parametrize(("old", "new", "expected"), GAINS.values(), ids=GAINS)
def test_gain_is_reported_once(old, new, expected):
    (message,) = messages(old, new)
    assert expected in message


@pytest.mark.parametrize(("old", "new"), HARMLESS.values(), ids=HARMLESS)
def test_change_without_a_gain_is_not_reported(old, new):
    assert messages(old, new) == []


def test_one_removal_excuses_only_one_addition():
    new = [*renamed([AGENT], "agent", "node-agent"), *renamed([AGENT], "agent", "profiler")]
    assert any(message.startswith("profiler: ") for message in messages([AGENT], new))


@pytest.mark.parametrize("value", [None, 1, "x", [None], [[]], {"a": 1}, [{"name": []}]])
def test_wrong_types_are_no_crash(value):
    fields = ("rules", "subjects", "roleRef", "aggregationRule", "spec")
    kinds = ("ClusterRole", "RoleBinding", "Service", "NetworkPolicy")
    broken = [resource(kind, "a") | dict.fromkeys(fields, value) for kind in kinds]
    broken += [
        workload("a", serviceAccountName=value, volumes=value, container={"volumeMounts": value})
    ]
    assert all("does not define" in text for text in messages([], broken))


def test_rest_of_the_package_is_read_only_if_access_changes():
    old, new = (split_manifests("a.yaml", json.dumps(workload("a", hostPID=on))) for on in (0, 1))
    assert new_privileges(old, new, lambda: pytest.fail("the package was read"))


@pytest.mark.usefixtures("processes")
def test_new_image_loads_no_analysis():
    text = "apiVersion: v1\nkind: Pod\nspec:\n  hostPID: true\n  containers:\n  - image: a:{}\n"
    script = (
        "import pickle, sys; from pkgupdate.package.checks import privileges\n"
        "changes = pickle.load(sys.stdin.buffer); before = set(sys.modules)\n"
        "print(privileges.privileges_of_changes(changes, None), set(sys.modules) - before)"
    )
    changes = pickle.dumps(file_changes(text.format(1), text.format(2)))
    assert subprocess.check_output([sys.executable, "-c", script], input=changes) == b"[] set()\n"


OLD_WEB = [account("web"), workload("web", "web") | {"kind": "StatefulSet"}]
NEXT = [role("reader-2", SECRETS), binding("b-2", "reader-2", account_subject("next"))]
SUCCESSOR = [account("next"), workload("other", "next")]
JOB_APP = [account("job"), workload("job", "job")]
FOREIGN = account_subject("next") | {"namespace": "kube-system"}


@pytest.mark.integration
@pytest.mark.parametrize(
    ("kept", "new", "is_reported"),
    [
        pytest.param([], [*NEXT, account("next"), workload("web", "next")], False, id="same-name"),
        pytest.param([], [*NEXT, *SUCCESSOR], False, id="other-name"),
        pytest.param([], [*READER, account("web"), workload("b", "web")], False, id="same-account"),
        pytest.param(OLD_WEB, [*READER, *NEXT, *SUCCESSOR], True, id="old-workload-stays"),
        pytest.param(
            [], [*READER, account("web"), *NEXT, *SUCCESSOR], True, id="old-binding-stays"
        ),
        pytest.param(
            [],
            [role("reader-2", rule("get list patch", "secrets")), NEXT[1], *SUCCESSOR],
            True,
            id="wider-role",
        ),
        pytest.param(
            JOB_APP, [NEXT[0], binding("b-2", "reader-2", JOB)], True, id="existing-account"
        ),
        pytest.param(
            [],
            [
                NEXT[0],
                binding("b-2", "reader-2", FOREIGN),
                resource("ServiceAccount", "next", "kube-system") | {"imagePullSecrets": []},
                *SUCCESSOR,
            ],
            True,
            id="foreign-account",
        ),
    ],
)
def test_access_may_pass_only_from_what_goes_to_what_comes(kept, new, is_reported):
    old = [*READER, *OLD_WEB, *(resource for resource in kept if resource not in OLD_WEB)]
    assert bool(messages(old, [*kept, *new])) == is_reported


def load_balancer(app):
    spec = {"type": "LoadBalancer", "selector": {"app": app}}
    return resource("Service", "front") | {"spec": spec}


def test_a_service_that_selects_another_existing_workload_exposes_it():
    pods = [workload("web"), workload("db")]
    assert messages([*pods, load_balancer("web")], [*pods, load_balancer("db")]) == [
        "front: a Service that is reachable from outside (type LoadBalancer, now for Deployment db)"
    ]


def test_a_service_may_follow_its_workload_to_a_new_name_or_label():
    old = [workload("web"), load_balancer("web")]
    assert messages(old, [workload("shop"), load_balancer("shop")]) == []
    assert messages(old, renamed(old, '"app": "web"', '"app": "shop"')) == []


def pod_with(**contexts):
    containers = [{"name": name, "image": "a:1"} | context for name, context in contexts.items()]
    return [resource("Pod", "a") | {"spec": {"containers": containers}}]


def test_a_capability_is_no_gain_for_a_container_that_was_privileged():
    net_admin = {"securityContext": {"capabilities": {"add": ["NET_ADMIN"]}}}
    old = pod_with(agent=PRIVILEGED, web={})
    assert messages(old, pod_with(agent=net_admin, web={})) == []
    assert messages(old, pod_with(agent=PRIVILEGED, web=net_admin)) == [
        "a: a Linux capability (NET_ADMIN)"
    ]


def test_an_account_in_a_templated_namespace_is_named_as_written():
    everything = {"apiGroups": ["*"], "resources": ["*"], "verbs": ["*"]}
    subject = {"kind": "ServiceAccount", "name": "web", "namespace": "NAMESPACE"}
    documents = map(json.dumps, [role("r", everything), binding("b", "r", subject)])
    text = "\n---\n".join(documents).replace('"NAMESPACE"', "{{ .Release.Namespace }}")
    (finding,) = privilege_findings([], text)
    assert "ServiceAccount/{{.Release.Namespace}}/web" in finding.message
