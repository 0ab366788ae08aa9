"""Invariants on generated packages with a kustomization and patches.

1. Renaming a file on one side changes nothing in the build of the result.
2. A patch that only one side added arrives unchanged.
"""

import copy
import random
import subprocess

import pytest
import yaml

from pkgupdate.document.merge_comment import add_merge_comment, strip_merge_comment
from tests.package.support import merge, texts
from tests.support.seeds import seeds

WORKLOADS = ["web", "api"]
POD_FIELDS = [
    "hostname",
    "subdomain",
    "priorityClassName",
    "schedulerName",
    "runtimeClassName",
    "serviceAccountName",
    "nodeName",
    "dnsPolicy",
]


def document(kind, name, **body):
    version = "apps/v1" if kind == "Deployment" else "v1"
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **body}


def deployment(name):
    labels = {"app": name}
    pod = {"containers": [{"name": "main", "image": f"example.org/{name}:1"}]}
    template = {"metadata": {"labels": dict(labels)}, "spec": pod}
    return document(
        "Deployment", name, spec={"selector": {"matchLabels": labels}, "template": template}
    )


class Package:
    """files: the documents by path. Patches that are not in `patches` are optional."""

    def __init__(self, rng):
        self.fields = rng.sample(POD_FIELDS, len(POD_FIELDS))
        self.files = {f"{name}.yaml": [deployment(name)] for name in WORKLOADS}
        for number in range(4):
            path = rng.choice([*self.files, "settings.yaml"])
            self.files.setdefault(path, []).append(self.config_map(f"map-{number}"))
        self.resources, self.patches, self.added_patches = list(self.files), [], []
        for number in range(3):
            self.add_patch(rng, f"patch-{number}")
        self.added_patches = []

    @staticmethod
    def config_map(name):
        return document("ConfigMap", name, data={"owner": name})

    def add_patch(self, rng, name):
        spec = {"template": {"spec": {self.fields.pop(): name}}}
        self.files[f"{name}.yaml"] = [document("Deployment", rng.choice(WORKLOADS), spec=spec)]
        self.added_patches.append(f"{name}.yaml")
        if rng.random() < 0.8:
            self.patches.append(f"{name}.yaml")

    def edit(self, rng, side):
        """Make three changes that do not collide with those of the other side."""
        for number in range(3):
            name, action = f"{side}-{number}", rng.choice(["field", "field", "resource", "patch"])
            if action == "patch" and self.fields:
                self.add_patch(rng, name)
            elif action == "resource":
                self.files[rng.choice(self.resources)].append(self.config_map(name))
            else:
                target = rng.choice(rng.choice(list(self.files.values())))
                target["metadata"].setdefault("annotations", {})[name] = "yes"

    def renamed(self, path, new_path):
        other = copy.deepcopy(self)
        other.files[new_path] = other.files.pop(path)
        for entries in (other.resources, other.patches):
            entries[:] = [new_path if entry == path else entry for entry in entries]
        return other

    def write(self, *, has_merge_comments=False):
        listing = {"resources": self.resources, "patches": [{"path": p} for p in self.patches]}
        files = {"kustomization.yaml": yaml.safe_dump(listing, sort_keys=False)}
        for path, documents in self.files.items():
            parts = [yaml.safe_dump(data, sort_keys=False) for data in documents]
            if has_merge_comments and path not in self.added_patches:
                names = (data["metadata"]["name"] for data in documents)
                parts = [add_merge_comment(t, "", n) for t, n in zip(parts, names, strict=True)]
            files[path] = "---\n".join(parts)
        return files


def merges(seed):
    """Return the sides, and their merge without and with a rename on one side."""
    rng = random.Random(seed)
    original = Package(rng)
    upstream, local = copy.deepcopy(original), copy.deepcopy(original)
    upstream.fields, local.fields = original.fields[:3], original.fields[3:]
    upstream.edit(rng, "theirs")
    local.edit(rng, "ours")
    path = rng.choice(list(original.files))
    new_path = rng.choice(["renamed.yaml", "old-" + path, "parts/" + path])
    if rng.random() < 0.5:
        with_rename = upstream.renamed(path, new_path), local
    else:
        with_rename = upstream, local.renamed(path, new_path)
    has_comments = rng.random() < 0.5

    def result(theirs, ours):
        files = ours.write(has_merge_comments=has_comments)
        merged = merge(original.write(), theirs.write(), files, merge_comments=has_comments)
        return texts(files, merged)

    return (upstream, local), result(upstream, local), result(*with_rename)


def build_inputs(files):
    """Return what kustomize reads, without file names. No two patches set one field."""
    listing = yaml.safe_load(files["kustomization.yaml"])
    patches = [entry["path"] for entry in listing["patches"] or ()]
    return [
        sorted(yaml.safe_dump(data) for path in paths for data in yaml.safe_load_all(files[path]))
        for paths in (listing["resources"], patches)
    ]


@pytest.mark.integration
@pytest.mark.parametrize("seed", seeds(300, default=20))
def test_a_rename_changes_nothing_and_added_patches_arrive_unchanged(seed):
    sides, plain, with_rename = merges(seed)
    assert build_inputs(with_rename) == build_inputs(plain)
    assert len(with_rename) == len(plain)
    for side in sides:
        for path in side.added_patches:
            for files in (plain, with_rename):
                assert strip_merge_comment(files[path]) == side.write()[path]
                assert (f"path: {path}" in files["kustomization.yaml"]) == (path in side.patches)


@pytest.mark.parametrize("seed", seeds(60, default=3))
def test_kustomize_builds_the_same_objects_after_a_rename(seed, tmp_path, processes):
    def build(name, files):
        for path, text in files.items():
            (tmp_path / name / path).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name / path).write_text(text)
        return subprocess.check_output(["kubectl", "kustomize", tmp_path / name], text=True)

    _, plain, with_rename = merges(seed)
    built = build("plain", plain)
    assert "kind: Deployment" in built
    assert build("renamed", with_rename) == built
