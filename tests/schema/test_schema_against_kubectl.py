"""The built-in patch strategies and merge keys, against those compiled into kubectl.

For every kind, one object with an item in each list that the table knows, and one patch that adds
an item to each; what kubectl makes of them must be what the table foretells. A field that is newer
than kubectl makes it name the struct and the field; such fields are left out and the rest is tried
again.
"""

import json
import os
import re
import shutil
import subprocess
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from pkgupdate.patch import strategic
from pkgupdate.schema import Schema, SchemaSet

pytestmark = pytest.mark.slow

KUBECTL = shutil.which("kubectl")
needs_kubectl = pytest.mark.skipif(KUBECTL is None, reason="kubectl is not installed")

KINDS = [
    ("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration"),
    ("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicy"),
    ("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicyBinding"),
    ("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration"),
    ("apps/v1", "ControllerRevision"),
    ("apps/v1", "DaemonSet"),
    ("apps/v1", "Deployment"),
    ("apps/v1", "ReplicaSet"),
    ("apps/v1", "StatefulSet"),
    ("autoscaling/v1", "HorizontalPodAutoscaler"),
    ("autoscaling/v2", "HorizontalPodAutoscaler"),
    ("batch/v1", "CronJob"),
    ("batch/v1", "Job"),
    ("certificates.k8s.io/v1", "CertificateSigningRequest"),
    ("coordination.k8s.io/v1", "Lease"),
    ("discovery.k8s.io/v1", "EndpointSlice"),
    ("events.k8s.io/v1", "Event"),
    ("flowcontrol.apiserver.k8s.io/v1", "FlowSchema"),
    ("flowcontrol.apiserver.k8s.io/v1", "PriorityLevelConfiguration"),
    ("networking.k8s.io/v1", "Ingress"),
    ("networking.k8s.io/v1", "IngressClass"),
    ("networking.k8s.io/v1", "NetworkPolicy"),
    ("node.k8s.io/v1", "RuntimeClass"),
    ("policy/v1", "PodDisruptionBudget"),
    ("rbac.authorization.k8s.io/v1", "ClusterRole"),
    ("rbac.authorization.k8s.io/v1", "ClusterRoleBinding"),
    ("rbac.authorization.k8s.io/v1", "Role"),
    ("rbac.authorization.k8s.io/v1", "RoleBinding"),
    ("scheduling.k8s.io/v1", "PriorityClass"),
    ("storage.k8s.io/v1", "CSIDriver"),
    ("storage.k8s.io/v1", "CSINode"),
    ("storage.k8s.io/v1", "CSIStorageCapacity"),
    ("storage.k8s.io/v1", "StorageClass"),
    ("storage.k8s.io/v1", "VolumeAttachment"),
    ("v1", "ConfigMap"),
    ("v1", "Endpoints"),
    ("v1", "Event"),
    ("v1", "LimitRange"),
    ("v1", "Namespace"),
    ("v1", "Node"),
    ("v1", "PersistentVolume"),
    ("v1", "PersistentVolumeClaim"),
    ("v1", "Pod"),
    ("v1", "PodTemplate"),
    ("v1", "ReplicationController"),
    ("v1", "ResourceQuota"),
    ("v1", "Secret"),
    ("v1", "Service"),
    ("v1", "ServiceAccount"),
]


LEFT_OUT = {("ObjectMeta", "managedFields")}  # kubectl decodes these before it patches
"""Structs and fields that kubectl does not know, as found so far: many kinds have the same ones."""


