"""Which changes a summary never cuts."""

import pytest

from pkgupdate.report.effects import classify_changes
from pkgupdate.report.essentials import essential_part, is_essential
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
