"""Which documents are kustomize patches, and what their removal is called."""

import pytest

from pkgupdate.package.model.manifests import index_of_tree
from pkgupdate.package.model.patches import is_patch
from pkgupdate.planning.findings.package_manifests import PackageManifests, find_deletions
from pkgupdate.report.effects import Topic, classify_changes
from pkgupdate.report.report import make_report
from tests.package.support import after, merge, resource, tree


def claim(body, name="data"):
    return resource(name, f"spec:\n{body}", kind="PersistentVolumeClaim")


CLAIM = claim("  accessModes: [ReadWriteOnce]\n  resources: {requests: {storage: 1Gi}}\n")
LARGER = claim("  resources: {requests: {storage: 9Gi}}\n")
BASE = "resources: [claim.yaml]\n"
REMOTE = "resources: [https://example.com/base]\n"


@pytest.mark.parametrize(
    ("kustomization", "text", "expected"),
    [
        pytest.param(BASE + "patches: [{path: x.yaml}]\n", CLAIM, True, id="listed-as-a-patch"),
        pytest.param(BASE + "patches: [x.yaml]\n", CLAIM, True, id="plain-name"),
        pytest.param(BASE + "patchesStrategicMerge: [./x.yaml]\n", CLAIM, True, id="old-field"),
        pytest.param("resources: [claim.yaml, x.yaml]\n", LARGER, False, id="listed-as-a-resource"),
        pytest.param(BASE, LARGER, True, id="optional"),
        pytest.param(BASE, CLAIM + "$patch: delete\n", True, id="directive"),
        pytest.param(BASE, CLAIM, False, id="complete-alternative"),
        pytest.param(BASE, LARGER.replace("name: data", "name: logs"), False, id="no-target"),
        pytest.param(REMOTE, LARGER, False, id="target-is-not-listed"),
        pytest.param(REMOTE + "#- path: x.yaml\n", LARGER, True, id="commented-out"),
        pytest.param(REMOTE + "#- x.yaml\n", CLAIM, False, id="commented-out-object"),
        pytest.param(REMOTE + "#- box.yaml\n", LARGER, False, id="other-file-commented-out"),
        pytest.param(None, LARGER, False, id="no-kustomization"),
    ],
)
def test_a_document_is_a_patch(kustomization, text, expected):
    files = {"claim.yaml": CLAIM, "x.yaml": text}
    if kustomization:
        files["kustomization.yaml"] = kustomization
    index = index_of_tree(tree(files))
    [document] = index.documents("x.yaml")
    assert is_patch(document, index) is expected


@pytest.mark.parametrize(
    ("listing", "is_object"),
    [
        pytest.param("patches: [{path: x.yaml}]\n", False, id="patch"),
        pytest.param("", True, id="in-doubt"),
    ],
)
@pytest.mark.parametrize("comment", ["", " # kpt-merge: /data"])
def test_a_removed_patch_is_no_removed_object(listing, is_object, comment):
    kptfile = {"Kptfile": resource("shop", "", kind="Kptfile", version="kpt.dev/v1")}
    original = kptfile | {"kustomization.yaml": REMOTE + listing, "x.yaml": LARGER}
    local = original | {"x.yaml": LARGER.replace("metadata:", f"metadata:{comment}")}
    result = merge(original, kptfile | {"kustomization.yaml": REMOTE}, local)
    [removal] = [decision for decision in result.decisions if decision.file == "x.yaml"]
    assert removal.removes_patch is not is_object
    assert ("destructive-removal" in {w.check for w in result.warnings}) is is_object
    before = after(local, merge(original, original, local))
    deletions = find_deletions(PackageManifests(before), PackageManifests(after(local, result)))
    assert [old.name for old in deletions] == (["data"] if is_object else [])


@pytest.mark.parametrize(
    ("listing", "expected"),
    [
        ("patches: [x.yaml]\n", (Topic.REMOVED_SETTINGS, "the patch in x.yaml")),
        ("", (Topic.REMOVED, "unused patch x.yaml")),
    ],
)
def test_the_report_does_not_call_a_removed_patch_a_removed_object(listing, expected):
    original = {"claim.yaml": CLAIM, "x.yaml": LARGER, "kustomization.yaml": BASE + listing}
    result = merge(original, {"claim.yaml": CLAIM, "kustomization.yaml": BASE}, original)
    entries = classify_changes(make_report("merge", result.decisions, result.changes))
    [entry] = [entry for entry in entries if entry.decision.file == "x.yaml"]
    assert (entry.topic, entry.change.what or entry.name.text) == expected
