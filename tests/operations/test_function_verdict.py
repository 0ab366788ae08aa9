"""The function is never clean where `update` needs a review for what is in the package."""

import json
import os
import random
import shutil
from pathlib import Path

import pytest
import yaml

from pkgupdate.krm.function import run_function
from tests.krm.krm_package import kpt, update_config, with_config
from tests.support.conda_programs import program
from tests.support.forks import config_map
from tests.support.seeds import seeds

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(not shutil.which("kpt"), reason="kpt is not installed"),
]

KUSTOMIZATION = "kustomization.yaml"
WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  minReadySeconds: 5
  template:
    spec:
      containers:
      - name: web
        image: example/web:1.0.0
"""
ADMIN = """\
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: web
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: web, namespace: shop}]
"""
FIRST_RELEASE = {
    KUSTOMIZATION: "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n"
    "resources:\n- web.yaml\n- claim.yaml\n",
    "web.yaml": WEB,
    "claim.yaml": "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata:\n  name: data\n",
    "admin.yaml": ADMIN,
}


def replacing(name, old, new):
    return lambda files: {name: files[name].replace(old, new)}


def setting(text):
    return replacing(KUSTOMIZATION, "resources:", f"{text}\nresources:")


def listing(name):
    return replacing(KUSTOMIZATION, "- web.yaml\n", f"- web.yaml\n- {name}\n")


def patching(operation):
    return setting(f"patches:\n- target: {{kind: Deployment}}\n  patch: '- {operation}'")


raise_image = replacing("web.yaml", "1.0.0", "1.0.1")
UPSTREAM = {
    "only the image": lambda files: {},
    "new file": lambda files: listing("new.yaml")(files) | {"new.yaml": config_map(a="b")},
    "lists a binding": listing("admin.yaml"),
    "unlists a claim": replacing(KUSTOMIZATION, "- claim.yaml\n", ""),
    "lists a missing file": listing("missing.yaml"),
    "removes a field": replacing("web.yaml", "  minReadySeconds: 5\n", ""),
    "sets a prefix": setting("namePrefix: new-"),
    "patches": patching("{op: add, path: /spec/template/spec/hostPID, value: true}"),
}
LOCAL = {
    "no edit": lambda files: {},
    "namespace": setting("namespace: shop"),
    "image pin": setting("images:\n- {name: example/web, newTag: 1.0.0}"),
    "patch": patching("{op: remove, path: /spec/minReadySeconds}"),
    "hand upgrade": raise_image,
}


@pytest.fixture
def verdicts(fork, monkeypatch):
    """Returns whether `update` and the function call a patch release clean."""
    monkeypatch.setenv("PATH", str(Path(program("kustomize")).parent), prepend=os.pathsep)
    monkeypatch.setenv("PKGUPDATE_BUILD", "true")

    def changed(files, changes):
        for change in changes:
            files = files | change(files)
        return files

    def compare(upstream, local):
        fork.release(FIRST_RELEASE, "v1.0.0")
        fork.release(changed(FIRST_RELEASE, [raise_image, *map(UPSTREAM.get, upstream)]), "v1.0.1")
        fork.get("v1.0.0", changed(FIRST_RELEASE, map(LOCAL.get, local)))
        items = with_config(kpt("source", "p"), update_config(ref="v1.0.1"))
        summary = yaml.safe_load(run_function(items.encode()).text)["results"][0]["message"]
        assert "Verdict" in summary
        report = json.loads(fork.ok("update", "p@v1.0.1", "--dry-run", "--format=json"))
        return not report["verdict"]["reasons"], "Verdict: clean" in summary

    return compare


@pytest.mark.parametrize("seed", seeds(40, default=2))
def test_generated_update(verdicts, seed):
    rng = random.Random(seed)
    upstream = rng.sample([*UPSTREAM], k=rng.choice([1, 1, 2]))
    local = rng.sample([*LOCAL], k=rng.choice([1, 2]))
    is_update_clean, is_function_clean = verdicts(upstream, local)
    assert is_update_clean or not is_function_clean


@pytest.mark.parametrize(
    ("upstream", "local"),
    [
        ("lists a binding", "no edit"),
        ("lists a missing file", "no edit"),
        ("removes a field", "patch"),
        ("only the image", "image pin"),
    ],
)
def test_what_only_a_build_shows_needs_a_review(verdicts, upstream, local):
    assert verdicts([upstream], [local]) == (False, False)


def test_upgrade_by_hand_needs_a_review(verdicts, monkeypatch):
    monkeypatch.setitem(LOCAL, "removes a field", UPSTREAM["removes a field"])
    assert verdicts(["removes a field"], ["hand upgrade", "removes a field"]) == (False, False)


@pytest.mark.parametrize(
    ("upstream", "local"), [("only the image", "patch"), ("new file", "no edit")]
)
def test_routine_patch_stays_clean(verdicts, upstream, local):
    assert verdicts([upstream], [local]) == (True, True)


def test_patch_that_selects_by_the_old_version_needs_a_review(verdicts, monkeypatch):
    label = "app.kubernetes.io/version"
    labelled = WEB.replace("metadata:\n", f"metadata:\n  labels:\n    {label}: 1.0.0\n")
    monkeypatch.setitem(FIRST_RELEASE, "web.yaml", labelled)
    selector = replacing(KUSTOMIZATION, "kind: Deployment", f"labelSelector: {label}=1.0.0")
    monkeypatch.setitem(LOCAL, "selector", selector)
    assert verdicts(["only the image"], ["patch", "selector"]) == (False, False)
