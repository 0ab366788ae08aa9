"""An update warns exactly if the value of a local patch leaves kustomize's output."""

import json
import subprocess

import pytest

from tests.package.support import resource
from tests.support.conda_programs import program


def deployment(field, name="web"):
    return resource(name, f"spec:\n  {field}\n", kind="Deployment", version="apps/v1")


def inline(field, name="web"):
    return f"- patch: {json.dumps(deployment(field, name))}\n"


LISTING = "resources: [web.yaml, api.yaml]\npatches:\n- path: ready.yaml\n"
BASE = {
    "web.yaml": deployment("replicas: 1"),
    "api.yaml": deployment("replicas: 1", "api"),
    "ready.yaml": deployment("minReadySeconds: 5"),
    "kustomization.yaml": LISTING,
}
OPERATIONS = json.dumps([{"op": "replace", "path": "/spec/replicas", "value": 9}])
JSON_PATCH = f"- target: {{name: web}}\n  patch: '{OPERATIONS}'\n"
LOCAL_PATCHES = {
    "file": {
        "kustomization.yaml": f"{LISTING}- path: mine.yaml\n",
        "mine.yaml": deployment("replicas: 9"),
    },
    "inline": {"kustomization.yaml": LISTING + inline("replicas: 9")},
    "JSON": {"kustomization.yaml": LISTING + JSON_PATCH},
    "upstream's, edited": {"ready.yaml": deployment("minReadySeconds: 5\n  replicas: 9")},
}
NEW_PATCH = {"kustomization.yaml": f"{LISTING}- path: new.yaml\n"}
RELEASES = {
    "later patch": NEW_PATCH | {"new.yaml": deployment("replicas: 2")},
    "patch to the default": NEW_PATCH | {"new.yaml": deployment("replicas: 1")},
    "removing patch": NEW_PATCH | {"new.yaml": deployment("replicas: null")},
    "replicas entry": {"kustomization.yaml": "replicas: [{name: web, count: 2}]\n" + LISTING},
    "different field": NEW_PATCH | {"new.yaml": deployment("minReadySeconds: 9")},
    "different resource": NEW_PATCH | {"new.yaml": deployment("replicas: 2", "api")},
    "prefix": {"kustomization.yaml": f"namePrefix: a-\n{LISTING}"},
}


@pytest.mark.matrix("local", "release")
@pytest.mark.parametrize("release", RELEASES)
@pytest.mark.parametrize("local", LOCAL_PATCHES)
def test_a_patched_value_stays_or_is_reported(site, local, release):
    edits = {f"base/{path}": text for path, text in LOCAL_PATCHES[local].items()}
    site.prepare(BASE, RELEASES[release], edits)
    report = json.loads(site.run("update", "base@v2", "--format=json").out)
    built = subprocess.check_output([program("kustomize"), "build", "base"], text=True)
    stale = [warning for warning in report["warnings"] if warning["check"] == "stale-override"]
    assert len(stale) == (0 if "replicas: 9" in built else 1)
