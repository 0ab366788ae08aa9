"""Change, add or remove any one field of a manifest: only what the manual lists stays clean.

The rule is stated here a second time, on paths alone, so that the table does not judge itself.
"""

import copy
import json
from functools import reduce
from operator import getitem
from pathlib import Path

import pytest
import yaml

from tests.package.checks.routine.support import findings

MANIFESTS = Path(__file__).parents[4] / "testdata/manifests"
FILES = (
    *("argo-application", "configmap-blocks", "crd", "cronjob", "deployment", "ingress"),
    *("multi-doc", "networkpolicy", "prometheus-rule", "rbac", "statefulset"),
)
RBAC = ("Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding")
VERSIONS = ("app.kubernetes.io/version", "helm.sh/chart", "chart", "version")


def places(data, path=()):
    children = data.items() if isinstance(data, dict) else enumerate(data)
    for key, child in children:
        yield (*path, key)
        if isinstance(child, dict | list):
            yield from places(child, (*path, key))


def mutations(document):
    """Yield the action, the path and the document after it."""
    for path in places(document):
        for action in ("change", "remove", "add"):
            mutant = parent = copy.deepcopy(document)
            for key in path[:-1]:
                parent = parent[key]
            value = parent[path[-1]]
            if action == "remove":
                del parent[path[-1]]
            elif action == "change":
                parent[path[-1]] = "changed"
            elif isinstance(value, dict):
                value["added"] = "x"
            elif isinstance(value, list):
                value.append("added")
            else:
                continue
            yield action, path, mutant


def may_be_routine(document, action, path):
    kind, key = document["kind"], str(path[-1])
    if kind in RBAC and path[0] in ("rules", "subjects", "roleRef", "aggregationRule"):
        return True
    if kind == "CustomResourceDefinition" and "openAPIV3Schema" in path:
        is_field = path[-2] == "properties" and "spec" in path[path.index("openAPIV3Schema") :]
        return not (is_field and action == "remove")
    if "additionalPrinterColumns" in path:
        return True
    if action == "remove" and key == "protocol":
        return reduce(getitem, path, document) == "TCP"
    if action == "add":
        return kind == "ConfigMap" and path == ("data",)
    if action == "remove" and path == ("metadata", "annotations"):
        return all(may_be_routine(document, action, (*path, k)) for k in document[path[0]][path[1]])
    if path[-3:-1] == ("metadata", "labels"):
        return (key in VERSIONS and action == "change") or "aggregate-to" in key
    if path[-3:-1] == ("metadata", "annotations"):
        return "checksum" in key or key.endswith(("/version", "description"))
    return False


def wrongly_clean(document):
    """Return the mutations that need no review although they should, and the number tried."""
    before = json.dumps(document, default=str)
    tried = list(mutations(document))
    clean = [
        (a, p) for a, p, mutant in tried if not findings(before, json.dumps(mutant, default=str))
    ]
    return [
        (action, path) for action, path in clean if not may_be_routine(document, action, path)
    ], len(tried)


@pytest.mark.integration
@pytest.mark.parametrize("name", FILES)
@pytest.mark.sweep(4)
def test_one_changed_field_is_clean_only_if_it_is_routine(name):
    documents = yaml.safe_load_all((MANIFESTS / f"{name}.yaml").read_text())
    for document in (d for d in documents if isinstance(d, dict) and "kind" in d):
        wrong, tried = wrongly_clean(document)
        assert tried and wrong == []
