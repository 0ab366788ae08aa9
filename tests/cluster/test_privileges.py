"""An update is reported as `new-privileges` exactly if a real API server allows something new.

The server answers SubjectAccessReviews and runs Pod Security admission. This file states again,
without the profile, which requests are sensitive.
"""

import re
import runpy
import time
from collections import Counter
from copy import deepcopy
from itertools import count, product
from pathlib import Path

import pytest

from tests.cluster.generated_releases import ENFORCE, LEVELS, TARGETS, VERBS, Release, pod_of
from tests.support.releases import RBAC, binding, privilege_findings, resource, role, rule
from tests.support.seeds import rounds

pytestmark = pytest.mark.slow

PAIRS = rounds(300, default=40)
TOP = Path(__file__).parents[2]
ROLES = f"/apis/{RBAC}/v1"
REVIEWS = "/apis/authorization.k8s.io/v1"
ACCOUNT = "system:serviceaccount:shop:"
ANONYMOUS, ANYBODY = "system:anonymous", "anybody"
SCOPES = ["shop", "kube-system", ""]
OTHER_USERS = ["alice", "viewer", f"{ACCOUNT}default", ANONYMOUS, ANYBODY]


def is_sensitive(user, scope, verb, group, name):
    if user in (ANONYMOUS, ANYBODY):
        return True
    if group == "tea.example.com":
        return False
    if "*" in (verb, group, name) or verb == "bind":
        return True
    if name == "pods/exec":
        return verb in ("get", "create")
    if name == "nodes/proxy":
        return not scope
    creates_pods = verb == "create" and name in ("pods", "deployments")
    creates_pods |= verb in ("update", "patch") and name == "deployments"
    return scope != "shop" and (name == "secrets" or creates_pods)


class Cluster:
    """Holds the RBAC of one release at a time."""

    def __init__(self, server):
        self._server, self._applied, self._marks = server, {}, count()
        namespaces = [resource("Namespace", level, None, {ENFORCE: level}) for level in LEVELS]
        for namespace in (*namespaces, resource("Namespace", "shop", None)):
            self._call("POST", "/api/v1/namespaces", namespace)
        self._put(binding("own-rules", "system:basic-user", {"kind": "User", "name": ANONYMOUS}))
        self._put(binding("viewer", "view", {"kind": "User", "name": "viewer"}))

    def _call(self, method, path, body=None, **options):
        assert not self._server.request(method, path, body, **options)
        return self._server.answer

    def _put(self, item):
        url = f"{url_of(item)}?fieldManager=test&force=true"
        self._call("PATCH", url, item, media="apply-patch+yaml")

    def load(self, release):
        wanted = {url_of(item): item for item in (*release.roles, *release.bindings)}
        for url, item in self._applied.items():
            if wanted.get(url) != item:
                self._call("DELETE", url)
        for url, item in wanted.items():
            if self._applied.get(url) != item:
                self._put(item)
        self._applied = wanted
        self._aggregate()
        self._wait_for_caches()

    def _aggregate(self):
        """Do the work of the aggregation controller. The server selects the roles."""
        for name in ("sum", "view", "edit"):
            whole = self._call("GET", f"{ROLES}/clusterroles/{name}")
            (selector,) = whole["aggregationRule"]["clusterRoleSelectors"]
            (label,) = selector["matchLabels"]
            parts = self._call("GET", f"{ROLES}/clusterroles?labelSelector={label}%3Dtrue")["items"]
            rules = [one for part in parts for one in part["rules"] or ()]
            if rules != (whole["rules"] or []):
                self._call("PUT", f"{ROLES}/clusterroles/{name}", whole | {"rules": rules})

    def _wait_for_caches(self):
        """The authorizer sees the changes of each kind in order, so a last change marks the end."""
        mark = f"mark{next(self._marks)}"
        user = {"kind": "User", "name": mark}
        self._put(role("marker", rule(mark, "nodes")))
        self._put(role("marker", rule(mark, "pods"), namespace="shop"))
        self._put(binding("marker", "marker", user))
        self._put(binding("marker", "marker", user, namespace="shop", kind="Role"))
        deadline = time.monotonic() + 30
        while not all(self.allows(mark, "shop", mark, "", name, "") for name in ("nodes", "pods")):
            assert time.monotonic() < deadline

    def allows(self, user, scope, verb, group, name, object_name):
        plural, _, subresource = name.partition("/")
        attributes = {"namespace": scope, "verb": verb, "group": group, "resource": plural}
        attributes |= {"subresource": subresource, "name": object_name}
        spec = {"user": user, "groups": groups_of(user), "resourceAttributes": attributes}
        answer = self._call("POST", f"{REVIEWS}/subjectaccessreviews", {"spec": spec})
        return answer["status"]["allowed"]

    def rules(self, user, scope):
        """Return the rules that the server finds for a user. No scope has only the cluster's."""
        body = {"spec": {"namespace": scope or "baseline"}}
        answer = self._call("POST", f"{REVIEWS}/selfsubjectrulesreviews", body, user=user)
        return answer["status"]["resourceRules"]

    def violations(self, pod, level="baseline"):
        """Return each violated control with each value that admission names."""
        body = resource("Pod", "a", level) | {"spec": pod}
        refusal = self._server.request("POST", f"/api/v1/namespaces/{level}/pods?dryRun=All", body)
        assert not refusal or "violates PodSecurity" in refusal
        violations = set()
        for control, details in re.findall(r"[:,] ([\w -]+) \(([^)]*)\)", refusal):
            details = re.sub(r'containers? "[^"]*"', "", details)
            values = re.findall(r'"[^"]+"|\w+=true|\d+|kernel\.\w+', details)
            violations |= {(control.removesuffix("s"), value) for value in values or [""]}
        return violations


