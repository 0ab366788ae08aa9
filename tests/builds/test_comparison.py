"""The checks of resources agree with what kustomize builds."""

import json
import subprocess

import pytest
import yaml

from tests.package.support import resource
from tests.support.conda_programs import program

LISTING = "resources: [web.yaml]\n"
OVERLAY = "resources: [../base]\n"


def web(*variables, namespace="old", more=""):
    env = "".join(f"    - {{name: {name}, value: x}}\n" for name in variables)
    container = f"  - name: web\n    image: web:1\n{more}    env:\n{env}"
    body = f"  namespace: {namespace}\nspec:\n  containers:\n{container}"
    return resource("web", body, kind="Pod")


def adding(field, value):
    operations = json.dumps([{"op": "add", "path": f"/spec/containers/0/{field}", "value": value}])
    return f"patches:\n- target: {{kind: Pod}}\n  patch: '{operations}'\n"


def updated(site, check, folder):
    """Return the messages of a check, and what the folder builds afterwards."""
    report = json.loads(site.run("update", "base@v2", "--format=json").out)
    built = subprocess.check_output([program("kustomize"), "build", folder], text=True)
    messages = [warning["message"] for warning in report["warnings"] if warning["check"] == check]
    return messages, list(yaml.safe_load_all(built))


APPENDS_B = adding("env/-", {"name": "B", "value": "y"})
PLAIN = {"live/kustomization.yaml": OVERLAY + "namePrefix: live-\n"}
PATCHED = {"live/kustomization.yaml": OVERLAY + APPENDS_B}
DUPLICATES = {
    "upstream adds what an overlay appends": ({"web.yaml": web("A", "B")}, PATCHED, True),
    "upstream appends what a local file has": (
        {"kustomization.yaml": LISTING + APPENDS_B},
        PLAIN | {"base/web.yaml": web("A", "B")},
        True,
    ),
    "upstream adds what a local base appends": (
        {"web.yaml": web("A", "B")},
        PLAIN | {"base/kustomization.yaml": LISTING + APPENDS_B},
        True,
    ),
    "upstream's file has it twice": ({"web.yaml": web("A", "A")}, PATCHED, False),
    "upstream's patch repeats upstream's variable": (
        {"web.yaml": web("A", "B"), "kustomization.yaml": LISTING + APPENDS_B},
        PLAIN,
        False,
    ),
}


@pytest.mark.parametrize("case", DUPLICATES)
def test_a_repeated_variable_is_reported_unless_upstream_ships_it(site, case):
    release, local, is_reported = DUPLICATES[case]
    site.prepare({"web.yaml": web("A"), "kustomization.yaml": LISTING}, release, local)
    messages, (pod,) = updated(site, "invalid-combination", "live")
    names = [variable["name"] for variable in pod["spec"]["containers"][0]["env"]]
    assert len(set(names)) < len(names)
    assert len(messages) == is_reported


READS_SITE = adding("envFrom", [{"configMapRef": {"name": "site"}}])
SITE = resource("site", "  namespace: old\n")
OWN_MAP = {"live/site.yaml": SITE}
WITH_MAP = "resources: [../base, site.yaml]\n" + READS_SITE
GENERATOR = "configMapGenerator:\n- {name: site, namespace: old, literals: [A=b]}\n"
IN_PACKAGE = {
    "base/web.yaml": web("A", more="    envFrom: [{configMapRef: {name: site}}]\n"),
    "base/site.yaml": SITE,
    "base/kustomization.yaml": "resources: [web.yaml, site.yaml]\n",
}
CONFIG_MAPS = {
    "in the overlay": OWN_MAP | {"live/kustomization.yaml": WITH_MAP},
    "with a prefix": OWN_MAP | {"live/kustomization.yaml": WITH_MAP + "namePrefix: live-\n"},
    "generated": {"live/kustomization.yaml": OVERLAY + READS_SITE + GENERATOR},
    "in the package": IN_PACKAGE | PLAIN,
    "in an overlay with a namespace": OWN_MAP
    | {"live/kustomization.yaml": WITH_MAP + "namespace: old\n"},
    "in the package, under an overlay with a namespace": IN_PACKAGE
    | {"live/kustomization.yaml": OVERLAY + "namespace: ours\n"},
    "in the package, under an inner overlay with a namespace": IN_PACKAGE
    | {
        "team/kustomization.yaml": OVERLAY + "namespace: ours\n",
        "live/kustomization.yaml": "resources: [../team]\n",
    },
}


@pytest.mark.parametrize("case", CONFIG_MAPS)
def test_a_config_map_is_reported_exactly_if_the_build_leaves_it_behind(site, case):
    original = {"web.yaml": web("A"), "kustomization.yaml": LISTING}
    site.prepare(original, {"web.yaml": web("A", namespace="new")}, CONFIG_MAPS[case])
    messages, built = updated(site, "dangling-reference", "live")
    namespaces = {document["metadata"]["namespace"] for document in built}
    assert len(built) == 2
    assert len(messages) == len(namespaces) - 1
