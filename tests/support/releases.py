"""Small RBAC resources and workloads as data, and the privileges between two releases of them."""

import json

from pkgupdate.package.changes import FileChange
from pkgupdate.package.checks.privileges import privileges_of_changes
from pkgupdate.package.tree import FileKind, FileState, MemoryTree

RBAC = "rbac.authorization.k8s.io"
VERSIONS = {
    **dict.fromkeys(("Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding"), f"{RBAC}/v1"),
    "Deployment": "apps/v1",
    "NetworkPolicy": "networking.k8s.io/v1",
    "CustomResourceDefinition": "apiextensions.k8s.io/v1",
}


def resource(kind, name, namespace="shop", labels=None):
    metadata = {"name": name, "namespace": namespace, "labels": labels}
    metadata = {key: value for key, value in metadata.items() if value}
    return {"apiVersion": VERSIONS.get(kind, "v1"), "kind": kind, "metadata": metadata}


def rule(verbs, resources, group="", **more):
    return {"apiGroups": [group], "resources": resources.split(), "verbs": verbs.split(), **more}


def role(name, *rules, namespace=None, labels=None):
    kind = "Role" if namespace else "ClusterRole"
    return resource(kind, name, namespace, labels) | {"rules": list(rules)}


def binding(name, role_name, *subjects, namespace=None, kind="ClusterRole"):
    reference = {"apiGroup": RBAC, "kind": kind, "name": role_name}
    head = resource("RoleBinding" if namespace else "ClusterRoleBinding", name, namespace)
    return head | {"roleRef": reference, "subjects": list(subjects)}


def account(name):
    return resource("ServiceAccount", name)


def account_subject(name):
    return {"kind": "ServiceAccount", "name": name, "namespace": "shop"}


def group_subject(name):
    return {"kind": "Group", "name": name}


def workload(name, account_name=None, container=None, **spec):
    main = {"name": "main", "image": f"example.com/{name}:1", **(container or {})}
    spec |= {"containers": [main]} | ({"serviceAccountName": account_name} if account_name else {})
    template = {"metadata": {"labels": {"app": name}}, "spec": spec}
    selector = {"matchLabels": {"app": name}}
    return resource("Deployment", name) | {"spec": {"selector": selector, "template": template}}


def _files(release):
    """A release is a text, a list of resources, or such values by file name."""
    files = {}
    for path, content in (release if isinstance(release, dict) else {"a.yaml": release}).items():
        text = content if isinstance(content, str) else "\n---\n".join(map(json.dumps, content))
        files[path] = FileState.whole(FileKind.FILE, f"{text}\n".encode())
    return files


def file_changes(old, new):
    before, after = _files(old), _files(new)
    paths = [path for path in before | after if before.get(path) != after.get(path)]
    return [FileChange(path, before.get(path), after.get(path)) for path in paths]


def privilege_findings(old, new):
    return privileges_of_changes(file_changes(old, new), lambda: MemoryTree(_files(new)))
