"""A protected value is never overwritten because a policy or a file could not be read."""

import subprocess
import sys

import pytest

from pkgupdate import Policy, Target, merge_yaml
from tests.support.forks import POLICY, config_map

PROTECT = "protect:\n- {resource: ConfigMap/cm, path: data.a}\n"


@pytest.mark.parametrize(
    ("files", "error"),
    [
        ({"pkgupdate.yml": POLICY + PROTECT}, ""),
        ({"pkgupdate.yaml": (POLICY + PROTECT).encode("utf-16")}, ""),
        ({"pkgupdate.yaml": POLICY + PROTECT + "protect: []\n"}, "'protect' appears twice"),
        ({"pkgupdate.yaml": POLICY, "pkgupdate.yml": POLICY + PROTECT}, "pkgupdate.yml exists"),
        ({"pkgupdate.yaml": POLICY + "---\n" + POLICY + PROTECT}, "more than one"),
    ],
)
def test_policy_is_applied_or_refused(fork, files, error):
    fork.release({"cm.yaml": config_map(a="old")}, "v1")
    fork.release({"cm.yaml": config_map(a="new")}, "v2")
    fork.get("v1", files)
    done = fork.run("update", "p@v2")
    assert done.code == (3 if error else 0)
    assert error in done.err
    assert "a: old" in fork.read("cm.yaml")


@pytest.mark.integration
@pytest.mark.parametrize("flaw", ["  z: x\n  z: x\n", "{{- if .x }}\n{{- end }}\n", "\tz: x\n"])
@pytest.mark.parametrize("edit", ["", "# local\n"])
@pytest.mark.parametrize("resource", ["ConfigMap/cm", "*", "*/cm", "file.yaml"])
def test_file_that_is_merged_by_lines_is_withheld(flaw, edit, resource):
    old, new = (config_map(a=value) + flaw for value in ("old", "new"))
    merged = merge_yaml(old, new, edit + old, policy=Policy(protected=[Target(resource, "data.a")]))
    assert merged.text == edit + old
    [decision] = merged.decisions
    assert decision.kind == "withheld"
    assert "data.a" in decision.note


@pytest.mark.parametrize(
    ("name", "resource", "value"),
    [("{{ .n }}", "ConfigMap/cm", "old"), ("x", "ConfigMap/cm", "new"), ("cm", "Secret/cm", "new")],
)
def test_only_templates_that_may_hold_the_resource_are_withheld(name, resource, value):
    old, new = (config_map(name, a=a) + "{{- end }}\n" for a in ("old", "new"))
    merged = merge_yaml(old, new, old, policy=Policy(protected=[Target(resource, "data.a")]))
    assert f"a: {value}" in merged.text


@pytest.mark.usefixtures("processes")
def test_function_config_with_a_duplicate_key():
    text = "apiVersion: config.kubernetes.io/v1\nkind: ResourceList\nitems: []\nfunctionConfig:\n"
    text += "  kind: ConfigMap\n  data:\n    protect: a\n    protect: b\n"
    command = [sys.executable, "-m", "pkgupdate", "fn"]
    done = subprocess.run(command, input=text, capture_output=True, text=True)
    assert done.returncode
    assert "appears twice" in done.stderr


def test_withheld_file_can_be_recovered_after_it_is_fixed(fork):
    first = fork.release({"cm.yaml": config_map(a="old", b="old")}, "v1")
    fork.release({"cm.yaml": config_map(a="new", b="new")}, "v2")
    broken = config_map(a="old", b="old") + "\tz: x\n"
    fork.get("v1", {"cm.yaml": broken, "pkgupdate.yaml": POLICY + PROTECT})
    done = fork.run("update", "p@v2")
    assert f"--original {first}" in " ".join((done.out + done.err).split())
    fork.edit({"cm.yaml": broken.replace("\t", "  ")})
    fork.ok("update", "p", "--original", first)
    assert fork.read("cm.yaml") == config_map(a="old", b="new", z="x")
