"""The lines that a reviewer looks for: permissions, alerts, schemas, titles and changed words."""

import json
import re

import pytest
import yaml

from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.planning.record import PackageRecord
from pkgupdate.report import detail
from pkgupdate.report.display import cut_around_difference
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.report import make_report, package_line
from pkgupdate.report.text import render_text
from pkgupdate.report.verdict import summary_line
from pkgupdate.secrets import documents as secrets
from tests.package.support import merge, resource
from tests.support.applied_changes import decision, filler, one_line, updated
from tests.support.reports import both_texts


def manifest(kind: str, group: str, **fields: object) -> str:
    head = {"apiVersion": f"{group}/v1", "kind": kind, "metadata": {"name": "shop"}}
    return yaml.safe_dump(json.loads(json.dumps(head | fields)))  # without aliases


def changes(text: str) -> list[str]:
    return re.findall(r"  ([-+~] .*)", text)


READ = {"apiGroups": ["apps"], "resources": ["deployments", "daemonsets"], "verbs": ["get"]}
BASE = {"apiGroups": [""], "resources": ["pods"], "verbs": ["list"]}


@pytest.mark.integration
@pytest.mark.parametrize(
    ("rules", "lines"),
    [
        ([], ["- allow get on deployments, daemonsets (apps)"]),
        ([READ | {"resources": ["deployments"]}], ["- allow get on daemonsets (apps)"]),
        ([READ | {"verbs": ["get", "patch"]}], ["+ allow patch on deployments, daemonsets (apps)"]),
        (
            [READ | {"resources": [*READ["resources"], "jobs"], "verbs": ["get", "patch"]}],
            [
                "+ allow patch on deployments, daemonsets (apps)",
                "+ allow get, patch on jobs (apps)",
            ],
        ),
        (
            [READ, BASE | {"resources": ["secrets"], "resourceNames": ["tls"]}],
            ["+ allow list on secrets named tls (core)"],
        ),
    ],
)
def test_rbac_change_names_verbs_resources_and_groups(rules: list, lines: list[str]) -> None:
    old, new = (
        manifest("Role", "rbac.authorization.k8s.io", rules=[BASE, *r]) for r in ([READ], rules)
    )
    assert changes(render_text(updated(old, new))) == lines


@pytest.mark.integration
def test_long_report_names_alerts_and_counts_recording_rules() -> None:
    def version(limit: int, group: str, alert: str) -> str:
        kept = [{"record": f"job:up{n}:sum", "expr": f"up{n} > {limit}"} for n in range(50)]
        groups = [
            {"name": "main", "rules": [{"alert": "Down", "expr": f"up < {limit}"}, *kept]},
            {"name": group, "rules": [{"alert": alert, "expr": alert}, {"record": group}]},
        ]
        return manifest("PrometheusRule", "monitoring.coreos.com", spec={"groups": groups})

    assert changes(render_text(updated(version(1, "a", "Old"), version(2, "b", "New")))) == [
        "- 1 alert: Old",
        "- 1 recording rule",
        "+ 1 alert: New",
        "+ 1 recording rule",
        "~ 51 rules, including Down",
    ]


def crd(**spec: object) -> str:
    schema = {"openAPIV3Schema": {"properties": {"spec": {"type": "object", **spec}}}}
    versions = [{"name": "v1", "schema": schema}]
    return manifest("CustomResourceDefinition", "apiextensions.k8s.io", spec={"versions": versions})


@pytest.mark.parametrize(
    ("wide", "narrow"),
    [
        ({}, {"pattern": "^a"}),
        ({"enum": ["a", "b"]}, {"enum": ["a"]}),
        ({"minLength": 2}, {"minLength": 10}),
        ({"maxLength": 10}, {"maxLength": 2}),
    ],
)
def test_narrowed_crd_field_is_named(wide: dict, narrow: dict) -> None:
    old, new = (crd(properties={"size": {"type": "string", **each}}) for each in (wide, narrow))
    assert "1 field narrowed: size" in render_text(updated(old, new))
    assert "narrowed" not in both_texts(updated(new, old))


