"""The report marks a change as not routine exactly if the verdict does."""

import random
from dataclasses import replace

import pytest
import yaml
from jsonschema import Draft4Validator

from pkgupdate.planning.record import PackageRecord
from pkgupdate.report.effects import classify_changes
from pkgupdate.report.entries import Topic
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.report import make_report
from pkgupdate.report.verdict import decide_verdict
from pkgupdate.verdict.rules import VerdictRules
from tests.package.checks.routine.support import findings, not_routine
from tests.package.support import merge, resource
from tests.support.crds import pool_crd

PACKAGE = PackageRecord("", "p", "", "/", "resource-merge", "v1.0.0", "a" * 40, "v1.0.1", "b" * 40)
KEYWORDS = {
    "type": ["integer", "number", "string"],
    "enum": [[1], [1, 5, "a"]],
    "minimum": [1, 5],
    "maxLength": [1, 3],
    "pattern": ["^a", "^b"],
    "default": [1, 5],
    "description": ["The size.", "Deprecated: it is ignored."],
}
VALUES = (0, 1, 1.5, 5, "a", "abc", "b", True)


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(80))
def test_a_random_change_of_a_schema(seed):
    chance = random.Random(seed)
    before, after = {"title": "Size"}, {"title": "Size"}
    shared, changed = chance.sample(sorted(KEYWORDS), 2)
    before[shared] = after[shared] = chance.choice(KEYWORDS[shared])
    for schema, value in zip(
        (before, after), chance.sample([None, *KEYWORDS[changed]], 2), strict=True
    ):
        if value:
            schema[changed] = value
    style = chance.choice([False, None])
    old, new = (
        {"crd.yaml": yaml.safe_dump(pool_crd(size=schema), default_flow_style=style)}
        for schema in (before, after)
    )
    merged = merge(old, new, old)
    report = replace(
        make_report("update", merged.decisions, merged.changes, packages=[PACKAGE]),
        review_reasons=tuple(findings(old, new)),
        verdict_rules=VerdictRules(is_strict=True),
    )
    screen = render_markdown(report).partition("<details>")[0]
    stops = decide_verdict(report).names == ["not-routine"]
    assert ("**Not routine:**" in screen) == ("**CRDs:**" in screen) == stops
    assert ("All changes are routine" in screen) != stops
    accepted = filter(Draft4Validator(before).is_valid, VALUES)
    assert stops or all(map(Draft4Validator(after).is_valid, accepted))


@pytest.mark.parametrize(
    "constraint",
    [
        {"type": "number"},
        {"x-kubernetes-validations": [{"rule": "self > 1"}]},
        {"x-kubernetes-list-type": "set"},
        {"description": "Deprecated: it is ignored."},
    ],
)
def test_a_constraint_stops_a_patch_only_when_it_is_added(constraint):
    free, bound = (yaml.safe_dump(pool_crd(size=schema)) for schema in ({}, constraint))
    assert not_routine(free, bound)
    assert not not_routine(bound, free)


CRD = yaml.safe_dump(pool_crd(size={"type": "integer"}))
LISTED = yaml.safe_dump({"apiVersion": "v1", "kind": "List", "items": [yaml.safe_load(CRD)]})
SECRET = resource("app", "stringData:\n  a: b # kpt-set: ${a}\n", kind="Secret")
SETTINGS = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  a: b # old\n"


@pytest.mark.integration
@pytest.mark.parametrize(
    ("text", "old", "new", "stops"),
    [
        (CRD, "served: true", "served: true\n    subresources: {status: {}}", True),
        (CRD, "served: true", "served: true\n    additionalPrinterColumns: [{name: a}]", False),
        (CRD, "plural: pools", "plural: pools\n    shortNames: [po]", True),
        (CRD, "plural: pools", "plural: pools\n    categories: [all]", False),
        (CRD, "metadata:", "metadata:\n  annotations: {helm.sh/hook: pre-install}", True),
        (CRD, "metadata:", "metadata:\n  labels: {version: a}", False),
        (LISTED, "integer", "string", True),
        (LISTED, "metadata:", "metadata:\n    labels: {version: a}", False),
        (SETTINGS, "# old", "# kpt-set: ${a}", True),
        (SETTINGS, "# old", "# new", False),
        (SECRET, " # kpt-set: ${a}", "", True),
    ],
    ids=lambda value: str(value)[-20:],
)
def test_what_stops_a_patch_is_never_under_the_heading_for_routine_changes(text, old, new, stops):
    before, after = {"a.yaml": text}, {"a.yaml": text.replace(old, new)}
    merged = merge(before, after, before)
    entries = classify_changes(make_report("update", merged.decisions, merged.changes))
    assert bool(not_routine(before, after)) == stops
    assert {entry.topic is not Topic.ROUTINE for entry in entries} == {stops}


def test_a_field_with_several_new_constraints_is_named_once():
    bound = yaml.safe_dump(pool_crd(size={"type": "integer", "minimum": 1, "maximum": 9}))
    assert not_routine(CRD, bound) == ["the field `spec.size` is narrowed by `maximum`, `minimum`"]


def test_a_lost_setter_comment_is_no_removed_setting():
    old = {"a.yaml": resource("app", "data:\n  size: small # kpt-set: ${size}\n", kind="ConfigMap")}
    new = {"a.yaml": resource("app", "data:\n  size: small\n", kind="ConfigMap")}
    merged = merge(old, new, old)
    report = make_report("update", merged.decisions, merged.changes, packages=[PACKAGE])
    screen = render_markdown(report).partition("<details>")[0]
    assert "**Other changes:** *ConfigMap app:* the comment on `data.size`." in screen
    assert "Removed" not in screen
