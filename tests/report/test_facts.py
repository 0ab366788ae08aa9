"""Reports get facts as data, and a stored plan keeps them."""

import json
from dataclasses import replace

import pytest

from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.operations.old_plans import with_current_facts, with_recovered_facts
from pkgupdate.package.checks.privileges import privileges_of_changes
from pkgupdate.report.as_json import read_report, report_json
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.text import render_text
from pkgupdate.verdict.notes import NamedNote, Note
from tests.package.support import tree
from tests.support.reports import report_of, role, unfolded

POD = """\
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop}
spec: {serviceAccountName: web}
"""
FAILED_BUILD = MergeWarning(
    "build-failed", "k.yaml", "", (), "the build of k now fails: x", brief="the build now fails: x"
)


def with_admin(namespace, name):
    binding = (
        "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRoleBinding\nmetadata: {name: b}\n"
        "roleRef: {kind: ClusterRole, name: cluster-admin}\n"
        f"subjects: [{{kind: ServiceAccount, namespace: {namespace}, name: {name}}}]\n"
    )
    new = {"pod.yaml": POD, "binding.yaml": binding}
    report = report_of({"pod.yaml": POD}, new)
    reasons = privileges_of_changes(report.changes, lambda: tree(new))
    return replace(report, review_reasons=tuple(reasons))


@pytest.mark.parametrize(
    ("namespace", "name", "is_named"),
    [("shop", "web", False), ("other", "web", True), ("shop", "default", True), ("ci", "x", True)],
)
def test_the_first_screen_names_an_admin_that_the_package_does_not_run_as(
    namespace, name, is_named
):
    text = unfolded(with_admin(namespace, name))
    assert "cluster-admin" in text
    assert (f"ServiceAccount/{namespace}/{name}" in text) == is_named


def stored(report):
    return json.loads(json.dumps(report_json(report, is_stored=True)))


def read(data, report):
    current = with_current_facts(data)
    loaded = read_report(current, report.changes, command="update", directory=report.directory)
    return replace(with_recovered_facts(loaded, data), dry_run=False)


def test_a_stored_plan_has_the_same_first_screen():
    note = NamedNote(Note.IMAGES_TO_MIRROR, "new to the mirror", images=("m.example/web:2",))
    notes = (note, NamedNote(Note.RULES_CHANGED, "the rules changed"))
    report = replace(with_admin("shop", "web"), warnings=(FAILED_BUILD,), notes=notes)
    assert "New to the mirror" in unfolded(report)
    assert unfolded(read(stored(report), report)) == unfolded(report)


def test_a_plan_with_only_sentences_reads_as_before():
    warning = MergeWarning("removed-api", "r.yaml", "", (), "it is not served")
    report = report_of(
        {"r.yaml": role("get")}, {"r.yaml": role("get", "patch")}, warnings=[warning]
    )
    data = stored(report)
    del data["facts"]["reasons"]
    (decision,) = data["decisions"]
    del decision["grantRule"]
    assert render_markdown(read(data, report)) == render_markdown(report)
    assert render_text(read(data, report)) == render_text(report)