def test_new_crd_fields_are_counted_and_named_only_when_verbose() -> None:
    fields = {name: {"type": "string"} for name in ("size", "color", "shape")}
    old = crd(properties={"size": fields["size"]})
    report = updated(old, crd(properties=fields, required=["size"]))
    assert changes(render_text(report)) == ["~ 1 field narrowed: size; 2 new fields"]
    assert "2 new fields: color, shape" in one_line(render_text(report, verbose=True))


def test_short_difference_is_never_cut() -> None:
    old, new = (
        f"{'a' * 50}{word}{'z' * 50}" for word in ("one-long-word-here", "another-long-word")
    )
    before, after = cut_around_difference(old, new, 30)
    assert "one-long-word-here" in before and "another-long-word" in after and len(before) < 40


def test_title_says_why_the_version_stays() -> None:
    same = PackageRecord(
        "", "shop", "", "/", "resource-merge", "v2", "a" * 40, "v2", "a" * 40, "v3"
    )
    assert package_line(same) == "shop is up to date with v2 (aaaaaaa); v3 is available"
    rendered = same._replace(to_commit="b" * 40, has_new_values=True)
    assert package_line(rendered).startswith("Update shop v2 with changed values (")


@pytest.mark.parametrize("joint", [" ", "\n"])
def test_changed_words_of_a_long_collision_are_highlighted(joint: str) -> None:
    query = f'sum(rate(errors{{job="shop"}}[%s])){joint}/ sum(rate(requests[5m])) > %s'
    found = decision("spec.expr", query % ("5m", 1), query % ("9m", 2), "v1/A/a")._replace(
        kind=Kind.COLLISION, rule=Rule.EDIT_EDIT, local=query % ("5m", 3)
    )
    report = make_report("update", [found], [])
    assert re.findall("<ins>`(.*?)`</ins>", render_markdown(report)) == ["5m", "1", "9m", "2", "3"]
    assert render_text(report).count("^") == len("5m19m23")


def test_backticks_of_a_warning_become_code_in_markdown() -> None:
    warning = MergeWarning("check", "a.yaml", "", (), "uses `a|b` and ` <b>", "Review `subjects`.")
    text = render_markdown(make_report("update", [], [], warnings=[warning]))
    assert "Review `subjects`." in text and r"uses <code>a&#124;b</code> and \` \<b\>" in text


def test_counts_need_no_search_for_secrets(monkeypatch: pytest.MonkeyPatch) -> None:
    old, new = ({"a.yaml": resource("a", f"data: {{password: hunter{n}, b: {n}}}\n")} for n in "12")
    merged = merge(old, new, old)
    full = make_report("update", merged.decisions, merged.changes)
    monkeypatch.delattr(secrets, "hide_secrets")
    brief = make_report("update", merged.decisions, merged.changes, only_counts=True)
    assert summary_line(brief) == summary_line(full) == "1 file changed: 2 applied."
    assert brief.items == ()


def test_equal_sides_are_searched_for_secrets_once(monkeypatch: pytest.MonkeyPatch) -> None:
    searched, hide = [], secrets.hide_secrets
    monkeypatch.setattr(secrets, "hide_secrets", lambda *a: searched.append(a[0]) or hide(*a))
    found = decision("data.key", "hunter1", "hunter2", "Secret/a")
    (item,) = make_report("update", [found], []).items
    assert searched == ["hunter1", "hunter2"] and "hunter" not in repr(item)


def test_expanding_resources_takes_linear_work(monkeypatch: pytest.MonkeyPatch) -> None:
    def work(number: int) -> int:
        old, new = (
            {
                "a.yaml": "---\n".join(
                    resource(f"c{n}", f"data: {{a: {v}}}\n") for n in range(number)
                )
            }
            for v in "12"
        )
        merged = merge(old, new, old)
        others = [d._replace(check="check") for d in filler(number)]
        calls.clear()
        detail.expand_to_fields([*merged.decisions, *others], merged.changes)
        return len(calls)

    calls, place_of = [], detail._location_key
    monkeypatch.setattr(detail, "_location_key", lambda d: calls.append(d) or place_of(d))
    assert 0 < work(30) <= 10 * work(3)
