"""Which changes a summary never cuts."""

import pytest

from pkgupdate.document.values import MISSING
from pkgupdate.merge.decisions import Subject
from pkgupdate.report.effects import classify_changes
from pkgupdate.report.entries import Topic
from pkgupdate.report.essentials import (
    essential_part,
    has_value_of_interest,
    is_essential,
    is_minor,
)
from pkgupdate.report.report import make_report
from tests.support.applied_changes import decision
from tests.support.reports import deployment, report_of


@pytest.mark.parametrize(
    ("field", "expected"),
    [
        ("command: [run]", True),
        ("startupProbe: {periodSeconds: 1}", True),
        ("volumeMounts: [{name: a, mountPath: /a}]", True),
        ("securityContext: {runAsNonRoot: true}", True),
        ("remote: {url: a, tls: {insecure: true}}", True),
        ("env: [{name: A, value: b}]", False),
        ("workingDir: /a", False),
    ],
)
def test_a_change_is_essential_by_its_field(field, expected):
    report = report_of({"w.yaml": deployment()}, {"w.yaml": f"{deployment()}        {field}\n"})
    assert [is_essential(entry) for entry in classify_changes(report)] == [expected]


def test_the_essential_part_keeps_the_way_to_each_such_field():
    endpoint = {"name": "a", "interval": "5s", "client": {"retries": "2", "insecure": "yes"}}
    assert essential_part([endpoint]) == [{"name": "a", "client": {"insecure": "yes"}}]


def entry(path, old, new, topic=Topic.SETTINGS, kind="Thing", **fields):
    changed = decision(path, old, new, f"{kind}/a")._replace(**fields)
    [classified] = classify_changes(make_report("update", [changed], []))
    return classified._replace(topic=topic)


TLS = {"insecure": True}
ESSENTIAL = {
    "an ordinary field": (entry("spec.a", "1", "2"), False),
    "its topic": (entry("spec.a", "1", "2", Topic.EXPOSURE), True),
    "its kind": (entry("spec.a", "1", "2", kind="PersistentVolumeClaim"), True),
    "a field in what goes": (entry("spec.a", TLS, MISSING), True),
    "a field deep in a list": (entry("spec.a", MISSING, [{"b": "c"}, {"d": TLS}]), True),
    "a sample": (entry("spec.a", MISSING, TLS, Topic.SAMPLES), False),
    "a comment": (entry("spec.ports", ["a"], ["b"], subject=Subject.COMMENT_LINE), False),
}


@pytest.mark.parametrize(("change", "expected"), ESSENTIAL.values(), ids=ESSENTIAL)
def test_a_change_is_essential_by_its_topic_kind_or_content(change, expected):
    assert is_essential(change) is expected


@pytest.mark.parametrize(
    ("path", "file", "expected"),
    [
        ("metadata.labels.a", "a.yaml", True),
        ("spec.description", "a.yaml", True),
        ("spec.a", "examples/a.yaml", True),
        ("spec.a", "a.yaml", False),
    ],
)
def test_labels_descriptions_and_samples_are_minor(path, file, expected):
    assert is_minor(entry(path, "1", "2", file=file)) is expected


VERSION = "app.kubernetes.io/version"
OF_INTEREST = {
    "a label": (entry("metadata.labels.team", "a", "b"), True),
    "a version label": (entry("metadata.labels", MISSING, {VERSION: "1"}), False),
    "a label beside it": (entry("metadata.labels", MISSING, {VERSION: "1", "team": "a"}), True),
    "no labels": (entry("metadata.labels", MISSING, {}), False),
    "a default": (entry("spec.protocol", MISSING, "TCP"), False),
    "a comment": (entry("metadata.labels.a", ["a"], ["b"], subject=Subject.COMMENT_LINE), False),
}


@pytest.mark.parametrize(("change", "expected"), OF_INTEREST.values(), ids=OF_INTEREST)
def test_a_routine_change_is_of_interest_if_it_describes_something(change, expected):
    assert has_value_of_interest(change) is expected


def test_the_essential_part_of_a_list_keeps_its_scalars():
    assert essential_part(["a", {"b": "c", "insecure": "yes"}]) == ["a", {"insecure": "yes"}]
