"""A resource whose namespace changes is neither removed nor added."""

import pytest

from pkgupdate.package.checks.routine.change_list import ChangeList
from pkgupdate.package.checks.routine.reasons import strict_findings
from pkgupdate.package.checks.routine.scope import Scope
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.resource_changes import resource_changes
from pkgupdate.references.index import ReferenceIndex


def document(kind, namespace, body=""):
    line = f"  namespace: {namespace}\n" if namespace else ""
    return f"apiVersion: v1\nkind: {kind}\nmetadata:\n  name: web\n{line}{body}\n---\n"


def binding(namespace):
    subject = f"{{kind: ServiceAccount, name: web, namespace: {namespace}}}"
    return document("ClusterRoleBinding", "", f"subjects: [{subject}]")


def findings(old, new):
    changes = resource_changes(*(split_manifests("a.yaml", text) for text in (old, new)))
    scope = Scope(ReferenceIndex.of([]), ReferenceIndex.of([]))
    return list(strict_findings(ChangeList(changes), scope))


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("shop", "", "drops the namespace `shop`"),
        ("", "shop", "sets the namespace `shop`"),
        ("shop", "store", "changes the namespace from `shop` to `store`"),
    ],
)
def test_a_move_is_one_finding_unless_the_kind_has_no_namespace(old, new, words):
    (finding,) = findings(document("Pod", old), document("Pod", new))
    assert finding.check == "structural-change" and words in finding.message and finding.hint
    assert not findings(document("ClusterRole", old), document("ClusterRole", new))


def test_resources_that_lose_their_namespace_are_sent_where_the_bindings_expect_them():
    old = document("Pod", "shop") + document("ServiceAccount", "shop") + binding("shop")
    new = document("Pod", "") + document("ServiceAccount", "") + binding("store")
    ((message, hint),) = {(finding.message, finding.hint) for finding in findings(old, new)}
    assert message.endswith("the bindings now name `store`")
    assert hint.startswith("Set `namespace: store`")


def test_other_edits_of_a_moved_resource_are_reported():
    old, new = document("Pod", "a", "spec: {x: 1}"), document("Pod", "b", "spec: {x: 2}")
    assert [finding.check for finding in findings(old, new)] == ["structural-change", "not-routine"]


def test_namesakes_in_several_namespaces_are_not_matched():
    old = document("Pod", "a") + document("Pod", "b")
    messages = [finding.message for finding in findings(old, document("Pod", "c"))]
    assert messages.count("the update removes it") == 2
