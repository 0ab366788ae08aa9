"""A copy with rules and one-off edits equals what kustomize builds from the equivalent overlay."""

import random
import subprocess
from pathlib import Path

import pytest
import yaml

from tests.support.conda_programs import program
from tests.support.customized_copy import (
    LABEL_RULE,
    MIRROR,
    MIRROR_RULE,
    NAMESPACE_RULE,
    Copy,
    config_map,
    deployment,
)
from tests.support.upstream_repo import write_files

IMAGES = {
    "postgres": "docker.io/library/postgres",
    "lb/agent": "docker.io/lb/agent",
    "quay.io/lb/web": "quay.io/lb/web",
    "ghcr.io/lb-io/web": "ghcr.io/lb-io/web",
}
ACCESS = """\
apiVersion: v1
kind: ServiceAccount
metadata: {name: NAME, namespace: lb}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: NAME
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects:
- {kind: ServiceAccount, name: NAME, namespace: lb}
- {kind: ServiceAccount, name: scraper, namespace: monitoring}
"""


def generated_release(rng: random.Random, tag: str) -> dict[str, str]:
    """Resources come and go, and images change their tag and their repository."""
    files = {
        "namespace.yaml": "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: lb\n",
        "main.yaml": deployment("main", f"{rng.choice(list(IMAGES))}:{tag}"),
    }
    for name in rng.sample("abcdef", 3):
        image = f"{rng.choice(list(IMAGES))}:{tag}"
        documents = (
            deployment(name, image),
            config_map(name, value=tag),
            ACCESS.replace("NAME", name),
        )
        files[f"{name}.yaml"] = "---\n".join(documents)
    return files


def overlay_build(folder: Path, files: dict[str, str]) -> str:
    kustomization = {
        "resources": list(files),
        "namespace": "platform",
        "labels": [{"pairs": {"example.com/team": "net"}}],
        "images": [{"name": name, "newName": f"{MIRROR}/{full}"} for name, full in IMAGES.items()],
        "replicas": [{"name": "main", "count": 5}],
    }
    write_files(folder, {**files, "kustomization.yaml": yaml.safe_dump(kustomization)})
    command = [program("kustomize"), "build", folder]
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def resources(text: str) -> dict[tuple[str, str], object]:
    return {(r["kind"], r["metadata"]["name"]): r for r in yaml.safe_load_all(text) if r}


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(4))
@pytest.mark.sweep(1)
def test_updates_agree_with_an_overlay(copy: Copy, tmp_path: Path, seed: int) -> None:
    rng = random.Random(seed)
    releases = {tag: generated_release(rng, tag) for tag in ("v1", "v2", "v3", "v4")}
    for tag, files in releases.items():
        copy.publish(tag, files)
    copy.get(NAMESPACE_RULE, MIRROR_RULE, LABEL_RULE)
    copy.edit("main.yaml", "replicas: 1", "replicas: 5")
    for tag, files in releases.items():
        assert copy.update(tag)["summary"]["collision"] == 0
        ours = "---\n".join(path.read_text() for path in Path("p").glob("*.yaml"))
        assert resources(ours) == resources(overlay_build(tmp_path / tag, files))
