"""The summary of a forked chart's update describes its output, and names or counts its files."""

from dataclasses import replace

from pkgupdate.builds.rendered_chart import RenderedChart, RenderedResource
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.report.chart_output import ChartOutput
from pkgupdate.report.entries import Topic
from pkgupdate.report.notation import PLAIN
from pkgupdate.report.report import make_report
from pkgupdate.report.topics import summarize_by_topic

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
    summary = summarize_by_topic(output.entries, PLAIN, "")
    rows, routine = output.with_files(output.with_new_images(summary, PLAIN), PLAIN)
    texts = {
        topic: [p.head + p.text for row in its for p in row.phrases] for topic, its in rows.items()
    }
    assert len(output.entries) == 2
    assert texts == {
        Topic.ADDED: ["Pod agent"],
        Topic.VERSIONS: ["web 1 → 2", "+ agent:5"],
        Topic.SWITCHED_OFF: ["templates/off.yaml"],
        Topic.CHART_FILES: ["values.yaml"],
    }
    assert routine.rest == "documentation and tests in 1 file"
