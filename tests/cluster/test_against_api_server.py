"""Merge pairs of valid edits, and compare the warnings with the verdict of a real API server."""

import json
import os
import random
import shutil
import subprocess
from collections import defaultdict
from itertools import permutations
from pathlib import Path

import pytest
import yaml

from pkgupdate import Kind, merge_yaml
from pkgupdate.cli import main
from tests.support.seeds import rounds
from tests.support.valid_edits import EDITS, dump, edited

PAIRS = int(os.environ.get("API_SERVER_PAIRS", rounds(1000, default=250)))


def verdicts(server, topics, prefix):
    pairs = [
        (t, *pair)
        for t, topic in enumerate(topics)
        for pair in permutations(range(len(topic["edits"])), 2)
    ]
    by_local = defaultdict(list)
    for t, local, upstream in random.Random(1).sample(pairs, min(PAIRS, len(pairs))):
        by_local[t, local].append(topics[t]["edits"][upstream])
    for (t, number), edits in by_local.items():
        topic, name = topics[t], f"{prefix}-{t}-{number}"
        own = topic["edits"][number]
        original, local = edited(topic, {}), edited(topic, own)
        merges = [merge_yaml(*map(dump, (original, edited(topic, edit), local))) for edit in edits]
        results = [yaml.safe_load(merge.text) for merge in merges]
        as_new = [server.validate(result) for result in results]
        assert not server.apply(local, name)
        for edit, merge, result, reason in zip(edits, merges, results, as_new, strict=True):
            yield merge, reason or server.apply(result, name, dry_run=True), f"{own} + {edit}"
        assert not server.delete(local, name)


@pytest.mark.slow
@pytest.mark.timeout(600)
@pytest.mark.parametrize("file", [EDITS.name, "more-valid-edits.yaml"])
@pytest.mark.sweep(1)
def test_warnings_agree_with_the_api_server(api_server, file):
    topics = yaml.safe_load(EDITS.with_name(file).read_text())
    reasons = (api_server.validate(edited(t, edit)) for t in topics for edit in ({}, *t["edits"]))
    assert not "\n".join(filter(None, reasons))
    rejected, accepted, missed, false = 0, 0, [], []
    for merge, reason, case in verdicts(api_server, topics, Path(file).stem):
        warned = [
            w.text for w in merge.warnings if w.check in ("invalid-combination", "immutable-field")
        ]
        rejected, accepted = rejected + bool(reason), accepted + (not reason)
        if reason and not warned and all(d.kind is not Kind.COLLISION for d in merge.decisions):
            missed.append(f"missed: {reason[-150:]} <- {case}")
        elif warned and not reason:
            false.append(f"false: {warned[0]} <- {case}")
    print(*missed, *false, sep="\n")
    print(f"{rejected} rejected, {len(missed)} missed; {accepted} accepted, {len(false)} false")
    assert min(rejected, accepted) > min(PAIRS, 1000) / 10
    assert len(missed) <= 0.05 * rejected and len(false) <= 0.01 * accepted


@pytest.mark.slow
def test_only_server_side_apply_refuses_a_repeated_variable(api_server):
    def pod(*names):
        container = {"name": "web", "image": "web:1", "env": [{"name": name} for name in names]}
        head = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "variables"}}
        return head | {"spec": {"containers": [container]}}

    assert not api_server.apply(pod("A", "B"), "variables", dry_run=True)
    assert not api_server.validate(pod("A", "A"))
    reason = api_server.apply(pod("A", "A"), "variables", dry_run=True)
    assert 'duplicate entries for key [name="A"]' in reason


CSI_DRIVER_EDITS = {
    "attachRequired": (True, False),
    "volumeLifecycleModes": (["Persistent"], ["Persistent", "Ephemeral"]),
    "podInfoOnMount": (False, True),
    "fsGroupPolicy": ("ReadWriteOnceWithFSType", "File"),
    "storageCapacity": (False, True),
    "requiresRepublish": (False, True),
    "seLinuxMount": (False, True),
}
"""Each field's default, and a different value."""


@pytest.mark.slow
@pytest.mark.parametrize("field", CSI_DRIVER_EDITS)
def test_warnings_about_a_csi_driver_agree_with_the_api_server(api_server, field):
    name = field.lower()
    head = {"apiVersion": "storage.k8s.io/v1", "kind": "CSIDriver", "metadata": {"name": name}}
    specs = [{}, *({field: value} for value in CSI_DRIVER_EDITS[field])]
    wrong = []
    for old, new in permutations((head | {"spec": spec} for spec in specs), 2):
        assert not api_server.apply(old, name)
        reason = api_server.apply(new, name, dry_run=True)
        assert not api_server.delete(old, name)
        warnings = merge_yaml(dump(old), dump(new), dump(old)).warnings
        # This server is newer than 1.29, so it must accept what only older ones refuse.
        is_refused = any("before Kubernetes 1.29" not in w.message for w in warnings)
        is_same = {**specs[1], **old["spec"]} == {**specs[1], **new["spec"]}
        if is_refused != bool(reason) or (is_same and warnings):
            wrong.append((old["spec"], new["spec"], reason, [w.message for w in warnings]))
    assert not wrong


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("kubectl"), reason="needs kubectl")
def test_kubectl_applies_only_the_resources_of_an_adopted_package(
    api_server, tmp_path, monkeypatch
):
    text = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: adopted\ndata:\n  a: x\n  b: x\n"
    (tmp_path / "repo/p").mkdir(parents=True)
    monkeypatch.chdir(tmp_path / "repo")
    monkeypatch.setenv("NO_PROXY", "*")
    subprocess.run(["git", "init", "-q"], check=True)
    for name, value in (("p/cm.yaml", "x"), ("../v1", "x"), ("../v2", "z")):
        Path(name).write_text(text.replace("x", value))
    for command in (
        "adopt p --from ../v1",
        "protect -p p ConfigMap/adopted data.a",
        "update p@v2 --from ../v2 --allow-dirty",
    ):
        assert main(command.split()) == 0
    command = ["kubectl", *api_server.kubectl_options, "apply", "-R", "-f", ".", "-o", "json"]
    assert json.loads(subprocess.check_output(command))["data"] == {"a": "x", "b": "z"}