class Probe:
    """An object, a patch, and what the table says their merge is."""

    def __init__(self, *, deletes: bool = False) -> None:
        """`deletes`: take an item out of each list of scalars, instead of adding one."""
        self.deletes = deletes
        self.lists = 0

    def place(self, schema: Schema, above: frozenset[str]) -> tuple[Any, Any, Any]:
        if schema.shape == "list":
            return self.list(schema, above)
        if schema.shape == "map":
            return {"a": "1"}, {"b": "2"}, {"a": "1", "b": "2"}
        parts = self.struct(schema, above)
        if "replace" in schema.patch_strategies:
            return parts[0], parts[1], parts[1]
        return parts

    def struct(self, schema: Schema, above: frozenset[str]) -> tuple[Any, Any, Any]:
        sides: tuple[dict[str, Any], ...] = ({}, {}, {})
        if schema.type_name in above:
            return sides  # type: ignore[return-value]
        for key in field_names(schema):
            child = schema.field(key)
            if child.shape in {"scalar", "any"} or (schema.type_name, key) in LEFT_OUT:
                continue
            if self.deletes and child.shape == "list" and child.items().shape == "scalar":
                self.lists += 1
                sides[0][key], sides[2][key] = ["a", "b", "c"], ["a", "c"]
                sides[1][f"$deleteFromPrimitiveList/{key}"] = ["b"]
                continue
            for side, value in zip(
                sides, self.place(child, above | {schema.type_name}), strict=True
            ):
                side[key] = value
        return sides  # type: ignore[return-value]

    def list(self, schema: Schema, above: frozenset[str]) -> tuple[Any, Any, Any]:
        self.lists += 1
        if "merge" not in schema.patch_strategies:
            return ["a"], ["b"], ["b"]
        key = schema.patch_merge_key
        if not key:
            return ["a"], ["b"], ["a", "b"]
        old, patch, new = self.struct(schema.items(), above)
        added = {key: "b"}
        return [{**old, key: "a"}], [{**patch, key: "a"}, added], [{**new, key: "a"}, added]


def field_names(schema: Schema) -> list[str]:
    return [*(schema._children or schema._load_children()).fields]


def kubectl_patch(folder: Path, resource: Any, patch: Any) -> subprocess.CompletedProcess[str]:
    (folder / "object.json").write_text(json.dumps(resource))
    (folder / "patch.json").write_text(json.dumps(patch))
    command = [str(KUBECTL), "patch", "--local", "--type", "strategic", "-o", "json"]
    return subprocess.run(
        [*command, "-f", "object.json", "--patch-file", "patch.json"],
        cwd=folder,
        env=os.environ | {"HOME": str(folder), "KUBECONFIG": "/dev/null"},
        capture_output=True,
        text=True,
        check=False,
    )


def in_order(value: Any) -> Any:
    """Sort every list in a value, because the table does not determine the order of items."""
    if isinstance(value, dict):
        return {key: in_order(item) for key, item in value.items()}
    if isinstance(value, list):
        return sorted((in_order(item) for item in value), key=partial(json.dumps, sort_keys=True))
    return value


def compare(api_version: str, kind: str, folder: Path, *, deletes: bool) -> int:
    """Try a probe, and note what kubectl does not know; gives the number of lists in it."""
    schema = SchemaSet().for_resource(api_version, kind)
    identity = {"apiVersion": api_version, "kind": kind}
    while True:
        probe = Probe(deletes=deletes)
        resource, patch, expected = probe.struct(schema, frozenset())
        for side in (resource, expected):
            side |= identity
            side["metadata"]["name"] = "probe"
        done = kubectl_patch(folder, resource, patch)
        missing = re.search(r'api field in struct (\w+) for the json field "(\S+)"', done.stderr)
        if not missing:
            break
        assert missing.groups() not in LEFT_OUT
        LEFT_OUT.add((missing[1], missing[2]))
    assert done.returncode == 0, done.stderr
    assert in_order(json.loads(done.stdout)) == in_order(expected)
    assert in_order(strategic.apply(resource, patch, schema)) == in_order(expected)
    return probe.lists


@needs_kubectl
@pytest.mark.parametrize(("api_version", "kind"), KINDS)
@pytest.mark.sweep(12)
def test_patch_strategies_are_those_of_kubectl(api_version: str, kind: str, tmp_path: Path) -> None:
    lists = compare(api_version, kind, tmp_path, deletes=False)
    compare(api_version, kind, tmp_path, deletes=True)
    print(f"{lists} lists compared, {len(LEFT_OUT)} fields left out")