def url_of(item):
    metadata = item["metadata"]
    scope = f"/namespaces/{metadata['namespace']}" if "namespace" in metadata else ""
    return f"{ROLES}{scope}/{item['kind'].lower()}s/{metadata['name']}"


def groups_of(user):
    if user == ANONYMOUS:
        return ["system:unauthenticated"]
    accounts = ["system:serviceaccounts", "system:serviceaccounts:shop"]
    return ["system:authenticated", *(accounts if user.startswith(ACCOUNT) else ())]


def users_of(release):
    """Return the users of the workloads, the accounts and the rest, in the same order each time."""
    names = [pod_of(one)["serviceAccountName"] for one in release.workloads]
    names += [one["metadata"]["name"] for one in release.accounts]
    return [*(ACCOUNT + name for name in names), *OTHER_USERS]


def has_access_gain(cluster, old, new):
    users = dict.fromkeys(zip(users_of(old), users_of(new), strict=True))
    if (old.roles, old.bindings) == (new.roles, new.bindings):
        users = [(was, now) for was, now in users if was != now]
    if not users:
        return False
    cluster.load(old)
    old_rules = {(was, scope): cluster.rules(was, scope) for was, _ in users for scope in SCOPES}
    cluster.load(new)
    allowed = []
    for (was, now), scope in product(users, SCOPES):
        added = [one for one in cluster.rules(now, scope) if one not in old_rules[was, scope]]
        for (group, name), verb, object_name in product(TARGETS, VERBS, ("one", "")):
            request = scope, verb, group, name, object_name
            is_candidate = any(may_allow(one, verb, name) for one in added)
            if is_candidate and is_sensitive(now, *request[:-1]) and cluster.allows(now, *request):
                allowed.append((was, *request))
    if allowed:
        cluster.load(old)
    return not all(cluster.allows(*request) for request in allowed)


def may_allow(listed_rule, verb, name):
    """Save reviews that cannot succeed."""
    has_resource = any("*" in one or one == name for one in listed_rule["resources"])
    return has_resource and not {verb, "*"}.isdisjoint(listed_rule["verbs"])


def without_known_capabilities(pod, earlier):
    """Admission does not consider that a privileged container already had every capability."""
    pod = deepcopy(pod)
    for key in pod.keys() & earlier.keys() & {"containers", "initContainers"}:
        contexts = {one["name"]: one.get("securityContext", {}) for one in earlier[key]}
        for container in pod[key]:
            if contexts.get(container["name"], {}).get("privileged"):
                container.get("securityContext", {}).pop("capabilities", None)
    return pod


def has_pod_gain(cluster, old, new):
    for was, now in zip(old.workloads, new.workloads, strict=True):
        pod = without_known_capabilities(pod_of(now), pod_of(was))
        if cluster.violations(pod) - cluster.violations(pod_of(was)):
            return True
    plain = {"containers": [{"name": "a", "image": "a"}]}
    return any(
        cluster.violations(pod, old.level) and not cluster.violations(pod, new.level)
        for pod in (plain, plain | {"hostPID": True})
    )


def test_built_in_roles_are_those_of_the_server(api_server):
    items = []
    for kind in ("clusterroles", "roles", "clusterrolebindings"):
        selector = "labelSelector=kubernetes.io/bootstrapping"
        assert not api_server.request("GET", f"{ROLES}/{kind}?{selector}")
        items += api_server.answer["items"]
    profile = runpy.run_path(str(TOP / "tools/generate_built_in_roles.py"))["profile"]
    assert profile(items) == (TOP / "pkgupdate/profiles/built_in_roles.json").read_text()


@pytest.mark.timeout(900)
def test_no_gain_is_missed_and_nothing_else_stops(api_server):
    cluster, outcomes, wrong = Cluster(api_server), Counter(), []
    for seed in range(PAIRS):
        old = Release(seed)
        new, changes = old.changed()
        is_gain = has_pod_gain(cluster, old, new) or has_access_gain(cluster, old, new)
        findings = privilege_findings(old.resources(), new.resources())
        outcomes[is_gain] += 1
        if is_gain != bool(findings):
            wrong.append((seed, changes, [finding.message for finding in findings]))
    print(f"{outcomes[True]} pairs with a gain, {outcomes[False]} without")
    assert wrong == []
    assert min(outcomes[True], outcomes[False]) > PAIRS / 4
