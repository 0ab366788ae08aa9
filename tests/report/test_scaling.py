"""The work of an update and its report is proportional to its warnings, collisions and CRDs."""

import pytest
from rich.text import Text

from pkgupdate.document.parse import MAX_DEPTH
from pkgupdate.document.stream import Stream
from pkgupdate.errors import DocumentError
from pkgupdate.report import effects, entries
from pkgupdate.report.fitting import Page
from pkgupdate.report.report import make_report
from pkgupdate.report.text import render_text
from pkgupdate.secrets import credentials
from pkgupdate.secrets.printable import redact
from tests.package.support import merge, resource, texts

DEPLOYMENT = """apiVersion: apps/v1
kind: Deployment
metadata:
  name: d{n}
spec:
  selector:
    matchLabels: {{app: {app}{n}}}
  template:
    metadata:
      labels: {{app: {app}{n}}}
    spec:
      containers: [{{name: web, image: web}}]
"""
SERVICE = (
    "apiVersion: v1\nkind: Service\nmetadata:\n  name: s{0}\nspec:\n  selector: {{app: a{0}}}\n"
)
CRD = """apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:{comment}
  name: widgets.example.org
spec:
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        properties:
{fields}"""
FIELD = "          f{}:\n            description: |-\n              {}\n\n              # Example\n"


def with_warnings(count):
    old, new = (
        {"d.yaml": "---\n".join(DEPLOYMENT.format(n=n, app=app) for n in range(count))}
        for app in "ab"
    )
    return old, new, old | {"s.yaml": "---\n".join(map(SERVICE.format, range(count)))}


def with_collisions(count):
    return [
        {"c.yaml": "---\n".join(resource(f"c{n}", f"data: {{k: {value}}}\n") for n in range(count))}
        for value in "abc"
    ]


def with_crd_fields(count):
    def crd(word, comment=""):
        fields = "".join(FIELD.format(n, word) for n in range(count))
        return {"crd.yaml": CRD.format(comment=comment, fields=fields)}

    return crd("Old."), crd("New."), crd("Old.", " # kpt-merge: /widgets.example.org")


@pytest.mark.parametrize(
    ("versions_of", "expected"),
    [(with_warnings, "no longer selects"), (with_collisions, "collided"), (with_crd_fields, "CRD")],
)
@pytest.mark.slow
def test_ten_times_the_input_takes_at_most_twelve_times_the_calls(calls, versions_of, expected):
    def update(count):
        result = merge(*versions_of(count))
        report = make_report("merge", result.decisions, result.changes, warnings=result.warnings)
        return render_text(report)

    assert expected in update(2)
    assert calls(lambda: update(100)) <= 12 * calls(lambda: update(10))


def test_file_with_only_merge_comments_is_not_merged_by_line(monkeypatch):
    line_merges = []
    monkeypatch.setattr(
        "pkgupdate.merge.comments.by_line.merge_comments_by_line", lambda *a: line_merges.append(a)
    )
    original, upstream, local = with_crd_fields(3)
    result = merge(original, upstream, local)
    assert texts(local, result) == {"crd.yaml": local["crd.yaml"].replace("Old.", "New.")}
    assert (line_merges, result.stats.documents_parsed) == ([], 0)


@pytest.mark.parametrize(("old", "new"), [("---\n", ""), ("", "---\n")])
def test_new_separator_below_the_header_needs_no_line_merge(monkeypatch, old, new):
    line_merges = []
    monkeypatch.setattr(
        "pkgupdate.merge.comments.by_line.merge_comments_by_line", lambda *a: line_merges.append(a)
    )
    original, upstream, local = (
        {"crd.yaml": f"# Licence\n{separator}{side['crd.yaml']}"}
        for side, separator in zip(with_crd_fields(3), (old, new, old), strict=True)
    )
    assert "Old." not in texts(local, merge(original, upstream, local))["crd.yaml"]
    assert line_merges == []


def test_crd_that_no_resource_uses_is_not_parsed(monkeypatch):
    parsed = []
    monkeypatch.setattr("pkgupdate.package.checks.crds._parse_crd", lambda *a: parsed.append(a))
    gadget = {"a.yaml": "apiVersion: example.org/v1\nkind: Gadget\nmetadata:\n  name: a\n"}
    result = merge(*(side | gadget for side in with_crd_fields(3)))
    assert (len(result.changes), parsed) == (1, [])


@pytest.mark.parametrize(("other_changes", "is_listed"), [(1, True), (50, False)])
def test_routine_changes_are_described_only_if_listed(monkeypatch, other_changes, is_listed):
    def config_map(value):
        data = "".join(f"  key{n}: {value}{n}\n" for n in range(other_changes))
        dashboard = f"    # {value}\n" * 300
        return {"c.yaml": resource("c", f"data:\n{data}  dashboard: |\n{dashboard}")}

    described = []
    change_of = effects.summarize_change

    def record(item, **options):
        described.append(item)
        return change_of(item, **options)

    monkeypatch.setattr(effects, "summarize_change", record)
    monkeypatch.setattr(entries, "summarize_change", record)
    result = merge(config_map("a"), config_map("b"), config_map("a"))
    text = render_text(make_report("merge", result.decisions, result.changes))
    assert ("+300 -300 lines" in text) is is_listed
    assert any(item.decision.path[-1] == "dashboard" for item in described) is is_listed


def test_wrapping_is_linear_in_the_number_of_styled_words(calls):
    def wrap(count):
        return list(Page().wrap(Text.assemble(*[("name, ", "bold")] * count)))

    assert sum(len(line.spans) for line in wrap(100)) == 100
    assert calls(lambda: wrap(2000)) <= 12 * calls(lambda: wrap(200))


def test_assignments_without_a_credential_name_are_not_searched(calls):
    def search(count):
        return credentials.find_credentials('up{job="web"} == 1\n' * count)

    assert search(1) == []
    assert calls(lambda: search(100)) == calls(lambda: search(1))


@pytest.mark.parametrize(
    "name", ["PASSWORD", "pa\u017fsword", "to\u212aen", "ap\u0131key", "AP\u0130KEY"]
)
def test_assignment_is_redacted_under_every_case_folding(name):
    assert redact(f"run --{name}=hunter2") == f"run --{name}=***"


def test_deep_schema_within_the_limit_is_not_parsed(monkeypatch):
    monkeypatch.setattr("pkgupdate.document.stream.parse_tree", pytest.fail)
    text = "".join(f"{'  ' * level}properties:\n" for level in range(MAX_DEPTH // 3))
    assert len(Stream(text).check_limits().parts) == 1


def test_nested_lists_over_the_limit_are_refused_despite_few_indentation_levels():
    text = "".join(f"{' ' * 18 * level}{'- ' * 8}a:\n" for level in range(MAX_DEPTH // 8))
    with pytest.raises(DocumentError, match="levels"):
        Stream(text).check_limits()
