"""The summary of a forked chart's update describes its output, and names or counts its files."""

from dataclasses import replace

import pytest

from pkgupdate.builds.charts.rendered_chart import RenderedChart, RenderedResource
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.report.chart_output import ChartOutput
from pkgupdate.report.effects import classify_changes
from pkgupdate.report.entries import Topic
from pkgupdate.report.fitting import Page
from pkgupdate.report.image_inventory import image_set_changes
from pkgupdate.report.notation import PLAIN
from pkgupdate.report.report import PackageReport, make_report
from pkgupdate.report.topic_lines import render_topics
from pkgupdate.report.topics import summarize_by_topic
from pkgupdate.review.page import report_page
from tests.support.reports import PACKAGE, report_of
from tests.support.team_files import tree

POD = "apiVersion: v1\nkind: Pod\nmetadata: {name: %s}\nspec: {containers: [{image: '%s'}]}\n"
WEB = RenderedResource(
    "templates/web.yaml", "Pod/web", POD % ("web", "web:1"), POD % ("web", "web:2")
)
AGENT = RenderedResource("templates/agent.yaml", "Pod/agent", "", POD % ("agent", "agent:5"))
FILES = (
    "templates/web.yaml",
    "templates/agent.yaml",
    "templates/off.yaml",
    "values.yaml",
    "README.md",
    "Kptfile",
)


def test_the_renders_of_two_clusters_share_one_summary():
    lab = RenderedChart(
        "", ("HelmRelease lab",), (WEB,), ("templates/agent.yaml", "templates/off.yaml")
    )
    prod = RenderedChart("", ("HelmRelease prod",), (WEB, AGENT), ("templates/off.yaml",))
    changes = [FileChange(path, None, FileState.whole(FileKind.FILE, b"")) for path in FILES]
    output = ChartOutput(replace(make_report("update", (), changes), renders=(lab, prod)))
    images = image_set_changes(output.as_report, (entry.decision for entry in output.entries))
    summary = summarize_by_topic(output.entries, PLAIN, "", images=images)
    rows, routine = output.with_files(summary, PLAIN)
    texts = {
        topic: [p.head + p.text for row in its for p in row.phrases] for topic, its in rows.items()
    }
    assert len(output.entries) == 2
    assert texts == {
        Topic.ADDED: ["Pod agent"],
        Topic.VERSIONS: ["web 1 → 2", "+ agent 5"],
        Topic.SWITCHED_OFF: ["templates/off.yaml"],
        Topic.CHART_FILES: ["values.yaml"],
    }
    assert routine.rest == "documentation and tests in 1 file"


def report_with(*resources):
    """The update also takes a dependency from version 1.0.0 to 2.0.0."""
    chart = "apiVersion: v2\nname: web\ndependencies:\n- {name: db, version: %s}\n"
    old, new = (tree({"Chart.yaml": chart % version}) for version in ("1.0.0", "2.0.0"))
    merge = merge_trees(Sides(old, new, old), policy=Policy())
    report = make_report("update", merge.decisions, merge.changes)
    renders = (RenderedChart("", (), resources, ()),)
    return replace(report, renders=renders, packages=(PACKAGE,))


def test_a_dependency_is_not_listed_among_the_images():
    report = report_with()
    entries = ChartOutput(report).instead_of_files(classify_changes(report))
    assert list(summarize_by_topic(entries, PLAIN, "").rows) == [Topic.DEPENDENCIES]


def test_a_new_workload_is_named_before_new_bindings():
    head = "apiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\n"
    bindings = [RenderedResource("b", n, "", f"{head}metadata: {{name: {n}}}\n") for n in "abc"]
    agent = "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: agent}\n"
    output = ChartOutput(report_with(*bindings, RenderedResource("a", "agent", "", agent)))
    lines, _ = render_topics(summarize_by_topic(output.entries, PLAIN, ""), Page(72), 1)
    assert lines[0].plain.split()[:2] == ["Added", "DaemonSet"]


def test_the_html_report_has_the_summary():
    page = report_page(PackageReport("", report_with(AGENT), None))
    assert "Pod agent" in "".join(text for line in page.overview["topics"] for text, _ in line)


def with_empty_render(old, new, chart=""):
    return replace(report_of(old, new), renders=(RenderedChart(chart, (), (), ()),))


def entries_of_files(old, new, chart=""):
    report = with_empty_render(old, new, chart)
    entries = ChartOutput(report).instead_of_files(classify_changes(report))
    return [(entry.decision.file, entry.topic) for entry in entries]


@pytest.mark.parametrize(
    ("file", "text", "expected"),
    [
        ("web/Chart.yaml", "dependencies: [{name: db, version: %s}]", [Topic.DEPENDENCIES]),
        ("web/Chart.yaml", "kubeVersion: '%s'", [Topic.OTHER]),
        ("web/Chart.yaml", "appVersion: '%s'", []),
        ("web/values.yaml", "dependencies: %s", []),
        ("other.yaml", "dependencies: %s", [Topic.OTHER]),
    ],
)
def test_a_file_is_described_only_where_no_render_speaks_for_it(file, text, expected):
    old, new = ({file: text % number + "\n"} for number in ("1.0.0", "2.0.0"))
    topics = [topic for _, topic in entries_of_files(old, new, "web")]
    assert [
        Topic.DEPENDENCIES if t is Topic.DEPENDENCIES else Topic.OTHER for t in topics
    ] == expected


def test_a_render_without_a_user_adds_only_rows_that_have_something():
    old, new = ({"Chart.yaml": f"version: {n}\n"} for n in "12")
    output = ChartOutput(with_empty_render(old, new))
    empty = summarize_by_topic([], PLAIN, "")
    assert (output.given, output.with_files(empty, PLAIN)) == ("the chart's default values", empty)
