"""Seeded pairs of releases: a random small package, and the same after a few random changes."""

import copy
import json
from random import Random

from tests.support.releases import (
    RBAC,
    account,
    account_subject,
    binding,
    group_subject,
    resource,
    role,
    workload,
)

VERBS = ["get", "list", "create", "bind", "*"]
TARGETS = [
    *(("", name) for name in ("pods", "pods/exec", "*/exec", "pods/log", "secrets", "configmaps")),
    *(("", "nodes/proxy"), ("", "*"), ("*", "secrets"), ("*", "*"), ("apps", "deployments")),
    *((RBAC, "clusterroles"), ("tea.example.com", "kettles")),
]
ACCOUNTS = ["web", "job", "spare"]
SUBJECTS = [
    *map(account_subject, ACCOUNTS * 4),
    {"kind": "User", "name": "alice"},
    {"kind": "User", "name": "system:anonymous"},
    {"kind": "User", "name": "system:serviceaccount:shop:spare"},
    *map(group_subject, ("system:authenticated", "system:serviceaccounts:shop")),
]
SCOPES = [None, None, "shop", "shop", "kube-system"]
LABELS = [{"example.com/part": "true"}, {f"{RBAC}/aggregate-to-view": "true"}]
LEVELS = ["privileged", "baseline", "restricted"]
ENFORCE = "pod-security.kubernetes.io/enforce"
POD_SETTINGS = [
    *({key: value} for key in ("hostPID", "hostIPC", "hostNetwork") for value in (True, False)),
    *({"volumes": [{"name": name, "hostPath": {"path": f"/{name}"}}]} for name in ("etc", "var")),
    {"volumes": [{"name": "scratch", "emptyDir": {}}]},
    *(
        {"securityContext": {"sysctls": [{"name": name, "value": "1"}]}}
        for name in ("kernel.msgmax", "net.ipv4.tcp_syncookies", "net.ipv4.tcp_rmem")
    ),
]
CONTEXTS = [
    *({"privileged": True}, {"privileged": False}, {"runAsUser": 0}),
    *({"capabilities": {"add": [name]}} for name in ("NET_RAW", "SYS_ADMIN", "CHOWN", "SETUID")),
    *(
        {profile: {"type": kind}}
        for profile in ("seccompProfile", "appArmorProfile")
        for kind in ("Unconfined", "RuntimeDefault")
    ),
    *({"seLinuxOptions": {"type": kind}} for kind in ("spc_t", "container_t")),
]
CONTAINER_SETTINGS = [
    *({"securityContext": context} for context in CONTEXTS),
    *({"ports": [{"containerPort": port, "hostPort": port}]} for port in (80, 443)),
    {"livenessProbe": {"tcpSocket": {"host": "192.0.2.1", "port": 80}}},
]


def pod_of(deployment):
    return deployment["spec"]["template"]["spec"]


