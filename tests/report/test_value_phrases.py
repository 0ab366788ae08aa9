"""The words for one changed value."""

import pytest

from pkgupdate.report.effects import classify_changes
from pkgupdate.report.notation import PLAIN, PLAIN_WITH_VALUES
from pkgupdate.report.value_phrases import field_phrase, variable_phrases
from tests.support.reports import deployment, report_of

ENV = """env:
        - {name: A, value: b}
        - {name: DB_PASSWORD, value: hunter2x}
        - {name: C, valueFrom: {configMapKeyRef: {name: map, key: c}}}
        - {name: D, valueFrom: {secretKeyRef: {name: db, key: d}}}"""


def entry_of(old, new):
    [entry] = classify_changes(report_of({"w.yaml": old}, {"w.yaml": new}))
    return entry


@pytest.mark.parametrize(
    ("notation", "references"),
    [
        (PLAIN, ["C", "D from Secret db"]),
        (PLAIN_WITH_VALUES, ["C from ConfigMap map[c]", "D from Secret db[d]"]),
    ],
)
def test_each_variable_of_a_new_list_has_a_phrase(notation, references):
    entry = entry_of(deployment(), f"{deployment()}        {ENV}\n")
    texts = [phrase.text for phrase in variable_phrases(entry, notation)]
    assert texts == ["A b", "DB_PASSWORD (hidden)", *references]


def test_keys_with_one_prefix_name_it_once():
    head = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"
    entry = entry_of(head, f"{head}data: {{log.to.a: x, log.to.b: x, log.to.c: x, mode: x}}\n")
    assert field_phrase(entry, PLAIN).text == "data log.to.{a, b, c}, mode"