class Release:
    """`workloads` and `accounts` keep their order, which says what a renamed one was."""

    def __init__(self, seed):
        self.random = Random(seed)
        self.level = self.random.choice(LEVELS)
        self.accounts = [account(name) for name in ACCOUNTS]
        self.workloads = [workload("front", "web"), workload("batch", "job")]
        selectors = {"clusterRoleSelectors": [{"matchLabels": LABELS[0]}]}
        self.roles = [role("sum") | {"aggregationRule": selectors}]
        self.bindings = [binding("sum", "sum", account_subject("job"))]
        self.count = 0
        for _ in range(3):
            self.add_role()
            self.change_pod()
            self.change_container()

    def changed(self):
        """Return the next release, and the names of its changes."""
        new = copy.deepcopy(self)
        changes = new.random.sample(CHANGES, new.random.choice([1, 1, 2, 3]))
        for change in changes:
            change(new)
        return new, [change.__name__ for change in changes]

    def resources(self):
        namespace = resource("Namespace", "shop", None, {ENFORCE: self.level})
        crd = resource("CustomResourceDefinition", "kettles.tea.example.com", None)
        files = {"app.yaml": [namespace, crd, *self.accounts, *self.workloads]}
        return files | {"roles.yaml": self.roles, "bindings.yaml": self.bindings}

    def _name(self):
        self.count += 1
        return f"extra{self.count}"

    def _rule(self):
        group, name = self.random.choice(TARGETS)
        verbs = self.random.sample(VERBS, self.random.choice([1, 1, 2]))
        names = {"resourceNames": ["one"]} if self.random.random() < 0.15 else {}
        return {"apiGroups": [group], "resources": [name], "verbs": verbs, **names}

    def _role(self):
        return self.random.choice(self.roles[1:])

    def _subject(self):
        subject = self.random.choice(SUBJECTS)
        if subject["kind"] == "ServiceAccount":
            return account_subject(self._account_name())
        return subject

    def _account_name(self):
        return self.random.choice(self.accounts)["metadata"]["name"]

    def _bind(self, name, kind="ClusterRole", namespace=None):
        scope = namespace or self.random.choice(SCOPES)
        self.bindings.append(
            binding(self._name(), name, self._subject(), namespace=scope, kind=kind)
        )

    def add_role(self):
        namespace = self.random.choice(SCOPES)
        new = role(self._name(), self._rule(), self._rule(), namespace=namespace)
        self.roles.append(new)
        self._bind(new["metadata"]["name"], new["kind"], namespace)

    def add_rule(self):
        self._role()["rules"].append(self._rule())

    def remove_rule(self):
        del self._role()["rules"][:1]

    def change_verbs(self):
        for rule in self._role()["rules"][:1]:
            rule["verbs"] = [self.random.choice(VERBS)]

    def drop_names(self):
        for rule in self._role()["rules"]:
            rule.pop("resourceNames", None)

    def label_role(self):
        self._role()["metadata"]["labels"] = self.random.choice(LABELS)

    def rename_role(self):
        metadata, name = self._role()["metadata"], self._name()
        for one in self.bindings:
            if one["roleRef"]["name"] == metadata["name"]:
                one["roleRef"]["name"] = name
        metadata["name"] = name

    def split_role(self):
        whole = self._role()
        part = copy.deepcopy(whole) | {"rules": whole["rules"][1:]}
        part["metadata"]["name"] = self._name()
        del whole["rules"][1:]
        self.roles.append(part)
        for one in copy.deepcopy(self.bindings):
            if one["roleRef"]["name"] == whole["metadata"]["name"]:
                one["roleRef"]["name"] = part["metadata"]["name"]
                one["metadata"]["name"] = self._name()
                self.bindings.append(one)

    def bind_built_in_role(self):
        self._bind(self.random.choice(["view", "view", "edit", "cluster-admin"]))

    def add_subject(self):
        self.random.choice(self.bindings)["subjects"].append(self._subject())

    def remove_binding(self):
        self.bindings.remove(self.random.choice(self.bindings))

    def move_binding(self):
        old = self.random.choice(self.bindings)
        if old["roleRef"]["kind"] == "ClusterRole":
            self.bindings.remove(old)
            names = old["metadata"]["name"], old["roleRef"]["name"]
            scope = self.random.choice(SCOPES)
            self.bindings.append(binding(*names, *old["subjects"], namespace=scope))

    def switch_account(self):
        pod_of(self.random.choice(self.workloads))["serviceAccountName"] = self._account_name()

    def rename_account(self):
        for field in ("accounts", "workloads", "bindings"):
            text = json.dumps(getattr(self, field))
            setattr(self, field, json.loads(text.replace('"web"', '"web-server"')))

    def rename_workload(self):
        self.workloads[0] = json.loads(json.dumps(self.workloads[0]).replace("front", "front-end"))

    def rename_container(self):
        pod_of(self.random.choice(self.workloads))["containers"][0]["name"] = self._name()

    def change_pod(self):
        pod = pod_of(self.random.choice(self.workloads))
        pod.update(self.random.choice(POD_SETTINGS))
        if pod.get("hostNetwork") or pod.get("hostIPC"):  # the server refuses sysctls with these
            pod.pop("securityContext", None)

    def change_container(self):
        container = pod_of(self.random.choice(self.workloads))["containers"][0]
        container.update(self.random.choice(CONTAINER_SETTINGS))

    def change_level(self):
        self.level = self.random.choice(LEVELS)


CHANGES = [
    *(Release.add_role, Release.add_rule, Release.remove_rule, Release.change_verbs),
    *(Release.drop_names, Release.label_role, Release.rename_role, Release.split_role),
    *(Release.bind_built_in_role, Release.add_subject, Release.remove_binding),
    *(Release.move_binding, Release.switch_account, Release.rename_account),
    *(Release.rename_workload, Release.rename_container, Release.change_level),
    *(Release.change_pod, Release.change_container) * 2,
]
